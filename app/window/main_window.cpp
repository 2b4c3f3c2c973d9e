#include "app/window/main_window.h"

#include "app/panels/breakpoints/breakpoints_dock.h"
#include "app/panels/diagram/diagram_pane.h"
#include "app/panels/frames/stack_dock.h"
#include "app/panels/frames/variables_dock.h"
#include "app/panels/travel/executions_dock.h"
#include "app/panels/travel/history_dock.h"
#include "app/panels/messages/call_dock.h"
#include "app/panels/messages/open_messages_dock.h"
#include "app/panels/messages/races_dock.h"
#include "app/panels/output/log_dock.h"
#include "app/panels/output/log_model.h"
#include "app/panels/output/output_dock.h"
#include "app/panels/status/message_bar.h"
#include "app/panels/status/rank_strip.h"
#include "app/panels/status/status_line.h"
#include "app/script/good_run.h"
#include "app/script/text.h"
#include "app/source/files_dock.h"
#include "app/source/program_source.h"
#include "app/source/python_call.h"
#include "app/source/source_view.h"
#include "app/views/console_dock.h"
#include "app/views/deadlock_banner.h"
#include "app/views/failure_banner.h"
#include "app/widgets/actions.h"
#include "app/widgets/banner_stack.h"
#include "app/widgets/command_launcher.h"
#include "app/widgets/discard_guard.h"
#include "app/widgets/failure_sentence.h"
#include "app/widgets/icons.h"
#include "app/widgets/key_bindings.h"
#include "app/widgets/look.h"
#include "app/widgets/panel_group.h"
#include "app/widgets/theme.h"
#include "app/window/diagram_tools.h"
#include "app/window/good_run_offer.h"
#include "app/window/journey_words.h"
#include "app/window/launch_dialog.h"
#include "app/window/launch_memory.h"
#include "app/window/live_ranks.h"
#include "app/window/sharing_actions.h"

#include "app/cli/program_memory.h"
#include "app/panels/travel/past_banner.h"
#include "app/script/program_path.h"
#include "app/script/rank_icon.h"
#include "app/source/quick_open.h"
#include "app/window/inspection_panels.h"
#include "app/window/page_area.h"
#include "app/window/panel_layout.h"
#include "replay/debugger/session/api/partial_load_api.h"
#include "replay/model/describe/words.h"
#include "replay/analyses/session/api/comparison_api.h"
#include "viewer/widget/diagram_widget.h"
#include "replay/analyses/session/api/finding_api.h"

#include <QAbstractSpinBox>
#include <QApplication>
#include <QCloseEvent>
#include <QDir>
#include <QFileInfo>
#include <QInputDialog>
#include <QKeyEvent>
#include <QKeySequence>
#include <QLineEdit>
#include <QSplitter>
#include <QStatusBar>
#include <QTimer>
#include <QVBoxLayout>

namespace stopline::app {

using namespace replay;

namespace {
constexpr int kEndPatienceMs = 10'000; ///< then the window closes anyway; the agents end what is left
} // namespace

MainWindow::MainWindow(replay::UsesAll session, Memory memory, QWidget* parent)
    : QMainWindow(parent), m_session(session), m_look(new Look(session, this)),
      m_actions(new Actions(session, m_look->frontEnd(), this)), m_programSource(new ProgramSource(this)), m_memory(memory) {
    setWindowIcon(programIcon());
    buildCentre();
    buildDocks();
    buildToolBars();
    m_status = new StatusLine(session, statusBar(), m_actions);
    connect(m_actions->details, &QAction::toggled, m_status, &StatusLine::setShowsCounters);
    m_journey = new JourneyWords(session, this);
    m_programMemory = new ProgramMemory(session, this);
    buildMenus();
    connectSession();
    resize(1440, 920);
    m_panels->markDefault();
    if (memory == Memory::Keep) {
        restoreLayout();
    }
    followPanelContents();
    for (auto* field : findChildren<QLineEdit*>()) {
        field->installEventFilter(this);
        connect(field, &QLineEdit::returnPressed, field, [field] { field->setModified(false); });
    }
    for (auto* number : findChildren<QAbstractSpinBox*>()) {
        number->installEventFilter(this);
    }
    updateStrip();
    updateTitle();
}

MainWindow::~MainWindow() {
    m_session.events()->disconnect(this);
}

void MainWindow::buildCentre() {
    auto* centre = new QWidget(this);
    auto* layout = new QVBoxLayout(centre);
    layout->setContentsMargins(0, 0, 0, 0);
    layout->setSpacing(0);
    m_bar = new MessageBar(centre);
    m_splitter = new QSplitter(Qt::Vertical, centre);
    m_splitter->setObjectName(QStringLiteral("centre"));
    m_panelArea = new QMainWindow(m_splitter);
    m_panelArea->setWindowFlags(Qt::Widget);
    m_source = new SourceView(m_session, m_look, m_panelArea);
    m_panelArea->setCentralWidget(m_source);
    m_diagram = new DiagramPane(m_session, m_look, m_actions);
    m_splitter->addWidget(m_panelArea);
    m_pages = new PageArea(m_diagram, m_splitter);
    splitAsDefault();
    m_splitter->setStretchFactor(0, 1);
    m_splitter->setStretchFactor(1, 1);
    m_banners = new BannerStack(m_bar, centre);
    for (QWidget* banner :
         QList<QWidget*>{new DeadlockBanner(m_session, m_look, centre),
                         new FailureBanner(m_session, m_look, centre),
                         new PastBanner(m_session, m_look, m_actions, centre),
                         new GoodRunOffer(m_session, m_actions, m_memory == Memory::Keep, centre),
                         newBookmarkBanner(m_session, m_actions, centre)}) {
        m_banners->add(banner);
    }
    layout->addWidget(m_banners);
    layout->addWidget(m_splitter, 1);
    setCentralWidget(centre);
    connect(m_diagram, &DiagramPane::hovered, this,
            [this](const QString& text) { statusBar()->showMessage(text); });
    connect(m_source, &SourceView::problem, this, [this](const QString& text, const QString& remedy) {
        m_bar->show(Severity::Warning, text, remedy);
        m_logDock->model()->add(Severity::Warning, text, remedy);
    });
    connect(m_source, &SourceView::definitionWanted, this, &MainWindow::goToDefinition);
    connect(m_bar, &MessageBar::adviceTaken, m_look, [this](const Advice& advice) { takeAdvice(advice, *m_look); });
    connect(m_source, &SourceView::problemGone, m_bar, &MessageBar::withdraw);
}

void MainWindow::buildDocks() {
    m_variablesDock = new VariablesDock(m_session, m_look, this);
    m_stackDock = new StackDock(m_session, m_look, this);
    m_callDock = new CallDock(m_session, m_look, this);
    m_outputDock = new OutputDock(m_session, this);
    m_openMessagesDock = new OpenMessagesDock(m_session, m_look, this);
    m_breakpointsDock = new BreakpointsDock(m_session, this);
    m_logDock = new LogDock(m_session, this);
    m_historyDock = new HistoryDock(m_session, this);
    m_racesDock = new RacesDock(m_session, m_look, m_actions, this);
    m_executionsDock = new ExecutionsDock(m_session, m_look, this);
    using Tab = PanelLayout::Tab;
    m_panels = new PanelLayout(m_panelArea, {m_variablesDock, m_stackDock, m_outputDock});
    m_inspection = new InspectionPanels(m_session, m_look, this, m_panels, m_pages);
    m_panels->addTab(m_callDock, Tab::Shown);
    m_panels->addTab(new PanelGroup(tr("Messages"), QStringLiteral("messages"),
                                    {m_openMessagesDock, m_racesDock, m_executionsDock}, this),
                     Tab::Shown);
    m_panels->addTab(m_breakpointsDock, Tab::Shown);
    m_panels->addTab(new PanelGroup(tr("Console"), QStringLiteral("consoles"),
                                    {m_logDock, m_historyDock, new ConsoleDock(m_session, m_look, this)},
                                    this),
                     Tab::Hidden);
    auto* files = new FilesDock([this] { return sourceIndex(); }, this);
    m_panels->addTab(files, Tab::Hidden);
    connect(files, &FilesDock::chosen, m_source, &SourceView::goTo);
    connect(m_session.events(), &SessionEvents::ranksChanged, files, &FilesDock::refresh);
    connect(m_programSource, &ProgramSource::found, files, &FilesDock::refresh);
    m_diagramTools = new DiagramTools(this, m_panels);
    connect(m_source, &SourceView::breakpointDrafted, m_breakpointsDock, &BreakpointsDock::draft);
    connect(m_breakpointsDock, &BreakpointsDock::sourceWanted, this, [this](const SourceLocation& location) {
        m_source->showLocation(location, SourceEditor::LineKind::Call);
    });
    const auto toDiagram = [this] {
        m_pages->revealDiagram();
        m_diagram->diagram()->setFocus(Qt::OtherFocusReason);
    };
    connect(m_openMessagesDock, &OpenMessagesDock::callShown, this, toDiagram);
    connect(m_callDock, &CallDock::callShown, this, toDiagram);
    connect(m_executionsDock, &ExecutionsDock::callShown, this, toDiagram);
    connect(m_racesDock, &RacesDock::callShown, this, toDiagram);
    connect(m_historyDock, &HistoryDock::previewed, m_diagram, &DiagramPane::preview);
}

void MainWindow::connectSession() {
    for (const auto signal : {&SessionEvents::ranksChanged, &SessionEvents::focusChanged, &SessionEvents::timelineChanged}) {
        connect(m_session.events(), signal, this, &MainWindow::scheduleStrip);
    }
    connect(m_session.events(), &SessionEvents::rankChanged, this, &MainWindow::scheduleStrip);
    connect(m_source, &SourceView::frontChanged, this, &MainWindow::scheduleStrip);
    connect(m_session.events(), &SessionEvents::ranksChanged, this, [this] {
        if (const bool external = m_session.ranks().isExternal(); external == m_pages->hasDiagram()) {
            m_pages->setHasDiagram(!external);
            if (external) {
                m_inspection->open(QStringLiteral("stacks"));
            }
        }
    });
    auto* live = new LiveRanks(m_session, this);
    const auto followStrip = [this] { m_stripUpdate.runForJobOf(m_session.ranks().rankCount()); };
    connect(m_session.events(), &SessionEvents::findingsChanged, this, followStrip);
    connect(live, &LiveRanks::changed, this, followStrip);
    connect(live, &LiveRanks::changed, m_status, &StatusLine::update);
    connect(m_session.events(), &SessionEvents::message, this,
            [this](Severity severity, const QString& text, const QString& remedy) { m_bar->show(severity, text, remedy); });
    connect(m_session.events(), &SessionEvents::messageGone, m_bar, &MessageBar::withdraw);
    connect(m_look, &Look::commandWanted, this, [this](const QString& verb) {
        if (verb == u"goto-time-step" || verb == u"present") {
            m_bar->clear(); // the refusal of another step
        }
    });
    connect(m_look, &Look::commandWanted, m_actions->commands(),
            qOverload<const QString&, const QStringList&>(&CommandLauncher::start));
    // What was said of the last command is in the log; the next one begins without it.
    connect(m_actions, &Actions::commandGiven, m_bar, &MessageBar::clear);
    connect(m_actions, &Actions::commandGiven, statusBar(), &QStatusBar::clearMessage); // of the job before
    connect(m_actions, &Actions::commandGiven, m_journey, &JourneyWords::begin);
    connect(m_actions->keys(), &KeyBindings::keysChanged, this, &MainWindow::updateStrip); // notices name keys
    connect(m_session.events(), &SessionEvents::operationFinished, this, [this](bool ok, const QString& text) {
        const QString words = m_journey->end();
        if (ok && !words.isEmpty()) {
            statusBar()->showMessage(words);
            m_logDock->model()->add(Severity::Info, words, text);
        } else if (ok) {
            statusBar()->showMessage(text);
        } else if (!text.isEmpty()) {
            m_bar->show(Severity::Warning, text, {});
        }
    });
    connect(m_session.events(), &SessionEvents::timelineReplaced, this, &MainWindow::onRecordingOpened);
    connect(m_session.events(), &SessionEvents::stopped, this, &MainWindow::splitForRecording);
    connect(m_executionsDock, &ExecutionsDock::oneMore, this,
            [this] { m_inspection->bringToFront(m_executionsDock); });
    // These can fail after a wait, and without an operation that would report it.
    connect(m_actions->commands(), &CommandLauncher::replied, this,
            [this](const QString& verb, const Reply& reply) {
                if (reply.error && (verb == u"keep-good" || verb == u"extract" || verb == u"time-steps" ||
                                    verb == u"goto-time-step" || verb == u"values" || verb == u"when")) {
                    m_bar->show(Severity::Warning, failureSentence(verb, reply.error->text), {});
                } else if (verb == u"when" && !reply.text.isEmpty()) {
                    showAnswerOfPlace(reply.text.first() + u'.');
                } else if (verb == u"extract" && !m_session.origin().chain().links.isEmpty()) {
                    m_inspection->open(QStringLiteral("origin"), {}, {}); // the new part has shown its summary
                }
            });
    connect(m_session.events(), &SessionEvents::jobEnded, this, [this, followStrip](const QString& summary) {
        const ReplayComparison now = m_session.executions().comparison();
        const bool identical = now.again && now.equal && now.live.isEmpty();
        statusBar()->showMessage((identical ? tr("The job has ended: %1; identical to the recording")
                                            : tr("The job has ended: %1"))
                                     .arg(summary));
        followStrip();
    });
    connect(m_look, &Look::readingStarted, this, [this] {
        // The rank strip has too little room for two long numbers.
        if (const RankView view = m_session.ranks().rank(m_look->rank()); view.why == StopWhy::Watchpoint && !view.detail.isEmpty()) {
            statusBar()->showMessage(tr("Rank %1: %2").arg(rankText(view.rank), view.detail));
        }
    });
    connect(m_actions->crashOrigin, &QAction::triggered, this, [this] { emit m_look->viewWanted(QStringLiteral("origin"), {}); });
    connect(m_look, &Look::otherRankStopped, this, &MainWindow::offerRank);
    connect(m_session.events(), &SessionEvents::stopped, this, [this] {
        if (m_sourceDueAfter != m_session.job().launches()) {
            m_sourceDueAfter.reset();
        }
    });
    connect(m_programSource, &ProgramSource::found, this, [this](const QString& file, int line) {
        // The job of the earlier program can have opened its file again.
        if (std::exchange(m_sourceDueAfter, {}) || m_source->openCount() == 0) {
            m_source->openFile(file, line);
        }
    });
}

void MainWindow::setLaunch(const LaunchSpec& spec) {
    m_bar->clear(); // what was wrong with another launch
    if (compare::Options options = m_session.comparison().options();
        options.reference == goodRunPath(m_session.job().launch()) &&
        options.reference != goodRunPath(spec)) {
        options.reference.clear(); // it is of another program
        m_session.comparison().setOptions(options);
    }
    if (const QString earlier = programPath(m_session.job().launch()); !earlier.isEmpty() && earlier != programPath(spec)) {
        m_source->closeAll(); // the files are those of another program
        m_pages->closePages();
        m_sourceDueAfter = m_session.job().launches();
    }
    m_session.job().setLaunch(spec);
    const QString program =
        spec.command.isEmpty() ? spec.program : programOfCommand(spec.command, spec.workingDirectory);
    const QString directory = spec.workingDirectory.isEmpty() ? QDir::currentPath() : spec.workingDirectory;
    const QFileInfo file(QDir(directory).filePath(program));
    m_source->setSearchDirectories({directory, file.absolutePath()});
    const QString path = !program.isEmpty() && file.isFile() ? file.absoluteFilePath() : QString();
    m_source->setProgram(path);
    m_variablesDock->setProgram(path);
    const QString script = programPath(spec);
    m_programSource->find(script.endsWith(u".py") ? script : program, spec.workingDirectory);
    if (m_memory == Memory::Keep && (!spec.program.isEmpty() || !spec.command.isEmpty())) {
        rememberLaunch(spec);
        m_programMemory->setProgram(programPath(spec));
    }
    updateStrip();
    updateTitle();
}

QString MainWindow::emptyNotice() const {
    const LaunchSpec& spec = m_session.job().launch();
    if (spec.program.isEmpty() && spec.command.isEmpty()) {
        return tr("No program yet. Session > New launch%1 chooses one, or start Stopline as: "
                  "stopline -n 4 ./my_app")
            .arg(keyNote(QStringLiteral("launch")));
    }
    if (spec.command.isEmpty() && spec.program.contains(u'/') && !QDir(spec.workingDirectory).exists(spec.program)) {
        return tr("%1 does not exist on this host.\nBuild it before Run%2, or choose another with Session > New launch.")
            .arg(spec.program, keyNote(QStringLiteral("runOrContinue")));
    }
    return tr("Ready: %1\nRun%2 starts it.").arg(launchText(spec), keyNote(QStringLiteral("runOrContinue")));
}

QString MainWindow::hint() const {
    const RankApi& ranks = m_session.ranks();
    if (ranks.isExternal()) {
        return tr("These ranks were started without Stopline, so they have no past.");
    }
    if (ranks.rankCount() == 0) {
        return tr("Click left of a line to set a breakpoint. Or just run: you can go back afterwards.");
    }
    return ranks.jobExists() && !ranks.allStopped()
               ? tr("The job runs, and its past is recorded.")
               : tr("Double-click a call in the diagram to go back to it. Right-click a value to see where "
                    "it came from.");
}

/// Undo and Redo belong to a text field only while the user is editing it, and never to a number field.
bool MainWindow::eventFilter(QObject* watched, QEvent* event) {
    const auto* field = qobject_cast<QLineEdit*>(watched);
    const bool isNumber = qobject_cast<QAbstractSpinBox*>(watched) != nullptr;
    if (event->type() == QEvent::ShortcutOverride && (isNumber || (field != nullptr && !field->isModified()))) {
        const auto* key = static_cast<QKeyEvent*>(event);
        return key->matches(QKeySequence::Undo) || key->matches(QKeySequence::Redo);
    }
    return QMainWindow::eventFilter(watched, event);
}

void MainWindow::scheduleStrip() {
    m_stripUpdate.request();
}

void MainWindow::updateStrip() {
    RankStrip::Content content;
    const Finding* const deadlock = m_session.findings().deadlock();
    content.ranks.reserve(m_session.ranks().rankCount());
    for (int rank = 0; rank < m_session.ranks().rankCount(); ++rank) {
        content.ranks << withDeadlock(m_session.ranks().live(RankId{rank}), deadlock);
        if (isBetweenTries(m_session.recording().timeline(), content.ranks.last())) {
            content.ranks.last().callName.clear();
        }
    }
    content.shown = m_session.ranks().shownRank();
    content.focus = m_session.ranks().focus();
    content.folds = m_diagram->diagram()->foldedRows();
    if (!content.ranks.isEmpty()) {
        const RankView view = m_session.ranks().live(content.shown);
        const Timeline& timeline = m_session.recording().timeline();
        const bool hasCall =
            view.rank.value() < timeline.rankCount() && view.place.event <= timeline.lastEvent(view.rank);
        if (hasCall || view.place.event.value() == 0) {
            content.place =
                placeText(timeline, view)
                    .replace(QStringLiteral(" %1 ").arg(view.place.event.value()), QStringLiteral(" "));
        }
        if (hasCall && !view.callName.isEmpty() && view.location.file.endsWith(u".py")) {
            if (const QString method = objectCallIn(m_source->textAt(view.location)); !method.isEmpty()) {
                content.place = tr("%1 of %2").arg(content.place, method);
            }
        }
    }
    content.notice = emptyNotice();
    m_banners->setHint(hint());
    m_strip->setContent(std::move(content));
    const bool program = !m_session.job().launch().program.isEmpty() || !m_session.job().launch().command.isEmpty();
    m_source->setNotice(
        !m_session.recording().openedRecording().isEmpty()
            ? tr("<p><b>Select a call in the diagram to see its source line.</b></p><p>%1 is a recording. Replay run%2 "
                 "runs it again to its end. Go to stopline and Message back run it to an earlier place.</p>")
                  .arg(QFileInfo(m_session.recording().openedRecording()).fileName().toHtmlEscaped(),
                       keyNote(QStringLiteral("replay")))
        : m_session.ranks().jobExists() || m_session.ranks().retired()
            ? tr("<p><b>No source to show.</b></p><p>It appears when a rank stops in code that was compiled with "
                 "<code>-g</code>. Without that, the stacks show function names, and the diagram and going back work as usual.</p>")
        : !program && !m_session.ranks().jobExists() && !m_session.control().operation().isEmpty() && m_session.recording().timeline().callCount(RankId(0)) != 0
            ? tr("<p><b>The recording is being read.</b></p><p>Meanwhile the diagram shows the start of the run.</p>")
        : program
            ? tr("<p><b>Press Run%1 to start the job.</b></p>"
                     "<p>Pause%2 stops it wherever it is. The source of the shown rank "
                     "appears here; a click in its "
                     "left margin sets a breakpoint on all ranks.</p>")
                      .arg(keyNote(QStringLiteral("runOrContinue")), keyNote(QStringLiteral("pause")))
                : tr("<p><b>Choose a program to debug.</b></p><p>Session &gt; New launch%1, or from "
                     "the shell: <code>stopline -n 4 ./my_app</code></p><p>Compile it with <code>mpicc "
                     "-g</code>; nothing has to be linked in.</p>")
                      .arg(keyNote(QStringLiteral("launch"))));
}

void MainWindow::updateTitle() {
    const LaunchSpec& spec = m_session.job().launch();
    const QString opened = m_session.recording().openedRecording();
    const QString program = !opened.isEmpty()        ? opened
                            : spec.command.isEmpty() ? spec.program
                                                     : programOfCommand(spec.command, spec.workingDirectory);
    const QString script = opened.isEmpty() ? programPath(spec) : QString();
    const QString name = QFileInfo(script.endsWith(u".py") ? script : program).fileName();
    setWindowTitle(name.isEmpty() ? tr("Stopline") : tr("%1 — Stopline").arg(name));
}

void MainWindow::showLaunchDialog() {
    auto* dialog = new LaunchDialog(this);
    dialog->setAttribute(Qt::WA_DeleteOnClose);
    const LaunchSpec& now = m_session.job().launch();
    if (!now.program.isEmpty() || !now.command.isEmpty()) {
        dialog->setSpec(now);
    }
    dialog->setStopAtStart(m_actions->stopAtStart->isChecked());
    dialog->setJobExists(m_session.ranks().jobExists());
    connect(dialog, &LaunchDialog::recordingWanted, m_actions->openRecording, &QAction::trigger, Qt::QueuedConnection);
    connect(dialog, &QDialog::accepted, this, [this, dialog] {
        m_actions->stopAtStart->setChecked(dialog->stopAtStart());
        setLaunch(dialog->spec());
        if (dialog->runWanted()) {
            m_actions->commands()->start(m_session.ranks().jobExists() ? QStringLiteral("restart") : QStringLiteral("run"));
        } else if (m_session.ranks().jobExists()) {
            m_bar->offer(tr("The new launch is used by the next Run or Restart."), tr("Restart now"),
                         [this] { m_actions->commands()->start(QStringLiteral("restart")); });
        }
    });
    dialog->open();
}

std::shared_ptr<const SourceIndex> MainWindow::sourceIndex() {
    const QString program = programPath(m_session.job().launch());
    const QString key = QStringLiteral("%1 %2").arg(m_session.job().launches()).arg(program);
    if (std::exchange(m_indexed, key) != key) {
        m_sourceIndex = std::make_shared<SourceIndex>(m_session, program);
    }
    return m_sourceIndex;
}

void MainWindow::quickOpen() {
    auto* dialog = new QuickOpen(sourceIndex(), this);
    connect(dialog, &QuickOpen::chosen, m_source, &SourceView::goTo);
    dialog->open();
}

void MainWindow::goToDefinition(const QString& name) {
    auto* dialog = new QuickOpen(sourceIndex(), this);
    connect(dialog, &QuickOpen::chosen, m_source, &SourceView::goTo);
    dialog->findDefinition(name);
}

/// The offer goes once the rank is shown, or has gone on.
void MainWindow::offerRank(RankId rank) {
    const RankView view = m_session.ranks().rank(rank);
    const QString text = tr("Rank %1: %2 %3").arg(rankText(rank)).arg(fullStateText(view), locationText(view.location));
    m_bar->offer(text, tr("Show rank %1").arg(rankText(rank)), [this, rank] { m_look->showRank(rank); });
    withdrawOnce(text, [this, rank] {
        const RankApi& ranks = m_session.ranks();
        return rank.value() >= ranks.rankCount() || ranks.shownRank() == rank || ranks.rank(rank).phase != RankPhase::Stopped;
    });
}

/// The answer says where the ranks stand, so it goes when the shown one has moved.
void MainWindow::showAnswerOfPlace(const QString& text) {
    std::vector<Place> places;
    for (int rank = 0; rank < m_session.ranks().rankCount(); ++rank) {
        places.push_back(m_session.ranks().rank(RankId(rank)).place);
    }
    m_bar->offer(text, {}, nullptr);
    withdrawOnce(text, [this, places = std::move(places)] {
        const RankApi& ranks = m_session.ranks();
        return ranks.rankCount() != std::ssize(places) ||
               ranks.rank(ranks.shownRank()).place != places.at(std::size_t(ranks.shownRank().value()));
    });
}

void MainWindow::withdrawOnce(const QString& text, const std::function<bool()>& isOutdated) {
    auto* watch = new QObject(m_bar);
    const auto check = [this, watch, text, isOutdated] {
        if (isOutdated()) {
            m_bar->withdraw(text);
            m_session.events()->disconnect(watch);
            watch->deleteLater();
        }
    };
    connect(m_session.events(), &SessionEvents::focusChanged, watch, check);
    connect(m_session.events(), &SessionEvents::ranksChanged, watch, check);
    connect(m_session.events(), &SessionEvents::rankChanged, watch, check);
}

void MainWindow::chooseRank() {
    auto* dialog = new QInputDialog(this);
    dialog->setAttribute(Qt::WA_DeleteOnClose);
    dialog->setWindowTitle(tr("Go to rank"));
    dialog->setLabelText(tr("Rank:"));
    dialog->setInputMode(QInputDialog::IntInput);
    dialog->setIntRange(0, qMax(0, m_session.ranks().rankCount() - 1));
    dialog->setIntValue(m_session.ranks().shownRank().value());
    connect(dialog, &QInputDialog::intValueSelected, this,
            [this](int rank) { m_look->showRank(RankId{rank}); });
    dialog->open();
}

void MainWindow::setAttended(bool attended) {
    m_actions->commands()->guard()->setAttended(attended);
}

void MainWindow::closeEvent(QCloseEvent* event) {
    if (DiscardGuard* guard = m_actions->commands()->guard(); guard->asksBefore(QStringLiteral("quit"))) {
        event->ignore();
        guard->confirm(QStringLiteral("quit"), [this] {
            setAttended(false);
            QMetaObject::invokeMethod(this, &QWidget::close, Qt::QueuedConnection);
        });
        return;
    }
    if (m_closing || !m_session.ranks().jobExists()) {
        if (m_memory == Memory::Keep) {
            saveLayout();
        }
        emit closing();
        event->accept();
        return;
    }
    event->ignore();
    endJobThenClose();
}

void MainWindow::endJobThenClose() {
    if (m_closing) {
        return;
    }
    m_closing = true;
    statusBar()->showMessage(tr("Ending the job…"));
    connect(m_session.events(), &SessionEvents::jobEnded, this, &QWidget::close, Qt::QueuedConnection);
    QTimer::singleShot(kEndPatienceMs, this, &QWidget::close);
    if (PartialLoadApi* loader = m_session.recording().partialLoad()) {
        loader->leaveEvents();
    }
    m_actions->commands()->start(QStringLiteral("kill"));
}

} // namespace stopline::app
