#pragma once

#include "app/commands/check_run.h"
#include "app/commands/replay_main.h"
#include "app/commands/terminal_consent.h"

namespace stopline::app {

/// Makes the runs of `check --explore`. They are contained as second jobs are: a supervisor ends a run before
/// it has an effect outside its file store. Without the supervisor, a run needs the user's consent.
/// exploreRaces() owns it. The first run must outlive it.
class TrialRunner {
  public:
    struct Trial {
        /// It is null if it has not started, or if the supervisor has ended it.
        std::unique_ptr<CheckRun> run;
        RunEnd end = {};
    };

    TrialRunner(CommandLine line, const CheckRun& first);

    [[nodiscard]] Trial run(const OrderOfRank& order);
    /// Returns true if no run can be contained, and the user has not agreed to others.
    [[nodiscard]] bool isRefused() const { return m_isImpossible && m_consent.refused(); }

  private:
    /// `report` is the supervisor's file. Without one, the run is not contained.
    [[nodiscard]] Trial launch(const OrderOfRank& order, std::unique_ptr<files::StoreLease> store,
                               const QString& report = {}) const;
    [[nodiscard]] std::unique_ptr<files::StoreLease> newStore() const;
    /// `obstacle` is a sentence without its full stop.
    [[nodiscard]] Trial launchWithConsent(const OrderOfRank& order, const QString& obstacle);

    CommandLine m_line;
    const CheckRun& m_first;
    TerminalConsent m_consent;
    bool m_isImpossible = false;
    bool m_isAgreed = false;
};

} // namespace stopline::app
