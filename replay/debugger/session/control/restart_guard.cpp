#include "replay/debugger/session/control/restart_guard.h"

#include "replay/debugger/job/launch/outside_effects.h"
#include "replay/debugger/rewind/cuts.h"
#include "replay/debugger/rewind/past_processes.h"
#include "replay/debugger/session/core/core.h"
#include "replay/debugger/session/core/notices.h"
#include "replay/debugger/session/record/current_recording.h"
#include "replay/debugger/session/record/record_system.h"
#include "replay/model/describe/words.h"
#include "replay/protocol/end_reason.h"

namespace stopline::replay {

namespace {

QString aboutSeconds(TimeNs time) {
    return QObject::tr("about %1 s").arg(time / 1'000'000'000 + 1);
}

QString withOutsideEffects(const QString& question, const CurrentRecording& recording) {
    const QString effects = outsideEffectsOf(recording.execution().spec);
    return effects.isEmpty() ? question : question + QLatin1String("\n\n") + effects;
}

} // namespace

RestartGuard::RestartGuard(Core& core, RecordSystem& record)
    : m_ranks(core.ranks), m_pasts(core.pasts), m_notices(core.notices), m_recording(record.recording),
      m_launchFiles(record.launchFiles), m_job(core.job) {
    QObject::connect(&core.pasts, &PastProcesses::replayEnded, &core.pasts,
                     [this](RankId, trace::PastEnd how, const QString& why) {
                         if (how == trace::PastEnd::Failed &&
                             agent::endCauseOf(why.toStdString()) == agent::EndCause::DivergedByItself) {
                             m_job->divergence = why;
                         }
                     });
}

QString RestartGuard::expectedDeparture() const {
    if (!m_ranks.jobLives() || m_pasts.settings().mode == RewindMode::Rerun) {
        return {};
    }
    for (const RankProcess* live : m_ranks.liveProcesses()) {
        if (m_recording.timeline().hasThreads(live->rank()) ||
            live->link()->rewindState().limit == trace::DataLimit::Threads) {
            return QObject::tr("threads of rank %1 call MPI in an order that it does not repeat")
                .arg(rankText(live->rank()));
        }
    }
    return m_job->divergence.isEmpty()
               ? QString()
               : QObject::tr("a replay has shown that the program does not repeat itself");
}

QString RestartGuard::whyNot() const {
    if (forbidden()) {
        return QObject::tr("--rewind checkpoint does not re-execute the job");
    }
    if (!expectedDeparture().isEmpty()) {
        return QObject::tr("the live job is kept");
    }
    if (m_launchFiles.programChanged()) {
        return QObject::tr("the program has changed");
    }
    return QObject::tr("a re-execution needs your consent");
}

bool RestartGuard::forbidden() const {
    return m_pasts.settings().mode == RewindMode::Checkpoint && m_ranks.jobLives();
}

bool RestartGuard::hasCheckpoints() const {
    return m_ranks.retired() || m_pasts.whyNoHistory().isEmpty();
}

bool RestartGuard::asks() const {
    return m_notices.canAsk() && m_pasts.settings().mode != RewindMode::Rerun && !m_ranks.killed() &&
           (m_ranks.jobLives() || hasCheckpoints());
}

bool RestartGuard::allows() const {
    // The order logs need all events, and a new job discards those that are not loaded.
    if (m_recording.timeline().isPartial()) {
        return false;
    }
    return !m_agreed.isEmpty() ||
           (!forbidden() && expectedDeparture().isEmpty() && !asks() && !m_launchFiles.programChanged());
}

bool RestartGuard::negotiable() const {
    return !allows() && !forbidden() && expectedDeparture().isEmpty();
}

TimeNs RestartGuard::timeTo(const Cut& cut) const {
    const Timeline& timeline = m_recording.timeline();
    TimeNs longest = 0;
    for (std::size_t i = 0; i < cut.size(); ++i) {
        if (const auto call = timeline.callAt(RankId(int(i)), cut[i].event)) {
            longest = std::max(longest, timeline.call(*call).beginTime);
        }
    }
    return longest;
}

void RestartGuard::askForMove(const QString& reason, const std::vector<Target>& targets,
                              const std::function<void(bool)>& then) {
    const QString text =
        QObject::tr(
            "This move needs a re-execution, because %1.\n\nThat %2 and takes %3. A program that does "
            "not repeat itself may not return to its present state.")
            .arg(reason,
                 m_ranks.jobLives() ? QObject::tr("ends the live job")
                                    : QObject::tr("discards the checkpoints"),
                 aboutSeconds(timeTo(placesOf(targets))));
    m_notices.ask({QObject::tr("Re-execute the job?"), withOutsideEffects(text, m_recording),
                   QObject::tr("Re-execute")},
                  [this, reason, then](bool yes) {
                      m_agreed = yes ? reason : QString();
                      then(yes);
                  });
}

void RestartGuard::askForCommand(const QString& command, const std::function<void(bool)>& then) {
    asks() && m_ranks.jobLives() ? askToEndJob(command, then) : then(true);
}

void RestartGuard::askForUnlaunch(const QString& command, const std::function<void(bool)>& then) {
    m_notices.canAsk() && !m_ranks.killed() && m_ranks.jobLives() ? askToEndJob(command, then) : then(true);
}

void RestartGuard::askToEndJob(const QString& command, const std::function<void(bool)>& then) {
    Cut present(std::size_t(m_ranks.count()));
    for (const RankProcess* live : m_ranks.liveProcesses()) {
        present[std::size_t(live->rank().value())] = live->view().place;
    }
    const QString text =
        QObject::tr("%1 ends the live job. Re-executing it up to its present state takes %2.")
            .arg(command, aboutSeconds(timeTo(present)));
    m_notices.ask(
        {QObject::tr("End the live job?"), withOutsideEffects(text, m_recording), QObject::tr("End the Job")},
        then);
}

void RestartGuard::announce(const QString& reason, const std::vector<Target>& targets) {
    if (m_pasts.settings().mode == RewindMode::Rerun || reason.isEmpty() || m_ranks.restored()) {
        return;
    }
    const TimeNs expected = timeTo(placesOf(targets));
    const bool surprises = m_agreed.isEmpty() && (m_ranks.anyoneLives() || hasCheckpoints()) && expected > 0;
    m_notices.say(surprises ? Severity::Warning : Severity::Info,
                  QObject::tr("Re-executing the job (%1), because %2.").arg(aboutSeconds(expected), reason));
}

} // namespace stopline::replay
