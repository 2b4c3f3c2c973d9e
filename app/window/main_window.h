// The window: builds docks and actions and connects them. What they do is in their own files.
#pragma once

#include "replay/debugger/session/api/uses.h"
#include "app/cli/command_line.h"
#include "app/widgets/paced_update.h"
#include "replay/debugger/session/inspect/source_index.h"

#include <QEvent>
#include <QHash>
#include <QMainWindow>
#include <QMenu>

class QActionGroup;
class QSplitter;

namespace stopline::app {

class Actions;
class BreakpointsDock;
class BannerStack;
class CallDock;
class CommandPalette;
class DiagramPane;
class DiagramTools;
class ExecutionsDock;
class HistoryDock;
class InspectionPanels;
class JourneyWords;
class LogDock;
class Look;
class MessageBar;
class OpenMessagesDock;
class OutputDock;
class PageArea;
class PanelLayout;
class ProgramMemory;
class ProgramSource;
class RacesDock;
class RankStrip;
class SourceView;
class StackDock;
class StatusLine;
class VariablesDock;

/// Does not own the session, which must outlive it. Layout and style are remembered in the settings.
class MainWindow : public QMainWindow {
    Q_OBJECT
  public:
    /// Whether layout and launches are taken from and put into the settings. Scripts do neither: they look
    /// the same on every machine and leave nothing behind.
    enum class Memory { Keep, None };
    explicit MainWindow(replay::UsesAll session, Memory memory = Memory::Keep, QWidget* parent = nullptr);
    ~MainWindow() override;

    void setLaunch(const replay::LaunchSpec& spec);
    /// False: the window discards a past without asking. For scripts and tests.
    void setAttended(bool attended);
    void setColourStyle(ColourStyle style, bool remember);
    void resetLayout();
    /// Shrinks the window until it fits into this part of a screen, together with its frame.
    void fitInto(const QRect& available);
    /// Next of: more source, more diagram, diagram alone, source alone.
    void cycleSplitter();

    [[nodiscard]] Actions* actions() const { return m_actions; }
    [[nodiscard]] replay::UsesAll session() const { return m_session; }
    [[nodiscard]] Look* look() const { return m_look; }
    [[nodiscard]] InspectionPanels* inspection() const { return m_inspection; }
    /// The part above the diagram, which has the source and the panels.
    [[nodiscard]] QMainWindow* panelArea() const { return m_panelArea; }
    [[nodiscard]] RankStrip* rankStrip() const { return m_strip; }
    [[nodiscard]] SourceView* sourceView() const { return m_source; }
    [[nodiscard]] VariablesDock* variables() const { return m_variablesDock; }
    [[nodiscard]] DiagramPane* diagramPane() const { return m_diagram; }
    [[nodiscard]] DiagramTools* diagramTools() const { return m_diagramTools; }
    [[nodiscard]] MessageBar* messageBar() const { return m_bar; }
    [[nodiscard]] StatusLine* statusLine() const { return m_status; }

    static constexpr const char* kStyleKey = "window/style"; ///< in the settings

    /// Asks for program, ranks and so on; what is accepted is for the next Run.
    void showLaunchDialog();
    /// The index of the launch's program. It may still be reading.
    [[nodiscard]] std::shared_ptr<const replay::SourceIndex> sourceIndex();
  signals:
    void closing(); ///< the user has closed it for good

  protected:
    void closeEvent(QCloseEvent* event) override;
    bool eventFilter(QObject* watched, QEvent* event) override;

  private:
    void buildCentre();
    void buildDocks();
    void buildToolBars();
    void buildMenus();
    void fillPanelsMenu(QMenu* menu);
    void buildHelpMenu();
    void showGuide();
    void findInView();
    void tickStyle();
    void connectSession();
    void restoreLayout();
    void saveLayout() const;
    void followPanelContents();
    void splitAsDefault();
    void showPalette();
    void scheduleStrip();
    void updateStrip();
    void updateTitle();
    void chooseRank();
    void quickOpen();
    void goToDefinition(const QString& name);
    void offerRank(RankId rank);
    void showAnswerOfPlace(const QString& text);
    /// Takes the text from the message bar at the first change of the ranks after which it is outdated.
    void withdrawOnce(const QString& text, const std::function<bool()>& isOutdated);
    void chooseExternal(bool cores);
    void chooseRecording();
    void onRecordingOpened();
    void splitForRecording();
    void endJobThenClose();
    [[nodiscard]] QString emptyNotice() const;
    [[nodiscard]] QString hint() const;

    replay::UsesAll m_session;
    Look* m_look;
    Actions* m_actions;
    RankStrip* m_strip;
    MessageBar* m_bar;
    BannerStack* m_banners;
    QMainWindow* m_panelArea;
    SourceView* m_source;
    DiagramPane* m_diagram;
    PageArea* m_pages;
    DiagramTools* m_diagramTools;
    QSplitter* m_splitter;
    QByteArray m_debugSplit; ///< of the splitter before it was set for a recording or a program without source; empty otherwise
    StatusLine* m_status;
    JourneyWords* m_journey;
    QActionGroup* m_styles = nullptr; ///< of the Colours menu; an action's data is its ColourStyle
    ProgramSource* m_programSource;
    StackDock* m_stackDock;
    VariablesDock* m_variablesDock;
    CallDock* m_callDock;
    OutputDock* m_outputDock;
    OpenMessagesDock* m_openMessagesDock;
    BreakpointsDock* m_breakpointsDock;
    LogDock* m_logDock;
    HistoryDock* m_historyDock;
    RacesDock* m_racesDock;
    ExecutionsDock* m_executionsDock;
    InspectionPanels* m_inspection;
    ProgramMemory* m_programMemory;
    std::shared_ptr<const replay::SourceIndex> m_sourceIndex;
    QString m_indexed; ///< the program and launch of m_sourceIndex
    PanelLayout* m_panels;
    CommandPalette* m_palette = nullptr; ///< made at its first use
    Memory m_memory;
    /// The source view is to show the new launch's program, unless a job with a later number has stopped.
    std::optional<std::uint32_t> m_sourceDueAfter;
    bool m_closing = false;
    bool m_withoutSource = false; ///< no file is open, and the last stack had no line
    PacedUpdate m_stripUpdate{[this] { updateStrip(); }};
};

} // namespace stopline::app
