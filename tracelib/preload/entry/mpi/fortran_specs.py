"""The Fortran functions that work on MPI's objects without calling a C function. A replay lacks those objects, so
each of these is logged as one call."""

from collections.abc import Callable, Iterator

Arguments = list[tuple[str, str]]  # type, name

OBJECT: Arguments = [("const MPI_Fint*", "object"), ("const MPI_Fint*", "key")]
KEY: Arguments = [("void*", "copy"), ("void*", "remove"), ("MPI_Fint*", "key"), ("void*", "state")]
HANDLER: Arguments = [("void*", "function"), ("MPI_Fint*", "handler")]
# The functions of MPI 1 take attributes as default integers.
FUNCTIONS: dict[str, Arguments] = {
    "Attr_get": OBJECT + [("MPI_Fint*", "value"), ("MPI_Fint*", "found")],
    "Attr_put": OBJECT + [("const void*", "value")],
    "Keyval_create": KEY,
    "Errhandler_create": HANDLER,
    "Type_match_size": [("const MPI_Fint*", "kind"), ("const MPI_Fint*", "bytes"), ("MPI_Fint*", "type")],
    **{f"{kind}_{name}": arguments for kind in ("Comm", "Type", "Win") for name, arguments in (
        ("get_attr", OBJECT + [("MPI_Aint*", "value"), ("MPI_Fint*", "found")]),
        ("set_attr", OBJECT + [("const void*", "value")]),
        ("create_keyval", KEY))},
    **{f"{kind}_create_errhandler": HANDLER for kind in ("Comm", "File", "Win")},
}
OF_MPI_1 = {"Attr_get", "Attr_put", "Keyval_create", "Errhandler_create"}
IN_LOG_VERSION_2 = {"mpi_comm_get_attr_", "mpi_win_get_attr_"}

ENTRY = """STOPLINE_EXPORT void {symbol}({prototype}) {{
    const LibraryScope scope;
    const bool logged = InputCall::{has_call}() && replayLayer.concerns(Events::None);
{before}    if (!logged || !replayLayer.begin(kSpec_{name}, __builtin_return_address(0), {names})) {{
        static void* next;
        if (next != nullptr || (next = {next}) != nullptr) {{
{wrap}            reinterpret_cast<decltype(&{symbol})>(next)({names});
        }} else if (error != nullptr) {{
            *error = MPI_ERR_UNSUPPORTED_OPERATION;
        }}
        if (logged) {{
            replayLayer.end(MPI_SUCCESS);
        }}
    }}
{after}}}"""
BEFORE_KEY = "    const FortranKey functions{{copy, remove, state, sizeof({kind})}};\n"
WRAP_KEY = ("            if (logged) {\n"
            "                ReplayLayer::wrapFortranCallbacks(copy, remove);\n            }\n")
AFTER_KEY = ("    if (logged && (error == nullptr || *error == MPI_SUCCESS)) {\n"
             "        dataLog.callbacks.add(*key, functions);\n    }\n"
             "    if (rankChecker != nullptr && (error == nullptr || *error == MPI_SUCCESS)) {\n"
             "        noteKey(key, true, __builtin_frame_address(0));\n    }\n")


def logged_names() -> list[str]:
    return [f"{function}_f" for function in FUNCTIONS]


def entries(spec: Callable[[str, Arguments, str], str]) -> Iterator[str]:
    """`spec` describes a function to the data log."""
    for function, own in FUNCTIONS.items():
        arguments = own + [("MPI_Fint*", "error")]
        prototype = ", ".join(" ".join(argument) for argument in arguments)
        plain = f"mpi_{function.lower()}_"
        yield spec(f"{function}_f", arguments, "None")
        lookups = {plain: f'nextLocalFunction("p{plain}")'}
        if function not in OF_MPI_1:
            lookups[f"{plain}f08_"] = f'nextDefinition("{plain}f08_")'
        for symbol, lookup in lookups.items():
            yield ENTRY.format(
                symbol=symbol, name=f"{function}_f", prototype=prototype, next=lookup,
                names=", ".join(name for _, name in arguments),
                has_call="enabled" if symbol in IN_LOG_VERSION_2 else "isCurrentLog",
                before=BEFORE_KEY.format(kind="MPI_Fint" if function in OF_MPI_1 else "MPI_Aint") * (own is KEY),
                wrap=WRAP_KEY * (own is KEY), after=AFTER_KEY * (own is KEY))
        yield f'STOPLINE_EXPORT void p{plain}({prototype}) __attribute__((alias("{plain}")));'
