#include "app/cli/session_setup.h"

#include "replay/analyses/explain/explainer.h"
#include "replay/analyses/session/api/comparison_api.h"
#include "replay/debugger/job/launch/run_consent.h"

namespace stopline::app {

void applySessionOptions(replay::Uses<replay::JobApi, replay::ComparisonApi> session,
                         const CommandLine& line) {
    session.job().setStopAtStart(line.stopAtStart);
    session.job().setHistoryEvents(line.historyEvents);
    if (line.historyBytes) {
        session.job().setHistoryBytes(*line.historyBytes);
    }
    session.job().setReplayBy(line.replayBy);
    session.job().setRewindSettings(line.rewind);
    session.job().setReplayOptions(line.alone, line.replayLauncher);
    session.comparison().setOptions(line.comparison);
    session.explainer().allowSecondJobs(line.secondJobs);
}

void setUsersAsker(replay::Uses<replay::NoticeApi> session, const replay::NoticeApi::Asker& asker) {
    const auto askToRun = [asker](const QString& text, const replay::RunConsent::Answer& answer) {
        asker({QObject::tr("Run the recorded command?"), text, QObject::tr("Run")}, answer);
    };
    session.notices().setAsker(asker);
    replay::RunConsent::setAsker(asker ? askToRun : replay::RunConsent::Asker());
}

} // namespace stopline::app
