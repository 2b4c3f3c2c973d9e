// The space-time diagram of a job (visual language: rows are ranks, x runs right).
#pragma once

#ifndef Q_MOC_RUN // moc stumbles over what <compare> includes, and needs none of it
#include "replay/model/summaries/call_filter.h"
#include "replay/model/timeline/place.h"
#include "replay/model/timeline/timeline.h"
#include "viewer/model/diagram_types.h"
#endif

#include <QWidget>

#ifndef Q_MOC_RUN
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <vector>
#endif

namespace stopline::replay {
class Iterations;
}

namespace stopline::viewer {

struct Geometry;
class RowOrder;

/// Viewport-sized widget painted with QPainter. Reads the timeline, never owns it: whoever owns it calls
/// timelineChanged() after it has grown, setTimeline(nullptr) before it goes.
/// Keys and mouse as DESIGN's visual language A3; single letters act only while it has the focus.
class DiagramWidget : public QWidget {
    Q_OBJECT
  public:
    explicit DiagramWidget(QWidget* parent = nullptr);
    ~DiagramWidget() override;

    /// A new timeline keeps zoom and selection where they still mean something, and no races.
    void setTimeline(const replay::Timeline* timeline);
    [[nodiscard]] const replay::Timeline* timeline() const;
    void timelineChanged();
    /// `load` is called when the user moves the view before the start of a partial timeline. Its argument is true if
    /// they ask for the whole run.
    void setEarlierEventsLoader(std::function<void(bool)> load);
    void setRowStates(const std::vector<RowState>& rows);
    void setStops(const std::vector<StopPost>& stops);
    void setFocusRank(std::optional<RankId> rank);
    /// For a long run, the old axis stays on screen until logical time has been computed.
    void setAxis(Axis axis);
    [[nodiscard]] Axis axis() const;
    /// Hides the rows of other ranks and the messages that do not pass, and fades the calls that do not.
    void setFilter(const replay::CallFilter& filter);
    [[nodiscard]] const replay::CallFilter& filter() const;
    /// In a large job, ranks that behave alike then share a row. A filter for ranks takes precedence.
    void setFoldsRanks(bool folds);
    /// It is null unless a large job is folded.
    [[nodiscard]] std::shared_ptr<const RowOrder> foldedRows() const;
    /// Unfolds or folds the row of this rank.
    void toggleFold(RankId rank);
    /// Details are earlier stops, new events, checkpoints, and the marks and event numbers of the lines.
    void setShowsDetails(bool shows);
    /// Numbers them on the ruler. setTimeline() drops them.
    void setIterations(std::shared_ptr<const replay::Iterations> iterations, bool areTimeSteps = false);

    /// Selects the span between two coordinates of `axis` on all ranks, in nanoseconds, events or steps.
    void selectRange(Axis axis, std::int64_t from, std::int64_t to);
    /// The same for a time step or an iteration, between two events of one rank.
    void selectRange(RankId rank, EventIndex from, EventIndex to);
    void clearRange();
    /// The whole run unless a range is selected.
    [[nodiscard]] replay::RunRange range() const;
    /// Empty unless a range is selected.
    [[nodiscard]] QString rangeText() const;
    void fitRange();

    /// The user's point and what belongs to it. Lines are drawn as visual-language E1 says; nullopt removes.
    void setPoint(std::optional<replay::Point> point);
    void setPastFrontier(std::optional<replay::Line> line);
    void setFutureFrontier(std::optional<replay::Line> line);
    void setStopline(std::optional<replay::Line> line);
    void setGhost(std::optional<replay::Cut> target); ///< where undo or rollback would go

    /// Replaces all, in any order; several may share a call. Those of calls that are not known (yet) are not shown.
    /// setTimeline() drops them; timelineChanged() keeps them.
    void setRaces(std::vector<RaceMark> races);
    /// The sends that the races of a call could have had instead, for the lines of the selected call. Asked once for
    /// each selection, again after setRaces() and timelineChanged().
    void setAlternatives(std::function<std::vector<replay::CallRef>(const replay::CallRef&)> sends);

    /// Shows how a difference spreads. No marks remove it.
    void setSpread(std::vector<SpreadMark> marks);
    /// Draws the links, numbered from 1, with the earliest one last. An empty chain removes them.
    void setChain(std::vector<ChainLink> links);
    /// Highlights a link, counted from 0, and brings it into view.
    void setCurrentLink(std::optional<int> index);

    void select(std::optional<replay::CallRef> call);
    [[nodiscard]] std::optional<replay::CallRef> selection() const;
    void reveal(replay::CallRef call); ///< moves the view by the minimum needed
    /// The same, but of a long call it shows the end.
    void revealEnd(replay::CallRef call);
    void fitAll();
    void fitLastStop();
    void fitWork(); ///< as a run looks at first: all of it, without MPI_Init, and what comes
    /// Shows the last few dozen calls before the ranks' places, now and as they move. After MPI_Finalize, it
    /// shows the last few iterations.
    void fitRecent();
    /// Widens a view that the user has not chosen, so that it shows the stopline.
    void fitStopline();
    /// The logical axis would show calls that are too narrow to click now.
    [[nodiscard]] bool hidesCalls() const;
    /// The line below the plot.
    [[nodiscard]] QString caption() const;
    /// The user has zoomed, moved or fitted the view since the last fitWork() or fitRecent().
    [[nodiscard]] bool viewChosen() const;
    /// Summaries or details of the picture are still being computed.
    [[nodiscard]] bool busy() const;
    void zoomBy(double factor); ///< around the cursor, or the centre

    /// "file:line" of a call for tooltips; empty text where it is not known.
    void setSiteText(std::function<QString(const replay::CallRef&)> text);
    /// The whole widget as an image file by its suffix (PNG and so on), or as drawing where it is "svg" or "pdf".
    /// False when it cannot be written.
    bool exportImage(const QString& path);
    /// The same; returns the reason for a failure.
    [[nodiscard]] QString savePicture(const QString& path);
    /// What is drawn now. Valid until the view, the data or the size changes.
    [[nodiscard]] const Geometry& geometry() const;
    /// Where the rows are drawn, in widget coordinates: geometry() is relative to its top left.
    [[nodiscard]] QRect plotRect() const;
    [[nodiscard]] QSize minimumSizeHint() const override;
    [[nodiscard]] QSize sizeHint() const override;

  signals:
    void axisChanged();
    void filterChanged();
    void foldsChanged(); ///< foldedRows() has changed
    void rangeChanged();
    void iterationClicked(int number); ///< on the ruler
    void chainLinkActivated(int index); ///< a click on a link, counted from 0
    void selectionChanged(std::optional<stopline::replay::CallRef> call);
    void pointPicked(const stopline::replay::Point& point); ///< B, Shift+B, menu, double-click on the arc
    void frontierRequested(bool future);                    ///< N or P
    void stoplineRequested();                               ///< L
    void goRequested();       ///< G; menu "Go here": after pointPicked, stoplineRequested
    void undoRequested();     ///< U
    void rollbackRequested(); ///< Backspace
    void sourceRequested(const stopline::replay::CallRef& call); ///< Enter, double click
    void callActivated(const stopline::replay::CallRef& call);   ///< double click, after sourceRequested
    void focusRequested(stopline::RankId rank);                  ///< Ctrl+Enter, click on the row label
    /// The race of a call is to get this send's message instead; menu "Run again with".
    void otherMessageRequested(const stopline::replay::CallRef& call, const stopline::replay::CallRef& send);
    void hovered(const QString& text);                           ///< for the status bar

  protected:
    bool event(QEvent* event) override;
    void paintEvent(QPaintEvent* event) override;
    void resizeEvent(QResizeEvent* event) override;
    void changeEvent(QEvent* event) override;
    void wheelEvent(QWheelEvent* event) override;
    void mousePressEvent(QMouseEvent* event) override;
    void mouseMoveEvent(QMouseEvent* event) override;
    void mouseReleaseEvent(QMouseEvent* event) override;
    void mouseDoubleClickEvent(QMouseEvent* event) override;
    void contextMenuEvent(QContextMenuEvent* event) override;
    void keyPressEvent(QKeyEvent* event) override;
    void keyReleaseEvent(QKeyEvent* event) override;
    void leaveEvent(QEvent* event) override;

  private:
    struct Impl;
    std::unique_ptr<Impl> m_impl;
};

} // namespace stopline::viewer
