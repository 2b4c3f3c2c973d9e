#include "replay/analyses/session/checks/debug_builds.h"

#include "gdbmi/base/native/native_text.h"
#include "replay/analyses/session/checks/execution_evidence.h"
#include "replay/analyses/session/checks/finding_monitor.h"
#include "replay/debugger/job/clients/rank_debug_build.h"
#include "replay/debugger/queries/rank_sentence.h"
#include "replay/debugger/session/core/core.h"
#include "replay/protocol/wire.h"

#include <QFileInfo>

namespace stopline::replay {

namespace {

Task<Destinations> knownDestination(RankId rank, Target target) {
    Destinations found;
    found.emplace(rank, std::move(target));
    co_return found;
}

/// The code after its last event belongs to its history, and does not run for ever.
bool hasRunToItsEnd(const RankView& view) {
    return view.phase == RankPhase::Exited || stoppedByFailure(view);
}

} // namespace

DebugBuilds::DebugBuilds(Core& core, SearchOperation& search, ExecutionEvidence& evidence,
                         FindingMonitor& findings)
    : m_core(core), m_search(search), m_evidence(evidence), m_findings(findings) {
    connect(&search, &SearchOperation::finished, this, &DebugBuilds::onSearchFinished);
    connect(&core.events, &SessionEvents::stopped, this, &DebugBuilds::followWithFocus);
    connect(&core.job, &JobScope::renewed, this, [this] {
        m_comparisons.cancel();
        m_results.clear();
        followWithFocus();
    });
}

QString DebugBuilds::file() const {
    return m_core.pasts.settings().debugBuild;
}

Status DebugBuilds::setFile(const QString& path) {
    if (const QString why = whyNotDebugBuild(path); !why.isEmpty()) {
        return failure(why);
    }
    RewindSettings settings = m_core.pasts.settings();
    settings.debugBuild = QFileInfo(path).absoluteFilePath();
    m_core.pasts.setSettings(settings);
    return Unit{};
}

/// A file that has been built again is another build.
int DebugBuilds::currentNumber() {
    const std::tuple version(file(), QFileInfo(file()).lastModified(), m_core.job.serial());
    if (std::exchange(m_version, version) != version) {
        ++m_number;
        m_results.clear();
        m_comparisons.cancel();
    }
    return m_number;
}

RankBuildResult& DebugBuilds::entryOf(RankId rank) {
    m_unpublished = true;
    const auto found = std::ranges::lower_bound(m_results, rank, {}, &RankBuildResult::rank);
    return found != m_results.end() && found->rank == rank ? *found : *m_results.insert(found, {rank});
}

QString DebugBuilds::nameShown(RankId rank) const {
    RankProcess* live = m_core.ranks.live(rank);
    const RankProcess* shown = m_core.ranks.current(rank);
    return live != nullptr && shown->view().build == live->debugBuild().number()
               ? QFileInfo(live->debugBuild().path()).fileName()
               : tr("an earlier file");
}

Task<> DebugBuilds::replay(RankView until) {
    const RankId rank = until.rank;
    seek::Query query(debug_build::Request{
        toNative(file()), hasRunToItsEnd(until) ? 0 : std::max<quint64>(until.place.event.value(), 1)});
    query.mark.build = currentNumber();
    const QPointer<RankDebugBuild> build = &m_core.ranks.live(rank)->debugBuild();
    build->select(query.mark.build, file());
    const seek::Answer answer = co_await m_search.ask(rank, query);
    RankBuildResult& result = entryOf(rank) = {rank};
    const auto run = answer.result.as<debug_build::Run>();
    if (!run || !build) {
        result.error =
            answer.error.empty() ? tr("sent an answer that cannot be read") : fromNative(answer.error);
        co_return Unit{};
    }
    build->setRun(result.run = *run);
    for (const debug_build::Report& report : run->reports) {
        result.stacks.push_back(stackInBuild(build->lines(), report.stack));
    }
    std::ranges::transform(answer.doubts.texts(), std::back_inserter(result.doubts), &QString::fromStdString);
    co_return Unit{};
}

Task<> DebugBuilds::compare(RankId rank) {
    const seek::Query query = debug_build::CompareRequest();
    if (entryOf(rank).error.isEmpty()) {
        const seek::Answer answer = co_await m_search.ask(rank, query);
        entryOf(rank).deviation = answer.result.as<debug_build::Deviation>();
        if (!answer.error.empty()) {
            entryOf(rank).doubts
                << tr("has not had its messages compared, because it %1").arg(fromNative(answer.error));
        }
    }
    co_return Unit{};
}

void DebugBuilds::beginCheck() {
    m_checkedNumber = currentNumber();
    m_comparisons.cancel();
    for (int i = 0; !file().isEmpty() && i < m_core.ranks.count(); ++i) {
        entryOf(RankId(i)) = {.rank = RankId(i), .error = tr("was not replayed")};
    }
}

Task<> DebugBuilds::check(RankId rank) {
    if (const RankProcess* live = m_core.ranks.live(rank); live != nullptr && !file().isEmpty()) {
        Task<> replayed = replay(live->view());
        co_await replayed;
        co_await compare(rank);
    }
    co_return Unit{};
}

Status DebugBuilds::show(RankId rank) {
    if (file().isEmpty()) {
        return failure(
            tr("no debug build is named; build the program with -O0 -g, and use `debug-build FILE`"));
    }
    const QString why = whyNotDebugBuild(file());
    return why.isEmpty() ? m_search.begin(Verb::Go, findSameCall(rank)) : Status(failure(why));
}

Task<Destinations> DebugBuilds::findSameCall(RankId rank) {
    m_search.setTitle(tr("Debug build"));
    const RankProcess* process = m_core.ranks.current(rank);
    if (process == nullptr) {
        co_return failure(rankSentence(rank, SearchOperation::kNoProcess));
    }
    const RankView view = process->view();
    if (view.place.event.value() == 0 && !hasRunToItsEnd(view)) {
        co_return failure(rankSentence(rank, "has made no MPI call yet; let it pass MPI_Init first"));
    }
    Task<> replayed = replay(view);
    co_await replayed;
    co_await m_search.refreshTrace();
    const RankBuildResult& result = entryOf(rank);
    const debug_build::Report* failed = result.run.failure();
    const EventIndex reached(result.run.lastEvent);
    if (!result.error.isEmpty()) {
        co_return failure(rankSentence(rank, result.error.toStdString()));
    }
    m_uncompared = rank;
    Destinations found;
    if (failed != nullptr && (reached < view.place.event || hasRunToItsEnd(view))) {
        found[rank] = targetOf(*failed);
    } else if (reached.value() == 0 || (reached < view.place.event && !result.gap().isEmpty())) {
        co_return failure(
            tr("in the debug build, %1; it can show the events up to %2. Both builds need the same source "
               "and definitions")
                .arg(rankSentence(rank, result.gap().isEmpty() ? "makes no MPI call" : result.run.obstacle))
                .arg(reached.value()));
    } else { // a live rank that is held at the end of a call has not logged that call
        found[rank] =
            sameCallIn(m_number, {reached < view.place.event ? Place{reached, false} : view.place, {}});
    }
    co_return found;
}

Target DebugBuilds::targetOf(const debug_build::Report& report) const {
    Target target = m_search.targetOf(report.spot, report.signal != 0 ? StopWhy::Signal : StopWhy::Step);
    if (report.signal != 0) {
        target.mark.kind = Mark::Kind::Signal;
        target.mark.stops.back().thread.pointer = seek::ThreadId::kUnknown;
    }
    return target;
}

Status DebugBuilds::leave(RankId rank) {
    const RankProcess* process = m_core.ranks.current(rank);
    if (process == nullptr || process->view().build == 0) {
        return failure(rankSentence(rank, "is not in a debug build"));
    }
    // The debug build can enter the call after the last one of the live rank.
    const Place place = process->view().place;
    const Target& present = m_core.pasts.present(rank)->target;
    const bool isShared = place <= present.place && place.event.value() != 0;
    return m_search.begin(Verb::Go, knownDestination(rank, isShared ? sameCallIn(0, {place, {}}) : present));
}

Status DebugBuilds::goTo(const FindingSide& side) {
    const auto report = wire::decode<debug_build::Report>(side.sighting);
    RankProcess* live = m_core.ranks.live(side.ranks.first());
    if (!report || live == nullptr || live->debugBuild().number() != report->spot.moment.build) {
        return failure(tr("the debug build of that finding is gone; use `check-memory` again"));
    }
    return m_search.begin(Verb::Go, knownDestination(live->rank(), targetOf(*report)));
}

void DebugBuilds::onSearchFinished(bool ok) {
    if (const std::optional<RankId> rank = std::exchange(m_uncompared, std::nullopt); rank && ok) {
        m_comparisons.start(compare(*rank), [this](const Status&) { publish(); });
    }
    if (m_unpublished) {
        publish();
    }
}

/// With the focus on all ranks, a step in the debug build would also run the live ones.
void DebugBuilds::followWithFocus() {
    QVector<RankId> shown;
    for (const RankProcess* rank :
         m_core.ranks.inPast() ? m_core.ranks.processes() : std::vector<RankProcess*>()) {
        if (rank->view().build != 0) {
            shown << rank->rank();
        }
    }
    const QVector<RankId> before = std::exchange(m_shown, shown);
    const Focus focus = m_core.focus.get();
    const bool isOurs = !before.isEmpty() && focus == Focus::of(before);
    if (shown.isEmpty() && isOurs) {
        m_core.focus.set(m_earlierFocus);
    } else if (shown != before && (before.isEmpty() || isOurs)) {
        m_earlierFocus = isOurs ? m_earlierFocus : focus;
        m_core.focus.set(Focus::of(shown));
    }
}

void DebugBuilds::publish() {
    m_unpublished = false;
    m_findings.setBuildFindings(buildFindings(m_evidence.collect(), m_results));
}

} // namespace stopline::replay
