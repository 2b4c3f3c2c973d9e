"""Has the seeker compile a condition to stubs, and checks that it has read the names as gdb does."""
import re
import subprocess
from typing import Any, Dict, List, Union

import gdb  # type: ignore

from stopline_gdb.seeker import SEEKER
from stopline_gdb.machine import stub_frame as machine
from stopline_gdb.patching.stubs import Memory, Refusal, Stub, free_places

_SECONDS = 60


def _is_fortran(site: int) -> bool:
    symtab = gdb.find_pc_line(site).symtab
    return symtab is not None and bool(re.search("fortran|flang", symtab.producer or "", re.IGNORECASE))


def _constants(condition: str, site: int) -> str:
    """The enumerators among the names."""
    block, found = gdb.block_for_pc(site), []
    names = re.findall(r"(?<![\w.])(?<!->)[A-Za-z_]\w*", condition)
    for name in set(names) if block is not None and not _is_fortran(site) else ():
        symbol, is_member = gdb.lookup_symbol(name, block)
        if symbol is None and name in ("false", "true"):
            found.append(f"{name} 1 4 {int(name == 'true')}")
        elif symbol is not None and not is_member and symbol.addr_class == gdb.SYMBOL_LOC_CONST:
            kind = symbol.type.strip_typedefs()
            if kind.code == gdb.TYPE_CODE_ENUM and int(symbol.value()) < 2 ** 63:
                found.append(f"{name} {int(kind.is_signed)} {kind.sizeof} {int(symbol.value())}")
    return " ".join(found)


def _check_variable(name: str, line: int, site: int) -> None:
    symbol, is_member = gdb.lookup_symbol(name, gdb.block_for_pc(site))
    if not (line == 0 if is_member else symbol is not None and symbol.line == line):
        raise Refusal(f"it is not certain which variable `{name}` is")


def _load(paragraph: str, site: int, origin: int, counter: int) -> Stub:
    values: Dict[str, List[str]] = {}
    for line in paragraph.splitlines():
        key, _, value = line.partition(" ")
        values.setdefault(key, []).append(value)
    if "refused" in values:
        raise Refusal(values["refused"][0])
    for name, declared in map(str.split, values.get("variable", [])):
        _check_variable(name, int(declared), site)
    jump = values["jump"][0]
    facts: Dict[str, Any] = {
        "site": site, "counter": counter, "jump": jump, "original": Memory().read(site, len(jump) // 2).hex(),
        "end": int(values["end"][0]), "trap": int(values["trap"][0]),
        "evaluation": [int(word) for word in values["evaluation"][0].split()],
        "stages": [[int(word) for word in stage.split()] for stage in values["stage"]]}
    stub = Stub(origin, facts)
    stub.load(bytes.fromhex(values["code"][0]))
    return stub


def compile_stubs(condition: str, sites: List[int], counter: int) -> List[Union[Stub, Refusal]]:
    """Loads a stub for each site into the rank. The selected thread stands in the program's code."""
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
    command = [SEEKER, "--condition", str(process), str(counter), condition]
    for site in sites:
        origins.append(next((place for place in free_places(site) if place not in origins), 0))
        command += [str(site), str(origins[-1]), _constants(condition, site)]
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
