// Memory through which a rank's Python code is debugged. The library (L) maps it at a fixed address. The
// debugger (D) writes to it while the rank is stopped: either gdb, with python/control.py, or the
// seeker.
#pragma once

#include "tracelib/machine/machine.h"

#include <cstddef>
#include <cstdint>

namespace stopline::trace {

inline constexpr std::uint64_t kPythonControlAddress = machine::kPythonBlock;
inline constexpr std::uint64_t kPythonControlMagic = 0x31'4e'4f'48'54'59'50; ///< "PYTHON1"

/// A call site with this bit is no address. A CheckRecord::Kind::Site gives its Python line.
inline constexpr std::uint64_t kPythonSiteBit = std::uint64_t{1} << machine::kAddressBits;
/// Use it only for a site of a job on this processor.
[[nodiscard]] constexpr bool isPythonSite(std::uint64_t site) {
    return site >> machine::kAddressBits == 1;
}
/// Use it for a recorded site. The Python sites of x86-64 have bit 47, and so do most addresses of AArch64,
/// whose Python sites have bit 48. So such a site is Python's if it lies in none of the rank's modules.
[[nodiscard]] constexpr bool mayBePythonSite(std::uint64_t site) {
    return site >> 47U != 0 && site >> 49U == 0;
}

/// Offsets in the interpreter's structures, which differ between its versions.
struct PythonLayout {
    static constexpr std::uint64_t kNone = UINT64_MAX;

    std::uint64_t minor;       ///< This is the x of version 3.x.
    std::uint64_t threadFrame; ///< `threadFrame` and `threadTracer` are offsets in a thread state.
    std::uint64_t threadTracer;
    std::uint64_t cFrameFrame; ///< This applies if `threadFrame` leads to a C frame.
    std::uint64_t frameCode;
    std::uint64_t frameCaller;
    std::uint64_t frameInstruction; ///< This is a pointer, or before 3.11 an index.
    std::uint64_t frameOwner;
    std::uint64_t frameVariables;
    std::uint64_t codeFile; ///< The name follows it.
    std::uint64_t codeFirstLine;
    std::uint64_t codeInstructions;

    /// Calls `visit(frame, code)` from the innermost frame outwards, until it returns false. `read(address,
    /// size)` returns a number. The frames that the interpreter makes for itself are left out.
    template <typename Read, typename Visit>
    void forEachFrame(std::uint64_t thread, const Read& read, const Visit& visit) const {
        constexpr std::uint64_t kFirstInternalOwner = 3;
        std::uint64_t frame = thread != 0 ? read(thread + threadFrame, 8) : 0;
        frame = frame != 0 && cFrameFrame != kNone ? read(frame + cFrameFrame, 8) : frame;
        for (; frame != 0; frame = read(frame + frameCaller, 8)) {
            if (frameOwner != kNone && read(frame + frameOwner, 1) >= kFirstInternalOwner) {
                continue;
            }
            const std::uint64_t code = read(frame + frameCode, 8) & ~std::uint64_t{7}; // 3.14 tags references
            if (code != 0 && read(code + codeFirstLine, 4) != 0 && !visit(frame, code)) {
                return;
            }
        }
    }
};

/// Leads to a later execution of a line.
struct PythonHop {
    std::uint64_t line; ///< This is a hash of its function and number.
    /// If it is 0, the number is unknown, and the hop ends at the first visit with the fingerprint.
    std::uint64_t visits;
    std::uint64_t fingerprint; ///< This is a hash of the numbers in all frames.
};

/// The rank's fixed-size form of a seek::PythonLine: the way from the return of an MPI call to a stop.
struct PythonHopBuffer {
    static constexpr std::size_t kMostHops = 256;

    std::uint64_t event;
    std::uint64_t calls; ///< This is the number of calls in the data log.
    std::uint64_t length;
    PythonHop hops[kMostHops];
};

/// A breakpoint or a logpoint.
struct PythonRule {
    static constexpr std::size_t kTextBytes = 1024;
    enum class Outcome : std::uint64_t { None, Hit, Failed };

    std::int64_t id;            // D
    std::uint64_t line;         // D: 0 if the entry is free; see also python_stops.h.
    Outcome outcome;            // L
    char file[kTextBytes];      // D: Absolute, or the end of a path.
    char condition[kTextBytes]; // D
    char message[kTextBytes];   // D
    char text[kTextBytes];      // L: The formatted message, or why the condition has failed.
};

enum class PythonStep : std::uint64_t {
    None,
    Into, ///< The step ends at a line of any frame.
    Over, ///< The step ends at a line of one of `stepFrames`.
};

/// A line's execution in a probe, which counts all lines of its main thread.
struct PythonVisit {
    std::uint64_t calls;
    std::uint64_t number; ///< Visits count from 1 since that call. Zero means that there is no visit.
    std::uint64_t line;   ///< This is a hash, as in PythonHop.

    friend bool operator==(const PythonVisit&, const PythonVisit&) = default;
};

struct PythonControl {
    static constexpr std::size_t kMostRules = 60;
    static constexpr std::size_t kMostStepFrames = 4096;
    static constexpr std::uint64_t kLinesPerMark = 256;
    static constexpr std::size_t kQueryBytes = std::size_t{4} << 20;

    std::uint64_t magic;
    // Functions of the library.
    std::uint64_t stopFunction;     ///< The rank calls it at a line that stops, and a probe at every line.
    std::uint64_t uncaughtFunction; ///< The rank calls it at an uncaught exception.
    std::uint64_t wakeFunction;     ///< D calls it after a change, unless `atLine` or `inCall` is set.
    std::uint64_t queryFunction;    ///< D calls it to replace the script in `query` by its reply.
    std::uint64_t returnTrap;       ///< This is a breakpoint instruction to which those calls return.

    std::uint64_t generation; // D: Incremented after each change.
    std::uint64_t atLine;     // L: The thread pointer of the thread in the stop function.
    std::uint64_t inCall;     // L: The main thread is in a traced MPI call.
    std::uint64_t uncaught;   // L: It is in the function for uncaught exceptions.
    std::uint64_t reached;    // L: Why this line stops apart from rules, see python_stops.h.
    std::uint64_t hasRoute;   // L: `route` leads to this line.

    PythonStep step;                           // D
    std::uint64_t stepThread;                  // D: Its thread pointer.
    std::uint64_t stepsInLibraries;            // D: The step can end in installed code too.
    std::uint64_t stepDepth;                   // D: The number of `stepFrames`.
    std::uint32_t stepFrames[kMostStepFrames]; // D: The first lines of their functions, outermost first.

    PythonHopBuffer route;  // L
    PythonHopBuffer wanted; // D
    PythonRule rules[kMostRules];
    char query[kQueryBytes];

    // The rest is for the seeker.
    PythonLayout layout;
    std::uint64_t mainThreadState;
    std::uint64_t markFunction;    ///< A probe calls it after every kLinesPerMark lines.
    std::uint64_t arrivalFunction; ///< A probe calls it at the end of the wanted route.
    std::uint64_t passedFunction;  ///< A probe calls it when it has decided whether a line matches.
    PythonVisit current;
    PythonVisit lastOfUser; ///< This is the last visit outside installed code.
    PythonVisit match;      ///< This is the last visit at which a rule held or the step would end.
    std::int64_t matchedRule;
    // The current line, or that of the MPI call in progress.
    std::uint64_t line;
    char file[PythonRule::kTextBytes];
    char function[PythonRule::kTextBytes];
};

} // namespace stopline::trace
