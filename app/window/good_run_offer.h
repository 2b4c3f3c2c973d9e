#pragma once

#include "app/panels/status/message_bar.h"
#include "app/widgets/actions.h"

#include <cstdint>

namespace stopline::app {

/// Confirms that a run is kept as the good one, and offers to compare each later run with it. MainWindow
/// creates it, and its Qt parent owns it.
class GoodRunOffer : public MessageBar {
  public:
    using Access = replay::Uses<replay::RankApi, replay::JobApi, replay::ComparisonApi>;

    /// With `remembers`, a run that an earlier window has kept counts too.
    GoodRunOffer(Access session, Actions* actions, bool remembers, QWidget* parent);

  private:
    /// The result is empty if there is none.
    [[nodiscard]] QString goodRun() const;
    void offerIfDue();
    void compare();

    Access m_session;
    Actions* m_actions;
    bool m_remembers;
    std::uint32_t m_launch = 0; ///< The last launch that was kept, or has had its offer.
};

} // namespace stopline::app
