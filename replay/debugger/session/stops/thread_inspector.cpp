#include "replay/debugger/session/stops/thread_inspector.h"

#include "replay/debugger/job/countdown.h"
#include "replay/debugger/job/frames/python_frames.h"
#include "replay/debugger/job/frames/user_frames.h"
#include "replay/debugger/session/core/core.h"
#include "replay/debugger/session/stops/peeker.h"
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

} // namespace

ThreadInspector::ThreadInspector(Core& core, RankTargets& targets, const RankViews& views,
                                 VariableInspector& inspector)
    : m_ranks(core.ranks), m_targets(targets), m_views(views), m_inspector(inspector) {}

void ThreadInspector::collectStacks(const QVector<RankId>& ranks, Threads threads,
                                    const ResultHandler<QVector<ThreadStack>>& handler) {
    const auto stacks = std::make_shared<QVector<ThreadStack>>();
    const Countdown read([stacks, handler] {
        std::sort(stacks->begin(), stacks->end(), [](const ThreadStack& a, const ThreadStack& b) {
            return std::pair(a.rank, a.thread) < std::pair(b.rank, b.thread);
        });
        handler(*stacks);
    });
    const auto isSpared = [this](RankId rank) {
        return m_ranks.current(rank) != nullptr && Peeker::spares(*m_ranks.current(rank), m_ranks);
    };
    const bool peeks = threads == Threads::SelectedForMerging && std::ranges::any_of(ranks, isSpared);
    for (const RankId rank : ranks) {
        RankProcess* process = m_ranks.current(rank);
        if (process == nullptr || !process->stopped()) {
            stacks->append({rank, 0, {}, stateText(m_views.view(rank))});
            continue;
        }
        const auto taker = [rank, stacks, read](int thread) {
            read.begin();
            return [rank, thread, stacks, read](const Result<QVector<mi::Frame>>& frames) {
                stacks->append(
                    {rank, thread, frames ? frames.value() : QVector<mi::Frame>(), frames.error().text});
                read();
            };
        };
        const auto unwind = [process, taker](int thread) {
            readSourceStack(process, thread, kMergedDepth, taker(thread));
        };
        if (peeks && (isSpared(rank) || (m_ranks.live(rank) != nullptr && mergesByPeek(*process)))) {
            Peeker::of(*process, m_ranks).stack(taker(process->thread()));
            continue;
        }
        if (threads != Threads::All) {
            unwind(process->thread());
            continue;
        }
        read.begin();
        process->gdb()->threads([rank, stacks, unwind, read](const Result<QVector<mi::Thread>>& listed) {
            if (listed) {
                for (const mi::Thread& thread : listed.value()) {
                    unwind(thread.id);
                }
            } else {
                stacks->append({rank, 0, {}, listed.error().text});
            }
            read();
        });
    }
    read();
}

void ThreadInspector::selectThread(RankId rank, int thread, const ResultHandler<Unit>& handler) {
    // Undo returns to the place of the thread that stopped, so that place is noted first.
    m_targets.refresh([this, rank, thread, handler] {
        RankProcess* process = m_ranks.current(rank);
        if (process == nullptr || !process->stopped()) {
            handler(Error{ErrorCode::NotStopped, u"Rank %1 is not stopped."_s.arg(rankText(rank))});
            return;
        }
        readSourceStack(process, thread, kMergedDepth,
                        [this, process, thread, handler](const Result<QVector<mi::Frame>>& frames) {
                            if (!frames) {
                                handler(frames.error());
                                return;
                            }
                            const mi::Frame* user = innermostUserFrame(frames.value());
                            const mi::Frame frame = user != nullptr ? *user : frames.value().value(0);
                            m_inspector.selectFrame(process->rank(), std::nullopt);
                            process->setLocation({frame.fullName, frame.line, frame.function, {}}, frame);
                            process->selectThread(thread);
                            handler(Unit{});
                        });
    });
}

} // namespace stopline::replay
