#pragma once

#include "replay/protocol/question_protocol.h"
#include "replay/seeker/mechanisms/search/stops/python_search.h"

namespace stopline::seek {

/// What a script in `scripts` reports.
struct PythonRecord {
    enum class Kind : std::uint8_t {
        Failure, ///< `function` is the reason
        Stale,   ///< the file is not the source of the running code
        Target,
        Call,
        Line,
        Test, ///< a guard begins; `values` names its operands
        Towards,
        Away,
        Assigned,
        Callee,
        Return, ///< without a value after an exception
        Frames, ///< `values` has files, with lines and functions
    };
    trace::PythonVisit visit{};
    std::uint64_t event = 0;
    std::uint64_t depth = 0;
    Kind kind = Kind::Failure;
    int line = 0;
    int target = 0; ///< its line
    int guard = 0;  ///< from the target outwards
    bool encloses = false;
    std::string file;
    std::string function;
    std::vector<NamedValue> values;

    auto fields() {
        return std::tie(visit.calls, visit.number, event, depth, kind, line, target, guard, encloses, file,
                        function, values);
    }
};

/// Replays Python code while a script observes it in the probe. It keeps no probe from one call to the next.
class ObservedReplay {
  public:
    /// Returns false to end the replay.
    using Reader = std::function<bool(const PythonRecord&)>;

    ObservedReplay(Inquiry& inquiry, const HistorySearch& search)
        : m_inquiry(inquiry), m_search(search), m_python(search) {}

    /// `observer` is a Python expression that makes one of the scripts' observers.
    bool run(const Window& interval, const std::string& observer, const Reader& read) const;
    [[nodiscard]] std::vector<Window> intervalsOf(const Window& whole) const;
    /// The start of the record's line.
    [[nodiscard]] Spot spotOf(const PythonRecord& record) const;
    /// The values of the record's names at the start of its line. They may run code, as properties do.
    [[nodiscard]] std::vector<NamedValue> evaluate(const PythonRecord& record) const;

    /// Quotes any text as a Python expression.
    [[nodiscard]] static std::string literal(const std::string& text);

  private:
    bool drain(Probe& probe, const Reader& read) const;

    Inquiry& m_inquiry;
    const HistorySearch& m_search;
    PythonSearch m_python;
};

/// The result of a rule with trace::kPythonSurveyId.
[[nodiscard]] VisitValue valueOfSurvey(const trace::PythonRule& rule);

} // namespace stopline::seek
