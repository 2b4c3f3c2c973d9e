#pragma once

#include "app/dap/adapter.h"
#include "viewer/paint/still_picture.h"

#include <QTimer>

namespace stopline::app::dap {

/// Serves `stopline/diagram` with a PNG and the boxes of its calls. After each picture, the event
/// `stopline/diagramChanged` tells once that it is out of date.
class DiagramService : public QObject {
  public:
    explicit DiagramService(Adapter& adapter);

  private:
    Task<> paint(Context& c, Request& request);
    /// Does a slice of the work, and returns true when the model is complete.
    bool prepare(viewer::Axis axis);
    [[nodiscard]] QJsonArray describeCalls(const viewer::StillPicture& picture) const;

    Adapter& m_adapter;
    replay::UsesAll m_session;
    viewer::DiagramModel m_model;
    QTimer m_changed;
    bool m_shown = false; ///< It is true if the client has an up-to-date picture.
};

} // namespace stopline::app::dap
