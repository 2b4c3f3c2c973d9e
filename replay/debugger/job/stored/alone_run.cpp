#include "replay/debugger/job/stored/alone_run.h"

#include "replay/debugger/job/launch/launch_plan.h"
#include "replay/model/recording/loaded_recording.h"
#include "replay/protocol/end_reason.h"

#include <QTimer>

#include <sys/wait.h>

namespace stopline::replay {

AloneRun::AloneRun(std::shared_ptr<const StoredRank> rank, QByteArray files)
    : m_rank(std::move(rank)), m_files(std::move(files)) {
    connect(&m_launcher, &JobLauncher::agentConnected, this, &AloneRun::onAgent);
    connect(&m_launcher, &JobLauncher::finished, this, [this] {
        if (!m_exitCode && m_launcher.process().exitStatus() == QProcess::CrashExit) {
            emit said(tr("The agent of rank %1 was killed.").arg(m_rank->rank().value()));
        }
        emit finished(m_exitCode.value_or(1));
    });
}

QString AloneRun::start(const QByteArray& input) {
    if (QString error = m_launcher.listen({}); !error.isEmpty()) {
        return error;
    }
    LaunchSpec spec = m_rank->launch();
    spec.environment << m_hidden.value_or(decltype(spec.environment)());
    const LaunchPlan plan = planLaunch(spec, m_installation);
    QProcess& agentProcess = m_launcher.process();
    if (m_hidden) {
        agentProcess.setStandardOutputFile(m_outputFiles.first);
        agentProcess.setStandardErrorFile(m_outputFiles.second);
    } else {
        agentProcess.setProcessChannelMode(QProcess::ForwardedChannels);
    }
    m_launcher.prepare(spec);
    agentProcess.start(plan.program, plan.arguments);
    if (!agentProcess.waitForStarted()) {
        return tr("%1 cannot be started: %2.").arg(plan.program, agentProcess.errorString());
    }
    if (spec.inputFile.isEmpty()) {
        agentProcess.write(input);
        agentProcess.closeWriteChannel();
    }
    return {};
}

void AloneRun::kill() {
    m_launcher.process().kill(); // the rank dies with its agent
}

void AloneRun::killAndWait() {
    kill();
    m_launcher.process().waitForFinished();
}

void AloneRun::onAgent(agent::AgentLink* link) {
    link->setParent(this);
    connect(link, &agent::AgentLink::fault, this,
            [this](const QString&, const QString& text, const QString& remedy) {
                emit said((text + u' ' + remedy).trimmed());
            });
    connect(link, &agent::AgentLink::statusChanged, this,
            [this, link](const agent::RankStatus& before, const agent::RankStatus& now) {
                if (now.ended && !before.ended) {
                    link->pull([this, link](bool) { onEnded(link); }); // brings the reason for the end
                }
            });
    agent::RankConfig config;
    config.libraryDirectory = m_installation.libraryDirectory;
    config.record = true;
    config.files = m_files;
    m_rank->configureRank(m_rank->rank(), config);
    link->configure(config);
    if (m_hang) {
        auto* timer = new QTimer(link);
        timer->callOnTimeout(this, [this, link] { lookForHang(link); });
        timer->start(HangWatch::kLookInterval);
    }
}

void AloneRun::lookForHang(agent::AgentLink* link) {
    const agent::RankStatus& status = link->status();
    if (!status.alive || m_exitCode) {
        return;
    }
    const auto report =
        status.replay.inCall ? std::nullopt : m_hang->look(int(status.pid), status.replay.calls);
    link->poll();
    if (!report) {
        return;
    }
    const QString text = tr("Rank %1 %2").arg(QString::number(m_rank->rank().value()), report->text);
    if (!report->isFinal) {
        emit waits(text);
        return;
    }
    if (const agent::ReplayStatus& replay = link->rewindState().alone; !replay.difference.isEmpty()) {
        emit said(StoredRank::differenceText(m_rank->rank(), replay));
    }
    emit said(text);
    m_exitCode = 1;
    kill();
}

void AloneRun::onEnded(agent::AgentLink* link) {
    const agent::ReplayStatus& replay = link->rewindState().alone;
    const int status = link->status().waitStatus;
    const int rank = m_rank->rank().value();
    m_exitCode = WIFSIGNALED(status) ? 128 + WTERMSIG(status) : WEXITSTATUS(status);
    m_difference = replay.ended == trace::PastEnd::None ? replay.difference : QString();
    m_replayedCalls = link->status().replay.calls;
    // The reason of a failure includes an earlier difference.
    if (!m_hidden && !replay.difference.isEmpty() && replay.ended != trace::PastEnd::Failed) {
        emit said(StoredRank::differenceText(m_rank->rank(), replay));
    }
    if (replay.ended != trace::PastEnd::None) {
        m_hasDiverged = agent::endCauseOf(replay.why.toStdString()) != agent::EndCause::Other;
        emit said(replay.endText(QString::number(rank)));
        if (replay.ended != trace::PastEnd::Present || !m_rank->warning().isEmpty()) {
            m_exitCode = 1;
        }
    } else if (WIFSIGNALED(status)) {
        RecordedRank ended;
        ended.waitStatus = status;
        emit said(tr("Rank %1 was %2.").arg(rank).arg(endText(ended)));
    } else if (m_replayedCalls < m_rank->calls() && link->status().pid > 0) {
        emit said(tr("Rank %1 exited before the end of its recording.").arg(rank));
        m_exitCode = std::max(*m_exitCode, 1);
    }
    link->finish();
}

} // namespace stopline::replay
