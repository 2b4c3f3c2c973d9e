#!/usr/bin/env python3
"""Makes what exists once for each traced function from functions.def and the files beside it.

usage: generate_entries.py openmpi|mpich|abi TABLE.def... entries.cpp trampolines.S

entries.cpp: the C entry points MPI_X and PMPI_X. trampolines.S: the Fortran entry points under the names that this MPI
gives them; they note their caller and jump to the next definition.
"""

import os
import re
import sys

import call_specs
import check_specs

# Role of an argument (its name) and the type it must have to be one: the member of Args it goes to.
ROLES = {
    ("buf", "const void*"): "buf",
    ("buf", "void*"): "buf",
    ("sendbuf", "const void*"): "sendbuf",
    ("recvbuf", "void*"): "recvbuf",
    ("recvbuf", "const void*"): "recvbuf",
    ("comm", "MPI_Comm*"): "commPointer",
    ("comm", "MPI_Comm"): "comm",
    ("newcomm", "MPI_Comm*"): "newcomm",
    ("win", "MPI_Win"): "win",
    ("win", "MPI_Win*"): "winPointer",
    ("group", "MPI_Group"): "group",
    ("session", "MPI_Session*"): "session",
    ("fh", "MPI_File"): "fh",
    ("fh", "MPI_File*"): "fhPointer",
    ("request", "MPI_Request*"): "request",
    ("requests", "MPI_Request*"): "requests",
    ("status", "MPI_Status*"): "status",
    ("statuses", "MPI_Status*"): "statuses",
    ("message", "MPI_Message*"): "message",
    ("flag", "int*"): "flag",
    ("index", "int*"): "index",
    ("outcount", "int*"): "outcount",
    ("indices", "int*"): "indices",
    ("sendcounts", "const int*"): "sendcounts",
    ("sendcounts", "const MPI_Count*"): "sendcounts",
    ("recvcounts", "const int*"): "recvcounts",
    ("recvcounts", "const MPI_Count*"): "recvcounts",
    ("sendtypes", "const MPI_Datatype*"): "sendtypes",
    ("recvtypes", "const MPI_Datatype*"): "recvtypes",
    ("array_of_commands", "char**"): "commands",
    ("array_of_argv", "char***"): "argvs",
    ("array_of_info", "const MPI_Info*"): "infos",
}
for plain in ("count", "dest", "source", "tag", "sendcount", "sendtag", "recvcount", "recvtag", "root", "errorcode",
              "target_rank", "origin_count", "result_count", "lock_type", "assertion", "amode", "partitions"):
    ROLES[(plain, "int")] = plain
    if plain.endswith("count"):
        ROLES[(plain, "MPI_Count")] = plain
for plain in ("datatype", "sendtype", "recvtype", "origin_datatype", "result_datatype"):
    ROLES[(plain, "MPI_Datatype")] = plain
# Classes whose source may be any: a re-execution puts there the one that it has to be.
FORCED_SOURCE = {"Recv", "Irecv", "Sendrecv", "Isendrecv", "Probe", "Iprobe", "Mprobe", "Improbe"}
# Classes whose message may travel on the twin of its communicator.
MARKED = {"Send", "Isend", "Recv", "Irecv", "Sendrecv", "Probe", "Iprobe", "Mprobe", "Improbe"}
# Passed by value where the class wants to see it as all others: through a pointer.
BY_VALUE = {
    ("request", "MPI_Request"): "request",
    ("command", "const char*"): "commands",
    ("argv", "char**"): "argvs",
    ("info", "MPI_Info"): "infos",
}
# What the wrapper puts in the place of these, for the call alone.
REPLACED = {"command": "spawn.commands[0]", "argv": "spawn.argvs[0]",
            "array_of_commands": "spawn.commands", "array_of_argv": "spawn.argvs"}
# Arguments whose type differs between versions of mpi.h (see real.h).
VARYING = {"array_of_partitions": "PartitionList"}
# Functions that are called through another one.
CALLEES = {"Session_init": "mpiSessions.open", "Session_finalize": "mpiSessions.close"}


class Row:
    def __init__(self, name, call_class, arguments):
        self.name = name
        self.call_class = call_class
        self.arguments = arguments  # (type, name)

    def prototype(self):
        return ", ".join(f"{VARYING.get(name, kind)} {name}" for kind, name in self.arguments) or "void"


def read_row(path, body):
    fields = [re.sub(r"\s+", " ", field).strip() for field in body.split(",")]
    arguments = []
    for field in fields[2:]:
        match = re.fullmatch(r"(.*\S)\s+(\w+)", field)
        if match is None:
            sys.exit(f"{path}: {fields[0]}: argument '{field}' is not 'type name'")
        arguments.append((match.group(1), match.group(2)))
    return Row(fields[0], fields[1], arguments)


def persistent(row, call_class):
    return Row(row.name + "_init", call_class,
               row.arguments + [("MPI_Info", "info"), ("MPI_Request*", "request")])


# Integers that MPI 4.0 left as they are in its functions for large counts.
SMALL = {"dest", "source", "tag", "sendtag", "recvtag", "root", "target_rank"}


def large(row, call_class):
    arguments = []
    for kind, name in row.arguments:
        if name not in SMALL:
            wide = "MPI_Aint" if name.endswith("displs") or name == "disp_unit" else "MPI_Count"
            kind = re.sub(r"\bint\b", wide, kind)
        arguments.append((kind, name))
    return Row(row.name + "_c", call_class, arguments)


def read_rows(paths):
    rows = {}
    derived = {"PERSISTENT": persistent, "LARGE": large}
    for path in paths:
        text = re.sub(r"//.*|^#.*|^\s+#.*", "", open(path, encoding="utf-8").read(), flags=re.MULTILINE)
        for macro, body in re.findall(r"STOPLINE_(FUNCTION|PERSISTENT|LARGE)\(([^)]*)\)", text):
            if macro == "FUNCTION":
                row = read_row(path, body)
            else:
                base, call_class = [field.strip() for field in body.split(",")]
                if base not in rows:
                    sys.exit(f"{path}: {base} is no row before {body}")
                row = derived[macro](rows[base], call_class)
            if row.name in rows:
                sys.exit(f"{path}: {row.name} is there twice")
            rows[row.name] = row
    return list(rows.values())


def roles_of(row):
    """Members of Args that a row fills, with what."""
    roles = {}
    for kind, name in row.arguments:
        if (name, kind) in ROLES:
            roles[ROLES[(name, kind)]] = name
        elif (name, kind) in BY_VALUE:
            roles[BY_VALUE[(name, kind)]] = f"&{name}"
        if (name, kind) == ("source", "int") and row.call_class in FORCED_SOURCE:
            roles["sourcePlace"] = "&source"
        if (name, kind) == ("comm", "MPI_Comm") and row.call_class in MARKED:
            roles["commPlace"] = "&comm"
    return roles


def roles_of_classes(rows):
    """For each class, the members of Args that some function of it fills: the others may be left alone."""
    result = {}
    for row in rows:
        result.setdefault(row.call_class, set()).update(roles_of(row))
    return result


# The stages of a traced call. resources/docs/internals/preload.md describes them.
ENTRY = """{tables}
STOPLINE_EXPORT {inlining}int MPI_{name}({prototype}) {{
    const PythonCall pythonCall;
    const LibraryScope scope;
    if (mpi.real.{name} == nullptr && (findReal(), mpi.real.{name} == nullptr)) {{
        return MPI_ERR_UNSUPPORTED_OPERATION;
    }}
    if ({passes}) {{ // 1. filter: MPI's own calls, and those of a process that is not recorded
{outside}
{untraced}
        return returned;
    }}
    MPI_Status* const programStatus = {status};
{log_begin} // 2. data log: a replayed call has returned here
    if (thread.depth != 0) [[unlikely]] {{ // in a callback: logged, but not traced
{untraced}
{log_end}
    }}
    const stopline::CodeAddress site = PythonCall::site(callSite(__builtin_return_address(0)), FunctionId::{name});
{check_before} // 3. checks
    Args a; // 4. wrapper: trace, hold, order and sent data, around MPI's function
{roles}
    const int returned = traced{call_class}<FunctionId::{name}>(a, site, {head} {{ return {callee}({inner}); }});
{check_after} // 5. checks
{log_end} // 6. data log
}}
STOPLINE_EXPORT int PMPI_{name}({prototype}) __attribute__((alias("MPI_{name}")));"""


def spec_of(row: "Row") -> str:
    events = "Poll" if row.call_class in ("Test", "Iprobe", "Improbe", "WinTest") else "Call"
    return call_specs.spec(row.name, row.arguments, events)


def entry(row, class_roles):
    status = next((name for _, name in row.arguments if name in ("status", "statuses")), None)
    plain = ", ".join(name for _, name in row.arguments)
    init = row.call_class == "Init"
    roles = roles_of(row)
    spawns = row.name.startswith("Comm_spawn")
    callee = CALLEES.get(row.name, f"mpi.real.{row.name}")
    passes = "thread.depth != 0 || !startRecording()" if init else "passesThrough() && !replayLayer.inCallback()"
    if row.name in ("Comm_create_from_group", "Intercomm_create_from_groups"):
        passes += " && !startSessionRecording()"
    blocks = {
        "tables": [spec_of(row)] * (row.name not in call_specs.FREQUENT)
        + [check_specs.handle_table(row.name, row.arguments)],
        "outside": check_specs.if_checking(f"checkInitialised(kSpec_{row.name}.name, __builtin_frame_address(0))")
        * (not init and row.name != "Session_init"),
        "untraced": check_specs.nested_call(row.name, row.call_class, row.arguments, f"{callee}({plain})"),
        "log_begin": call_specs.begin_lines(row.name, row.arguments),
        "check_before": check_specs.before_traced(row.name, row.arguments),
        "roles": [f"    a.{member} = {roles.get(member, '{}')};" for member in sorted(class_roles)],
        "check_after": check_specs.after_traced(row.name, row.arguments),
        "log_end": call_specs.end_lines(row.name)}
    return ENTRY.format(
        name=row.name, prototype=row.prototype(), call_class=row.call_class, status=status or "nullptr",
        passes=passes, callee=callee, inlining="__attribute__((flatten)) " * (row.name in call_specs.FREQUENT),
        head="[&](MPI_Status* statusPlace)" if status else "[&](const SpawnWords& spawn)" if spawns else "[&]",
        inner=", ".join("statusPlace" if name == status else REPLACED.get(name, name) if spawns else name
                        for _, name in row.arguments),
        **{key: "\n".join(lines) for key, lines in blocks.items()})


def write_entries(rows, path):
    with open(path, "w", encoding="utf-8") as out:
        out.write("// Made by generate_entries.py from functions.def and the files beside it.\n")
        for name in ("base/interpose", "entry/stages/replay_layer", "entry/wrappers/wrappers", "features/checks/checks",
                     "features/python/python_rank"):
            out.write(f'#include "tracelib/preload/{name}.h"\n')
        out.write("\nusing namespace stopline::preload;\n\n")
        class_roles = roles_of_classes(rows)
        out.write("\n\n".join(entry(row, class_roles[row.call_class]) for row in rows) + "\n")


# What follows the lower-case name of a function in the Fortran layers, by prefix.
PLAIN = ("", "_", "__")
F08 = ("_f08_", "_f08_large_", "_f08ts_", "_f08ts_large_")
FORTRAN = {
    "openmpi": {"mpi_": PLAIN + ("_f08_",), "pmpi_": PLAIN + ("_f08_",)},
    "mpich": {"mpi_": PLAIN + F08, "pmpi_": PLAIN, "pmpir_": F08},
    "abi": {"mpi_": PLAIN + F08, "pmpi_": PLAIN + F08},  # of a separate Fortran layer
}


def fortran_names(dialect, name):
    low = name.lower()
    for prefix, suffixes in FORTRAN[dialect].items():
        yield from (prefix + low + suffix for suffix in suffixes)
        if "" in suffixes:
            yield (prefix + low).upper()


def write_trampolines(rows, dialect, path):
    # Functions for large counts have names of their own only in mpi_f08, since MPICH 4.1.
    names = [n for row in rows for n in fortran_names(dialect, row.name)
             if not row.name.endswith("_c") or n.endswith(("_f08_", "_f08ts_"))]
    # Upper case of a name that is all capitals already would be the C name: no such function is traced.
    taken = {f"{p}{row.name}" for row in rows for p in ("MPI_", "PMPI_")}
    names = [n for n in names if n not in taken]
    noting = {n for row in rows
              if any(name in ("status", "statuses", "request", "requests") for _, name in row.arguments)
              for n in fortran_names(dialect, row.name)}
    with open(path, "w", encoding="utf-8") as out:
        out.write("// Made by generate_entries.py from functions.def and the files beside it.\n")
        out.write('#include "stubs.inc"\n\n    STOPLINE_TRAMPOLINE_RESOLVER stoplineFindFortran\n')
        for number, name in enumerate(names):
            out.write(f"    STOPLINE_TRAMPOLINE {name} {number} {int(name in noting)}\n")
        out.write("\n    .data\n    .balign 8\n    .globl stoplineTrampolineNext\n    .hidden stoplineTrampolineNext\n")
        out.write("    .type stoplineTrampolineNext, @object\n")
        out.write(f"    .size stoplineTrampolineNext, {8 * len(names)}\nstoplineTrampolineNext:\n")
        for number in range(len(names)):
            out.write(f"    .quad .Lresolve{number}\n")
        # Offsets from the table need no relocation, so all ranks share its pages.
        out.write("\n    .section .rodata\n    .balign 4\n    .globl stoplineTrampolineName\n"
                  "    .hidden stoplineTrampolineName\n    .type stoplineTrampolineName, @object\n")
        out.write(f"    .size stoplineTrampolineName, {4 * len(names)}\nstoplineTrampolineName:\n")
        for number in range(len(names)):
            out.write(f"    .long .Lname{number} - stoplineTrampolineName\n")
        for number, name in enumerate(names):
            out.write(f'.Lname{number}: .string "{name}"\n')


def declaration(row: "Row") -> str:
    kinds = ", ".join(kind for kind, _ in row.arguments)
    return f'extern "C" int PMPI_{row.name}({kinds});\n'


def write_open_mpi4(rows: "list[Row]", folder: str) -> None:
    """Declares the MPI 4 functions that mpi.h lacks, and lists the symbols that the module for Open MPI 4 hides."""
    with open(os.path.join(folder, "openmpi_mpi4.inc"), "w", encoding="utf-8") as out:
        for row in rows:
            since = 6 if row.name.endswith("_c") else 5
            out.write(f"#if OMPI_MAJOR_VERSION < {since}\n{declaration(row)}#endif\n")
    names = [name for row in rows for name in (f"MPI_{row.name}", f"PMPI_{row.name}", *fortran_names("openmpi", row.name))]
    with open(os.path.join(folder, "openmpi4.map"), "w", encoding="utf-8") as out:
        out.write("{ local:\n" + "".join(f"{name};\n" for name in names) + "};\n")


def main():
    if len(sys.argv) < 5 or sys.argv[1] not in FORTRAN:
        sys.exit(__doc__)
    dialect, *tables, entries, trampolines = sys.argv[1:]
    rows = read_rows(tables)
    of_mpi4 = rows[len(read_rows(tables[:1])):]
    if dialect == "mpich":
        with open(os.path.join(os.path.dirname(entries), "mpich_mpi4.inc"), "w", encoding="utf-8") as out:
            out.writelines(map(declaration, of_mpi4))
    elif dialect == "openmpi":
        write_open_mpi4(of_mpi4, os.path.dirname(entries))
        rows = [row for row in rows if not row.name.endswith("_c")]  # Open MPI 5 has no large counts
    write_entries(rows, entries)
    folder = os.path.join(os.path.dirname(entries), dialect)
    os.makedirs(folder, exist_ok=True)
    with open(os.path.join(folder, "frequent_calls.inc"), "w", encoding="utf-8") as out:
        out.write(call_specs.frequent_calls([spec_of(row) for row in rows if row.name in call_specs.FREQUENT]))
    write_trampolines(rows, dialect, trampolines)
    call_specs.write_local_entries(dialect, [row.name for row in rows], entries.replace(".cpp", "_local.cpp"))


if __name__ == "__main__":
    main()
