#include "replay/debugger/session/jobs/job_control.h"

#include "replay/debugger/job/countdown.h"
#include "replay/debugger/job/launch/launch_plan.h"
#include "replay/debugger/job/rank_table.h"
#include "replay/debugger/job/rank_view.h"
#include "replay/debugger/rewind/past_processes.h"
#include "replay/debugger/rewind/rewind_control.h"
#include "replay/debugger/session/api/session_events.h"
#include "replay/debugger/session/api/session_types.h"
#include "replay/debugger/session/core/core.h"
#include "replay/debugger/session/core/launch_settings.h"
#include "replay/debugger/session/core/notices.h"
#include "replay/debugger/session/jobs/execution_outcome.h"
#include "replay/debugger/session/jobs/job_files.h"
#include "replay/debugger/session/jobs/recording_importer.h"
#include "replay/debugger/session/record/program_io.h"
#include "replay/debugger/session/record/record_system.h"
#include "replay/debugger/session/record/replay_order.h"
#include "replay/debugger/session/record/trace_follower.h"
#include "replay/protocol/host/background_processes.h"

#include <QByteArray>
#include <QPointer>

namespace stopline::replay {

JobControl::JobControl(Core& core, RecordSystem& record, ExecutionOutcome& outcome,
                       RecordingImporter& importer, JobFiles& files)
    : m_events(core.events), m_ranks(core.ranks), m_rewind(core.rewind), m_notices(core.notices),
      m_launch(core.launch), m_io(record.io), m_order(record.order), m_outcome(outcome),
      m_follower(record.follower), m_importer(importer), m_files(files), m_pasts(core.pasts),
      m_scope(core.job), m_recording(record.recording) {}

void JobControl::confirmReplay(StartCause cause, const std::function<void(bool)>& then) {
    m_importer.confirmCommand(cause, [this, cause, then](bool yes) {
        if (yes) {
            m_files.confirm(!restoresRanks(cause), then);
        } else {
            then(false);
        }
    });
}

bool JobControl::restoresRanks(StartCause cause) const {
    return m_importer.restoresRanks(cause);
}

void JobControl::start(const JobStart& how) {
    const QPointer<Job> old = m_ranks.job();
    emit aboutToStart();
    release(how.replay);
    m_importer.prepareReplay();
    if (!how.replay) {
        m_ranks.setLoneRanks({});
    }
    std::vector<RankView> views(std::size_t(m_ranks.firstCount()));
    for (std::size_t i = 0; i < views.size(); ++i) {
        const bool absent = m_ranks.alone() && !m_ranks.isLone(RankId(std::int32_t(i)));
        views[i].phase = absent ? RankPhase::NotStarted : RankPhase::Starting;
    }
    m_ranks.setLastViews(std::move(views));
    ++m_launches;
    m_scope.begin(how);
    const auto configure = [this](RankId rank, agent::RankConfig& config) {
        config.gate = trace::Gate::Constructor;
        config.files = m_files.settings();
        if (m_rewind.moving()) {
            m_rewind.active()->configure(rank, config);
        }
        emit configuring(rank, config);
    };
    const LaunchSpec spec = how.replay ? m_recording.execution().spec : m_launch.next();
    auto* job = new Job(how.replay ? withoutLauncherOutput(spec) : spec, m_launch.installation(),
                        Incarnation(m_launches), m_ranks.jobs(), configure, this);
    m_jobs.add(job);
    m_ranks.setJob(job);
    listenTo(job, how.replay);
    const auto launch = [this, guarded = QPointer<Job>(job)] {
        if (guarded && m_ranks.job() == guarded && !guarded->killed()) {
            guarded->start();
            m_io.repeatInput(*guarded);
        }
    };
    const Countdown due([this, job, launch, replay = how.replay, spec] {
        if (m_ranks.job() == job) {
            m_files.beginJob(replay, spec, launch);
        }
    });
    if (old) {
        // Ranks of two jobs must not overlap: they would use the same files and sockets.
        due.begin();
        connect(old, &Job::ranksGone, job, due);
    }
    if (how.replay && !m_ranks.restored()) {
        due.begin();
        m_order.prepare(how.targets, [ready = how.ready, due] {
            if (ready) {
                ready();
            }
            due();
        });
    }
    due();
    emit m_events.ranksChanged();
    emit m_events.verbsChanged();
}

void JobControl::end() {
    release(true);
}

void JobControl::release(bool shown) {
    m_ranks.returnAllToLive();
    if (!m_ranks.job()) {
        return;
    }
    m_order.cancel();
    emit ending();
    m_follower.forget();
    Job* old = m_ranks.job();
    const bool lived = m_ranks.anyoneLives();
    m_ranks.releaseJob();
    if (shown && !lived) {
        m_outcome.noteEnd();
    }
    if (old->over()) {
        old->deleteInTurns();
        return;
    }
    // Its over_() deletes it; nothing of it is listened to any more.
    old->kill(LastSteps::Leave);
}

void JobControl::clear() {
    end();
    m_ranks.setLastViews({});
    m_io.clearOutput();
    emit m_events.ranksChanged();
    emit m_events.verbsChanged();
}

void JobControl::shutDown() {
    end();
    if (m_launches > 0) {
        m_jobs.deleteAll();
        removeLaunchersParent();
    }
}

void JobControl::listenTo(Job* started, bool replay) {
    connect(started, &Job::sized, this, [this, started, replay](int count) {
        if (m_ranks.job() != started) {
            return;
        }
        if (m_ranks.firstCount() != count && m_rewind.moving()) {
            m_rewind.cancel(
                {.cause = QStringLiteral("the job now has %1 ranks").arg(count),
                 .consequence = QStringLiteral("the recording has %1").arg(m_ranks.firstCount())});
            return;
        }
        if (replay && m_ranks.firstCount() != count && m_ranks.firstCount() > 0) {
            m_notices.say(Severity::Error,
                          tr("The launcher has started %1 ranks, but the recording has %2.")
                              .arg(count)
                              .arg(m_ranks.firstCount()),
                          tr("Replay in an allocation of that size, or open the recording with --launcher or "
                             "--launcher-args."));
            started->kill(LastSteps::Leave);
            return;
        }
        emit sized(count);
    });
    connect(started, &Job::spawned, this, [this, started](JobKey key, int count, const Spawner& spawner) {
        if (m_ranks.job() == started) {
            emit spawned(key, count, spawner);
        }
    });
    connect(started, &Job::rankAdded, this, [this, started](RankProcess* rank) {
        if (m_ranks.job() == started) {
            // Also heard after another job has replaced this one.
            connect(
                rank->link(), &agent::AgentLink::fault, this,
                [this, id = rank->rank()](const QString& code, const QString& text, const QString& remedy) {
                    if (code == u"mpi-unknown" || code == u"mpi-static") { // that explains the lack of events
                        m_notices.firstTime(QStringLiteral("no events %1").arg(id.value()));
                    }
                    if (agent::isBackgroundNotice(code.toStdString()) && m_notices.firstTime(text)) {
                        m_notices.say(Severity::Warning, text, remedy);
                    }
                });
            emit rankAdded(rank);
        }
    });
    connect(started, &Job::launcherOutput, this, [this, started](int stream, const QByteArray& bytes) {
        if (m_ranks.job() == started) {
            m_io.addLauncherOutput(stream, bytes);
        }
    });
    connect(started, &Job::failed, this, [this, started](const QString& text, const QString& remedy) {
        if (m_ranks.job() == started) {
            m_notices.say(Severity::Error, text, remedy);
            m_rewind.cancel({.cause = text});
        }
    });
    started->setRetires([this, started] {
        const bool retires = m_ranks.job() == started && m_pasts.whyNoHistory().isEmpty() &&
                             std::ranges::all_of(m_ranks.liveProcesses(), [](const RankProcess* rank) {
                                 return rank->view().place.event.value() > 0 &&
                                        !rank->link()->rewindState().checkpoints.empty();
                             });
        if (retires) { // now, because a script may be in the past before the agents have answered
            std::vector<RankView> views = m_ranks.lastViews();
            for (const RankProcess* rank : m_ranks.liveProcesses()) {
                views[std::size_t(rank->rank().value())] = rank->view();
            }
            m_ranks.setLastViews(std::move(views));
            if (!m_ranks.inPast()) {
                m_outcome.noteEnd();
            }
        }
        return retires;
    });
    connect(started, &Job::retired_, this, [this, started] {
        if (m_ranks.job() == started) {
            onRetired();
        }
    });
    connect(started, &Job::over_, this, [this, started](const QString& summary) {
        if (m_ranks.job() != started) {
            started->deleteInTurns();
            return;
        }
        m_follower.whenTaken(
            [this, summary, guarded = QPointer<Job>(started)] { // what the last ranks did belongs to it
                if (guarded) {
                    if (m_ranks.job() == guarded) {
                        onOver(summary);
                    }
                    guarded->deleteInTurns();
                }
            });
    });
}

void JobControl::onRetired() {
    m_files.endJob(true);
    emit m_events.verbsChanged();
    if (m_ranks.inPast() || m_rewind.state() != RewindControl::State::Idle) {
        return; // the user is on the way back already
    }
    m_outcome.noteEnd();
    emit over();
    emit m_events.ranksChanged();
    emit m_events.jobEnded(tr("all ranks have exited"));
    emit m_events.stopped();
}

void JobControl::onOver(const QString& summary) {
    m_order.cancel();
    const bool retired = m_ranks.job()->retired();
    emit losingRanks();
    m_ranks.releaseEndedJob();
    m_outcome.noteEnd();
    m_files.endJob();
    if (!retired) {
        emit over();
    }
    m_rewind.cancel({.cause = QStringLiteral("the job has ended: %1").arg(summary)});
    emit m_events.ranksChanged();
    emit m_events.verbsChanged();
    emit m_events.jobEnded(summary);
    emit m_events.stopped();
}

} // namespace stopline::replay
