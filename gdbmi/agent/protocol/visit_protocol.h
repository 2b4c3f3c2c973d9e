// The values of an expression at the past visits of a source line. A query of the kind Visits carries a
// VisitRequest. Partial answers carry lists of Visit in the order of the run, and the answer a VisitSummary.
#pragma once

#include "gdbmi/agent/protocol/section_protocol.h"

namespace stopline::seek {

struct VisitRequest {
    std::string expression;
    std::string file; ///< the end of a path
    int line = 0;
    bool untilTrue = false; ///< only the first visit with a value other than 0 is wanted
    bool exited = false;    ///< the past ends with the rank's log, not at the query's mark
    int ranksOnHost = 1;    ///< that are searched at the same time
    std::uint64_t mostVisits = 0;
    SectionRequest section = {}; ///< unless its form is None, the expression is an array section
    auto fields() {
        return std::tie(expression, file, line, untilTrue, exited, ranksOnHost, mostVisits, section);
    }
};

struct VisitValue {
    enum class Kind : std::uint8_t {
        Missing, ///< `text` says why
        Signed,
        Unsigned,
        Float, ///< `bits` is a double, as for the next one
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
    auto fields() { return std::tie(number, event, pc, thread, moment, value); }
};

struct VisitSummary {
    std::string file;
    int line = 0; ///< the next one with code, if the requested line has none
    std::string function;
    std::uint64_t visits = 0;
    std::uint64_t missing = 0; ///< visits at which the expression had no value
    std::string whyMissing;    ///< at the first of them
    bool truncated = false;    ///< there are more than VisitRequest::mostVisits
    bool startsLate = false;   ///< the history lacks the rank's start
    auto fields() {
        return std::tie(file, line, function, visits, missing, whyMissing, truncated, startsLate);
    }
};

} // namespace stopline::seek
