#include "replay/seeker/questions/lines/python_visits.h"

#include "gdbmi/base/process/process_memory.h"
#include "replay/seeker/mechanisms/probe/python_memory.h"
#include "replay/seeker/mechanisms/scan/processors.h"
#include "replay/seeker/questions/python/observed_replay.h"
#include "tracelib/format/control/python_stops.h"

#include <bit>
#include <cstdlib>

namespace stopline::seek {

PythonVisits::PythonVisits(const PythonSearch& search, const VisitRequest& request) : m_search(search) {
    const std::string message = (request.untilTrue ? trace::kPythonSurveyTruth : trace::kPythonSurveyValue) +
                                request.expressions.at(0);
    if (request.section.form != SectionRequest::Form::None) {
        throw SearchError("runs Python at this line, where array sections cannot be compared");
    }
    if (std::max({message.size(), request.file.size(), request.condition.size()}) >=
        trace::PythonRule::kTextBytes) {
        throw SearchError("cannot evaluate a Python expression or match a path of more than 1022 bytes");
    }
    if (request.expressions.size() > 1) {
        throw SearchError("runs Python at this line; put the expressions into one tuple");
    }
    request.condition.copy(m_rule.condition, request.condition.size());
    m_rule.id = trace::kPythonSurveyId;
    m_rule.line = std::uint64_t(request.line);
    request.file.copy(m_rule.file, request.file.size());
    message.copy(m_rule.message, message.size());
}

void PythonVisits::run(Replays& replays, const Window& window, const VisitReplay::Visitor& visitor) {
    using trace::PythonControl;
    const auto probe = scan::reachOnAnyProcessor(replays, window.from.at);
    const process::ProcessMemory& memory = probe->memory();
    PythonSearch::setRules(*probe, {m_rule});
    const auto line = readControl<Address>(memory, offsetof(PythonControl, stopFunction));
    const auto hit = readControl<Address>(memory, offsetof(PythonControl, arrivalFunction));
    for (Walk walk(*probe, window.from, window.to, {{hit}}); walk.next();) {
        std::call_once(m_visited, [&] { PythonSearch::addPlace(*probe, m_place); });
        ThreadVisit found{0, {0, probe->event(), line}};
        found.visit.moment =
            m_search.momentOf(readControl<trace::PythonVisit>(memory, offsetof(PythonControl, current)));
        found.visit.value =
            valueOfSurvey(readControl<trace::PythonRule>(memory, offsetof(PythonControl, rules)));
        if (!visitor(std::move(found))) {
            return;
        }
    }
}

void PythonVisits::describe(VisitSummary& summary) const {
    if (!m_place.file.empty()) {
        summary.file = m_place.file;
        summary.function = m_place.function;
    }
}

} // namespace stopline::seek
