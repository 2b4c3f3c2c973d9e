"""Variables of Fortran modules, and expressions that name them without their module."""
import functools
import re
from typing import Any, Dict, List

import gdb  # type: ignore

from stopline_statements import assigns

_LIBRARY_MODULE = re.compile(r"(p?mpi(_f08\w*|_constants|_base)?|omp_lib\w*|iso_\w+|ieee_\w+)$")
# Strings and dotted operators, or a name that is neither a component nor qualified.
_TOKEN = re.compile(r"""'[^']*'|"[^"]*"|\.[A-Za-z]+\.|(?<![\w%$])(?<!::)([A-Za-z]\w*)\b(?!::)""")
_SUBSCRIPTED = re.compile(r"""'[^']*'|"[^"]*"|(?<![\w$])([A-Za-z][\w%]*)\s*\(""")


def in_fortran() -> bool:
    return "fortran" in gdb.execute("show language", to_string=True)


@functools.lru_cache(maxsize=1)
def _names(_objfile_count: int) -> Dict[str, List[str]]:
    found: Dict[str, List[str]] = {}
    listing = gdb.execute("info module variables -q", to_string=True)
    for module, name in sorted(set(re.findall(r"(\w+)::([A-Za-z]\w*)(?:\(.*\))?;$", listing, re.MULTILINE))):
        if not _LIBRARY_MODULE.match(module) and not name.startswith(("mpi_", "ompi_")):
            found.setdefault(module, []).append(name)
    return found


def modules() -> Dict[str, List[str]]:
    return _names(len(gdb.objfiles())) if in_fortran() else {}


def layout(module: str) -> List[List[str]]:
    """Each variable with its present type. The type changes when an array is allocated."""
    if module not in modules():
        raise ValueError(f"There is no Fortran module {module} here.")
    result = []
    for name in modules()[module]:
        try:
            result.append([name, str(gdb.parse_and_eval(f"{module}::{name}").type)])
        except gdb.error as error:
            result.append([name, str(error)])
    return result


def _qualified(match: Any) -> str:
    name = (match[1] or "").lower()
    if not name or gdb.lookup_symbol(name)[0] is not None:
        return str(match[0])
    choices = [f"{module}::{name}" for module, names in modules().items() if name in names]
    if len(choices) > 1:
        raise ValueError(f"{name} is ambiguous. Write {' or '.join(choices)}.")
    return choices[0] if choices else str(match[0])


def _check_subscripted(match: Any) -> str:
    """gdb aborts if it subscripts an array whose descriptor the compiler has optimised out."""
    name = match[1]
    if name and not match.string[:match.start()].rstrip().endswith("%"):
        try:
            value = gdb.parse_and_eval(name)
        except gdb.error:
            return ""
        kind = value.type.strip_typedefs()
        if kind.code == gdb.TYPE_CODE_ARRAY and kind.dynamic and value.address is None:
            raise ValueError(f"The array {name} is optimised out here. Look at it in the caller, or compile with -O0.")
    return ""


def qualify(expression: str) -> str:
    if not in_fortran():
        return expression
    qualified = _TOKEN.sub(_qualified, expression)
    _SUBSCRIPTED.sub(_check_subscripted, qualified)
    return qualified


def refuse_assignment(text: str) -> None:
    if assigns(text, in_fortran()):
        raise ValueError(f"{text} would change the program. Leave out assignments and increments.")


def evaluate(expression: str) -> Any:
    """The value in the selected frame, in any language. References are followed."""
    value = gdb.parse_and_eval(qualify(expression))
    is_reference = value.type.strip_typedefs().code in (gdb.TYPE_CODE_REF, gdb.TYPE_CODE_RVALUE_REF)
    return value.referenced_value() if is_reference else value
