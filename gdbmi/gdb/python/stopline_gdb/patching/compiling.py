"""Has the seeker compile a condition to stubs."""
import re
import subprocess
from typing import Any, Dict, List, Union

import gdb  # type: ignore

from stopline_gdb.seeker import SEEKER
from stopline_gdb.machine import stub_frame as machine
from stopline_gdb.patching.stubs import Memory, Refusal, Stub, free_places

_SECONDS = 60


def _load(paragraph: str, site: int, origin: int, counter: int) -> Stub:
    values: Dict[str, List[str]] = {}
    for line in paragraph.splitlines():
        key, _, value = line.partition(" ")
        values.setdefault(key, []).append(value)
    if "refused" in values:
        raise Refusal(values["refused"][0])
    jump = values["jump"][0]
    facts: Dict[str, Any] = {
        "site": site, "counter": counter, "jump": jump, "original": Memory().read(site, len(jump) // 2).hex(),
        "end": int(values["end"][0]), "trap": int(values["trap"][0]),
        "evaluation": [int(word) for word in values["evaluation"][0].split()],
        "stages": [[int(word) for word in stage.split()] for stage in values["stage"]]}
    stub = Stub(origin, facts)
    stub.load(bytes.fromhex(values["code"][0]))
    return stub


def compile_stubs(condition: str, sites: List[int], counter: int, file: str = "",
                  line: int = 0) -> List[Union[Stub, Refusal]]:
    """Loads a stub for each site into the rank. The selected thread stands in the program's code.

    A file and a line choose among the functions that are inlined at the sites.
    """
    process = gdb.selected_inferior().pid
    with open(f"/proc/{process}/status", errors="replace") as status:
        if machine.has_shadow_stack(status.read()):
            raise Refusal("the rank has a shadow stack")
    if "$" in condition:
        raise Refusal("it uses a variable or function of gdb")
    # Newer versions of gdb quote this text as a record of MI.
    expanded = re.search(r'expands to:(.*?)(\\n")?$', gdb.execute(f"macro expand {condition}", to_string=True), re.M)
    if expanded is None or expanded[1].split() != condition.split():
        raise Refusal("it uses a macro")
    origins: List[int] = []
    command = [SEEKER, "--condition", str(process), str(counter), condition, file, str(line)]
    for site in sites:
        origins.append(next((place for place in free_places(site) if place not in origins), 0))
        command += [str(site), str(origins[-1])]
    try:
        answer = subprocess.run(command, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.DEVNULL,
                                timeout=_SECONDS, check=True).stdout.decode(errors="replace")
    except (OSError, subprocess.SubprocessError) as error:
        raise Refusal("stopline-seeker has failed to compile it") from error
    results: List[Union[Stub, Refusal]] = []
    for paragraph, site, origin in zip(answer.split("\n\n"), sites, origins):
        try:
            results.append(_load(paragraph, site, origin, counter))
        except Refusal as refusal:
            results.append(refusal)
    return results
