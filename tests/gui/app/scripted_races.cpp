// What a scripted session says of races and of executions.
#include "tests/gui/app/scripted_session.h"

namespace stopline::replay {

const RaceAnalysis& Session::races() const {
    scriptOf(*this).analysis.update(*scriptOf(*this).timeline);
    return scriptOf(*this).analysis;
}

void Session::lookForRaces() {
    emit racesChanged();
}

const std::vector<Race>& Session::foundRaces() const {
    scriptOf(*this).found = races().races();
    return scriptOf(*this).found;
}

QString Session::noRacesText() const {
    return QStringLiteral("nothing raced");
}

QString Session::whyNotNextRace() const {
    return scriptOf(*this).noNextRace;
}

bool Session::runsToNextRace() const {
    return false;
}

void Session::stopAtNextRace() {
    scriptOf(*this).calls << QStringLiteral("next race");
    const std::vector<Race> all = races().races();
    if (!all.empty()) {
        emit raceReached(all.front().call);
    }
}

void Session::takeInstead(CallRef call, CallRef send, MaybeCall) {
    scriptOf(*this).calls << QStringLiteral("take %1.%2 %3.%4")
                         .arg(call.rank.value())
                         .arg(call.call.value())
                         .arg(send.rank.value())
                         .arg(send.call.value());
    scriptOf(*this).countLaunch();
}

QVector<Session::Execution> Session::executions() const {
    return scriptOf(*this).executions;
}

void Session::showExecution(int number) {
    scriptOf(*this).calls << QStringLiteral("execution %1").arg(number);
    emit operationFinished(true, {});
}

QVector<Session::ExecutionDifference> Session::differences(int number) const {
    return scriptOf(*this).differences.value(number);
}

} // namespace stopline::replay
