#pragma once

#include "app/widgets/look.h"
#include "replay/debugger/session/api/uses.h"

#include <QLabel>

namespace stopline::app {

/// The first values that the selected call moves, with a link to the array viewer. CallDock creates it, and
/// its Qt parent owns it.
class PayloadPreview : public QLabel {
    Q_OBJECT
  public:
    using Access = replay::Uses<replay::RankApi, replay::RecordingApi, replay::SearchApi>;

    PayloadPreview(Access session, Look* look, QWidget* parent);

  signals:
    /// Each text is such as "128 × double", for one message or one side of a collective.
    void countsRead(const QStringList& counts);

  private:
    void reload();
    void onLink(const QString& link);

    Access m_session;
    Look* m_look;
    QTimer m_due;
    TaskGroup m_reading;
    bool m_hasData = false;
};

} // namespace stopline::app
