#include "replay/debugger/session/steps/step_search.h"

#include "gdbmi/base/tasks/task_group.h"
#include "gdbmi/source/kept_sources.h"
#include "gdbmi/source/source_file.h"
#include "replay/debugger/session/api/saved_rank_api.h"
#include "replay/debugger/session/steps/hidden_steps.h"
#include "replay/debugger/session/steps/patient_query.h"
#include "replay/debugger/session/steps/unsaved_steps.h"
#include "replay/protocol/question_protocol.h"
#include "replay/protocol/wire.h"

#include <QDateTime>
#include <QFileInfo>

#include <algorithm>
#include <optional>

namespace stopline::replay {

using namespace Qt::StringLiterals;

namespace {

bool callsFromPython(const RecordingApi& recording, RankId rank) {
    return recording.sourceOf({rank, CallIndex{0}}).file.endsWith(u".py") ||
           recording.sourceOf({rank, CallIndex{1}}).file.endsWith(u".py");
}

/// The iterations are short and whole, and each asks all ranks whether to go on.
bool looksLikeSolver(const Timeline& timeline, const Iterations& inner) {
    const Loop& loop = inner.loop();
    bool reduces = false;
    for (std::uint32_t call = loop.typicalCall; call < loop.typicalCall + loop.length && !reduces; ++call) {
        reduces = timeline.collectiveOf({inner.rank(), CallIndex{call}}).has_value();
    }
    const auto number = inner.nextDiffering(inner.count() / 2);
    return reduces && number &&
           inner.difference(*number)->call.call.value() - inner.calls(*number).first >= loop.length;
}

/// The loop only sends or only receives, whereas time steps exchange data.
bool isOneWay(const Timeline& timeline, const Iterations& steps) {
    constexpr std::uint32_t kMostCalls = 10'000; // a longer one is the program's work, as in a pipeline
    const std::uint32_t first = steps.calls(1).first;
    const std::uint32_t end = steps.calls(steps.count()).end;
    CallReader reader(timeline, steps.rank());
    bool sends = false;
    bool receives = false;
    for (std::uint32_t call = first; call < end && !(sends && receives); ++call) {
        if (end - first > kMostCalls || timeline.collectiveOf({steps.rank(), CallIndex{call}})) {
            return false;
        }
        sends = sends || reader.details(call).sendPeer != kNoPeer;
        receives = receives || reader.details(call).recvPeer != kNoPeer;
    }
    return sends != receives;
}

} // namespace

bool StepLoop::holds(const QString& file, int line) const {
    return (u'/' + place.file).endsWith(u'/' + file.section(u'/', -1)) && place.line <= line &&
           line <= std::max(place.line, lastLine);
}

QString StepLoop::text() const {
    QString text = (isGuess() ? u"%1 %2 from the call"_s : u"%1 %2 of the loop"_s)
                       .arg(steps->count())
                       .arg(steps->count() == 1 ? u"step" : u"steps");
    text += place.known() ? u" at "_s + lineText(place) : QString();
    const QString owner = place.function.isEmpty() ? place.module : place.function.section(u'(', 0, 0);
    return owner.isEmpty() ? text : text + u" in "_s + owner;
}

StepSearch::StepSearch(Access session, RankId rank)
    : m_session(session), m_rank(rank),
      m_nest([this](const std::string& file) { return loopsOfFile(file); }) {}

std::uint32_t StepSearch::endOfCalls() const {
    const std::uint32_t count = timeline().callCount(m_rank);
    return count > 0 &&
                   CallReader(timeline(), m_rank).details(count - 1).function == trace::FunctionId::Finalize
               ? count - 1
               : count;
}

RunRange::Calls StepSearch::replayedCalls() const {
    const SavedRankApi* api = m_session.savedRanks();
    const std::optional<LoneRank> saved = api != nullptr ? api->savedEvents(m_rank) : std::nullopt;
    if (!saved) {
        return {0, endOfCalls()};
    }
    const std::uint32_t first = callsBefore(timeline(), m_rank, saved->first);
    return {first <= 1 ? 0 : first, std::min(endOfCalls(), callsBefore(timeline(), m_rank, saved->last))};
}

bool StepSearch::addUnsavedSteps(NestedLoop& loop) const {
    const auto sourceOf = [this](std::uint32_t call) {
        return m_session.recording().sourceOf({m_rank, CallIndex{call}});
    };
    const StepLoop lines{.steps = nullptr,
                         .place = {QString::fromStdString(loop.head.file), loop.head.line, {}, {}},
                         .lastLine = loop.lastLine};
    const auto isInLoop = [&](std::uint32_t call) {
        const SourceLocation source = sourceOf(call);
        return lines.holds(source.file, source.line);
    };
    const std::size_t known = loop.starts.size();
    const std::uint32_t length = known > 2 ? loop.starts[known - 1] - loop.starts[known - 2] : 1;
    const bool isOpen = loop.end == m_read;
    if (auto starts = startsOfAllSteps(timeline(), m_rank, loop.starts, isInLoop); !starts.empty()) {
        loop.starts = std::move(starts);
    } else if (usesEarlierSite(timeline(), m_rank, loop.starts.front(), loop.end, replayedCalls().first)) {
        return false;
    }
    if (loop.starts.back() >= loop.end) {
        loop.end = std::min(endOfCalls(), loop.starts.back() + length);
    } else if (isOpen && loop.end + 1 == endOfCalls() && isInLoop(loop.end)) {
        ++loop.end; // the call in which the rank has failed
    }
    return true;
}

bool StepSearch::canReadStacks() const {
    const std::uint32_t end = replayedCalls().end;
    const RankView view = m_session.ranks().rank(m_rank);
    const bool rests = view.phase == RankPhase::Stopped || view.phase == RankPhase::Exited;
    if (!rests || view.build != 0 || end < 2 || !m_session.searches().hasSeeker(m_rank)) {
        return false;
    }
    const std::optional<Place> logged = m_session.checkpoints().logEnd(m_rank);
    return logged && logged->event >= beginEvent(timeline(), {m_rank, CallIndex{end - 1}});
}

bool StepSearch::isCheap() const {
    constexpr std::uint32_t kMostCalls = 50'000;
    constexpr TimeNs kLongest = 10'000'000'000;
    const auto [first, end] = replayedCalls();
    if (end > std::max(first, m_read) + kMostCalls) {
        return false;
    }
    TimeNs computing = 0; // a replay does not wait in the calls
    for (std::uint32_t call = std::max(first, 2U); call < end && computing <= kLongest; ++call) {
        const TimeNs begin = timeline().call({m_rank, CallIndex{call}}).beginTime;
        computing += begin - std::min(begin, timeline().call({m_rank, CallIndex{call - 1}}).endTime);
    }
    return computing <= kLongest;
}

template <typename Data>
Task<Data> StepSearch::ask(seek::Query query, EventIndex event) {
    if (callsFromPython(m_session.recording(), m_rank)) {
        seek::ScanRange unread{.to = {event.value() - 1, event.value()}, .exited = true};
        if (m_read > 1) {
            const std::uint64_t known = beginEvent(timeline(), {m_rank, CallIndex{m_read - 1}}).value();
            unread.from = {known - 1, known};
        }
        query = seek::PythonStacksRequest{unread, true};
    }
    const seek::Answer answer = co_await askAfterOthers(m_session.searches(), m_rank, query);
    std::optional<Data> data = answer.result.as<Data>();
    if (!data) {
        const bool gaveWay = answer.dropped == seek::Answer::Dropped::GaveWay;
        co_return Error{gaveWay ? ErrorCode::Cancelled : ErrorCode::Unavailable,
                        QString::fromStdString(answer.error)};
    }
    co_return std::move(*data);
}

Task<> StepSearch::readStacks() {
    const std::uint32_t end = replayedCalls().end;
    if (m_builtAt == 0 && callsFromPython(m_session.recording(), m_rank)) {
        m_builtAt = QDateTime::currentSecsSinceEpoch();
    } else if (m_builtAt == 0) {
        const EventIndex none(0);
        const seek::Query filesQuery = seek::FilesRequest();
        const seek::ProgramFiles files = co_await ask<seek::ProgramFiles>(filesQuery, none);
        m_builtAt = files.sources.empty() ? 0 : files.builtAt;
    }
    if (m_builtAt == 0) {
        co_return failure(u"the program has no source lines"_s);
    }
    co_await completeBacklog();
    m_backlog = {end, end};
    co_await completeBacklog();
    co_await attempt(scanHiddenSteps()); // without them, the inner loop is offered
    co_return Unit{};
}

Task<> StepSearch::scanHiddenSteps() {
    if (replayedCalls().first != 0 || callsFromPython(m_session.recording(), m_rank)) {
        co_return Unit{};
    }
    const std::vector<NestedLoop> hidden = m_nest.hiddenLoops();
    for (const NestedLoop& loop : hidden) {
        if (loop.counts == SourceLoop::Counts::Steps && loop.entries.size() == 1 && loop.opening.size() > 1) {
            const std::vector<std::uint32_t> starts =
                co_await scanStartsOfLoop(m_session.searches(), timeline(), m_rank, loop);
            m_nest.setStarts(loop, starts);
        }
    }
    co_return Unit{};
}

/// Each answer has the last few thousand calls before an event.
Task<> StepSearch::completeBacklog() {
    constexpr std::uint32_t kSetupCalls = 8; // the first listed call follows MPI_Init and the like
    std::vector<seek::CallList>& lists = m_backlog.lists;
    std::uint32_t& first = m_backlog.first;
    const std::uint32_t oldest = replayedCalls().first;
    while (first > m_read && (oldest == 0 || first > oldest + 1)) {
        const EventIndex event = beginEvent(timeline(), {m_rank, CallIndex{first - 1}});
        const seek::Query query = seek::CallsRequest{.call = event.value()};
        seek::CallList list = co_await ask<seek::CallList>(query, event);
        const std::uint32_t reached =
            list.events.empty() ? first : callsBefore(timeline(), m_rank, EventIndex(list.events.front()));
        if (reached >= first && first > m_read + kSetupCalls && oldest == 0) {
            co_return failure(u"the earlier calls cannot be replayed"_s);
        }
        first = reached >= first || reached <= 1 ? 0 : reached;
        lists.push_back(std::move(list));
    }
    for (; !lists.empty(); lists.pop_back()) {
        addStacks(lists.back());
        co_await nextTurn();
    }
    m_read = m_backlog.end;
    co_return Unit{};
}

void StepSearch::addStacks(const seek::CallList& list) {
    const bool isPython = callsFromPython(m_session.recording(), m_rank);
    CallReader reader(timeline(), m_rank);
    for (std::size_t i = 0; i < list.events.size(); ++i) {
        const std::uint32_t call = callsBefore(timeline(), m_rank, EventIndex(list.events[i]));
        const seek::SourceStack& stack = list.stacks.at(list.stackNumbers.at(i));
        if (call >= m_read && call < timeline().callCount(m_rank) && !stack.empty()) {
            const bool isOwn = m_session.recording().sourceOf({m_rank, CallIndex{call}}).known();
            const trace::EventDetails& details = reader.details(call);
            std::uint64_t site = isOwn ? std::uint64_t(details.function) + 1 : 0;
            if (isPython) { // each visit of a line is one place, whichever calls it makes
                site = stack.back().line != 0 ? 1 : 0;
            }
            m_nest.add(call, stack, site,
                       mixHash(std::uint32_t(details.sendPeer), std::uint32_t(details.recvPeer)));
            m_read = call + 1;
        }
    }
}

std::vector<SourceLoop> StepSearch::loopsOfFile(const std::string& file) const {
    const bool isEdited =
        source::keptPathOf(file) == file &&
        QFileInfo(QString::fromStdString(file)).lastModified().toSecsSinceEpoch() > m_builtAt;
    return isEdited ? std::vector<SourceLoop>() : sourceLoops(file, source::readText(file));
}

std::vector<StepLoop> StepSearch::loopsOfSource() const {
    std::vector<StepLoop> loops;
    CallReader reader(timeline(), m_rank);
    const RunRange::Calls replayed = replayedCalls();
    for (NestedLoop& loop : m_nest.loops(isOver())) {
        const bool isPartial = replayed.first > 0 || replayed.end < endOfCalls();
        if (isPartial && !addUnsavedSteps(loop)) {
            continue;
        }
        std::uint32_t end = loop.end;
        while (end < m_read && !reader.details(end).requests.empty()) { // waits are listed without a stack
            ++end;
        }
        const SourceLocation head{QString::fromStdString(loop.head.file),
                                  loop.head.line,
                                  QString::fromStdString(loop.head.function),
                                  {}};
        loops.push_back({std::make_shared<Iterations>(timeline(), m_rank, loop.starts, end), head,
                         loop.lastLine, loop.hasInner, loop.callLines});
        loops.back().opening = loop.opening;
        for (std::uint32_t step = 1; step <= loops.back().steps->count(); ++step) {
            const std::uint32_t closing = loops.back().steps->calls(step).end;
            loops.back().closings.push_back(closing <= m_read ? m_nest.stackBefore(closing) : nullptr);
        }
        loops.back().isSetup = !isOver() && loop.counts == SourceLoop::Counts::Unknown &&
                               isOneWay(timeline(), *loops.back().steps);
    }
    return loops;
}

Task<std::vector<StepLoop>> StepSearch::loopsOfSequence() {
    LoopFinder finder(timeline(), m_rank);
    while (!finder.advance(Deadline::slice())) {
        co_await nextTurn();
    }
    std::vector<StepLoop> loops;
    const std::vector<Loop> found = finder.loops();
    for (const Loop& loop : found) {
        const auto steps = std::make_shared<Iterations>(timeline(), m_rank, loop);
        while (!steps->advance(Deadline::slice())) {
            co_await nextTurn();
        }
        const bool leads = loop.varies && looksLikeSolver(timeline(), *loops.front().steps);
        const SourceLocation first = m_session.recording().sourceOf({m_rank, CallIndex{loop.firstCall}});
        const bool isSetup = !isOver() && isOneWay(timeline(), *steps);
        loops.insert(leads ? loops.begin() : loops.end(), {steps, first, 0, loop.varies, {}, isSetup});
    }
    co_return loops;
}

Task<std::vector<StepLoop>> StepSearch::run(bool readsStacks) {
    bool knowsStacks = m_read == replayedCalls().end;
    bool isInterrupted = false;
    m_awaitsStacks = readsStacks && !knowsStacks && !m_stacksWereInVain;
    if (readsStacks && !knowsStacks) {
        const Status read = co_await attempt(readStacks());
        knowsStacks = read.ok();
        isInterrupted = !read && read.error().code == ErrorCode::Cancelled;
    }
    std::vector<StepLoop> loops = knowsStacks ? loopsOfSource() : std::vector<StepLoop>();
    std::vector<StepLoop> repeating = co_await loopsOfSequence();
    if (readsStacks && !isInterrupted) {
        m_awaitsStacks = false;
        m_stacksWereInVain = loops.empty() && !repeating.empty();
    }
    if (!loops.empty() && !repeating.empty()) {
        repeating.resize(1); // it may be a loop inside a library
    }
    for (const StepLoop& other : repeating) {
        const auto same = std::ranges::find(loops, other.steps->count(),
                                            [](const StepLoop& one) { return one.steps->count(); });
        if (same == loops.end()) {
            loops.push_back(other);
        } else if (!same->hasInner && same->steps->loop().firstCall == other.steps->loop().firstCall &&
                   same->steps->loop().lastCall == other.steps->loop().lastCall) {
            same->steps = other.steps; // these also tell which steps differ
        }
    }
    std::ranges::stable_sort(loops, {}, &StepLoop::isSetup);
    co_return loops;
}

} // namespace stopline::replay
