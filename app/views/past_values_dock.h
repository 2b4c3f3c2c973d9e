#pragma once

#include "app/views/visit_plot.h"
#include "app/views/visit_table.h"
#include "replay/debugger/session/api/uses.h"

#include <QCheckBox>
#include <QComboBox>
#include <QDockWidget>
#include <QLabel>
#include <QLineEdit>
#include <QPushButton>
#include <QTableView>

namespace stopline::app {

class Look;

/// Plots or lists expressions at the past visits of a line or over time, and the logged results of
/// reductions. A click on a visit takes its rank there. InspectionPanels creates it, and its Qt parent owns
/// it.
class PastValuesDock : public QDockWidget {
  public:
    using Access = replay::Uses<replay::RankApi, replay::RankGroups, replay::ControlApi, replay::SearchApi,
                                replay::PastValuesApi, replay::RecordingApi, replay::CheckpointApi>;

    PastValuesDock(Access session, Look* look, QWidget* parent);
    /// `text` is "EXPRESSION at FILE:LINE". Without an expression, it only fills in the line.
    void plot(const QString& text);

    /// Shows the values as a table. It adds the expression to those that the line already has.
    void print(const QString& text);
    /// Lists the visits of the shown rank at FILE:LINE.
    void listVisits(const QString& place);

  private:
    enum Page : std::uint8_t { Plot, Table };
    [[nodiscard]] QWidget* buildPages();
    void goTo(RankId rank, std::size_t index);
    void start(bool untilTrue);
    /// Runs `values` or `when` without a line, for the ranks of the entry.
    void startOverTime(const QString& verb, const QString& subject);
    /// Offers to find the first time step in which the plotted expression passes a level.
    void openLevelMenu(const QPoint& globalPoint, const QString& level);
    void showQuery(const replay::PastValues& values);
    void report(const Status& begun);
    void reload();
    /// Once a search has ended, it selects the visit nearest to the shown place, and asks for the time steps.
    void showResult();
    void updateButtons();
    void exportCsv();

    Access m_session;
    Look* m_look;
    replay::VisitQuery m_shown; ///< The query that the entries show.
    /// It is true while the search is for this panel's values, and not for another panel.
    bool m_searching = false;
    QLineEdit* m_expression = new QLineEdit(this);
    QLineEdit* m_line = new QLineEdit(this);
    QLineEdit* m_ranks = new QLineEdit(this);
    QPushButton* m_start = new QPushButton(this);
    QPushButton* m_when = new QPushButton(tr("Go to the first true"), this);
    QPushButton* m_export = new QPushButton(tr("Export CSV…"), this);
    QPushButton* m_reductions = new QPushButton(tr("Reductions"), this);
    QComboBox* m_curve = new QComboBox(this);
    QComboBox* m_page = new QComboBox(this);
    VisitPlot* m_plot;
    VisitTable m_table;
    QTableView* m_rows = new QTableView(this);
    QLabel* m_status = new QLabel(this);
};

} // namespace stopline::app
