#include "app/commands/check_run.h"

#include "app/commands/job_output.h"
#include "app/commands/plain_ranks.h"
#include "app/commands/working_threads.h"
#include "gdbmi/debuginfo/process_image.h"
#include "replay/analyses/checks/findings/analysis.h"
#include "replay/analyses/checks/findings/evidence/check_results.h"
#include "replay/analyses/checks/findings/hangs/deadlocks.h"
#include "replay/debugger/job/recorder/recording_files.h"
#include "replay/debugger/job/recorder/recording_job.h"

namespace stopline::app {

using namespace Qt::StringLiterals;
using namespace replay;

namespace {

/// Open MPI repeats a transfer from a null pointer for ever.
bool hangsInInvalidCall(const Evidence& evidence, RankId rank) {
    const MaybeCall call =
        evidence.activity(rank) == Evidence::Activity::Stuck ? evidence.lastCall(rank) : MaybeCall();
    return call && !evidence.finished(*call) && CheckResults(evidence, rank).rejected(*call);
}

/// A thread that has not called MPI yet may still do so. The threads of other hosts cannot be seen.
bool awaitsThread(const RecordingJob& job, const Evidence& evidence, const Deadlock& deadlock) {
    return std::ranges::any_of(deadlock.ranks, [&](RankId rank) {
        const agent::AgentLink* link = job.link(rank);
        return link != nullptr && mayGetHelpFromThread(evidence, rank) &&
               (link->hello().remote || hasWorkingThread(link->status().pid));
    });
}

} // namespace

CheckRun::CheckRun(QString file, std::chrono::milliseconds timeout, Output output)
    : m_file(std::move(file)), m_timeout(timeout), m_outputMode(output) {}

CheckRun::~CheckRun() {
    if (!m_kept) {
        removeRecording(m_file);
    }
}

void CheckRun::watch(RecordingJob& job) {
    constexpr int kLookMs = 200;
    job.setFetchPeriod(kLookMs);
    QObject::connect(&job, &RecordingJob::fetched, [this, &job](RankId rank, EventIndex event, bool inCall) {
        const auto* header =
            reinterpret_cast<const trace::MappingHeader*>(job.link(rank)->image().header.data());
        const bool polls = m_stalls.stillPolls(rank, header->pollFailures.load());
        m_stalls.observe(rank, event, (inCall || polls) && event.value() > 1);
    });
    auto* timer = new QTimer(&job);
    timer->callOnTimeout([this, &job] {
        if (!m_ending && !job.over() && (m_nextSearch.hasExpired() || m_stalls.allStuck()) &&
            (m_stalls.takeNews() || m_repeatSearch.hasExpired())) {
            searchDeadlock(job);
        }
    });
    timer->start(kLookMs / 4);
    if (m_timeout.count() > 0) {
        QTimer::singleShot(m_timeout, Qt::PreciseTimer, &job, [this, &job] { endJob(job, kEndedByTimeout); });
    }
    if (m_outputMode != Output::Direct) {
        job.captureOutput();
        QObject::connect(&job, &RecordingJob::output,
                         [this](int stream, const QByteArray& bytes) { onOutput(stream, bytes); });
    }
}

void CheckRun::searchDeadlock(RecordingJob& job) {
    constexpr qint64 kThreadPatienceMs = 10'000;
    constexpr qint64 kPollPatienceMs = 3000;
    constexpr qint64 kPausePerWork = 10; // a job with idle ranks must not pay much for the searches
    QElapsedTimer work;
    work.start();
    LoadedRecording loaded;
    m_repeatSearch = QDeadlineTimer::Forever;
    if ((m_awaitsLauncher && hasPlainRanks(job)) || !loadRecording(job.flush(), loaded).isEmpty()) {
        return;
    }
    Evidence evidence(loaded.recording->timeline());
    const auto waited = [&](RankId rank) {
        return m_stalls.waitedMs(rank, evidence.timeline.lastEvent(rank));
    };
    for (std::int32_t i = 0; i < evidence.timeline.rankCount(); ++i) {
        const agent::AgentLink* link = job.link(RankId(i));
        evidence.ranks[std::size_t(i)] = {waited(RankId(i)) >= StallTracker::kStuckMs
                                              ? Evidence::Activity::Stuck
                                              : Evidence::Activity::Free,
                                          link != nullptr ? link->values() : QByteArray()};
    }
    FindingList found;
    const Deadlock deadlock = findDeadlock(evidence, found);
    m_nextSearch.setRemainingTime(kPausePerWork * work.elapsed());
    if (deadlock.ranks.isEmpty()) {
        for (std::int32_t i = 0; m_stalls.allStuck() && i < evidence.timeline.rankCount(); ++i) {
            if (hangsInInvalidCall(evidence, RankId(i))) {
                return waited(RankId(i)) < kPollPatienceMs
                           ? m_repeatSearch.setRemainingTime(StallTracker::kStuckMs)
                           : endJob(job, "killed by stopline in a call with an invalid argument");
            }
        }
        // A rank says in its check records that it only polls, which makes no event.
        if (m_stalls.allStuck() && m_stalls.anyPolls()) {
            m_repeatSearch.setRemainingTime(std::max(StallTracker::kStuckMs, kPausePerWork * work.elapsed()));
        }
        return;
    }
    const qint64 shortest = waited(std::ranges::min(deadlock.ranks, {}, waited));
    bool launcherMayEnd = false;
    for (std::int32_t i = 0; m_awaitsLauncher && i < job.rankCount(); ++i) {
        launcherMayEnd =
            launcherMayEnd || (job.link(RankId(i)) != nullptr && job.link(RankId(i))->status().ended);
    }
    qint64 patience = 0;
    if (deadlock.threadMayHelp || launcherMayEnd) {
        patience = kThreadPatienceMs;
    } else if (deadlock.probable) {
        patience = kPollPatienceMs;
    }
    if (shortest < patience) {
        m_repeatSearch.setRemainingTime(patience - shortest + StallTracker::kStuckMs);
    } else if (deadlock.mayResolve || (deadlock.threadMayHelp && awaitsThread(job, evidence, deadlock))) {
        warnOfStandstill(found.sorted().front());
        m_repeatSearch.setRemainingTime(std::max(kPollPatienceMs, kPausePerWork * work.elapsed()));
    } else {
        endJob(job, kEndedByDeadlock);
    }
}

void CheckRun::warnOfStandstill(const Finding& finding) {
    if (m_outputMode != Output::Hidden && !m_warnings.contains(finding.text)) {
        m_warnings << finding.text;
        say(u"warning: %1 The job may be correct, so it runs on until it ends or until --timeout."_s.arg(
            finding.text));
    }
}

void CheckRun::endJob(RecordingJob& job, std::string_view why) {
    if (std::exchange(m_ending, true) || job.over()) {
        return;
    }
    for (std::int32_t i = 0; i < job.rankCount() && m_outputMode != Output::Direct; ++i) {
        if (const agent::AgentLink* link = job.link(RankId(i));
            link != nullptr && !link->hello().remote && link->status().alive && !link->status().insideCall) {
            m_stacks[RankId(i)] = debuginfo::sampleStack(int(link->status().pid));
        }
    }
    job.setEndedBy(QString::fromLatin1(why));
    job.kill();
}

void CheckRun::onOutput(int stream, const QByteArray& bytes) {
    if (m_outputMode == Output::Copied) {
        passOutput(stream, bytes);
    }
    m_output.add(bytes);
}

QString CheckRun::analyse(const RunEnd& end) {
    if (QString wrong = loadRecording(m_file, m_loaded); !wrong.isEmpty()) {
        return wrong;
    }
    m_findings = findingsOf(m_loaded, &m_unchecked);
    const bool explained = std::ranges::count(m_findings, FindingLevel::Error, &Finding::level) > 0;
    if (!explained && !end.interrupted && (end.code != 0 || m_ending)) {
        const QString why = m_ending ? u"it hung"_s : end.failure;
        m_findings.insert(m_findings.begin(),
                          FindingList().add(m_ending ? FindingKind::Timeout : FindingKind::ExitCode,
                                            u"The job failed: %1."_s.arg(why), {}));
    }
    return {};
}

QString CheckRun::keep(const QString& name) {
    m_kept = true;
    return nameRecording(m_file, name) ? name : m_file;
}

std::vector<std::vector<FindingSource>> CheckRun::stacks() const {
    return lastStacks(m_loaded, m_stacks);
}

std::vector<std::vector<FindingSource>> lastStacks(const LoadedRecording& loaded,
                                                   const SampledStacks& samples) {
    const Evidence evidence = evidenceOf(loaded);
    std::vector<std::vector<FindingSource>> all;
    bool finished = true;
    for (std::int32_t i = 0; i < evidence.timeline.rankCount(); ++i) {
        const RankId rank(i);
        const FindingSide last = evidence.lastSide(rank);
        finished = finished && evidence.finalizes(rank) && last.after;
        CallStack sampled;
        for (const CodeAddress address :
             samples.contains(rank) && last.after ? samples.at(rank) : std::vector<CodeAddress>()) {
            sampled.emplace_back().address = address;
        }
        const CallStack frames = sampled.empty() ? last.stack : evidence.resolve(rank, sampled).frames;
        CallStack& stack = all.emplace_back(frames.rbegin(), frames.rend());
        if (sampled.empty()) {
            stack.push_back({{}, 0, last.after ? last.lastCallText() : last.label});
        }
    }
    all.resize(finished ? 0 : all.size());
    return all;
}

} // namespace stopline::app
