#pragma once

#include "app/widgets/look.h"
#include "replay/debugger/session/api/uses.h"
#include "viewer/widget/diagram_widget.h"

#include <QComboBox>
#include <QLineEdit>
#include <QToolButton>

namespace stopline::app {

/// Edits the diagram's filter. The communicators are those of the shown rank. DiagramTools creates it, and
/// its Qt parent owns it.
class FilterBar : public QWidget {
    Q_OBJECT
  public:
    using Access = replay::Uses<replay::RankApi, replay::RankGroups, replay::RecordingApi>;

    FilterBar(Access session, Look* look, viewer::DiagramWidget* diagram, QWidget* parent);

  signals:
    void told(const QString& text);

  private:
    void apply();
    void showFilter();
    void listCommunicators();

    Access m_session;
    Look* m_look;
    viewer::DiagramWidget* m_diagram;
    QLineEdit* m_ranks;
    QLineEdit* m_tag;
    QComboBox* m_comm;
    QToolButton* m_clear;
};

} // namespace stopline::app
