#include "replay/debugger/session/over_time/seeker_tool.h"

#include "gdbmi/base/tasks/task_group.h"
#include "replay/debugger/job/launch/seeker_presence.h"

#include <QProcess>
#include <QScopeGuard>

namespace stopline::replay {

using namespace Qt::StringLiterals;

Task<std::string> runSeekerTool(std::string_view option, std::string input) {
    co_await failureIfAny(whyNoSeeker());
    // The destructor of a running QProcess would wait, and a process on a stalled disk can take long to end.
    auto* process = new QProcess;
    const auto end = qScopeGuard([process] {
        if (process->state() == QProcess::NotRunning) {
            process->deleteLater();
            return;
        }
        QObject::connect(process, &QProcess::finished, process, &QObject::deleteLater);
        process->kill();
    });
    Future<> ended;
    const auto done = ended.handler();
    QObject::connect(
        process, &QProcess::stateChanged, process,
        [done](QProcess::ProcessState state) {
            if (state == QProcess::NotRunning) {
                done(Unit{});
            }
        },
        Qt::QueuedConnection);
    process->start(seekerProgram(), {QString::fromLatin1(QByteArrayView(option))});
    process->write(input.data(), std::ssize(input));
    process->closeWriteChannel();
    co_await ended;
    if (process->error() != QProcess::UnknownError || process->exitCode() != 0) {
        const QString said = QString::fromUtf8(process->readAllStandardError()).trimmed();
        co_return failure(
            u"%1 has failed: %2"_s.arg(process->program(), said.isEmpty() ? process->errorString() : said));
    }
    co_return process->readAllStandardOutput().toStdString();
}

} // namespace stopline::replay
