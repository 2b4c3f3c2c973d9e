#include "replay/analyses/session/checks/finding_monitor.h"

#include "replay/analyses/checks/findings/hangs/deadlock_coverage.h"
#include "replay/analyses/checks/findings/hangs/deadlocks.h"
#include "replay/analyses/checks/findings/memory/repeated_errors.h"
#include "replay/analyses/session/checks/execution_evidence.h"
#include "replay/debugger/session/api/session_events.h"
#include "replay/debugger/session/core/core.h"
#include "replay/debugger/session/messages/race_finder.h"
#include "replay/debugger/session/record/record_system.h"
#include "replay/debugger/session/record/replay_order.h"
#include "replay/debugger/session/record/trace_follower.h"

namespace stopline::replay {

namespace {

constexpr int kShortestTickMs = 100;

} // namespace

FindingMonitor::FindingMonitor(Core& core, RecordSystem& record, ExecutionEvidence& evidence,
                               RaceFinder& races)
    : m_ranks(core.ranks), m_evidence(evidence), m_follower(record.follower), m_loader(record.loader),
      m_races(races), m_order(record.order) {
    m_watch.setInterval(kShortestTickMs);
    m_rest.setInterval(150); // the stop itself is shown first
    m_rest.setSingleShot(true);
    connect(&m_watch, &QTimer::timeout, this, &FindingMonitor::onTick);
    connect(&m_rest, &QTimer::timeout, this, &FindingMonitor::onRest);
    connect(&m_slice, &QTimer::timeout, this, &FindingMonitor::work);
    connect(&races, &RaceFinder::finished, this, &FindingMonitor::start);
    connect(&core.events, &SessionEvents::stopped, &m_rest, qOverload<>(&QTimer::start));
    // After a `kill`, nothing would tell of a crash any more.
    connect(&core.events, &SessionEvents::rankChanged, this,
            [this](RankId rank) { std::ignore = m_evidence.readsCrash(rank, [this] { start(); }); });
    connect(&core.events, &SessionEvents::jobEnded, &m_rest, qOverload<>(&QTimer::start));
    connect(&core.events, &SessionEvents::timelineReplaced, this, [this] {
        m_analysis.reset();
        if (m_loader.isReplacing()) {
            m_evidence.forgetTimeline();
        } else {
            m_evidence.forget();
        }
        m_analysed = 0;
        m_timedOut = false;
        m_all.clear();
        m_memory.clear();
        m_ofBuild.clear();
        m_ofThreads = 0;
        publish();
        m_rest.start();
    });
}

void FindingMonitor::setWatching(bool on) {
    on ? m_watch.start() : m_watch.stop();
}

void FindingMonitor::setShown(bool shown) {
    if (!std::exchange(m_shown, shown) && shown && !upToDate()) {
        m_rest.start();
    }
}

bool FindingMonitor::upToDate() const {
    return m_analysed == m_evidence.events();
}

void FindingMonitor::onTick() {
    QElapsedTimer took;
    took.start();
    const bool news = m_evidence.observe();
    // A tick looks at every rank, and must leave most of the time to the traces of a large job.
    constexpr int kPeriodPerWork = 20;
    m_watch.setInterval(std::max(kShortestTickMs, kPeriodPerWork * int(took.elapsed())));
    if (news) {
        m_follower.refresh([this] { searchDeadlock(); });
    } else if (m_inDeadlock != (standstill() != nullptr)) {
        searchDeadlock();
    }
}

bool FindingMonitor::searchDeadlock() {
    if (m_order.preparing()) {
        return true;
    }
    const Evidence evidence = m_evidence.collect();
    if (!decidesDeadlock(evidence)) {
        loadForDeadlock();
        return false;
    }
    FindingList list;
    const Deadlock hang = findDeadlock(evidence, list);
    m_certain = !hang.probable && !hang.threadMayHelp;
    const bool outlookChanged = std::exchange(m_mayResolve, hang.mayResolve) != hang.mayResolve;
    const std::vector<Finding> found = list.sorted();
    const auto known = std::ranges::find(m_all, FindingKind::Deadlock, &Finding::kind);
    if ((found.empty() ? QString() : found.front().text) !=
        (known == m_all.end() ? QString() : known->text)) {
        std::erase_if(m_all, [](const Finding& one) {
            return one.kind == FindingKind::Deadlock || one.kind == FindingKind::NearMatch;
        });
        m_all.insert(m_all.begin(), found.begin(), found.end());
        m_analysis.reset();
        m_analysed = 0;
        m_rest.start();
        publish();
        if (m_mayResolve && standstill() != nullptr) {
            emit problem(standstill()->text + tr(" The job may be correct, so it runs on."));
        }
    } else if (outlookChanged || m_inDeadlock != (standstill() != nullptr)) {
        publish();
    }
    return true;
}

/// A timeline is also undecided while it lacks the last events of some ranks. Earlier ones would not help.
void FindingMonitor::loadForDeadlock() {
    if (std::exchange(m_refreshesForDeadlock, true)) {
        return;
    }
    m_follower.refresh([this] {
        m_refreshesForDeadlock = false;
        if (decidesDeadlock(m_evidence.collect())) {
            m_rest.start();
        } else {
            m_loader.loadEarlier([](bool /*isLoaded*/) {});
        }
    });
}

void FindingMonitor::onRest() {
    constexpr std::uint64_t kShortRecording = 500'000;
    if (!watching() || m_evidence.events() == 0 || !searchDeadlock()) {
        return;
    }
    const bool crashed = std::ranges::any_of(m_ranks.liveProcesses(), [](const RankProcess* rank) {
        return rank->stopped() && rank->view().why == StopWhy::Signal;
    });
    // How a rank ended can change without a new event.
    if (m_wanted || m_evidence.events() <= kShortRecording || ((m_shown || crashed) && !upToDate())) {
        request();
    }
}

void FindingMonitor::update() {
    m_analysis.reset();
    m_wanted = m_reading = true;
    m_follower.refresh([this] {
        m_loader.loadAll([this](bool isLoaded) {
            m_reading = false;
            if (isLoaded && m_wanted) {
                request();
            } else {
                cancel();
            }
        });
    });
}

void FindingMonitor::request() {
    m_wanted = true;
    m_races.findSoon();
    emit progressed();
}

void FindingMonitor::cancel() {
    m_wanted = false;
    if (m_reading) {
        m_loader.cancel();
    }
    m_analysis.reset();
    emit progressed();
}

void FindingMonitor::start() {
    if (m_wanted && !m_reading && !m_analysis && !m_evidence.readsCrashes([this] { start(); })) {
        m_analysing = m_evidence.events();
        Evidence evidence = m_evidence.collect();
        evidence.timedOut = evidence.timedOut || m_timedOut;
        m_analysis = std::make_unique<FindingAnalysis>(std::move(evidence));
        m_follower.setPaused(true);
        m_slice.start(0);
    }
}

void FindingMonitor::work() {
    const bool valid = m_analysis && m_analysing == m_evidence.events() && !m_order.preparing();
    if (valid && !m_analysis->advance(std::chrono::milliseconds(8))) {
        emit progressed();
        return;
    }
    m_slice.stop();
    m_follower.setPaused(false);
    if (valid) {
        m_all = m_analysis->findings();
        m_unchecked = m_analysis->unchecked();
        m_analysed = m_analysing;
        cancel();
        publish();
    } else if (m_wanted) {
        m_analysis.reset();
        request();
    }
}

void FindingMonitor::setMemoryFindings(memory::Subject subject, std::vector<Finding> findings) {
    const bool ofThreads = subject == memory::Subject::Threads;
    const auto border = m_memory.begin() + m_ofThreads;
    const auto place =
        ofThreads ? m_memory.erase(m_memory.begin(), border) : m_memory.erase(border, m_memory.end());
    m_ofThreads = ofThreads ? std::ssize(findings) : m_ofThreads;
    std::ranges::move(findings, std::inserter(m_memory, place));
    publish();
}

void FindingMonitor::setBuildFindings(std::vector<Finding> findings) {
    m_ofBuild = std::move(findings);
    publish();
}

void FindingMonitor::dropSightings() {
    for (std::vector<Finding>* list : {&m_memory, &m_ofBuild}) {
        for (Finding& finding : *list) {
            for (FindingSide& side : finding.sides) {
                side.sighting.clear();
            }
        }
    }
    if (!m_memory.empty() || !m_ofBuild.empty()) {
        publish();
    }
}

void FindingMonitor::publish() {
    m_findings = m_memory; // causes first
    m_findings.insert(m_findings.end(), m_ofBuild.begin(), m_ofBuild.end());
    m_findings.insert(m_findings.end(), m_all.begin(), m_all.end());
    if (m_findings.size() > m_all.size()) {
        std::ranges::stable_sort(m_findings, {}, &Finding::level);
    }
    Suppressions rules = m_suppressions;
    const QString wrong = m_findings.empty() ? m_lastProblem : rules.loadDefault(m_evidence.directory());
    if (std::exchange(m_lastProblem, wrong) != wrong && !wrong.isEmpty()) {
        emit problem(wrong);
    }
    m_suppressed = rules.apply(m_findings);
    mergeRepeatedErrors(m_findings);
    m_inDeadlock = standstill() != nullptr;
    emit changed();
}

CallFacts FindingMonitor::factsOf(CallRef call) const {
    return m_evidence.factsOf(call);
}

CallStack FindingMonitor::stackAt(RankId rank, const std::vector<std::uint64_t>& addresses) const {
    return m_evidence.stackAt(rank, addresses);
}

const Finding* FindingMonitor::deadlock() const {
    return m_mayResolve ? nullptr : standstill();
}

const Finding* FindingMonitor::standstill() const {
    const auto found = std::ranges::find(m_findings, FindingKind::Deadlock, &Finding::kind);
    const auto stays = [&](const std::pair<int, int>& wait) {
        return m_evidence.isInside(*found->sides[std::size_t(wait.first)].call);
    };
    return found != m_findings.end() && std::ranges::all_of(found->waits, stays) ? &*found : nullptr;
}

QString FindingMonitor::suppress(const QString& rule, bool keep) {
    QString wrong = keep ? Suppressions::save(m_evidence.directory(), rule) : m_suppressions.add(rule);
    publish();
    return wrong;
}

} // namespace stopline::replay
