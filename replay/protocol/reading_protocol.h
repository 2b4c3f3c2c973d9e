// What the source view shows of a call that is under way. The answer to a ReadingRequest is a CallReading.
#pragma once

#include "replay/protocol/question_protocol.h"

namespace stopline::seek {

struct CallReading;

struct FrameChoice {
    Address pc = 0; ///< If it is zero, the name decides.
    std::string function = {};
    std::uint64_t skipped = 0; ///< inner frames that match too
    bool isPython = false;
    auto fields() { return std::tie(pc, function, skipped, isPython); }
};

struct ReadLoop {
    int head = 0;
    int body = 0; ///< the first line after the head
    int last = 0;
    std::uint64_t shown = 0; ///< Iterations count from 1. In a request, zero means the latest one.
    std::uint64_t count = 0; ///< within the shown iterations of the outer loops
    [[nodiscard]] bool holds(int line) const { return head <= line && line <= last; }
    auto fields() { return std::tie(head, body, last, shown, count); }
};

/// A place in the shown iterations: the start of a line's last visit, or of the visit that assigns `target`.
struct WantedPlace {
    int line = 0; ///< It is zero if no place is wanted.
    std::string target = {};
    bool isAfter = false; ///< the first statement after that assignment instead
    auto fields() { return std::tie(line, target, isAfter); }
};

struct ReadingRequest {
    static constexpr std::string_view kName = "reading";
    using Result = CallReading;
    FrameChoice frame;
    std::string fileName;             ///< without folders
    int line = 0;                     ///< where the frame stands
    std::vector<ReadLoop> loops = {}; ///< an outer one before its inner ones
    std::vector<std::string> pythonOperands = {};
    bool onlyRecent = false;      ///< a long call is read only from recentStart() on
    std::string keptSources = {}; ///< see source::setKeptSources()
    WantedPlace wanted = {};
    [[nodiscard]] static Mark recentStart(const Mark& end) {
        return {end.calls - std::min<std::uint64_t>(end.calls, 2)};
    }
    auto fields() {
        return std::tie(frame, fileName, line, loops, pythonOperands, onlyRecent, keptSources, wanted);
    }
};

/// A statement, in the shown iterations of its loops.
struct ReadLine {
    int line = 0;
    int lastLine = 0;
    bool hasRun = false;
    std::vector<Assignments> assignments = {};
    auto fields() { return std::tie(line, lastLine, hasRun, assignments); }
};

struct CallReading {
    FrameChoice frame = {}; ///< by name, so that it holds in another build
    int entryLine = 0;      ///< It is zero if the line is unknown.
    std::vector<NamedValue> arguments = {};
    std::vector<NamedValue> operands = {}; ///< of the current line
    std::vector<ReadLine> lines = {};      ///< ascending; Python has only those that ran in some iteration
    std::vector<ReadLoop> loops = {};
    bool isBlurred = false;
    bool isPartial = false; ///< the loops that were under way at the start have no count
    /// The wanted place. A place without a line is the end of the replay, at which the rank stands.
    std::vector<Spot> place = {};
    auto fields() {
        return std::tie(frame, entryLine, arguments, operands, lines, loops, isBlurred, isPartial, place);
    }
};

} // namespace stopline::seek
