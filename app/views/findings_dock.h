#pragma once

#include "replay/analyses/checks/findings/finding.h"
#include "replay/debugger/session/api/uses.h"

#include <QCheckBox>
#include <QDockWidget>
#include <QLabel>
#include <QPushButton>
#include <QStandardItemModel>

namespace stopline::app {

class Look;
class NoteView;
class WaitGraphView;

/// Lists the findings, each with its places, beside the wait-for graph of the selected one. InspectionPanels
/// creates it, and its Qt parent owns it.
class FindingsDock : public QDockWidget {
    Q_OBJECT
  public:
    using Access = replay::Uses<replay::NoticeApi, replay::JobApi, replay::ControlApi, replay::RecordingApi,
                                replay::FindingApi, replay::MemoryApi>;

    FindingsDock(Access session, Look* look, QWidget* parent);

  private:
    void buildActions();
    void fill();
    void updateControls();
    /// Shows a frame of a side's stack. With -1, it shows the side's place in the user's sources.
    void showPlace(int index, int frame);
    void suppress();
    /// Returns null if nothing is selected.
    [[nodiscard]] const replay::Finding* current() const;

    Access m_session;
    Look* m_look;
    std::vector<replay::Finding> m_findings;
    QStandardItemModel* m_model;
    NoteView* m_view;
    WaitGraphView* m_graph;
    QAction* m_go;
    QAction* m_suppress;
    QAction* m_firstNan = new QAction(tr("Go to where the first NaN was made"), this);
    QPushButton* m_memory = new QPushButton(tr("Check memory"), this);
    QPushButton* m_threads = new QPushButton(tr("Check threads"), this);
    QAction* m_update;
    QCheckBox* m_checks;
    QLabel* m_coverage = new QLabel(this); ///< This label shows the coverage of the memory search.
};

/// Takes the ranks to the moment before a finding, which has this index in the session's list.
void goBeforeFinding(Look* look, const replay::Finding& finding, std::size_t index, int side = 0);

} // namespace stopline::app
