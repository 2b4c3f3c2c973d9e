"""Generates the lines of an entry point that call the checks (checks/checks.h)."""

from __future__ import annotations

import re

Arguments = list[tuple[str, str]]  # type, name

KINDS = {f"MPI_{kind}": kind for kind in "Comm Datatype Errhandler File Group Info Op Request Win".split()}

# MPI may ignore the handles of these functions, and these arguments.
LENIENT_FUNCTIONS = r"Abort|Comm_(spawn.*|accept|connect)|Intercomm_create_from_groups|.*_(c2f|toint)"
LENIENT_ARGUMENTS = {"bridge_comm", "sendtype", "recvtype", "sendtypes", "recvtypes"}
# The program need not free what these functions return.
LENDERS = r"Comm_get_parent|Type_(get_contents.*|match_size|create_f90_.*)|File_get_view"
RELEASERS = r".*_free|Comm_disconnect|File_close"
READS_BY_POINTER = r"Type_commit|Start|Cancel|Wait|Test"
# The LocalRule of checks.h for the arguments of a local function.
LOCAL_RULES = {
    r"Group_(in|ex)cl": "GroupRanks",
    r"Group_range_(in|ex)cl": "GroupRanges",
    r"Group_translate_ranks": "TranslatedRanks",
    r"Type_contiguous": "TypeCount",
    r"Type_(create_)?(h?vector|h?indexed_block)": "TypeBlock",
    r"Type_(create_)?(h?indexed|struct)": "TypeBlocks",
    r"Type_create_subarray": "Subarray",
    r"Dims_create": "Dimensions",
    r"Buffer_attach(_c)?": "AttachedBuffer",
}
FREES_COMMUNICATOR = r"Comm_(free|disconnect)"
# In a callback, these leave the trace with a wrong picture of the open requests and messages.
COMMUNICATING = {"Send", "Recv", "Sendrecv", "Isend", "Irecv", "Isendrecv", "Start", "Wait", "Test", "Mrecv", "Imrecv",
                 "RequestFree", "Collective", "Icollective"}


def use_of(function: str, kind: str, argument: str, names: list[str]) -> tuple[str, int] | None:
    """The HandleUse of an argument, and the number of the argument that holds the length of its list."""
    if re.fullmatch(LENIENT_FUNCTIONS, function) and not argument.startswith("new"):
        return None
    if argument in LENIENT_ARGUMENTS or (argument == "origin_datatype" and "result_addr" in names):
        return None
    if argument == "datatype" and ("comm" in names or "message" in names) and not re.match("Pack|Unpack", function):
        return None  # checked together with its buffer
    if not kind.endswith("*"):
        return "Value", -1
    if argument == "array_of_datatypes":
        return "Lent", names.index("max_datatypes")
    if argument == "requests" or argument.startswith("array_of"):
        return "Read", 0
    if re.fullmatch(READS_BY_POINTER, function):
        return "Read", -1
    if re.fullmatch(RELEASERS, function):
        return "Freed", -1
    return "Lent" if re.fullmatch(LENDERS, function) else "Made", -1


def handles_of(function: str, arguments: Arguments) -> list[str]:
    names = [argument for _, argument in arguments]
    handles = []
    for number, (kind, argument) in enumerate(arguments):
        handle = KINDS.get(kind.removeprefix("const ").removesuffix("*"))
        if handle and (use := use_of(function, kind, argument, names)):
            shown = "array_of_requests" if argument == "requests" else argument
            handles.append(f'{{HandleKind::{handle}, HandleUse::{use[0]}, {number}, {use[1]}, "{shown}"}}')
    return handles


def handle_table(function: str, arguments: Arguments) -> str:
    """The definition of kHandles_<function>."""
    handles = handles_of(function, arguments)
    return (f"[[maybe_unused]] constexpr std::array<HandleArgument, {len(handles)}> "
            f"kHandles_{function}{{{{{', '.join(handles)}}}}};")


def if_checking(*statements: str) -> list[str]:
    body = [f"        {statement};" for statement in statements]
    return ["    if (rankChecker != nullptr) [[unlikely]] {", *body, "    }"] if body else []


def call_of(function: str, arguments: Arguments) -> str:
    """An EntryCall."""
    words = ", ".join(f"toWord({argument})" for _, argument in arguments)
    frame = "__builtin_frame_address(0), STOPLINE_FRAME_TOP()"
    return f"{{kSpec_{function}, kHandles_{function}, {frame}, {{{words}}}}}"


def before_traced(function: str, arguments: Arguments) -> list[str]:
    lines = if_checking(f"checkBefore({call_of(function, arguments)}, site, programStatus)")
    if ("MPI_Offset", "offset") in arguments and "seek" not in function:
        lines[-1] = "    } else { noteFileOffset(offset); }"
    if re.fullmatch(FREES_COMMUNICATOR, function):
        lines.insert(0, "    const HandleKey freed = comm != nullptr ? keyOf(*comm) : 0;")
    return lines


def after_traced(function: str, arguments: Arguments) -> list[str]:
    lines = if_checking("checkAfter(returned)")
    if ("MPI_Comm*", "newcomm") in arguments:
        grid = "ndims, dims" if function == "Cart_create" else "0, nullptr"
        lines.insert(0, f"    if (returned == MPI_SUCCESS) {{ noteNewCommunicator(*newcomm, {grid}); }}")
    elif re.fullmatch(FREES_COMMUNICATOR, function):
        lines.insert(0, "    if (returned == MPI_SUCCESS) { noteFreedCommunicator(freed); }")
    return lines


def before_untraced(function: str, arguments: Arguments) -> list[str]:
    return ["    UntracedCall untraced;", *if_checking(f"untraced.begin({call_of(function, arguments)})")]


AFTER_UNTRACED = if_checking("untraced.end(returned)")


def nested_call(function: str, call_class: str, arguments: Arguments, call: str) -> list[str]:
    """Performs a function that is normally traced, and leaves its result in `returned`."""
    lines = []
    if call_class in ("CommFree", "WinFree"):
        lines.append(f"    noteNestedFree({arguments[0][1]} != nullptr ? keyOf(*{arguments[0][1]}) : 0);")
    elif call_class in COMMUNICATING:
        lines.append("    noteNestedCall(__builtin_return_address(0));")
    perform = [f"    const int returned = {call};"]
    if any(re.search("Made|Freed", handle) for handle in handles_of(function, arguments)):
        return lines + before_untraced(function, arguments) + perform + AFTER_UNTRACED
    return lines + perform


def before_local(function: str, arguments: Arguments) -> list[str]:
    lines = []
    if re.match(r"(Comm|Type|Group|Cart|Op)_", function):
        # A Fortran call converts its handles first, and fails there.
        shown = "An MPI function" if function.endswith("_f2c") else f"MPI_{function}"
        lines = if_checking(f'checkInitialised("{shown}", __builtin_frame_address(0))')
    if handles_of(function, arguments):
        lines += before_untraced(function, arguments)
    checks = [f"checkLocal(LocalRule::{rule}, {call_of(function, arguments)})"
              for pattern, rule in LOCAL_RULES.items() if re.fullmatch(pattern, function)]
    if re.fullmatch(r"Buffer_(at|de)tach(_c)?", function):
        checks.append(f"checkAttachedBuffer({'size' if 'attach' in function else 0}, __builtin_frame_address(0))")
    elif re.fullmatch(r".*_free_keyval|Keyval_free", function):
        checks.append(f"noteKey({arguments[0][1]}, false, nullptr)")
    return lines + if_checking(*checks)


def after_local(function: str, arguments: Arguments) -> list[str]:
    if re.fullmatch(r".*_create_keyval|Keyval_create", function):
        return if_checking(f"if (returned == MPI_SUCCESS) noteKey({arguments[2][1]}, true, __builtin_frame_address(0))")
    if function == "Comm_set_name":
        return AFTER_UNTRACED + ["    if (returned == MPI_SUCCESS) { noteCommunicatorName(comm, comm_name); }"]
    conversion = re.fullmatch(r"(Comm|Type|Group|Op|Win)_(c2f|f2c)", function)
    if not conversion:
        return AFTER_UNTRACED if handles_of(function, arguments) else []
    kind = "HandleKind::" + ("Datatype" if conversion[1] == "Type" else conversion[1])
    handle, number = (arguments[0][1], "returned") if conversion[2] == "c2f" else ("returned", arguments[0][1])
    note = f"noteFortranHandle({kind}, keyOf({handle}), {number})"
    return if_checking(note if conversion[2] == "c2f" else f"if (keyOf(returned) == 0) {note}")
