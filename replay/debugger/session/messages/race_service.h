#pragma once

#include "replay/debugger/session/api/race_api.h"
#include "replay/debugger/session/messages/race_chooser.h"
#include "replay/debugger/session/messages/race_explorer.h"
#include "replay/debugger/session/messages/race_finder.h"

namespace stopline::replay {

/// Implements RaceApi by forwarding to the parts that find, visit and decide races. MessageSystem owns it.
class RaceService final : public RaceApi {
  public:
    RaceService(RaceFinder& finder, RaceExplorer& explorer, RaceChooser& chooser)
        : m_finder(finder), m_explorer(explorer), m_chooser(chooser) {}

    const RaceAnalysis& analysis() const override { return m_finder.analysis(); }
    const std::vector<Race>& foundRaces() const override { return m_finder.found(); }
    void lookForRaces() override { m_finder.findSoon(); }
    QString raceText(const Race& race) const override { return m_finder.describe(race); }
    QString noRacesText() const override { return m_finder.noRacesText(); }
    void stopAtNextRace() override { m_explorer.stopAtNextRace(); }
    QString whyNotNextRace() const override { return m_explorer.whyNot(); }
    bool runsToNextRace() const override { return m_explorer.searching(); }
    void takeInstead(CallRef call, CallRef send, MaybeCall insteadOf) override {
        m_chooser.takeInstead(call, send, insteadOf);
    }

  private:
    RaceFinder& m_finder;
    RaceExplorer& m_explorer;
    RaceChooser& m_chooser;
};

} // namespace stopline::replay
