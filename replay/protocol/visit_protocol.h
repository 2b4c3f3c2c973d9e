// The values of an expression at the past visits of a source line. Partial answers to a VisitRequest carry
// lists of Visit in the order of the run, and the last answer a VisitSummary.
#pragma once

#include "replay/protocol/scan_range.h"
#include "replay/protocol/section_protocol.h"

namespace stopline::seek {

struct VisitSummary;

struct VisitRequest {
    static constexpr std::string_view kName = "visits";
    using Result = VisitSummary;
    std::vector<std::string> expressions; ///< at least one
    std::string file;                     ///< the end of a path
    int line = 0;
    bool untilTrue = false; ///< only the first visit with a value other than 0 is wanted
    ScanRange range = {};
    std::uint64_t mostVisits = 0;
    SectionRequest section = {}; ///< unless its form is None, the expression is an array section
    std::string condition = {};  ///< for the visits that are wanted
    bool summarises = false;     ///< the scan goes on after `mostVisits`
    bool entersLoop = false;     ///< the head of a loop has a visit at each entry, and not at each test
    auto fields() {
        return std::tie(expressions, file, line, untilTrue, range, mostVisits, section, condition, summarises,
                        entersLoop);
    }
};

/// gdb's helper in searches/visits.py writes it in the encoding of positional.h.
struct VisitValue {
    enum class Kind : std::uint8_t {
        Missing, ///< `text` says why
        Signed,
        Unsigned,
        Float, ///< For Float and Double, `bits` holds a double.
        Double,
        Text, ///< no number
    };
    Kind kind = Kind::Missing;
    std::uint64_t bits = 0;
    std::string text = {};
    auto fields() { return std::tie(kind, bits, text); }
};

struct Visit {
    std::uint64_t number = 0; ///< from 1; further entries with this number continue a long text
    std::uint64_t event = 0;  ///< the rank's last one before the visit
    Address pc = 0;
    int thread = 0; ///< 0 is the main thread, and the others count up as they first visit the line
    Mark moment = {};
    VisitValue value = {};
    std::vector<VisitValue> further = {}; ///< of the other expressions
    auto fields() { return std::tie(number, event, pc, thread, moment, value, further); }
};

/// The numbers of one expression. The visits that it names are among the listed ones, and zero means none.
struct ValueStatistics {
    std::uint64_t numbers = 0; ///< without the NaNs
    double sum = 0;
    std::uint64_t least = 0;
    std::uint64_t greatest = 0;
    std::uint64_t nans = 0;
    std::uint64_t firstNan = 0;
    auto fields() { return std::tie(numbers, sum, least, greatest, nans, firstNan); }
};

struct VisitSummary {
    std::string file;
    int line = 0; ///< the next one with code, if the requested line has none
    std::string function;
    std::uint64_t visits = 0;
    std::uint64_t missing = 0;                    ///< visits at which the expression had no value
    std::string whyMissing;                       ///< at the first of them
    bool truncated = false;                       ///< there are more than VisitRequest::mostVisits
    bool startsLate = false;                      ///< the history lacks the rank's start
    std::uint64_t matching = 0;                   ///< visits at which the condition held
    std::vector<ValueStatistics> statistics = {}; ///< by expression, if a summary was requested
    auto fields() {
        return std::tie(file, line, function, visits, missing, whyMissing, truncated, startsLate, matching,
                        statistics);
    }
};

} // namespace stopline::seek
