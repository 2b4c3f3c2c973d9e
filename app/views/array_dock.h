#pragma once

#include "app/views/array_baseline.h"
#include "app/views/array_plot.h"
#include "app/views/array_table.h"
#include "app/views/following_dock.h"
#include "app/views/whole_array_view.h"
#include "gdbmi/base/tasks/task_group.h"
#include "replay/debugger/session/api/uses.h"
#include "replay/debugger/session/inspect/array_reader.h"

#include <QComboBox>
#include <QLabel>
#include <QLineEdit>
#include <QPlainTextEdit>
#include <QPushButton>
#include <QTableView>
#include <optional>

namespace stopline::app {

class MomentNotice;

/// A slice of an array on one or more ranks. InspectionPanels creates it, and its Qt parent owns it.
class ArrayDock : public FollowingDock {
  public:
    using Access =
        replay::Uses<replay::OriginApi, replay::RankApi, replay::RankGroups, replay::ControlApi,
                     replay::BreakpointApi, replay::InspectorApi, replay::RecordingApi, replay::SearchApi,
                     replay::FindingApi, replay::PastValuesApi, replay::CheckpointApi>;

    ArrayDock(Access session, Look* look, QWidget* parent);
    /// Empty `ranks` follow the shown rank.
    void setSlice(const QString& expression, const QString& ranks);
    /// Turns from the table or the statistics to the heat map.
    void showPlot();
    /// `text` is a slice with the clauses of `whole-array`.
    void showWhole(QString text, const QString& ranks);
    /// Shows the whole array, as it is named in a function, with one cell selected.
    void showCell(const QString& array, const QString& function, const SelectedCell& cell);

  private:
    void reload() override;
    void showArrays(const replay::Arrays& arrays, const QStringList& notes, const QString& remark = {});
    void fillTable();
    void openElementMenu(qsizetype array, qint64 element, const QPoint& globalPoint);
    void buildContent(QWidget* pages);
    void connectWholePage();
    void setStatus(const QString& text);
    [[nodiscard]] bool showsWhole() const { return m_page->currentIndex() == m_page->count() - 1; }
    void read(const QVector<RankId>& ranks, const QString& function);
    void startReader(const QVector<RankId>& ranks, const QString& function);
    Task<> readNextTurn(QVector<RankId> ranks, QString function);
    /// Call it when a move has left the array's scope. `problems` are those of the selected frame.
    Task<> readInCallers(QVector<RankId> ranks, QStringList problems);
    void noteScopes();
    void assemble(const QVector<RankId>& ranks, const QString& function);
    Task<> showPicture(replay::WholeArrayPtr whole);
    /// Marks and names the cell that has changed most.
    Task<> showChange(replay::WholeArrayPtr whole);
    /// Offers the reductions of the array over time.
    [[nodiscard]] QWidget* buildOverTimeButton();
    void trace(const replay::ArrayData& array, qint64 element);
    void findLength(const replay::BarePointer& bare);
    void cancelOrExport();
    void readMessage(const QString& words);
    void traceElement();
    void watchElement();

    Access m_session;
    QString m_expression;
    QString m_ranks;
    bool m_isNew = false; ///< It is true if the expression has not been read since the user gave it.
    /// The stack from the selected frame outwards, when the whole array was first read. Later it is read
    /// in the innermost of these functions that is still active.
    QStringList m_scopes;
    QString m_shownIn;     ///< The function in which the expression last had a value.
    QPoint m_cell{-1, -1}; ///< The table's current column and row, which outlast a move.
    std::optional<SelectedCell> m_selected;
    /// The event at which the length of that cell's array was last sought.
    std::optional<EventIndex> m_triedAt;
    std::unique_ptr<replay::ArrayReader> m_reader;
    replay::Arrays m_arrays;
    ArrayTable m_model;
    QLineEdit* m_entry = new QLineEdit(this);
    QLineEdit* m_rankEntry = new QLineEdit(this);
    QComboBox* m_page = new QComboBox(this);
    QPushButton* m_button = new QPushButton(this);
    QTableView* m_table = new QTableView(this);
    ArrayPlot* m_line = new ArrayPlot(ArrayPlot::Style::Line, this);
    ArrayPlot* m_heat = new ArrayPlot(ArrayPlot::Style::HeatMap, this);
    QPlainTextEdit* m_statistics = new QPlainTextEdit(this);
    WholeArrayView* m_whole = new WholeArrayView(this);
    QLabel* m_status = new QLabel(this);
    MomentNotice* m_notice = nullptr;
    QComboBox* m_compared = new QComboBox(this); ///< Its index is an ArrayBaseline::Kind.
    QString m_pictureNote;
    QString m_ownedSlice; ///< It is the expression without its ghost cells, if that is the same on all ranks.
    ArrayBaseline m_baseline{m_session};
    TaskGroup m_tasks;
};

} // namespace stopline::app
