#include "app/commands/trial_runner.h"

#include "gdbmi/base/native/native_text.h"
#include "replay/debugger/job/launch/local_jobs.h"
#include "replay/debugger/job/launch/replay_launch.h"
#include "replay/debugger/job/recorder/recording_job.h"
#include "replay/protocol/containment_protocol.h"

#include <QTemporaryFile>

namespace stopline::app {

using namespace Qt::StringLiterals;

TrialRunner::TrialRunner(CommandLine line, const CheckRun& first) : m_line(std::move(line)), m_first(first) {
    using namespace std::chrono;
    m_line.recordFile = first.file() + u".explore"_s;
    if (m_line.check.timeout.count() == 0) {
        m_line.check.timeout =
            duration_cast<milliseconds>(10 * nanoseconds(first.loaded().file.took)) + seconds(15);
    }
}

std::unique_ptr<files::StoreLease> TrialRunner::newStore() const {
    return privateFiles(m_first.loaded().path, m_first.loaded().file, m_line.launch.workingDirectory);
}

TrialRunner::Trial TrialRunner::run(const OrderOfRank& order) {
    if (m_isAgreed) {
        return launch(order, newStore());
    }
    if (!replay::staysOnThisHost(m_line.launch)) {
        m_isImpossible = true;
        return launchWithConsent(
            order, u"The runs of --explore cannot be contained in an allocation or on other hosts"_s);
    }
    std::unique_ptr<files::StoreLease> store = newStore();
    QTemporaryFile report;
    if (!store || !report.open()) {
        m_isImpossible = true;
        return launchWithConsent(
            order,
            u"The runs of --explore cannot be contained without a file store and a temporary folder"_s);
    }
    Trial trial = launch(order, std::move(store), report.fileName());
    const QString intervention = replay::printable(fromNative(report.readAll().toStdString()));
    if (intervention.isEmpty()) {
        return trial;
    }
    if (trial.end.interrupted) {
        return {.run = nullptr, .end = trial.end};
    }
    m_isImpossible = trial.end.code == containment::kCannotContain;
    trial.run.reset(); // the next run takes its file
    return launchWithConsent(order, u"A run of --explore "_s + intervention);
}

TrialRunner::Trial TrialRunner::launchWithConsent(const OrderOfRank& order, const QString& obstacle) {
    const QString text = obstacle +
                         u". Without containment, each run repeats the job's commands on your real "
                         u"files, and contacts its servers."_s;
    if (m_line.consents) {
        say(text + u" --yes allows that."_s);
    } else if (!m_consent.agrees(text)) {
        return {};
    }
    m_isAgreed = true;
    return launch(order, newStore());
}

TrialRunner::Trial TrialRunner::launch(const OrderOfRank& order, std::unique_ptr<files::StoreLease> store,
                                       const QString& report) const {
    Trial trial{
        std::make_unique<CheckRun>(m_line.recordFile, m_line.check.timeout, CheckRun::Output::Hidden)};
    const QString root = store ? fromNative(store->settings().root.c_str()) : QString();
    const auto prepare = [&](replay::RecordingJob& job) {
        if (!report.isEmpty()) {
            job.contain(root, report);
        }
        trial.run->watch(job);
    };
    trial.end = recordAgain(m_line, m_first.loaded(), order, std::move(store), prepare);
    return trial;
}

} // namespace stopline::app
