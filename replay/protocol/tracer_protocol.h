// Run control for a live rank that has no gdb yet. See resources/docs/internals/processes.md.
#pragma once

#include <cstdint>
#include <string>
#include <tuple>
#include <vector>

namespace stopline::agent {

/// The value of the debugger's DataHeader::Kind::Tracer. The command "stop" works as it does with gdb.
enum class TracerCommand : std::uint8_t {
    Seize,    ///< the rank waits at its gate; answered by Seized or Released
    Continue, ///< after a report that leaves the rank stopped
    StartGdb, ///< answered by Released
    RunTo,    ///< Like Continue, but the reported thread pauses at the address in the body.
};

/// The body of the agent's DataHeader::Kind::Tracer.
struct TracerReport {
    /// Of several reasons for one stop, the last in this order counts.
    enum class Kind : std::uint8_t {
        Paused,
        Seized,
        StopFunction, ///< a thread has just returned from stopline_stop_here
        Exec,
        Signal,   ///< one at which gdb stops; it stays pending until gdb continues the rank
        Released, ///< gdb has been started, and may attach
        Exiting,  ///< no stop; it only brings the libraries up to date
    };
    Kind kind = Kind::Paused;
    int thread = 1;       ///< the number that gdb would give it by attaching now
    std::uint64_t pc = 0; ///< It is zero if the rank is not stopped.
    std::uint64_t sp = 0;
    std::string program = {}; ///< of Exec
    /// The names are the loader's. The list is empty if nothing has changed.
    std::vector<std::string> libraries = {};
    /// A pause has found the thread at work in libc, the vDSO or the preloaded library.
    bool mayBeInWrapper = false;

    auto fields() { return std::tie(kind, thread, pc, sp, program, libraries, mayBeInWrapper); }
};

} // namespace stopline::agent
