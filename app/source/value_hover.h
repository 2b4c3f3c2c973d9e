#pragma once

#include "app/source/source_editor.h"
#include "app/widgets/look.h"
#include "replay/session/api/uses.h"

namespace stopline::app {

/// Shows the value of the variable under the pointer, in the file of the selected frame.
class ValueHover : public QObject {
  public:
    using Access = replay::Uses<replay::InspectorApi>;

    ValueHover(Access session, Look* look, SourceEditor* editor);

  protected:
    bool eventFilter(QObject* watched, QEvent* event) override;

  private:
    Access m_session;
    Look* m_look;
    SourceEditor* m_editor;
    quint64 m_moves = 0; ///< an answer that arrives after the pointer has moved is dropped
};

} // namespace stopline::app
