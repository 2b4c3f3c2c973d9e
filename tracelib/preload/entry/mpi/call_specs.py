"""Describes MPI functions to the data log: makes the CallSpec of rank/mpi/call.h from a prototype."""

import pathlib
import re
import sys
import zlib

import check_specs
import fortran_specs

Arguments = list[tuple[str, str]]  # type, name

TRACELIB = pathlib.Path(__file__).parents[3]
HANDLES = {f"MPI_{kind}" for kind in "Comm Datatype Errhandler File Group Info Message Op Request Session Win".split()}
INTEGERS = {"int", "MPI_Fint", "MPI_Count", "MPI_Offset", "MPI_Aint"}

# Local functions without a wrapper. The tool interface and the pure functions work without the log. Sessions
# end the log when they are made.
UNWRAPPED = r"T_.*|Aint_.*|Pcontrol|Wtime|Wtick|Session_.*|Group_from_session_pset|Status_.*f08.*"
# These get a wrapper for the checks alone, which would take a handle that they reuse for a freed one.
UNLOGGED = r"Group_from_session_pset"
# MPI 3.0 has removed these, but the libraries still have them. Older logs lack them.
REMOVED = r"Address|Errhandler_(create|get|set)|Type_(extent|hindexed|hvector|lb|ub|struct)"

ACCESSES = r"r?(put|get|(get_)?accumulate)|fetch_and_op|compare_and_swap"

# Local functions that may wait for another process, and traced ones that do not.
WAITING = r"Buffer_(detach|flush)|Comm_(detach|flush)_buffer|(Comm|Win)_set_info|File_get_position_shared"
IMMEDIATE = r"I[bsr]?send(recv(_replace)?)?|Im?recv|Start(all)?|Request_free|Cancel|Grequest_start"

# The data log's stages are compiled once more for each of these. See rank/mpi/frequent_calls.h.
FREQUENT = ("Send", "Recv", "Isend", "Irecv", "Wait", "Waitall", "Test")

# The first pattern that matches a function's name, in lower case and without _c, decides.
LIMITS = {
    r"comm_(spawn.*|accept|connect|join)": "Processes",
    r"register_datarep|session_init|request_get_status_.*|buffer_iflush|(comm|session)_.*_buffer": "Function",
}
ACTIONS = {
    r"[ip]?[bsr]?send(recv)?(_replace|_init)?|[ip]?m?recv(_init)?": "Message",
    r"i?bcast(_init)?": "Bcast",
    r"i?gatherv?(_init)?": "Gather",
    r"i?scatterv?(_init)?": "Scatter",
    r"i?allgatherv?(_init)?": "Allgather",
    r"i?alltoall[vw]?(_init)?": "Alltoall",
    r"i?reduce(_init)?": "Reduce",
    r"i?(allreduce|scan)(_init)?": "Allreduce",
    r"i?exscan(_init)?": "Exscan",
    r"i?reduce_scatter.*": "ReduceScatter",
    r"i?neighbor_allgather.*": "NeighborGather",
    r"i?neighbor_alltoall.*": "NeighborAlltoall",
    r"file_read.*_end": "EndFileRead",
    r"file_i?read.*|unpack(_external)?|reduce_local": "Fill",
    ACCESSES: "Access",
    r"pack(_external)?": "Pack",
    r"init(_thread)?": "Init",
    r"finalize": "Finalize",
    r"start(all)?": "Start",
    r"(wait|test)(all|any|some)?|request_get_status": "Complete",
    r"request_free": "FreeRequest",
    r"attr_put|.*_set_attr": "SetAttribute",
    r"attr_get|.*_get_attr": "GetAttribute",
    r"keyval_create|.*_create_keyval": "CreateKey",
    r"buffer_attach": "AttachBuffer",
    r"buffer_detach": "DetachBuffer",
    r".*_create_errhandler(_f)?|errhandler_create(_f)?": "CreateErrorHandler",
    r".*_call_errhandler": "CallErrorHandler",
    r"file_set_errhandler": "SetFileErrorHandler",
    r"file_open|file_delete": "UseFileName",
    r"(get_)?address": "GetAddress",
    r"alloc_mem": "Allocate",
    r"free_mem": "Deallocate",
    r"request_f2c": "RequestFromFortran",
    r"comm_f2c": "CommFromFortran",
    r"op_create": "CreateOperator",
    r"cancel": "Cancel",
    r"grequest_start": "StartGeneralized",
    r"grequest_complete": "CompleteGeneralized",
    r"parrived": "AskForPartition",
}
WINDOW_ACTIONS = {
    r"win_create": "Create",
    r"win_allocate": "Allocate",
    r"win_allocate_shared": "AllocateShared",
    r"win_create_dynamic": "CreateDynamic",
    r"win_attach": "Attach",
    r"win_detach": "Detach",
    r"win_shared_query": "Query",
    r"win_get_attr": "GetAttribute",
    ACCESSES: "Access",
    r"win_lock(_all)?": "Lock",
    r"win_sync": "Sync",
    r"win_post": "Post",
    r"win_(wait|test)": "Wait",
    r"win_flush_local(_all)?": "FlushLocal",
    r"win_(flush|unlock)(_all)?": "Flush",
    r"win_fence": "Fence",
    r"win_complete": "Complete",
    r"win_free": "Free",
}

# Roles by argument name, with a star for a pointer.
ROLES = {
    "sendbuf*": "SendBuffer", "sendcount": "SendCount", "sendcounts*": "SendCounts", "sdispls*": "SendOffsets",
    "sendtype": "SendType", "sendtypes*": "SendTypes",
    "recvbuf*": "RecvBuffer", "recvcount": "RecvCount", "recvcounts*": "RecvCounts", "rdispls*": "RecvOffsets",
    "recvtype": "RecvType", "recvtypes*": "RecvTypes",
    "outbuf*": "RecvBuffer", "inoutbuf*": "RecvBuffer", "outcount": "RecvCount",
    "count": "Count SendCount RecvCount", "datatype": "SendType RecvType", "displs*": "SendOffsets RecvOffsets",
    "partitions": "Partitions", "source": "Source", "dest": "Dest", "root": "Root", "comm": "Comm", "fh": "File",
    "request*": "Request", "requests*": "Requests", "request": "RequestValue",
    "flag*": "Flag", "index*": "Index", "outcount*": "OutCount", "indices*": "Indices", "position*": "Position",
    "array_of_displacements*": "Displacements",
    "tag": "SendTag RecvTag", "sendtag": "SendTag", "recvtag": "RecvTag", "op": "Operation",
    "win": "Window", "win*": "Window", "base*": "WindowBase", "baseptr*": "WindowBase", "size": "WindowBytes",
    "disp_unit": "WindowUnit", "origin_count": "SendCount RecvCount", "origin_datatype": "SendType RecvType",
    "result_addr*": "RecvBuffer", "result_count": "RecvCount", "result_datatype": "RecvType",
    "target_rank": "Target", "target_disp": "TargetOffset", "target_count": "TargetCount",
    "target_datatype": "TargetType",
}

# Output arrays, and the arguments that can hold their length.
LENGTHS = {
    "coords": ["maxdims"], "dims": ["maxdims", "ndims"], "periods": ["maxdims"], "ranks2": ["n"],
    "sources": ["maxindegree"], "sourceweights": ["maxindegree"],
    "destinations": ["maxoutdegree"], "destweights": ["maxoutdegree"],
    "index": ["maxindex"], "edges": ["maxedges"], "neighbors": ["maxneighbors"],
    "array_of_integers": ["max_integers"], "array_of_addresses": ["max_addresses"],
    "array_of_large_counts": ["max_large_counts"], "array_of_datatypes": ["max_datatypes"],
}
# Inputs that are not declared const, and outputs that the logger or the replayer handles itself.
NOT_OUTPUTS = {"argc", "array_of_partitions", "array_of_errcodes", "indices", "requests", "address",
               "array_of_blocklengths", "array_of_displacements", "array_of_types"}


def read_role_names() -> list[str]:
    header = (TRACELIB / "preload/rank/mpi/call.h").read_text(encoding="utf-8")
    return re.findall(r"\w+", header.split("enum class Role : std::uint8_t {")[1].split("Last")[0])


ROLE_NAMES = read_role_names()


def function_id(name: str) -> int:
    return zlib.crc32(name.encode())


def look_up(table: dict[str, str], name: str) -> str:
    plain = name.lower().removesuffix("_c")
    return next((value for pattern, value in table.items() if re.fullmatch(pattern, plain)), "None")


def roles_of(name: str, arguments: Arguments) -> list[int]:
    found = {}
    for number, (kind, argument) in enumerate(arguments):
        roles = ROLES.get(argument + ("*" if kind.endswith("*") else ""), "")
        if argument in ("buf", "origin_addr"):
            both = "replace" in name or "bcast" in name.lower()
            roles = "SendBuffer RecvBuffer" if both else "SendBuffer" if "const" in kind else "RecvBuffer"
        elif kind == "MPI_Status*":
            roles = "Statuses" if argument == "statuses" else "Status"
        found.update({role: number for role in roles.split()})
    return [found.get(role, -1) for role in ROLE_NAMES]


def outputs_of(name: str, arguments: Arguments) -> list[str]:
    names = [argument for _, argument in arguments]
    uses_requests = look_up(ACTIONS, name) in ("Start", "Complete", "FreeRequest", "Cancel")
    outputs = []
    for number, (kind, argument) in enumerate(arguments):
        target = kind.removesuffix("*")
        if target == kind or argument in NOT_OUTPUTS or (argument == "request" and uses_requests):
            continue
        form = "Handle" if target in HANDLES else "Plain" if target in INTEGERS else "Text" if target == "char" else ""
        if not form:
            continue
        length = next((names.index(other) for other in LENGTHS.get(argument, []) if other in names), -1)
        if argument.startswith("array_of") and length < 0 and look_up(LIMITS, name) == "None":
            sys.exit(f"{name}: the length of {argument} is unknown; add it to LENGTHS in call_specs.py")
        size = "MPI_Status" if argument == "f_status" else target
        outputs.append(f"{{Output::Kind::{form}, {number}, sizeof({size}), {length}}}")
    return outputs


def timing_of(name: str, arguments: Arguments) -> str:
    if "_init" in name:
        return "Persistent"
    if "_begin" in name:
        return "FileEnd"
    if ("MPI_Request*", "request") in arguments:
        return "Request"
    return "Epoch" if look_up(ACTIONS, name) == "Access" else "Now"


def waits(name: str, events: str) -> bool:
    plain = name.removesuffix("_c")
    return not re.fullmatch(IMMEDIATE, plain) if events == "Call" else bool(re.fullmatch(WAITING, plain))


def spec(name: str, arguments: Arguments, events: str, result: str = "int") -> str:
    """The definition of kSpec_<name>."""
    # A displacement in a dynamic window is an address.
    integers = sum(1 << i for i, (kind, word) in enumerate(arguments) if kind in INTEGERS and word != "target_disp")
    wide = sum(1 << i for i, (kind, _) in enumerate(arguments) if re.search(r"MPI_(Aint|Count)\*", kind))
    returns = "Code" if result == "int" else "Handle" if result in HANDLES else "Integer"
    return (f'constexpr CallSpec kSpec_{name}{{"MPI_{name}", {function_id(name)}U, Events::{events}, '
            f"Action::{look_up(ACTIONS, name)}, Timing::{timing_of(name, arguments)}, "
            f"WindowAction::{look_up(WINDOW_ACTIONS, name)}, "
            f"stopline::trace::DataLimit::{look_up(LIMITS, name)}, Returns::{returns}, {integers}, {wide}, "
            f"{{{', '.join(map(str, roles_of(name, arguments)))}}}, {{{', '.join(outputs_of(name, arguments))}}}, "
            f"{str(waits(name, events)).lower()}}};")


def frequent_calls(specs: list[str]) -> str:
    """The contents of frequent_calls.inc."""
    versions = "".join(f" X(&kSpec_{name})" for name in FREQUENT)
    lines = [f"inline {one}" for one in specs] + [f"#define STOPLINE_STAGE_VERSIONS(X) X(kAnyFunction){versions}"]
    return "\n".join(lines) + "\n"


def stage_version(name: str) -> str:
    return f"<&kSpec_{name}>" if name in FREQUENT else ""


def begin_lines(name: str, arguments: Arguments, result: str = "int") -> list[str]:
    """The part of an entry point that precedes the call. It returns if the call is replayed."""
    words = "".join(f", {argument}" for _, argument in arguments)
    concerns = "concernsAbort()" if name == "Abort" else f"concerns(kSpec_{name}.events)"
    in_log = "InputCall::logHas(LogRevision::RemovedFunctions) && " if re.fullmatch(REMOVED, name) else ""
    begin = "begin" + stage_version(name)
    lines = [f"    const bool logged = {in_log}replayLayer.{concerns};",
             f"    if (logged && replayLayer.{begin}(kSpec_{name}, __builtin_return_address(0){words})) {{",
             f"        return fromWord<{result}>(replayLayer.result());",
             "    }"]
    return lines + [f"    {argument} = logged ? replayLayer.statuses() : {argument};"
                    for kind, argument in arguments if kind == "MPI_Status*"]


def end_lines(name: str) -> list[str]:
    return ["    if (logged) {", f"        replayLayer.end{stage_version(name)}(toWord(returned));", "    }",
            "    return returned;"]


def read_local_functions(table: str) -> list[tuple[str, str, Arguments]]:
    """Result type, name and arguments of the functions of a table that get a wrapper."""
    path = TRACELIB / "format" / "functions" / table
    text = re.sub(r"//.*", "", path.read_text(encoding="utf-8"))
    text = text.replace("int (*ranges)[3]", "RankRange* ranges")
    functions = []
    for body in re.findall(r"STOPLINE_LOCAL\(([^)]*)\)", text):
        result, name, *fields = [" ".join(field.split()) for field in body.split(",")]
        if not re.fullmatch(UNWRAPPED, name) or re.fullmatch(UNLOGGED, name):
            functions.append((result, name, [(field.rpartition(" ")[0], field.rpartition(" ")[2]) for field in fields]))
    return functions


def local_entry(result: str, name: str, arguments: Arguments) -> str:
    """Entry points of a local function. Assembler names keep them apart from the macros and attributes of mpi.h."""
    prototype = ", ".join(f"{'void*' if '_function' in kind else kind} {argument}" for kind, argument in arguments)
    logged = not re.fullmatch(UNLOGGED, name)
    lines = [spec(name, arguments if logged else [], "None", result), check_specs.handle_table(name, arguments),
             f'STOPLINE_EXPORT {result} local{name}({prototype}) asm("MPI_{name}");',
             f'STOPLINE_EXPORT {result} profiled{name}({prototype}) asm("PMPI_{name}") '
             f'__attribute__((alias("MPI_{name}")));',
             f"{result} local{name}({prototype}) {{",
             "    const LibraryScope scope;",
             "    static void* next;",
             f'    if (next == nullptr && (next = nextLocalFunction("PMPI_{name}")) == nullptr) {{',
             f"        return {'MPI_ERR_UNSUPPORTED_OPERATION' if result == 'int' else '{}'};",
             "    }",
             *(begin_lines(name, arguments, result) if logged else []),
             *check_specs.before_local(name, arguments)]
    if name == "Type_free":
        lines.append("    dataLog.layouts.invalidate();")
    elif look_up(ACTIONS, name) == "CreateKey":
        replaced = ", ".join(arguments[i][1] for i in (0, 1, 3))
        lines += ["    if (logged) {", f"        ReplayLayer::wrapCallbacks({replaced});", "    }"]
    names = ", ".join(argument for _, argument in arguments)
    lines.append(f"    const auto returned = reinterpret_cast<decltype(&local{name})>(next)({names});")
    lines += check_specs.after_local(name, arguments)
    if name in ("Comm_set_errhandler", "Errhandler_set"):
        lines += ["    if (comm == mpi.predefined.world && returned == MPI_SUCCESS) {",
                  "        worldErrorHandler = toWord(errhandler);", "    }"]
    return "\n".join(lines + (end_lines(name) if logged else ["    return returned;"]) + ["}"])


def name_table(names: list[str]) -> str:
    cases = "".join(f'    case {function_id(name)}U: return "MPI_{name}";\n' for name in names)
    return ("#include <cstdint>\nnamespace stopline::preload {\nconst char* loggedFunctionName(std::uint32_t id) {\n"
            f"    switch (id) {{\n{cases}    default: return nullptr;\n    }}\n}}\n}}\n")


def write_local_entries(dialect: str, traced: list[str], path: str) -> None:
    functions = read_local_functions("functions_local.def")
    functions += read_local_functions("functions_handles.def" if dialect == "openmpi" else "functions_local_mpi4.def")
    if dialect != "openmpi":
        functions += read_local_functions("functions_local_mpi41.def")
    if dialect == "abi":
        functions += read_local_functions("functions_abi.def")
    parts = ["// Made by call_specs.py from functions_local.def and the files beside it.",
             *(f'#include "tracelib/preload/{name}.h"' for name in
               ("base/interpose", "entry/stages/fatal_end", "entry/stages/replay_layer", "features/checks/checks",
                "features/inputs/input_call", "rank/mpi/mpi_state")),
             "using namespace stopline::preload;",
             *(local_entry(*function) for function in functions),
             *fortran_specs.entries(spec)]
    names = name_table(traced + [name for _, name, _ in functions] + fortran_specs.logged_names())
    pathlib.Path(path.replace("_local.cpp", "_names.cpp")).write_text(names, encoding="utf-8")
    pathlib.Path(path).write_text("\n\n".join(parts), encoding="utf-8")
