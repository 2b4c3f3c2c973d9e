"""Stopline's entry points in gdb. Every rank pays for this file at start-up, so the helpers load on first use."""
import contextlib
import os
import sys
from typing import Any

import gdb  # type: ignore

sys.path.append(os.path.dirname(os.path.abspath(__file__)))
os.environ.pop("LD_PRELOAD", None)  # libstopline-gdb.so is not for the programs that gdb starts

# The modules whose functions the debugger and the seeker call.
_CALLED = {
    "commands": "expressions.commands", "rewriting": "stops.rewriting", "scopes": "expressions.scopes",
    "statement_order": "frames.statement_order", "line_values": "searches.line_values",
    "bad_operands": "searches.bad_operands", "scalars": "values.scalars", "summaries": "values.summaries",
    "arrays": "values.arrays", "breakpoints": "stops.breakpoints", "calls": "searches.calls", "copies": "stops.copies",
    "edits": "values.edits", "evaluation": "expressions.evaluation", "fortran": "values.fortran",
    "history": "values.history", "optimised": "values.optimised", "origin": "searches.origin",
    "patches": "patching.patches", "python": "python.inspection", "python_lines": "python.lines",
    "reverse": "searches.reverse", "steps": "stops.steps", "takeover": "patching.takeover", "visits": "searches.visits"}
# The functions and modules that only read, with a factor for their time limit. Some search all symbols.
_READING = {"fortran": 8, "evaluation": 8, "arrays": 8, "scopes": 8, "statement_order": 8, "optimised": 1,
            "line_values": 1, "bad_operands": 1, ("fortran", "variables"): 1, ("evaluation", "corrected_variables"): 1,
            "scalars": 1, "summaries": 1, ("fortran", "bounds"): 1, ("fortran", "texts"): 1, ("fortran", "text"): 1}
_MATRIX_CLASSES = ("Eigen::Matrix<", "Eigen::Array<", "Eigen::Map<", "Eigen::Ref<", "Eigen::Block<",
                   "Eigen::MatrixBase<", "Eigen::ArrayBase<", "Eigen::DenseBase<", "Kokkos::View<",
                   "Teuchos::SerialDenseMatrix<", "Teuchos::SerialDenseVector<", "std::mdspan<")
_LEAST_INDEXED_BYTES = 16 << 20  # as in gdb_session_symbols.cpp


def _stopline_module(name: str) -> Any:
    return __import__(f"stopline_gdb.{name}", fromlist=["*"])


class StoplineCall(gdb.Command):  # type: ignore
    """stopline-call MODULE.FUNCTION ARGUMENTS: calls a helper with hex-encoded JSON and prints its JSON reply."""

    def __init__(self) -> None:
        super().__init__("stopline-call", gdb.COMMAND_NONE)

    def invoke(self, text: str, _from_tty: bool) -> None:
        import json

        name, arguments = text.split()
        module, function = name.split(".")
        try:
            if module not in ("takeover", "patches", "copies", "scalars") and not module.startswith("python"):
                _stopline_module("frames.unwinders").load_unwinders()
            helper = getattr(_stopline_module(_CALLED[module]), function)
            factor = _READING.get((module, function), _READING.get(module))
            with _stopline_module("machine.deadline").limited(factor) if factor else contextlib.ExitStack():
                result = helper(*json.loads(bytes.fromhex(arguments)))
        except Exception as error:
            raise gdb.GdbError(str(error)) from error
        gdb.write(f"\nstopline-reply {json.dumps([result])}\n")


class StoplineLimit(gdb.Command):  # type: ignore
    """stopline-limit 1|0: begins or ends the time limit of a request that only reads."""

    def __init__(self) -> None:
        super().__init__("stopline-limit", gdb.COMMAND_NONE)
        gdb.write("stopline-limit-offered\n", gdb.STDLOG)

    def invoke(self, text: str, _from_tty: bool) -> None:
        _stopline_module("machine.deadline").set_limit(int(text))


class StoplineQualified(gdb.Command):  # type: ignore
    """stopline-qualified COMMAND: runs a command with its names looked up in the selected frame."""

    def __init__(self) -> None:
        super().__init__("stopline-qualified", gdb.COMMAND_NONE)

    def invoke(self, text: str, _from_tty: bool) -> None:
        try:
            gdb.write(_stopline_module("expressions.commands").run(text))
        except (gdb.error, ValueError) as error:
            raise gdb.GdbError(str(error)) from error


def _is_large(path: str) -> bool:
    return os.path.isfile(path) and os.path.getsize(path) >= _LEAST_INDEXED_BYTES


class StoplineIndexed(gdb.Command):  # type: ignore
    """stopline-indexed FILE COMMAND: runs a command that reads the file's symbols, with the index cache if it pays."""

    def __init__(self) -> None:
        super().__init__("stopline-indexed", gdb.COMMAND_NONE)

    def invoke(self, text: str, _from_tty: bool) -> None:
        path, command = text.split(" ", 1)
        try:
            if _is_large(path):
                _stopline_module("frames.index_cache").read(path, command)
            else:
                gdb.execute(command)
        except gdb.error as error:
            raise gdb.GdbError(str(error)) from error


class StoplineProgram(gdb.Command):  # type: ignore
    """stopline-program PID: prepares the attach to a process. A large program is read with the index cache."""

    def __init__(self) -> None:
        super().__init__("stopline-program", gdb.COMMAND_NONE)

    def invoke(self, text: str, _from_tty: bool) -> None:
        if _is_large(f"/proc/{text}/exe"):
            _stopline_module("frames.index_cache").read_program(int(text))
        if len(gdb.objfiles()) > 1:
            _stopline_module("frames.kept_libraries").hold()


class StoplineAttached(gdb.Command):  # type: ignore
    """stopline-attached: must follow the attach."""

    def __init__(self) -> None:
        super().__init__("stopline-attached", gdb.COMMAND_NONE)

    def invoke(self, _text: str, _from_tty: bool) -> None:
        if "stopline_gdb.frames.kept_libraries" in sys.modules:
            _stopline_module("frames.kept_libraries").release()


class StoplineHit(gdb.Function):  # type: ignore
    """$_stopline_hit(ID, PEER_ARGUMENTS, TAG_ARGUMENTS): whether a breakpoint stops. It works in every language."""

    def __init__(self) -> None:
        super().__init__("_stopline_hit")

    def invoke(self, *numbers: Any) -> int:
        return int(_stopline_module("stops.breakpoints").hit(*map(int, numbers)))


class StoplineFunction(gdb.Function):  # type: ignore
    """A function of a helper, for expressions that Stopline has rewritten."""

    def __init__(self, name: str, module: str, function: str) -> None:
        super().__init__(name)
        self.module, self.function = module, function

    def invoke(self, *arguments: Any) -> Any:
        try:
            return getattr(_stopline_module(self.module), self.function)(*arguments)
        except (gdb.error, ValueError) as error:
            raise gdb.GdbError(str(error)) from error


def _stopline_handle_printer(value: Any) -> Any:
    if value.type.code == gdb.TYPE_CODE_STRUCT and (value.type.name or "").startswith("mpi_"):
        return _stopline_module("expressions.fortran_handles").printer_for(value)
    is_alias = value.type.code == gdb.TYPE_CODE_TYPEDEF
    return _stopline_module("expressions.mpi_names").printer_for(value) if is_alias else None


def _stopline_matrix_printer(value: Any) -> Any:
    kind = value.type.strip_typedefs()
    kind = kind.target().strip_typedefs() if kind.code in (gdb.TYPE_CODE_REF, gdb.TYPE_CODE_RVALUE_REF) else kind
    is_matrix = (kind.tag or "").startswith(_MATRIX_CLASSES) and kind.tag.endswith(">")
    return _stopline_module("values.matrices").printer_for(value) if is_matrix else None


_stopline_module("values.stl_printers")
_stopline_module("stops.detours")
gdb.pretty_printers.append(_stopline_module("frames.lost_records").printer_for)
gdb.pretty_printers.append(_stopline_handle_printer)
StoplineCall()
StoplineLimit()
StoplineQualified()
StoplineIndexed()
StoplineProgram()
StoplineAttached()
StoplineHit()
StoplineFunction("_stopline_named", "expressions.scopes", "named")
StoplineFunction("_stopline_pointer", "expressions.pointers", "pointer")
StoplineFunction("_stopline_dynamic", "expressions.classes", "dynamic")
StoplineFunction("_stopline_component", "expressions.classes", "component_of")
StoplineFunction("_stopline_element", "expressions.classes", "element_of")
StoplineFunction("_stopline_each", "expressions.classes", "each")
StoplineFunction("_stopline_text", "expressions.strings", "text_of")
StoplineFunction("_stopline_has_texts", "expressions.strings", "has_texts")
StoplineFunction("_stopline_order", "expressions.string_operations", "order")
StoplineFunction("_stopline_len", "expressions.string_operations", "length")
StoplineFunction("_stopline_len_trim", "expressions.string_operations", "trimmed_length")
StoplineFunction("_stopline_trim", "expressions.string_operations", "trimmed")
StoplineFunction("_stopline_operand", "expressions.logical_operands", "value_of")
StoplineFunction("_stopline_mod", "expressions.remainders", "mod")
StoplineFunction("_stopline_modulo", "expressions.remainders", "modulo")
StoplineFunction("_stopline_reduce", "expressions.evaluation", "reduce")
StoplineFunction("_stopline_reduce_c", "values.reduced", "reduce")
StoplineFunction("_stopline_local", "expressions.evaluation", "local")
StoplineFunction("_stopline_present", "expressions.evaluation", "present")
StoplineFunction("_stopline_part", "expressions.evaluation", "part")
StoplineFunction("_stopline_last_part", "expressions.evaluation", "last_part")
StoplineFunction("_stopline_entry", "expressions.maps", "entry")
StoplineFunction("_stopline_forked", "patching.patches", "on_fork")
StoplineFunction("_stopline_condition", "stops.rewriting", "holds")
for _event in (gdb.events.breakpoint_created, gdb.events.breakpoint_modified):
    _event.connect(lambda point: _stopline_module("stops.locations").on_change(point))
_VERSION = int(gdb.VERSION.split(".")[0])
if _VERSION > 16:
    _stopline_module("machine.captures").repair()
if _VERSION < 15:
    gdb.execute("maintenance set target-non-stop off")
    gdb.events.inferior_call.connect(lambda event: _stopline_module("stops.conditions").on_call(event))
with open("/proc/self/maps", "rb") as _maps:
    if _VERSION < 14 and b"/libstopline-gdb.so" not in _maps.read():
        gdb.events.stop.connect(_stopline_module("machine.vectors").forbid_harmful_calls)
_CONFIG = os.environ.get("XDG_CONFIG_HOME") or os.path.expanduser("~/.config")
_INIT_FILES = ([os.environ["STOPLINE_GDBINIT"]] if "STOPLINE_GDBINIT" in os.environ
               else [os.path.join(_CONFIG, "gdb/gdbinit"), os.path.expanduser("~/.gdbinit")])
for _path in filter(os.path.isfile, _INIT_FILES):
    _stopline_module("values.user_printers").load(_path)
    break
gdb.pretty_printers.append(_stopline_matrix_printer)  # The user's own printers for these classes come first.
