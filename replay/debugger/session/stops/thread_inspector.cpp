#include "replay/debugger/session/stops/thread_inspector.h"

#include "replay/debugger/job/clients/peeker.h"
#include "replay/debugger/job/frames/python_frames.h"
#include "replay/debugger/job/frames/user_frames.h"
#include "replay/debugger/session/core/core.h"
#include "replay/debugger/session/stops/rank_targets.h"
#include "replay/debugger/session/stops/rank_views.h"
#include "replay/debugger/session/stops/variable_inspector.h"
#include "replay/model/describe/words.h"

namespace stopline::replay {

using namespace Qt::StringLiterals;

namespace {

constexpr int kMergedDepth = 256;

/// gdb adds tail calls and spells some names differently, which would split a rank from its equals without
/// gdb. But only gdb knows which of the statements at one address a breakpoint or a step means.
bool mergesByPeek(const RankProcess& process) {
    const StopWhy why = process.view().why;
    return why != StopWhy::Breakpoint && why != StopWhy::Step && !runsPython(*process.gdb());
}

Task<QVector<mi::Frame>> stackOfThread(RankProcess* process, int thread) {
    return fromCallback<QVector<mi::Frame>>(
        [=](const auto& done) { readSourceStack(process, thread, kMergedDepth, done); });
}

} // namespace

ThreadInspector::ThreadInspector(Core& core, RankTargets& targets, const RankViews& views,
                                 VariableInspector& inspector)
    : m_ranks(core.ranks), m_targets(targets), m_views(views), m_inspector(inspector) {}

bool ThreadInspector::isSpared(RankId rank) const {
    return m_ranks.current(rank) != nullptr && Peeker::spares(*m_ranks.current(rank), m_ranks);
}

Task<QVector<ThreadStack>> ThreadInspector::collectStacks(QVector<RankId> ranks, Threads threads) {
    const bool peeks = threads == Threads::SelectedForMerging &&
                       std::ranges::any_of(ranks, std::bind_front(&ThreadInspector::isSpared, this));
    std::vector<Task<QVector<ThreadStack>>> requests;
    for (const RankId rank : std::as_const(ranks)) {
        requests.push_back(stacksOfRank(rank, threads, peeks));
    }
    const auto answers = co_await allOf(requests);
    QVector<ThreadStack> stacks;
    for (qsizetype i = 0; i < ranks.size(); ++i) {
        if (const auto& answer = answers[std::size_t(i)]) {
            stacks += answer.value();
        } else {
            stacks.append({.rank = ranks[i], .thread = 0, .frames = {}, .problem = answer.error().text});
        }
    }
    std::ranges::sort(stacks, {}, [](const ThreadStack& one) { return std::pair(one.rank, one.thread); });
    co_return stacks;
}

Task<QVector<ThreadStack>> ThreadInspector::stacksOfRank(RankId rank, Threads threads, bool peeks) {
    RankProcess* process = m_ranks.current(rank);
    if (process == nullptr || !process->stopped()) {
        co_return failure(stateText(m_views.view(rank)));
    }
    QVector<int> numbers;
    std::vector<Task<QVector<mi::Frame>>> requests;
    if (threads == Threads::All) {
        const QVector<mi::Thread> listed = co_await fromCallback<QVector<mi::Thread>>(
            [&](const auto& done) { process->gdb()->threads(done); });
        for (const mi::Thread& thread : listed) {
            numbers << thread.id;
            requests.push_back(stackOfThread(process, thread.id));
        }
    } else if (peeks && (isSpared(rank) || (m_ranks.live(rank) != nullptr && mergesByPeek(*process)))) {
        numbers << process->thread();
        requests.push_back(fromCallback<QVector<mi::Frame>>(
            [&](const auto& done) { process->peeker(m_ranks).stack(done); }));
    } else {
        numbers << process->thread();
        requests.push_back(stackOfThread(process, process->thread()));
    }
    const auto answers = co_await allOf(requests);
    QVector<ThreadStack> stacks;
    for (qsizetype i = 0; i < numbers.size(); ++i) {
        const Result<QVector<mi::Frame>>& frames = answers[std::size_t(i)];
        stacks.append({.rank = rank,
                       .thread = numbers[i],
                       .frames = frames ? frames.value() : QVector<mi::Frame>(),
                       .problem = frames.error().text});
    }
    co_return stacks;
}

Task<> ThreadInspector::selectThread(RankId rank, int thread) {
    // Undo returns to the place of the thread that stopped, so that place is noted first.
    Future<> noted;
    m_targets.refresh(noted.handler());
    co_await noted;
    RankProcess* process = m_ranks.current(rank);
    if (process == nullptr || !process->stopped()) {
        co_return Error{ErrorCode::NotStopped, u"Rank %1 is not stopped."_s.arg(rankText(rank))};
    }
    const QVector<mi::Frame> frames = co_await stackOfThread(process, thread);
    const mi::Frame* user = innermostUserFrame(frames);
    const mi::Frame frame = user != nullptr ? *user : frames.value(0);
    m_inspector.selectFrame(process->rank(), std::nullopt);
    process->setLocation({frame.fullName, frame.line, frame.function, {}}, frame);
    process->selectThread(thread);
    co_return Unit{};
}

} // namespace stopline::replay
