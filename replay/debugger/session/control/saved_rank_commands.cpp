#include "replay/debugger/session/control/saved_rank_commands.h"

#include "gdbmi/base/tasks/task.h"
#include "replay/debugger/job/stored/saved_ranks.h"
#include "replay/debugger/job/stored/selected_ranks.h"
#include "replay/debugger/session/control/history_past.h"
#include "replay/debugger/session/control/rewind_operation.h"
#include "replay/debugger/session/control/verb_rules.h"
#include "replay/debugger/session/core/core.h"
#include "replay/debugger/session/jobs/job_system.h"
#include "replay/debugger/session/record/record_system.h"
#include "replay/debugger/session/stops/stop_system.h"
#include "replay/model/describe/words.h"

#include <algorithm>
#include <ranges>

namespace stopline::replay {

SavedRankCommands::SavedRankCommands(Core& core, RecordSystem& record, StopSystem& stops, JobSystem& jobs,
                                     const VerbRules& rules, RewindOperation& operation,
                                     const HistoryPast& history)
    : m_core(core), m_recording(record.recording), m_opener(record.opener), m_stops(stops), m_jobs(jobs),
      m_rules(rules), m_operation(operation) {
    core.rewind.follow(m_restoration);
    connect(&history, &HistoryPast::spanReplaced, this, &SavedRankApi::spanReplaced);
    connect(&history, &HistoryPast::changed, this, &SavedRankApi::spansChanged);
    connect(&history, &HistoryPast::changed, &core.events, &SessionEvents::checkpointsChanged);
    connect(&core.events, &SessionEvents::focusChanged, this, &SavedRankCommands::restoreShownRank,
            Qt::QueuedConnection);
    connect(&core.events, &SessionEvents::timelineReplaced, this, [this] { m_unusable.clear(); });
}

const RestoredRanks* SavedRankCommands::saved() const {
    return m_core.ranks.restored() && m_opener.opened() == nullptr
               ? RestoredRanks::of(m_recording.execution().spec)
               : nullptr;
}

std::optional<LoneRank> SavedRankCommands::savedEvents(RankId rank) const {
    if (history() != nullptr && !m_core.ranks.isLone(rank)) {
        return std::nullopt;
    }
    return saved() != nullptr && !m_unusable.contains(rank) ? saved()->eventsOf(rank) : std::nullopt;
}

HistoryApi* SavedRankCommands::history() const {
    return m_operation.history();
}

bool SavedRankCommands::canRestore(RankId rank) const {
    if (history() != nullptr) {
        return rank.value() >= 0 && rank.value() < m_core.ranks.count() && m_core.ranks.live(rank) == nullptr;
    }
    return savedEvents(rank) && !m_core.ranks.isLone(rank);
}

std::shared_ptr<const RankId> SavedRankCommands::keep(RankId rank) {
    auto kept = std::make_shared<const RankId>(rank);
    m_kept = kept;
    return kept;
}

void SavedRankCommands::restoreShownRank() {
    const RankId shown = m_core.focus.shown();
    // A click into the diagram selects a rank too, and must not start a joint replay.
    const bool isAtHand =
        history() == nullptr || (m_core.ranks.alive() && canRestore(shown) && history()->isReady(shown));
    if (canRestore(shown) && isAtHand && !m_rules.busy()) {
        if (const Status begun = restore(shown); !begun) {
            m_core.notices.say(Severity::Warning, begun.error().text);
        }
    }
}

Status SavedRankCommands::restore(RankId rank) {
    if (m_rules.blocked(Verb::Go)) {
        return Error{ErrorCode::Unavailable, m_rules.whyNot(Verb::Go)};
    }
    if (history() != nullptr) {
        m_tasks.start(history()->providePast({rank}, PastNeed::Extent::Moment), [this](const Status& status) {
            emit m_core.events.operationFinished(status.ok(), status ? QString() : status.error().text);
        });
        return Unit{};
    }
    m_operation.survey([this, rank] {
        if (const Status begun = restoreFor(Verb::Go, {rank}, {}); !begun) {
            m_core.notices.refuse(begun.error().text);
            emit m_core.events.verbsChanged();
        }
    });
    return Unit{};
}

std::vector<LoneRank> SavedRankCommands::plan(const QVector<RankId>& wanted) const {
    const std::vector<LoneRank>& present = m_core.ranks.loneRanks();
    std::vector<RankId> order;
    const auto addIfPresent = [&](RankId rank) {
        if (m_core.ranks.isLone(rank)) {
            order.push_back(rank);
        }
    };
    if (const auto kept = m_kept.lock()) {
        addIfPresent(*kept);
    }
    order.push_back(wanted.first());
    addIfPresent(saved()->members().front().rank);
    addIfPresent(m_core.focus.shown());
    order.insert(order.end(), wanted.begin(), wanted.end());
    std::ranges::transform(std::views::reverse(present), std::back_inserter(order), &LoneRank::rank);

    std::vector<LoneRank> members = saved()->fitting(order, RestoredRanks::kMostOnDemand);
    // The oldest member stays first, and is the next to give way.
    std::ranges::stable_sort(members, {}, [&present](const LoneRank& one) {
        return std::ranges::find(present, one.rank, &LoneRank::rank) - present.begin();
    });
    return members;
}

Status SavedRankCommands::restoreFor(Verb verb, const QVector<RankId>& ranks,
                                     const std::function<void(bool)>& done) {
    const QString name = rankText(ranks.first());
    if (!std::ranges::all_of(ranks, [this](RankId rank) { return canRestore(rank); })) {
        return failure(tr("rank %1 cannot be restored any more").arg(name));
    }
    const Job* job = m_core.ranks.job();
    const bool joins = job != nullptr && !job->over() && !job->retired() && !job->killed();
    if (joins && !m_stops.views.allStopped()) {
        return failure(tr("rank %1 cannot be restored while others run; pause them first").arg(name));
    }
    const std::vector<LoneRank> members = plan(ranks);
    if (std::ranges::count(members, ranks.first(), &LoneRank::rank) == 0) {
        return failure(tr("rank %1 does not fit beside the rank that is being explained, because %2; "
                          "`origin` can go on there")
                           .arg(name, saved()->budget().roomText()));
    }
    std::set<RankId> expected;
    for (const LoneRank& one : members) {
        if (!m_core.ranks.isLone(one.rank)) {
            expected.insert(one.rank);
        }
    }
    QVector<RankId> leaving;
    for (const LoneRank& one : m_core.ranks.loneRanks()) {
        if (std::ranges::count(members, one.rank, &LoneRank::rank) == 0) {
            leaving << one.rank;
        }
    }
    if (!leaving.isEmpty()) {
        std::ranges::sort(leaving);
        m_core.notices.say(
            Severity::Info,
            tr("To make room for rank %1, Stopline has ended %2.").arg(name, rankListText(leaving)),
            tr("Selecting a saved rank restores it again, at the end of its saved time."));
    }
    setMembers(members);
    if (!joins) {
        m_operation.start(verb, m_jobs.savedEnds(), done);
        return Unit{};
    }
    m_core.ranks.job()->changeLoneRanks(m_recording.execution().spec.alone);
    emit m_core.events.ranksChanged();
    m_restoration.expect(m_recording.get(), expected);
    m_operation.startWith(m_restoration, verb, m_jobs.savedEnds(), [this, expected, done](bool arrived) {
        dropUnrestored(expected);
        if (done) {
            done(arrived);
        }
    });
    return Unit{};
}

void SavedRankCommands::setMembers(const std::vector<LoneRank>& members) {
    std::vector<RankView> views = m_core.ranks.lastViews();
    for (const LoneRank& one : m_core.ranks.loneRanks()) {
        if (std::ranges::count(members, one.rank, &LoneRank::rank) == 0) {
            m_core.ranks.returnToLive(one.rank);
            views.at(std::size_t(one.rank.value())) = RankView();
        }
    }
    m_core.ranks.setLastViews(std::move(views));
    m_core.ranks.setLoneRanks(members);
    LaunchSpec& spec = m_recording.execution().spec;
    spec = std::make_shared<SelectedRanks>(spec.alone, members)->launch();
}

/// A rank whose agent has failed is no longer among the lone ranks. Its process would block all searches.
void SavedRankCommands::dropUnrestored(const std::set<RankId>& expected) {
    const bool allCame =
        std::ranges::all_of(expected, [this](RankId rank) { return m_core.ranks.isLone(rank); });
    if (Job* job = m_core.ranks.job(); job != nullptr && !allCame) {
        job->changeLoneRanks(m_recording.execution().spec.alone);
        emit m_core.events.ranksChanged();
    }
}

} // namespace stopline::replay
