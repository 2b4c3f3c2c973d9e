#pragma once

#include "app/views/following_dock.h"
#include "app/views/rank_plot.h"
#include "app/widgets/note_view.h"
#include "replay/debugger/session/api/uses.h"

#include <QLabel>
#include <QLineEdit>
#include <QStandardItemModel>

namespace stopline::app {

/// Shows the value of one expression on all ranks. InspectionPanels creates it, and its Qt parent owns it.
class AcrossDock : public FollowingDock {
  public:
    using Access =
        replay::Uses<replay::RankApi, replay::ControlApi, replay::InspectorApi, replay::RecordingApi>;

    AcrossDock(Access session, Look* look, QWidget* parent);
    void setExpression(const QString& expression);

  private:
    void reload() override;
    void showGroups(const QVector<replay::AnswerGroup>& groups);

    Access m_session;
    QString m_expression;
    QVector<replay::AnswerGroup> m_groups;
    QStandardItemModel m_rows;
    QLineEdit* m_entry = new QLineEdit(this);
    QLabel* m_extremes = new QLabel(this);
    NoteView* m_view = new NoteView(this);
    RankPlot* m_plot = new RankPlot(this);
};

} // namespace stopline::app
