// Lets gdb attach to a Python script before MPI_Init. The process becomes the rank only in MPI_Init, so the
// earlier lines have stops but no past.
#pragma once

#include <cstdint>

namespace stopline::preload {

struct EarlyDebugger {
    /// Waits until gdb has attached. False if none comes to this process.
    bool (*meet)();
    /// Gives up the place that meet() has taken, and waits until gdb is gone.
    void (*leave)();
};

/// Call it at load, in a process that is not linked with MPI. `noted` is MappingHeader::alsoNoted.
void expectScript(std::uint32_t noted, EarlyDebugger debugger);
/// Hooks into the interpreter that expectScript() has found. The interpreter sets its signal actions after it
/// has chosen its allocator, and before it runs the script.
void onSignalAction();
/// Returns true if the debugger has a say in this process: it is the rank, or has met gdb before MPI_Init.
[[nodiscard]] bool isScriptDebugged();
/// Call it when the process has become the rank, or a copy. Returns true if it had met gdb.
bool endScriptStart();
/// Makes breakpoint() stop in the debugger. It needs the interpreter's lock.
void replaceBreakpointHook();

} // namespace stopline::preload
