#include "replay/debugger/session/jobs/job_files.h"

#include "gdbmi/base/diagnostics/assertion.h"
#include "gdbmi/base/native/native_text.h"
#include "replay/debugger/files/file_check.h"
#include "replay/debugger/files/store_setup.h"
#include "replay/debugger/job/launch/outside_effects.h"
#include "replay/debugger/job/launch/replay_launch.h"
#include "replay/debugger/job/rank_process.h"
#include "replay/debugger/job/rank_table.h"
#include "replay/debugger/session/core/core.h"
#include "replay/debugger/session/core/notices.h"
#include "replay/debugger/session/record/launch_files.h"
#include "replay/debugger/session/record/record_system.h"
#include "replay/model/recording/loaded_recording.h"
#include "replay/model/timeline/waits/rank_end.h"

#include <QElapsedTimer>

#include <cstdio>

namespace stopline::replay {

JobFiles::JobFiles(Core& core, RecordSystem& record)
    : m_ranks(core.ranks), m_notices(core.notices), m_launchFiles(record.launchFiles),
      m_protection(core.launch.installation().agent, [this](const QString& text) { warn(text); }) {
    m_nextPublish.setSingleShot(true);
    connect(&m_nextPublish, &QTimer::timeout, this, &JobFiles::publish);
}

void JobFiles::warn(const QString& text) {
    if (m_closed) { // the window or script is gone
        std::fprintf(stderr, "warning: %s\n", qPrintable(text));
    } else {
        m_notices.say(Severity::Warning, text);
    }
}

void JobFiles::useRecording(const LoadedRecording& loaded) {
    m_unloaded = {fromNative(loaded.file.directory), loaded.path,
                  QByteArray::fromStdString(loaded.file.fileJournal)};
    m_run.reset();
    m_furthest.reset();
    m_accepted.clear();
}

void JobFiles::loadRecording() {
    const std::optional<Unloaded> recording = std::exchange(m_unloaded, std::nullopt);
    if (!recording) {
        return;
    }
    m_protection.open(recording->directory, false);
    if (recording->journal.isEmpty()) {
        m_notices.say(
            Severity::Info,
            QStringLiteral("This recording has no file journal, so a replay reads files as they are now."));
    } else {
        m_protection.load(recording->journal, recording->path);
    }
}

void JobFiles::confirm(bool mayRunAgain, const std::function<void(bool)>& then) {
    loadRecording();
    const bool runs = std::ranges::any_of(
        m_ranks.liveProcesses(), [](const RankProcess* rank) { return !rank->stopped() && !rank->ended(); });
    qint64 toNs = 0;
    if (m_run) {
        toNs = runs ? fileTimeNow() : m_run->lastActiveNs;
    }
    m_protection.check(m_run ? std::exchange(m_run->beginNs, toNs) : 0, toNs,
                       [this, mayRunAgain, then](FileFindings found) {
                           if (!mayRunAgain) {
                               found.unprotected.clear();
                           }
                           if (!m_closed) {
                               report(found, then);
                           }
                       });
    if (!m_notices.canAsk()) {
        m_protection.flush(); // the next line of a script expects that the operation has begun
    }
}

void JobFiles::listOutputs(const std::function<void(const FileFindings&)>& then) {
    m_protection.check(0, 0, then);
}

void JobFiles::report(const FileFindings& found, const std::function<void(bool)>& then) {
    m_launchFiles.noteAccesses(found.changedInputs, found.outputs);
    m_variant.changedInputs = found.changedInputs;
    QStringList fresh = found.unprotected;
    fresh.removeIf([this](const QString& text) { return m_accepted.contains(text); });
    constexpr qsizetype kMostNamed = 10;
    QStringList shown = fresh.mid(0, kMostNamed);
    if (fresh.size() > kMostNamed) {
        shown << QStringLiteral("%1 more files are not protected.").arg(fresh.size() - kMostNamed);
    }
    const auto answer = [this, fresh, then](bool yes) {
        if (yes) {
            m_accepted.insert(fresh.begin(), fresh.end());
        }
        then(yes);
    };
    if (m_notices.canAsk() && !fresh.isEmpty()) {
        shown.prepend(tr("Going back may run the program again."));
        m_notices.ask({tr("Unprotected files"), shown.join(QStringLiteral("\n\n")), tr("Go Back Anyway")},
                      answer);
        return;
    }
    for (const QString& text : shown) {
        m_notices.say(Severity::Warning, text);
    }
    answer(true);
}

void JobFiles::beginJob(bool replay, const LaunchSpec& launch, const std::function<void()>& then) {
    m_run = std::make_shared<Run>();
    m_run->beginNs = m_run->lastActiveNs = fileTimeNow();
    m_run->publishes = replay && m_furthest != nullptr;
    if (m_run->publishes && !m_furthest->finished && !launcherOutputFiles(launch).isEmpty() &&
        !std::exchange(m_launcherLogsReported, true)) {
        m_notices.say(Severity::Warning, tr("The launcher's output files keep the output of the first run. A "
                                            "re-execution does not write them."));
    }
    if (replay) {
        loadRecording();
        if (const QString effects = outsideEffectsOf(launch);
            !effects.isEmpty() && m_accepted.insert(effects).second) {
            m_notices.say(Severity::Warning, effects);
        }
    } else {
        m_unloaded.reset();
        m_accepted.clear();
        m_launcherLogsReported = false;
        m_furthest = m_run;
        m_variant.changedInputs.clear();
        m_protection.open(launch.workingDirectory, true, launcherOutputFiles(launch));
    }
    m_run->variant = m_variant;
    m_protection.beginRun(replay, [this, then](const QByteArray& variable) {
        m_settings = variable;
        then();
    });
}

void JobFiles::watch(RankProcess* rank) {
    const auto update = [this, rank, run = m_run] {
        if (run != nullptr && run == m_run) {
            noteStatus(*rank);
        }
    };
    connect(rank->link(), &agent::AgentLink::statusChanged, this, update);
    connect(rank, &RankProcess::phaseChanged, this, update);
}

void JobFiles::noteStatus(const RankProcess& rank) {
    const agent::RankStatus& status = rank.link()->status();
    const RankView& view = rank.view();
    // gdb may report the exit before the agent does.
    const bool exited = view.phase == RankPhase::Exited && view.exitSignal == 0;
    int waitStatus = -1;
    if (exited) {
        waitStatus = view.exitCode << 8;
    } else if (status.ended) {
        waitStatus = status.waitStatus;
    }
    const auto end = rankEndOf({}, waitStatus, status.event);
    m_run->lastActiveNs = fileTimeNow();
    m_run->progress.note(rank.rank().value(), std::max(status.event, view.place.event).value(),
                         end.has_value());
    if (end && !end->isFailure()) {
        m_run->succeeded.insert(rank.rank().value());
    } else if (end && m_run->publishes &&
               m_run->progress.endsAtStopOf(m_furthest->progress, rank.rank().value())) {
        m_protection.noteCutShort();
    }
    if (!m_run->finished) {
        m_run->finished = std::ssize(m_run->succeeded) == m_ranks.count();
        m_run->variant.assignments = m_variant.assignments;
    }
    updateStanding();
}

void JobFiles::noteExecution(int number, bool chosen) {
    m_variant.execution = number;
    m_variant.chosen = chosen;
}

void JobFiles::noteBranch(int number) {
    if (m_run) {
        m_run->variant.execution = number;
        updateStanding(); // the last events may be compared only after the exit
    }
}

void JobFiles::updateStanding() {
    if (!m_run->publishes) {
        return;
    }
    STOPLINE_ASSERT(m_furthest != nullptr, "only a run that follows another one publishes its files");
    const bool completes = m_run->finished && m_run->progress.reaches(m_furthest->progress);
    if (completes) {
        m_protection.noteFinished();
    }
    if (m_run == m_furthest || (!m_run->finished && !m_run->progress.passes(m_furthest->progress))) {
        return;
    }
    const Variant& own = m_run->variant;
    const Variant& earlier = m_furthest->variant;
    const bool requested = own.assignments != earlier.assignments ||
                           (own.execution != earlier.execution && (own.chosen || earlier.chosen));
    const bool same =
        !requested && own.execution == earlier.execution && own.changedInputs == earlier.changedInputs;
    // A branch may make more calls than another run, but its partial files must not replace complete ones.
    const bool replaces = m_furthest->finished ? requested && m_run->finished
                                               : requested || completes || (same && !m_run->finished);
    if (replaces) {
        STOPLINE_ASSERT(m_run->finished || !m_furthest->finished,
                        "partial files never replace those of a finished run");
        m_furthest = m_run;
        publish();
    } else if (m_run->finished || !std::exchange(m_run->setAside, true)) {
        m_protection.noteRepetition(!same || !completes);
    }
}

void JobFiles::publish() {
    if (!m_run || !m_run->publishes || m_run != m_furthest) {
        return;
    }
    QElapsedTimer took;
    took.start();
    m_protection.publish([this, took] {
        // A job with very many files is published less often.
        m_nextPublish.start(static_cast<int>(std::clamp<qint64>(20 * took.elapsed(), 500, 60'000)));
    });
}

void JobFiles::endJob(bool keepsLayer) {
    if (m_run) {
        m_run->publishes = false;
    }
    keepsLayer ? m_protection.finishRun() : m_protection.endRun();
    if (!m_notices.canAsk()) {
        m_protection.flush(); // the next line of a script may use the files
    }
}

void JobFiles::close() {
    m_closed = true;
    m_run.reset();
    m_protection.close();
}

} // namespace stopline::replay
