#include "replay/seeker/questions/python/observed_replay.h"

#include "gdbmi/base/process/process_memory.h"
#include "replay/protocol/positional.h"
#include "replay/seeker/mechanisms/probe/python_memory.h"
#include "replay/seeker/mechanisms/scan/intervals.h"
#include "replay/seeker/mechanisms/scan/processors.h"
#include "tracelib/format/control/python_observation.h"
#include "tracelib/format/control/python_stops.h"

#include <bit>
#include <cstring>

namespace stopline::seek {

using trace::PythonControl;
using trace::PythonObservation;

namespace {

constexpr const char* kObserverScripts =
#include "python_observers.inc"
    ;
constexpr std::size_t kObservation = offsetof(PythonControl, query);
constexpr Address kObservationAddress = trace::kPythonControlAddress + kObservation;

} // namespace

VisitValue valueOfSurvey(const trace::PythonRule& rule) {
    using Kind = VisitValue::Kind;
    const std::string text(rule.text, strnlen(rule.text, sizeof rule.text));
    if (rule.outcome != trace::PythonRule::Outcome::Hit || text.empty()) {
        return {Kind::Missing, 0, text};
    }
    switch (text.front()) {
    case 'i':
        return {Kind::Signed, std::uint64_t(std::strtoll(&text[1], nullptr, 10))};
    case 'f':
    case 'd':
        return {text.front() == 'f' ? Kind::Float : Kind::Double,
                std::bit_cast<std::uint64_t>(std::strtod(&text[1], nullptr))};
    default:
        return {text.front() == 't' ? Kind::Text : Kind::Missing, 0, text.substr(1)};
    }
}

std::string ObservedReplay::literal(const std::string& text) {
    std::string numbers;
    for (const char one : text) {
        numbers += std::to_string(std::uint8_t(one)) + ',';
    }
    return "bytes([" + numbers + "]).decode('utf-8', 'surrogateescape')";
}

std::vector<Window> ObservedReplay::intervalsOf(const Window& whole) const {
    return scan::intervalsOf(m_inquiry, m_search.replays(), whole);
}

Spot ObservedReplay::spotOf(const PythonRecord& record) const {
    const Mark moment = m_python.momentOf(record.visit);
    return {moment,      record.event, moment.hops.back().trigger.address,
            record.file, record.line,  record.function};
}

bool ObservedReplay::drain(Probe& probe, const Reader& read) const {
    const process::ProcessMemory& memory = probe.memory();
    const std::string output =
        memory.read(kObservationAddress + offsetof(PythonObservation, output),
                    std::min(memory.word(kObservationAddress + offsetof(PythonObservation, used)),
                             PythonObservation::kOutputBytes));
    const auto current = readControl<trace::PythonVisit>(memory, offsetof(PythonControl, current));
    const bool standsBeforeLine = m_python.isLine(probe.registers().pc());
    for (std::string_view rest = output; !rest.empty();) {
        PythonRecord record;
        if (!positional::take(rest, record)) {
            throw SearchError("has a replay whose Python records cannot be read");
        }
        if (record.kind == PythonRecord::Kind::Failure) {
            throw SearchError("cannot read " + record.file + ": " + record.function);
        }
        const bool isAhead = standsBeforeLine && record.kind == PythonRecord::Kind::Line &&
                             record.visit.calls == current.calls && record.visit.number == current.number;
        if (record.kind == PythonRecord::Kind::Stale) {
            m_inquiry.doubts.insert("runs other code than " + record.file +
                                    " has now, so the statements may be wrong");
        } else if (!isAhead && !read(record)) {
            return false;
        }
    }
    return true;
}

bool ObservedReplay::run(const Window& interval, const std::string& observer, const Reader& read) const {
    const std::string script = std::string(kObserverScripts) + "observer = " + observer +
                               "\nwants, observe = observer.wants, observer.observe\n";
    if (script.size() >= PythonObservation::kScriptBytes) {
        throw SearchError("cannot look for so long a name");
    }
    const auto probe = scan::reachOnAnyProcessor(m_search.replays(), interval.from.at);
    const process::ProcessMemory& memory = probe->memory();
    const auto currentLine = [&memory] {
        return readControl<trace::PythonVisit>(memory, offsetof(PythonControl, current));
    };
    const trace::PythonVisit first = currentLine();
    if (!memory.write(kObservationAddress, positional::encode(PythonObservation::kRequested) +
                                               positional::encode(0) + script + '\0')) {
        throw SearchError("has a replay whose memory cannot be written");
    }
    const auto full = readControl<Address>(memory, offsetof(PythonControl, arrivalFunction));
    for (Walk walk(*probe, interval.from, interval.to, {{full}}); walk.next();) {
        if (!drain(*probe, read)) {
            return false;
        }
    }
    const std::uint64_t state = memory.word(kObservationAddress);
    if (state == PythonObservation::kFailed) {
        throw SearchError("cannot observe this Python code; use `counts` and `values`");
    }
    if (state == PythonObservation::kRequested && currentLine() != first) {
        throw SearchError(
            "comes from an image of an older Stopline; use `counts` and `values` for its Python code");
    }
    return drain(*probe, read);
}

std::vector<NamedValue> ObservedReplay::evaluate(const PythonRecord& record) const {
    using trace::PythonRule;
    constexpr std::size_t kLongestText = 100;
    std::vector<NamedValue> values = record.values;
    if (values.empty()) {
        return values;
    }
    std::vector<PythonRule> rules(values.size());
    for (std::size_t i = 0; i < rules.size(); ++i) {
        rules[i].id = trace::kPythonSurveyId;
        rules[i].line = std::uint64_t(record.line);
        record.file.copy(rules[i].file, PythonRule::kTextBytes - 1);
        (trace::kPythonSurveyValue + values[i].name).copy(rules[i].message, PythonRule::kTextBytes - 1);
    }
    const Mark moment = m_python.momentOf(record.visit);
    const auto probe = m_search.replays().reach(moment);
    const process::ProcessMemory& memory = probe->memory();
    if (readControl<int>(memory, offsetof(PythonControl, line)) != record.line) {
        throw SearchError("runs other Python lines in each replay, perhaps in finalizers or signal handlers");
    }
    PythonSearch::setRules(*probe, rules);
    const auto passed = readControl<Address>(memory, offsetof(PythonControl, passedFunction));
    Walk(*probe, Position::on(moment), moment.then(Trigger::code(passed))).next();
    for (std::size_t i = 0; i < values.size(); ++i) {
        VisitValue& value = values[i].value = valueOfSurvey(
            readControl<PythonRule>(memory, offsetof(PythonControl, rules) + i * sizeof(PythonRule)));
        if (value.text.size() > kLongestText) {
            value.text = value.text.substr(0, kLongestText) + "...";
        }
    }
    return values;
}

} // namespace stopline::seek
