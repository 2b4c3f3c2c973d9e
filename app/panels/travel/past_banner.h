#pragma once

#include "app/widgets/banner.h"
#include "app/widgets/look.h"
#include "replay/debugger/session/api/uses.h"

#include <QToolButton>

class QLabel;

namespace stopline::app {

class Actions;

/// Stands above the source while ranks are in the past, and offers the way back. It also says when a finished
/// job keeps its allocation. MainWindow creates it, and its Qt parent owns it.
class PastBanner : public Banner {
  public:
    using Access = replay::Uses<replay::RankApi, replay::MemoryApi, replay::RecordingApi, replay::SearchApi,
                                replay::CheckpointApi, replay::SavingApi>;

    PastBanner(Access session, const Look* look, Actions* actions, QWidget* parent);

  private:
    void refresh();
    /// Returns the time step and the bookmark at which the shown rank stands.
    [[nodiscard]] QString momentText() const;

    Access m_session;
    QLabel* m_text;
    QToolButton* m_jobsBuild;
    QToolButton* m_exact;
    QToolButton* m_present;
    QToolButton* m_release;
    QToolButton* m_keep = new QToolButton(this);
    const Look* m_look;
};

} // namespace stopline::app
