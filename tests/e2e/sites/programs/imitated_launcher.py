#!/usr/bin/env python3
"""Imitates the mpiexec of PALS or `flux run`, by the name under which it is called. MPICH's launcher does the work.

A rank gets Hydra's variables only as the text of HIDDEN, from which a wrapper restores them for MPICH.
"""
import argparse
import fnmatch
import os
import shutil
import sys
from pathlib import Path


def pals(words: list[str]) -> tuple[int, list[str], dict[str, str]]:
    parser = argparse.ArgumentParser(allow_abbrev=False)
    parser.add_argument("--version", action="version", version="mpiexec version 1.8.0 revision 0 built")
    parser.add_argument("-n", type=int, default=2)
    parser.add_argument("-d", "--depth", "--ppn", type=int)
    parser.add_argument("--cpu-bind")
    parser.add_argument("--env", action="append", default=[])
    parser.add_argument("--envnone", action="store_true")
    parser.add_argument("--envlist", default="")
    parser.add_argument("--transfer", action="store_true", default=os.environ.get("PALS_TRANSFER") != "false")
    parser.add_argument("command", nargs=argparse.REMAINDER)
    options = parser.parse_args(words)
    variables = {name: value for name, value in os.environ.items()
                 if not options.envnone or name in options.envlist.split(",")}
    variables.update(entry.split("=", 1) for entry in options.env)
    variables.update(PMIX_RANK="{rank}", PALS_RANKID="{rank}", PALS_LOCAL_SIZE=str(options.n))
    if options.transfer:
        options.command[0] = shutil.copy(shutil.which(options.command[0]), f"./transferred.{os.getpid()}")
    return options.n, options.command, variables


def flux(words: list[str]) -> tuple[int, list[str], dict[str, str]]:
    parser = argparse.ArgumentParser(allow_abbrev=False)
    run = parser.add_subparsers(required=True).add_parser("run")
    run.add_argument("-n", "--ntasks", type=int, default=1)
    run.add_argument("-N", "-c", "-o", "-t")
    run.add_argument("-x", "-u", action="store_true")
    run.add_argument("--env", action="append", default=[])
    run.add_argument("command", nargs=argparse.REMAINDER)
    options = parser.parse_args(words)
    variables = dict(os.environ)
    for rule in options.env:
        if rule.startswith("-"):
            variables = {name: value for name, value in variables.items() if not fnmatch.fnmatch(name, rule[1:])}
        else:
            variables.update({name: os.environ[name] for name in fnmatch.filter(os.environ, rule)})
    variables.update(FLUX_TASK_RANK="{rank}", FLUX_JOB_SIZE=str(options.ntasks), FLUX_JOB_NNODES="1")
    return options.ntasks, options.command, variables


def main() -> None:
    imitation = pals if Path(sys.argv[0]).name == "mpiexec" else flux
    hydra = os.environ["TEST_LAUNCHER"]
    if sys.argv[1] != "rank":
        ranks, _, _ = imitation(sys.argv[1:])
        os.execv(hydra, [hydra, "-n", str(ranks), sys.argv[0], "rank", *sys.argv[1:]])
    _, command, variables = imitation(sys.argv[2:])
    rank, size = os.environ["PMI_RANK"], os.environ["PMI_SIZE"]
    variables = {name: rank if value == "{rank}" else value for name, value in variables.items()
                 if not name.startswith(("PMI_", "HYDI_", "HYDRA_", "MPI_LOCAL"))}
    variables["HIDDEN"] = f"PMI_FD={os.environ['PMI_FD']} PMI_RANK={rank} PMI_SIZE={size}"
    os.execvpe(command[0], command, variables)


main()
