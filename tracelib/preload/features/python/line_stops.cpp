#include "tracelib/preload/features/python/line_stops.h"

#include "tracelib/format/control/python_stops.h"
#include "tracelib/preload/features/checks/reporter.h"
#include "tracelib/preload/features/python/raised_exception.h"
#include "tracelib/preload/features/python/script_start.h"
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

const void* innermostFrame() {
    const void* found = nullptr;
    FrameReader::forEachFrame(python.threadState(), [&found](const void* frame, PythonObject) {
        found = frame;
        return false;
    });
    return found;
}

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

/// The first line after the function's head. This allocates nothing, so it also serves in a probe.
int firstLineOfBody(PythonObject code) {
    constexpr std::uint64_t kUnits = 16;
    constexpr int kMostBytes = 1024;
    const int head = FrameReader::firstLineOf(code);
    const long bytes = python.layout.minor < 11 ? kMostBytes : 2 * FrameReader::member<long>(code, kUnits);
    for (int offset = 0; offset < bytes; offset += 2) {
        if (const int line = python.lineOfInstruction(code, offset); line > head) {
            return line;
        }
    }
    return head;
}

/// `wanted` is NAME, CLASS.NAME or MODULE.NAME.
bool namesFunction(std::string_view wanted, std::string_view function, std::string_view path) {
    const auto endsWithPart = [](std::string_view text, std::string_view part, char separator) {
        return text.ends_with(part) && (text == part || text[text.size() - part.size() - 1] == separator);
    };
    const std::size_t dot = wanted.find('.');
    if (dot == std::string_view::npos || endsWithPart(function, wanted, '.')) {
        return endsWithPart(function, wanted, '.');
    }
    std::string_view owner = wanted; // substr() would need the C++ library
    owner.remove_suffix(wanted.size() - dot);
    wanted.remove_prefix(dot + 1);
    path.remove_suffix(path.ends_with(".py") ? 3 : 0);
    return endsWithPart(function, wanted, '.') &&
           (python.layout.minor < 11 || endsWithPart(path, owner, '/'));
}

bool concernsCode(const PythonRule& rule, CodeFacts facts, const char* path, const char* function) {
    if (rule.line < trace::kPythonRaiseRule) {
        return rule.line != 0 && namesFile(rule.file, path);
    }
    return facts.isUsers &&
           (rule.line == trace::kPythonRaiseRule || namesFunction(rule.file, function, path));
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
    if (m_generation == m_control.generation || !isScriptDebugged() || !PythonScope::possible()) [[likely]] {
        return;
    }
    const LibraryScope library;
    const PythonScope scope;
    m_generation = m_control.generation;
    const bool stops = m_control.step != PythonStep::None || m_control.wanted.length > 0 ||
                       std::ranges::any_of(m_control.rules, &PythonRule::line);
    if (m_isProbe) {
        m_events.update(Everything);
    } else {
        m_events.update(stops ? Some : Nothing);
        m_routes.loseCount();
    }
}

void LineStops::startScript(bool atFirstLine) {
    refresh();
    m_routes.startScript();
    if (!atFirstLine) {
        m_routes.loseCount();
    }
}

void LineStops::onReturn() {
    refresh();
    m_routes.onReturn(rank.header->eventCount.load(std::memory_order_relaxed), dataLog.state.position.calls);
    if (m_isProbe && PythonScope::possible()) {
        publishFrame(0);
    }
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
    char function[256];
    FrameReader::fileOf(code, path);
    FrameReader::qualifiedNameOf(code, function);
    std::uint64_t inFile = 0;
    for (std::size_t i = 0; i < PythonControl::kMostRules; ++i) {
        inFile |= concernsCode(m_control.rules[i], facts, path, function) ? std::uint64_t{1} << i : 0;
    }
    std::uint64_t interest = 0;
    if (m_isProbe) { // looking at the lines would allocate
        interest = inFile;
    } else if (inFile != 0 || m_control.wanted.length > 0) {
        const LibraryScope library;
        const PythonScope scope;
        forEachLine(code, [&](int line) {
            for (const Point::Kind kind : {Point::Kind::Line, Point::Kind::Raise}) {
                const Point point{code, facts, line, kind};
                interest |= rulesAt(point, inFile) | (m_routes.wants(point.key()) ? kRouteBit : 0);
            }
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
    return isScriptDebugged() && facts.hasFile && (m_isProbe || interestIn(code, facts) != 0);
}

std::uint64_t LineStops::rulesAt(const Point& point, std::uint64_t interest) const {
    const auto applies = [&point](const PythonRule& rule) {
        if (point.kind != Point::Kind::Line) {
            return point.kind == Point::Kind::Raise && rule.line == trace::kPythonRaiseRule &&
                   (point.exception == nullptr || isInstanceNamed(point.exception, rule.file));
        }
        if (rule.line == trace::kPythonFunctionRule) {
            return point.line == firstLineOfBody(point.code);
        }
        // The statement around a comprehension has stopped at that line already.
        return rule.line == std::uint64_t(point.line) &&
               !(point.facts.isExpression && point.line == FrameReader::firstLineOf(point.code));
    };
    std::uint64_t rules = 0;
    for (std::uint64_t rest = interest % kStepBit; rest != 0; rest &= rest - 1) {
        const int i = std::countr_zero(rest);
        rules |= applies(m_control.rules[i]) ? std::uint64_t{1} << i : 0;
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
        FrameReader::fileOf(code, m_control.file);
        m_frames.nameOf(code, m_control.function);
    }
}

/// A checkpoint can be taken in that function, so this may return in another process.
void LineStops::callStopFunction(const Point& point, bool hasRoute) {
    m_control.hasRoute = hasRoute ? 1 : 0;
    m_control.atLine = threadPointer();
    m_raised = point.exception;
    stopline_python_line();
    m_raised = nullptr;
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

void LineStops::passInProbe(const Point& point) {
    const std::uint64_t lineKey = point.key();
    trace::PythonVisit& current = m_control.current;
    const std::uint64_t calls = dataLog.state.position.calls;
    const std::uint64_t before = current.calls == calls ? current.number : 0;
    if (before != 0 && before % PythonControl::kLinesPerMark == 0) {
        stopline_python_mark();
    }
    current = {calls, before + 1, lineKey};
    m_control.lastOfUser = point.facts.isUsers ? current : m_control.lastOfUser;
    const int previous = lineBefore();
    m_publishedFrame = innermostFrame();
    publishPlace(point.code, point.line);
    if (const LibraryScope scope; m_routes.visit(lineKey)) {
        stopline_python_arrival();
    }
    m_routes.describeVisit(lineKey);
    if (point.kind == Point::Kind::Line) {
        m_observer.report(trace::PythonEvent::Line, previous);
    }
    callStopFunction(point, true);
    // A search includes the line at which it starts, but not the one at which it ends.
    const std::uint64_t interest = m_isProbe ? interestIn(point.code, point.facts) : 0;
    const PythonRule* hit = decide(rulesAt(point, interest));
    if (hit != nullptr ||
        (point.kind == Point::Kind::Line && (interest & kStepBit) != 0 && endsStep(point.code))) {
        m_control.match = current;
        m_control.matchedRule = hit != nullptr ? hit->id : 0;
    }
    if (hit != nullptr && hit->id == trace::kPythonSurveyId) {
        stopline_python_arrival();
    }
    stopline_python_passed();
}

bool LineStops::onLine(PythonObject code, int line) {
    return pass({code, m_frames.factsOf(code), line});
}

bool LineStops::isCountedInProbe() const {
    return m_isProbe && isScriptDebugged() && threadPointer() == m_mainThread && m_control.inCall == 0 &&
           m_control.atLine == 0;
}

/// The rest of the caller's line follows, such as the assignment of the result.
void LineStops::onLeave(PythonObject result) {
    const void* frame = isCountedInProbe() ? innermostFrame() : nullptr;
    if (frame != nullptr && m_frames.factsOf(FrameReader::codeOf(frame)).hasFile) {
        m_observer.report(trace::PythonEvent::Leave, lineBefore(), result);
        publishFrame(1);
    }
}

int LineStops::lineBefore() const {
    return innermostFrame() == m_publishedFrame ? int(m_control.line) : 0;
}

void LineStops::publishFrame(int skipped) {
    m_publishedFrame = nullptr;
    FrameReader::forEachFrame(python.threadState(), [&](const void* frame, PythonObject code) {
        if (skipped-- > 0 || !m_frames.factsOf(code).hasFile) {
            return true;
        }
        m_publishedFrame = frame;
        publishPlace(code, python.lineOfInstruction(code, FrameReader::instructionOf(frame, code)));
        return false;
    });
}

/// Only the first frame of the user that an exception reaches is a point.
void LineStops::onException(PythonObject code, int line, PythonObject exception, PythonObject traceback) {
    const CodeFacts facts = m_frames.factsOf(code);
    if (isCountedInProbe() && isRealException(exception)) {
        m_observer.report(trace::PythonEvent::Raise);
    }
    if (!facts.isUsers || !isRealException(exception)) {
        return;
    }
    int framesOfUser = 0;
    forEachTracedCode(traceback, [&](PythonObject one) { framesOfUser += m_frames.factsOf(one).isUsers; });
    if (framesOfUser <= 1) {
        pass({code, facts, line, Point::Kind::Raise, exception});
    }
}

void LineStops::onBreakpointCall() {
    FrameReader::forEachFrame(python.threadState(), [this](const void* frame, PythonObject code) {
        pass({code, m_frames.factsOf(code),
              python.lineOfInstruction(code, FrameReader::instructionOf(frame, code)),
              Point::Kind::BreakpointCall});
        return false;
    });
}

bool LineStops::pass(const Point& point) {
    if (!isScriptDebugged() || !point.facts.hasFile) {
        return false;
    }
    if (m_control.atLine == threadPointer()) { // the user's assignment has called this code
        return true;
    }
    const std::uint64_t lineKey = point.key();
    // A replay does not repeat the callbacks of MPI, such as reduction operators.
    const bool hasRoute = threadPointer() == m_mainThread && m_control.inCall == 0;
    if (m_isProbe) {
        if (hasRoute) {
            passInProbe(point);
        }
        return true;
    }
    refresh();
    const std::uint64_t interest = interestIn(point.code, point.facts);
    const std::uint64_t rules = rulesAt(point, interest);
    // The other kinds are rare, and are counted even if no rule applies to this visit.
    const bool isLine = point.kind == Point::Kind::Line;
    if (isLine && rules == 0 && (interest & kStepBit) == 0 &&
        ((interest & kRouteBit) == 0 || !m_routes.wants(lineKey))) {
        return false;
    }
    const LibraryScope scope;
    const bool arrives = hasRoute && m_routes.visit(lineKey);
    const bool steps = (interest & kStepBit) != 0 && endsStep(point.code);
    // A step through this frame stops at the next line anyway.
    const std::uint64_t reached =
        (arrives || (steps && isLine) ? trace::kReachedGoal : 0) |
        (point.kind == Point::Kind::BreakpointCall && !steps ? trace::kReachedBreakpointCall : 0);
    if (decide(rules) == nullptr && reached == 0) {
        return true;
    }
    if (arrives) {
        m_routes.adoptWanted();
    } else if (hasRoute) {
        m_routes.addStop(lineKey);
    }
    m_control.reached = reached;
    callStopFunction(point, hasRoute);
    return true;
}

} // namespace stopline::preload
