#include "replay/debugger/job/frames/statement_frames.h"

#include "gdbmi/base/native/native_text.h"
#include "replay/debugger/job/frames/user_frames.h"
#include "replay/debugger/job/rank_process.h"

namespace stopline::replay {

namespace {

bool isInLibraryHeader(const mi::Frame& frame) {
    return debuginfo::isLibrarySource(frame.fullName.toStdString());
}

/// gdb's path can be another one, by a link or a mapping of directories.
bool isInFileOf(const mi::Frame& frame, const debuginfo::CodeLine& line) {
    return frame.fullName.section(u'/', -1) == fromNative(line.file).section(u'/', -1);
}

/// How many of the user's inlined calls lie within the statement. The first instruction of a statement often
/// belongs to a function that it calls.
std::ptrdiff_t callsWithin(const debuginfo::Statements& code, const debuginfo::CodeLine& statement) {
    const auto isSame = [&statement](const debuginfo::CodeLine& one) {
        return one.line == statement.line && one.file == statement.file;
    };
    const auto call = std::ranges::find_if(code.own.callers, isSame);
    return isSame(code.own) || call == code.own.callers.end() ? 0 : call - code.own.callers.begin() + 1;
}

bool showsLine(const mi::Frame& frame, const debuginfo::CodeLine& line) {
    return frame.line == line.line && isInFileOf(frame, line);
}

} // namespace

void StatementFrames::follow(mi::GdbSession& gdb) {
    m_breakpointLines.clear();
    connect(&gdb, &mi::GdbSession::breakpointChanged, this, [this](const mi::Breakpoint& breakpoint) {
        if (breakpoint.line > 0 && !breakpoint.what.startsWith(u'*')) {
            m_breakpointLines[breakpoint.number] = breakpoint.line;
        }
    });
}

int StatementFrames::wantedLine(quint64 address) const {
    for (const int number :
         address == m_process.stopAddress() ? m_process.lastStop().breakpoints : QVector<int>()) {
        if (const auto hit = m_breakpointLines.find(number); hit != m_breakpointLines.end()) {
            return hit->second;
        }
    }
    return address == m_expected.first ? m_expected.second : 0;
}

const debuginfo::CodeLine& StatementFrames::choose(const debuginfo::Statements& code, quint64 address) const {
    const int wanted = wantedLine(address);
    const auto start = std::ranges::find(code.starts, wanted, &debuginfo::CodeLine::line);
    const auto call = std::ranges::find(code.own.callers, wanted, &debuginfo::CodeLine::line);
    if (wanted != 0 && wanted != code.own.line && start == code.starts.end() &&
        call != code.own.callers.end()) {
        return *call;
    }
    const mi::StopCause cause = m_process.lastStop().cause;
    // After a signal, the statements that begin here have not been asked for.
    const bool stepped = address == m_process.stopAddress() && cause != mi::StopCause::SignalReceived;
    if (start != code.starts.end()) {
        return *start;
    }
    if (wanted != code.own.line && stepped && !code.starts.empty()) {
        return code.starts.back();
    }
    return code.own;
}

debuginfo::Statements StatementFrames::awaited(quint64 address) const {
    debuginfo::Statements code = m_lookup(address);
    const debuginfo::CodeLine chosen = choose(code, address);
    if (const auto calls = callsWithin(code, chosen); calls > 0) {
        code.own.function = code.own.callers[std::size_t(calls - 1)].function;
        code.passedFrames += int(calls);
    }
    code.own.file = chosen.file;
    code.own.line = chosen.line;
    return code;
}

bool StatementFrames::isPlain(const mi::Frame& top) const {
    const debuginfo::Statements code = m_lookup(top.address);
    const debuginfo::CodeLine& line = choose(code, top.address);
    return !isInLibraryHeader(top) &&
           (line.line == 0 || (code.passedFrames + callsWithin(code, line) == 0 && showsLine(top, line)));
}

void StatementFrames::adjust(QVector<mi::Frame>& frames) const {
    const auto first = std::ranges::find_if(
        frames, [](const mi::Frame& one) { return one.line > 0 && !isLibraryFrame(one); });
    if (first == frames.end()) {
        return;
    }
    const quint64 address = first->address;
    const bool isTop = first == frames.begin();
    const bool hasCalled = !isTop && std::prev(first)->function != u"<signal handler called>";
    debuginfo::Statements code = m_lookup(hasCalled ? address - 1 : address);
    code.starts.resize(isTop ? code.starts.size() : 0);
    // The frames of one function and those inlined into it. gdb hides calls that have not begun yet.
    const debuginfo::CodeLine& line = choose(code, address);
    const auto outer = std::ssize(code.own.callers) - callsWithin(code, line);
    const auto shown = std::min<std::ptrdiff_t>(
        std::find_if(first, frames.end(),
                     [address](const mi::Frame& one) { return one.address != address; }) -
            first,
        code.passedFrames + 1 + std::ssize(code.own.callers));
    auto user = code.own.line != 0 && shown > outer ? first + (shown - outer - 1) : frames.end();
    const int wanted = wantedLine(address);
    // A breakpoint in passed code shows that code.
    const auto asked = wanted != line.line || debuginfo::isLibrarySource(line.file)
                           ? std::find_if(first, first + shown,
                                          [wanted](const mi::Frame& one) { return one.line == wanted; })
                           : first + shown;
    const bool isAsked = asked != first + shown;
    user = isAsked ? asked : user;
    if (!isAsked && user != frames.end() && !showsLine(*user, line)) {
        if (!isInFileOf(*user, line)) {
            user->file = user->fullName = fromNative(line.file);
        }
        user->line = line.line;
    }
    for (auto frame = first; frame != frames.end(); ++frame) {
        if ((user != frames.end() && frame < user) ||
            (isInLibraryHeader(*frame) && !(isAsked && frame == user))) {
            frame->from = frame->fullName;
        }
    }
}

void StatementFrames::beginStep(std::optional<mi::Resume> how, int line) {
    m_step = how;
    m_stepLine = line;
    m_repeats = m_repeatsInside = 0;
}

const mi::Frame* StatementFrames::takeStepFrame(const QVector<mi::Frame>& frames) {
    const std::optional<mi::Frame> caller = std::exchange(m_caller, {});
    const mi::Frame* found = nullptr;
    for (const mi::Frame& frame : frames) {
        const bool isSame =
            caller && frame.function == caller->function && frame.fullName == caller->fullName;
        // Another rank can have it at another level.
        if (isSame && frame.line > 0 && !frame.interpreted && !isLibraryFrame(frame) &&
            (found == nullptr || frame.level <= caller->level)) {
            found = &frame;
            m_stepLine = frame.line;
        }
    }
    return found != nullptr ? found : innermostUserFrame(frames);
}

StatementFrames::Onward StatementFrames::afterStep(const mi::Frame& top) {
    constexpr int kMostRepeats = 200; // a loop on one line would take minutes
    m_expected = {};
    if (!m_step || top.line == 0 || m_repeats == kMostRepeats) {
        return Onward::Stop;
    }
    const debuginfo::Statements code = m_lookup(top.address);
    const bool inLibrary =
        code.own.line != 0 ? debuginfo::isLibrarySource(code.own.file) : isInLibraryHeader(top);
    const auto isShown = std::bind_front(showsLine, top);
    // gdb shows a call that it hides by the line of that call.
    const bool isUsers = code.own.line == 0 || isShown(code.own) ||
                         std::ranges::any_of(code.starts, isShown) ||
                         std::ranges::any_of(code.own.callers, isShown);
    const int lastStart = code.starts.empty() ? 0 : code.starts.back().line;
    const int line = isUsers ? top.line : lastStart;
    const bool isNew =
        line != 0 && (line != m_stepLine || (isUsers && m_repeats == 0 && code.passedFrames == 0));
    if (!inLibrary && isNew) {
        return Onward::Stop;
    }
    ++m_repeats;
    m_repeatsInside = code.passedFrames > 0 ? m_repeatsInside + 1 : 0;
    return inLibrary || lingers() ? Onward::Leave : Onward::Repeat;
}

bool StatementFrames::enterInlinedCall() {
    const mi::StopEvent& stop = m_process.lastStop();
    const quint64 address = m_process.stopAddress();
    if (stop.cause != mi::StopCause::LocationReached || stop.threadId != m_process.thread() ||
        address != m_expected.first) {
        return false;
    }
    const debuginfo::Statements code = m_lookup(address);
    const auto calls = callsWithin(code, choose(code, address));
    const int line = calls > 1 ? code.own.callers[std::size_t(calls - 2)].line : code.own.line;
    return calls > 0 && std::exchange(m_expected.second, line) != line;
}

bool StatementFrames::finishesInlined(const mi::Frame& user) const {
    return lingers() || (m_step == mi::Resume::Next && user.level > m_lookup(user.address).passedFrames);
}

bool StatementFrames::lingers() const {
    constexpr int kPatience = 8;
    return m_repeatsInside > kPatience;
}

} // namespace stopline::replay
