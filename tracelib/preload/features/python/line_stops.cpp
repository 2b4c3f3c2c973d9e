#include "tracelib/preload/features/python/line_stops.h"

#include "tracelib/preload/features/checks/reporter.h"
#include "tracelib/preload/logs/data/data_log.h"

#include <algorithm>
#include <fcntl.h>
#include <sys/stat.h>

// The places of breakpoints. Each must stay a function of its own.
extern "C" __attribute__((noinline, noipa, used)) void stopline_python_line() {
    asm volatile("" ::: "memory");
}
extern "C" __attribute__((noinline, noipa, used)) void stopline_python_mark() {
    asm volatile("" ::: "memory");
}
extern "C" __attribute__((noinline, noipa, used)) void stopline_python_arrival() {
    asm volatile("" ::: "memory");
}
extern "C" __attribute__((noinline, noipa, used)) void stopline_python_passed() {
    asm volatile("" ::: "memory");
}

namespace stopline::preload {

using trace::PythonControl;
using trace::PythonRule;
using trace::PythonStep;

namespace {

constexpr std::uint64_t kStepBit = std::uint64_t{1} << PythonControl::kMostRules;
constexpr std::uint64_t kRouteBit = kStepBit << 1U;

bool namesFile(const char* name, const char* path) {
    const std::string_view wanted = name;
    const std::string_view file = path;
    if (!wanted.starts_with('/')) {
        return file.size() > wanted.size() && file.ends_with(wanted) &&
               file[file.size() - wanted.size() - 1] == '/';
    }
    struct stat one {};
    struct stat other {};
    return file == wanted || (kernel(SYS_newfstatat, AT_FDCWD, name, &one) == 0 &&
                              kernel(SYS_newfstatat, AT_FDCWD, path, &other) == 0 &&
                              one.st_dev == other.st_dev && one.st_ino == other.st_ino);
}

template <typename Visit>
void forEachLine(PythonObject code, const Visit& visit) {
    constexpr std::uint64_t kUnits = 16;
    PythonObject ranges = python.callMethod(code, "co_lines", nullptr);
    if (ranges == nullptr) { // 3.9 has no such method
        python.restoreError(nullptr, nullptr, nullptr);
        PythonObject bytes = python.namedAttribute(code, "co_code");
        for (int offset = 0; offset < FrameReader::member<ssize_t>(bytes, kUnits); offset += 2) {
            visit(python.lineOfInstruction(code, offset));
        }
        python.release(bytes);
        return;
    }
    for (PythonObject range = nullptr; (range = python.next(ranges)) != nullptr; python.release(range)) {
        if (PythonObject line = python.tupleItem(range, 2); line != python.none) {
            visit(int(python.integer(line)));
        }
    }
    python.release(ranges);
}

} // namespace

LineStops::LineStops(PythonControl& control, FrameReader& frames)
    : m_control(control), m_frames(frames), m_mainThread(threadPointer()) {
    control.stopFunction = reinterpret_cast<std::uint64_t>(stopline_python_line);
    control.markFunction = reinterpret_cast<std::uint64_t>(stopline_python_mark);
    control.arrivalFunction = reinterpret_cast<std::uint64_t>(stopline_python_arrival);
    control.passedFunction = reinterpret_cast<std::uint64_t>(stopline_python_passed);
}

void LineStops::refresh() {
    using enum LineEvents::Scope;
    if (m_generation == m_control.generation || !rank.owner || !PythonScope::possible()) [[likely]] {
        return;
    }
    const LibraryScope library;
    const PythonScope scope;
    m_generation = m_control.generation;
    const bool stops = m_control.step != PythonStep::None || m_control.wanted.length > 0 ||
                       std::ranges::any_of(m_control.rules, &PythonRule::line);
    m_events.update(m_isProbe ? Everything : stops ? Some : Nothing);
    if (!m_isProbe) {
        m_routes.loseCount();
    }
}

void LineStops::onReturn() {
    refresh();
    m_routes.onReturn(rank.header->eventCount.load(std::memory_order_relaxed), dataLog.state.position.calls);
}

void LineStops::enterPast(bool isProbe) {
    if (m_isProbe && isProbe) {
        return;
    }
    m_isProbe = isProbe;
    m_control.step = PythonStep::None;
    m_control.wanted.length = 0;
    for (PythonRule& rule : m_control.rules) {
        if (rule.line != 0) {
            rule.line = 0;
        }
    }
    ++m_control.generation;
}

std::uint64_t LineStops::findInterest(PythonObject code, CodeFacts facts) const {
    char path[PythonRule::kTextBytes];
    m_frames.fileOf(code, path);
    std::uint64_t inFile = 0;
    for (std::size_t i = 0; i < PythonControl::kMostRules; ++i) {
        const PythonRule& rule = m_control.rules[i];
        inFile |= rule.line != 0 && namesFile(rule.file, path) ? std::uint64_t{1} << i : 0;
    }
    std::uint64_t interest = 0;
    if (m_isProbe) { // looking at the lines would allocate
        interest = inFile;
    } else if (inFile != 0 || m_control.wanted.length > 0) {
        const LibraryScope library;
        const PythonScope scope;
        forEachLine(code, [&](int line) {
            interest |= rulesAt(code, facts, line, inFile) |
                        (m_routes.wants(mixKey(facts.key, line)) ? kRouteBit : 0);
        });
    }
    const std::span frames(m_control.stepFrames,
                           std::min(m_control.stepDepth, PythonControl::kMostStepFrames));
    const bool steps = m_control.step == PythonStep::Into ||
                       (m_control.step == PythonStep::Over &&
                        std::ranges::count(frames, std::uint32_t(m_frames.firstLineOf(code))) != 0);
    return interest | (steps && (facts.isUsers || m_control.stepsInLibraries != 0) ? kStepBit : 0);
}

std::uint64_t LineStops::interestIn(PythonObject code, CodeFacts facts) {
    return m_interest.get(mixKey(facts.key, Word(m_generation)), [&] { return findInterest(code, facts); });
}

bool LineStops::wantsCode(PythonObject code) {
    const CodeFacts facts = m_frames.factsOf(code);
    return rank.owner && facts.hasFile && (m_isProbe || interestIn(code, facts) != 0);
}

std::uint64_t LineStops::rulesAt(PythonObject code, CodeFacts facts, int line, std::uint64_t interest) const {
    // The statement around a comprehension has stopped at that line already.
    if (facts.isExpression && line == m_frames.firstLineOf(code)) {
        return 0;
    }
    std::uint64_t rules = 0;
    for (std::uint64_t rest = interest % kStepBit; rest != 0; rest &= rest - 1) {
        const int i = std::countr_zero(rest);
        rules |= m_control.rules[i].line == std::uint64_t(line) ? std::uint64_t{1} << i : 0;
    }
    return rules;
}

bool LineStops::endsStep(PythonObject code) const {
    if (threadPointer() != m_control.stepThread && !m_isProbe) {
        return false;
    }
    if (m_control.step != PythonStep::Over) {
        return m_control.step == PythonStep::Into;
    }
    std::uint64_t depth = 0;
    m_frames.forEachFrame(python.threadState(),
                          [&](const void*, PythonObject) { return ++depth <= m_control.stepDepth; });
    return depth > 0 && depth <= m_control.stepDepth &&
           (depth > PythonControl::kMostStepFrames ||
            m_control.stepFrames[depth - 1] == std::uint32_t(m_frames.firstLineOf(code)));
}

const PythonRule* LineStops::decide(std::uint64_t rules) {
    const PythonRule* hit = nullptr;
    for (; rules != 0; rules &= rules - 1) {
        PythonRule& rule = m_control.rules[std::countr_zero(rules)];
        if (rule.condition[0] != '\0' || rule.message[0] != '\0') {
            const LibraryScope scope;
            m_conditions.decide(rule);
        } else {
            rule.outcome = PythonRule::Outcome::Hit;
        }
        hit = rule.outcome != PythonRule::Outcome::None ? &rule : hit;
    }
    return hit;
}

void LineStops::publishPlace(PythonObject code, int line) {
    m_control.line = std::uint64_t(line);
    if (const std::uint64_t key = m_frames.factsOf(code).key; std::exchange(m_publishedCode, key) != key) {
        m_frames.fileOf(code, m_control.file);
        m_frames.nameOf(code, m_control.function);
    }
}

/// A checkpoint can be taken in that function, so this may return in another process.
void LineStops::callStopFunction(bool hasRoute) {
    m_control.hasRoute = hasRoute ? 1 : 0;
    m_control.atLine = threadPointer();
    stopline_python_line();
    m_control.atLine = 0;
    m_control.reached = 0;
    refresh();
    if (m_isProbe) {
        return;
    }
    for (PythonRule& rule : m_control.rules) {
        if (rule.outcome != PythonRule::Outcome::None) {
            rule.outcome = PythonRule::Outcome::None;
        }
    }
    if (hasRoute) {
        m_routes.restartCount();
    }
}

void LineStops::passInProbe(PythonObject code, CodeFacts facts, int line, std::uint64_t lineKey) {
    trace::PythonVisit& current = m_control.current;
    const std::uint64_t calls = dataLog.state.position.calls;
    const std::uint64_t before = current.calls == calls ? current.number : 0;
    if (before != 0 && before % PythonControl::kLinesPerMark == 0) {
        stopline_python_mark();
    }
    current = {calls, before + 1, lineKey};
    m_control.lastOfUser = facts.isUsers ? current : m_control.lastOfUser;
    publishPlace(code, line);
    if (const LibraryScope scope; m_routes.visit(lineKey)) {
        stopline_python_arrival();
    }
    m_routes.describeVisit(lineKey);
    callStopFunction(true);
    // A search includes the line at which it starts, but not the one at which it ends.
    const std::uint64_t interest = m_isProbe ? interestIn(code, facts) : 0;
    const PythonRule* hit = decide(rulesAt(code, facts, line, interest));
    if (hit != nullptr || ((interest & kStepBit) != 0 && endsStep(code))) {
        m_control.match = current;
        m_control.matchedRule = hit != nullptr ? hit->id : 0;
    }
    stopline_python_passed();
}

bool LineStops::onLine(PythonObject code, int line) {
    const CodeFacts facts = m_frames.factsOf(code);
    if (!rank.owner || !facts.hasFile) {
        return false;
    }
    const std::uint64_t lineKey = mixKey(facts.key, line);
    // A replay does not repeat the callbacks of MPI, such as reduction operators.
    const bool hasRoute = threadPointer() == m_mainThread && m_control.inCall == 0;
    if (m_isProbe) {
        if (hasRoute) {
            passInProbe(code, facts, line, lineKey);
        }
        return true;
    }
    refresh();
    const std::uint64_t interest = interestIn(code, facts);
    const std::uint64_t rules = rulesAt(code, facts, line, interest);
    if (rules == 0 && (interest & kStepBit) == 0 &&
        ((interest & kRouteBit) == 0 || !m_routes.wants(lineKey))) {
        return false;
    }
    const LibraryScope scope;
    const bool arrives = hasRoute && m_routes.visit(lineKey);
    const bool reached = arrives || ((interest & kStepBit) != 0 && endsStep(code));
    if (decide(rules) == nullptr && !reached) {
        return true;
    }
    if (arrives) {
        m_routes.adoptWanted();
    } else if (hasRoute) {
        m_routes.addStop(lineKey);
    }
    m_control.reached = reached ? 1 : 0;
    callStopFunction(hasRoute);
    return true;
}

} // namespace stopline::preload
