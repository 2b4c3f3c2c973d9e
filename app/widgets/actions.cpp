#include "app/widgets/actions.h"
#include "app/widgets/paced_update.h"

#include "app/widgets/command_launcher.h"
#include "app/widgets/debug_build_choice.h"
#include "app/widgets/discard_guard.h"
#include "app/widgets/icons.h"
#include "app/widgets/key_bindings.h"
#include "app/script/text.h"
#include "app/widgets/move_queue.h"
#include "replay/model/describe/words.h"
#include "app/widgets/history_name.h"

#include <QActionGroup>
#include <QWidget>

namespace stopline::app {

using namespace replay;

namespace {

constexpr const char* kHelp = "stoplineHelp"; ///< property: what the action does, without key and reason
constexpr const char* kWhyNot = "stoplineWhyNot";

} // namespace

Actions::Actions(replay::UsesAll session, const std::shared_ptr<FrontEndState>& frontEnd, QWidget* window)
    : QObject(window), m_session(session), m_window(window),
      m_commands(new CommandLauncher(session, frontEnd, new DiscardGuard(session, window), this)),
      m_moves(new MoveQueue(m_commands)) {
    const auto key = [](const char* text) { return QKeySequence(QString::fromLatin1(text)); };
    launch = add(tr("&New launch…"), QStringLiteral("launch"), key("Ctrl+N"),
                 tr("Choose the program, the number of ranks and how they are started"));
    openRecording = add(tr("Open &recording…"), {}, key("Ctrl+Shift+O"),
                        tr("Open a file written by `stopline record`"));
    attach = add(tr("A&ttach to a running job…"), {}, {}, tr("Stop and inspect a job that was started without Stopline"));
    openCores = add(tr("Open &core files…"), {}, {}, tr("Inspect the core files of a job's ranks"));
    files = add(tr("Source &files"), {}, key("Ctrl+Shift+E"), tr("Show the program's source files as a tree"));
    goToLine = add(tr("Go to li&ne…"), {}, key("Ctrl+L"), tr("Move the cursor to a line of the source file"));
    goToDefinition = add(tr("Go to &definition"), {}, key("F12"), tr("Open the function that is named at the cursor"));
    openSource = add(tr("&Open source file…"), QStringLiteral("open-source"), key("Ctrl+O"),
                     tr("Show a source file, for example to set breakpoints before the first run"));
    quickOpen = add(tr("&Go to file or function…"), {}, key("Ctrl+P"), tr("Open a source file or function of the program by name"));
    palette = add(tr("&Commands…"), {}, key("Ctrl+Shift+P"), tr("Find a command by name, or type one"));
    quit = add(tr("&Quit"), {}, key("Ctrl+Q"), tr("End the job and close the window"));

    runOrContinue =
        add(tr("&Run"), QStringLiteral("run"), key("F5"), tr("Start the job, or continue the focused ranks"));
    pause = add(tr("&Pause"), QStringLiteral("pause"), key("F6"),
                tr("Stop the focused ranks, even inside MPI"));
    stepOver = add(tr("Step &over"), QStringLiteral("step-over"), key("F10"),
                   tr("Run to the next line of this function"));
    stepInto = add(tr("Step &into"), QStringLiteral("step-into"), key("F11"),
                   tr("Run to the next line and enter called functions, except MPI's"));
    stepOut = add(tr("Step o&ut"), QStringLiteral("step-out"), key("Shift+F11"),
                  tr("Run until this function has returned"));
    runToCursor = add(tr("Run to &cursor"), QStringLiteral("run-to"), key("Ctrl+F10"),
                      tr("Run to the line at the cursor"));
    toggleBreakpoint = add(tr("Toggle &breakpoint"), QStringLiteral("breakpoint"), key("F9"),
                           tr("Set or remove a breakpoint on all ranks at the line of the cursor"));
    kill = add(tr("&Kill"), QStringLiteral("kill"), key("Shift+F5"), tr("End all ranks of the job"));
    restart = add(tr("R&estart"), QStringLiteral("restart"), key("Ctrl+Shift+F5"),
                  tr("Kill the job and run it again; breakpoints stay"));
    replay = add(tr("Replay ru&n"), QStringLiteral("replay"), key("Ctrl+R"),
                 tr("Restart the job with the recorded message order and the current breakpoints"));
    stopAtStart = add(tr("Stop before &main"), {}, {}, tr("The next Run stops every rank before main"));
    stopAtStart->setCheckable(true);
    connect(stopAtStart, &QAction::toggled, this, [session](bool stop) { session.job().setStopAtStart(stop); });

    undo = add(tr("&Undo"), QStringLiteral("undo"), key("Ctrl+Z"),
               tr("Return all ranks to their places before the last command"));
    redo = add(tr("Re&do"), QStringLiteral("redo"), key("Ctrl+Shift+Z"), tr("Repeat the command that was undone"));
    rollback = add(tr("Message &back"), QStringLiteral("rollback"), key("Alt+Left"),
                   tr("Move the shown rank back one MPI call. Other ranks move only if they depend on it"));
    forward = add(tr("Message &forward"), QStringLiteral("forward"), key("Alt+Right"),
                  tr("Move the shown rank forward one recorded MPI call"));
    present = add(tr("&Return to the present"), QStringLiteral("present"), key("Alt+End"),
                  tr("Leave the past and show the live job where it waits"));
    stepBack = add(tr("One time step back"), QStringLiteral("time-step-back"), key("Alt+PgUp"),
                   tr("Take all ranks to the same line in the previous time step"));
    stepForward = add(tr("One time step forward"), {}, key("Alt+PgDown"),
                      tr("Take all ranks to the same line in the next recorded time step"));
    keepGood = add(tr("Keep as the good run"), {}, {},
                   tr("Save this run with its program, to compare with it after an edit"));
    compareWithGood = add(tr("Compare with the good run"), {}, {},
                          tr("Find the statement that makes this run differ from the kept one"));
    openInEditor = add(tr("Open in editor"), {}, key("Ctrl+Alt+E"),
                       tr("Open the source file in your editor, at the line of the cursor"));
    build =
        add(tr("Build…"), {}, key("Ctrl+B"), tr("Run your build command in the program's working directory"));
    addReverse(Verb::ReverseContinue, "reverse-continue", "Ctrl+Shift+F6",
               tr("Go back to the previous breakpoint or watchpoint hit"));
    addReverse(Verb::ReverseNext, "reverse-next", "Ctrl+Shift+F10", tr("Go back to the previous line of this function"));
    addReverse(Verb::ReverseStep, "reverse-step", "Ctrl+Shift+F11", tr("Go back to the previous line, also into a called function"));
    addReverse(Verb::ReverseFinish, "reverse-finish", "Ctrl+Shift+F12", tr("Go back to the call of this function"));
    firstNan = add(tr("Go to the first &NaN"), {}, {}, tr("Go back to the operation that made the job's first NaN or infinity"));
    crashOrigin = add(tr("Go to the ori&gin of the crash"), {}, {}, tr("Follow the bad pointer or index of the shown rank's crash to where it came from"));
    explain = add(tr("Explain"), {}, {}, tr("Find the cause of a hang, a crash, a NaN or a difference from the good run"));
    checkMemory = add(tr("Check &memory"), {}, {}, tr("Replay all ranks to find overruns, uses after free, uninitialised values and growth"));
    checkThreads = add(tr("Check threads"), {}, {}, tr("Replay all ranks to find data races between their threads"));
    debugBuild = add(tr("Show in debug bu&ild"), {}, {}, tr("Recompute the shown rank up to its last MPI call in a build without optimisation"));
    goAlone = add(tr("Go to point a&lone"), {}, {}, tr("Move only the rank of the point to the point. The other ranks stay"));
    pointBefore =
        add(tr("Point &before selected call"), QStringLiteral("point-before"), {},
            tr("Set the point before the selected call and show its frontiers (B in the diagram)"));
    pointAfter = add(tr("Point &after selected call"), QStringLiteral("point-after"), {},
                     tr("Set the point after the selected call and show its frontiers (Shift+B in the diagram)"));
    pastFrontier = add(tr("&Past frontier"), QStringLiteral("past"), {},
                       tr("Set the stopline to the earliest places that include every cause of the point (P "
                          "in the diagram)"));
    futureFrontier =
        add(tr("F&uture frontier"), QStringLiteral("future"), {},
            tr("Set the stopline to the last places that do not depend on the point (N in the diagram)"));
    nearestCut = add(tr("&Nearest cut"), QStringLiteral("nearest"), {},
                     tr("Set the stopline to the point's collective, iteration or message on every rank"));
    align = add(tr("&Bring the other ranks here"), {}, key("Ctrl+Shift+H"),
                tr("Bring the other ranks to the shown rank's collective or iteration"));
    auto* frontiers = new QActionGroup(this);
    for (QAction* action : {nearestCut, pastFrontier, futureFrontier}) {
        frontiers->addAction(action)->setCheckable(true);
    }
    stoplineHere = add(tr("&Set stopline"), QStringLiteral("set-stopline"), key("F4"),
                       tr("Set the stopline, one place per rank, through the selected call"));
    go = add(tr("&Go to stopline"), QStringLiteral("go"), key("Ctrl+F5"),
             tr("Bring every rank to its place on the stopline"));
    cancel = add(tr("&Cancel"), QStringLiteral("cancel"), key("Shift+Esc"),
                 tr("End the operation; the ranks stay where they are"));
    connect(cancel, &QAction::triggered, m_moves, &MoveQueue::clear);
    connect(cancel, &QAction::triggered, m_commands, &CommandLauncher::cancel);
    connect(m_commands, &CommandLauncher::progressChanged, this, &Actions::update);

    nextRace = add(tr("Next ra&ce"), QStringLiteral("next-race"), key("Ctrl+E"),
                   tr("Stop before the next wildcard receive or probe that races. If none is recorded, run until one "
                      "occurs"));
    takeInstead = add(tr("&Take this message first"), QStringLiteral("take-instead"), {},
                      tr("Replay with the message selected in the Races panel in place of the recorded match. The "
                         "current execution is kept"));

    nextRank = add(tr("&Next rank"), {}, key("Ctrl+PgDown"), tr("Show the next rank"));
    previousRank = add(tr("&Previous rank"), {}, key("Ctrl+PgUp"), tr("Show the previous rank"));
    connect(nextRank, &QAction::triggered, this, [this] { emit rankStepRequested(1); });
    connect(previousRank, &QAction::triggered, this, [this] { emit rankStepRequested(-1); });
    chooseRank = add(tr("&Go to rank…"), {}, key("Ctrl+G"), tr("Show a rank by its number"));
    scopeAll =
        add(tr("Focus: &all ranks"), {}, key("Ctrl+1"), tr("Continue, Pause and Step act on all ranks"));
    scopeRank = add(tr("Focus: &one rank"), {}, key("Ctrl+3"),
                    tr("Continue, Pause and Step act on the shown rank only"));
    scopeGroup = add(tr("Focus: c&hosen ranks"), {}, key("Ctrl+2"),
                     tr("Continue, Pause and Step act on the ranks selected in the rank strip"));
    auto* scope = new QActionGroup(this);
    for (QAction* action : {scopeAll, scopeGroup, scopeRank}) {
        action->setCheckable(true);
        scope->addAction(action);
    }
    const auto setFocus = [this](const QString& ranks) {
        m_commands->start(QStringLiteral("focus ") + ranks);
        update(); // the only rank of a job is all of them
    };
    connect(scopeAll, &QAction::triggered, this, [setFocus] { setFocus(QStringLiteral("all")); });
    connect(scopeGroup, &QAction::triggered, this, [this, setFocus] { setFocus(rankSetText(rankNumbers(m_group.group))); });
    connect(scopeRank, &QAction::triggered, this, [this, setFocus] { setFocus(rankText(m_session.ranks().shownRank())); });

    views = {add(tr("&Stacks of all ranks"), {}, key("Ctrl+Shift+S"), tr("Show the stacks of all ranks as one tree")),
             add(tr("&Compare across ranks"), {}, key("Ctrl+Shift+C"), tr("Show one expression on all ranks")),
             add(tr("&View an array"), {}, key("Ctrl+Shift+A"), tr("Show an array as a table, a plot or a heat map")),
             add(tr("&Threads"), {}, key("Ctrl+Shift+T"), tr("List and select the threads of the shown rank")),
             add(tr("g&db console"), {}, key("Ctrl+Shift+G"), tr("Send gdb commands to the focused ranks"))};

    find = add(tr("Fin&d in source…"), {}, key("Ctrl+F"),
               tr("Search the source file, or the calls if the diagram has the keyboard focus"));
    findNext = add(tr("Find ne&xt"), {}, key("F3"), tr("Go to the next match in the source"));
    findPrevious = add(tr("Find pre&vious"), {}, key("Shift+F3"),
                       tr("Go to the previous match in the source"));
    cycleSplitter = add(tr("&Source and diagram sizes"), {}, key("F8"),
                        tr("More diagram, more source, source alone, diagram alone"));
    axisTime = add(tr("&Time axis"), QStringLiteral("axis-time"), {},
                   tr("Draw the diagram over time (approximate)"));
    axisEvents =
        add(tr("&Event axis"), QStringLiteral("axis-events"), {}, tr("Draw the diagram over event numbers"));
    axisLogical = add(tr("Lo&gical axis"), QStringLiteral("axis-logical"), {},
                      tr("Draw the diagram over logical time: messages point forward, and collectives line up"));
    recentCalls = add(tr("Last calls"), {}, {}, tr("Show the last few dozen calls of each rank, now and after every stop"));
    analysisBar = add(tr("Iterations and &filter"), QStringLiteral("analysis"), key("Ctrl+Shift+F"),
                      tr("Show the bar for iterations, the filter and statistics"));
    analysisBar->setCheckable(true);
    goToIteration = add(tr("Go to &iteration"), {}, key("Ctrl+I"), tr("Zoom to an iteration of the shown rank"));
    firstDifference = add(tr("First &differing iteration"), {}, key("Ctrl+Shift+I"),
                          tr("Find the first iteration that differs from the usual one, on any rank"));
    exportPicture = add(tr("E&xport diagram…"), {}, {}, tr("Save the view as SVG, PNG or PDF"));
    rangeViews = {add(tr("&Event table"), {}, {}, tr("List the calls of the selected range")),
                  add(tr("Message &matrix"), {}, {}, tr("Count the messages of the selected range by sender and receiver")),
                  add(tr("Call &sites"), {}, {}, tr("Sum the time in MPI of the selected range by call site"))};
    auto* axis = new QActionGroup(this);
    for (QAction* action : {axisTime, axisEvents, axisLogical}) {
        action->setCheckable(true);
        axis->addAction(action);
    }
    axisTime->setChecked(true);
    fitAll = add(tr("&Whole run"), QStringLiteral("fit"), {},
                 tr("Fit the whole run into the diagram (Home there)"));
    lastStop =
        add(tr("&Last stop"), QStringLiteral("last-stop"), {}, tr("Show the end of the run (End there)"));
    details = add(tr("Diagram &details"), {}, {},
                  tr("Show event numbers, earlier stops, checkpoints and the counters of the status bar"));
    details->setCheckable(true);
    zoomIn = add(tr("Zoom &in"), QStringLiteral("zoom-in"), {}, tr("Zoom the diagram in (Ctrl+wheel, W)"));
    zoomOut =
        add(tr("Zoom o&ut"), QStringLiteral("zoom-out"), {}, tr("Zoom the diagram out (Ctrl+wheel, S)"));

    refresh = add(tr("Re&fresh"), QStringLiteral("refresh"), key("Ctrl+Shift+R"),
                  tr("Update the diagram without stopping the ranks"));
    follow = add(tr("Follo&w"), QStringLiteral("follow"), {},
                 tr("Update the diagram twice a second while the ranks run"));
    follow->setCheckable(true);
    connect(refresh, &QAction::triggered, this, [this] { m_commands->start(QStringLiteral("refresh")); });
    connect(follow, &QAction::toggled, this,
            [this](bool on) { m_commands->start(on ? QStringLiteral("follow on") : QStringLiteral("follow off")); });

    setCommandName(runOrContinue, tr("Run, Continue"));
    setCommandName(scopeRank, tr("Focus: shown rank only"));
    nameAll();
    m_keys = new KeyBindings(m_all, this);
    connect(m_keys, &KeyBindings::keysChanged, this, [this] {
        for (QAction* action : std::as_const(m_all)) {
            setWhyNot(action, action->property(kWhyNot).toString());
        }
    });
    connect(runOrContinue, &QAction::triggered, this, [this] {
        emit commandGiven(m_session.ranks().jobExists() ? Verb::Continue : Verb::Run);
        m_commands->start(m_session.ranks().jobExists() ? QStringLiteral("continue") : QStringLiteral("run"));
    });
    bind(pause, "pause", Verb::Pause);
    bind(stepOver, "step frame", Verb::StepOver);
    bind(stepInto, "step into", Verb::StepInto);
    bind(stepOut, "step out", Verb::StepOut);
    bind(kill, "kill", Verb::Kill);
    bind(restart, "restart", Verb::Restart);
    bind(replay, "replay", Verb::Replay);
    bind(undo, "undo", Verb::Undo);
    bind(redo, "redo", Verb::Redo);
    bind(rollback, "rollback source", Verb::Rollback);
    bind(forward, "forward source", Verb::Forward);
    bind(go, "go", Verb::Go);
    bind(goAlone, "go alone", Verb::Go);
    bind(align, "align", Verb::Go);
    bind(present, "present", Verb::Present);
    bind(stepBack, "goto-time-step back same-line", Verb::Values);
    bind(stepForward, "goto-time-step next same-line", Verb::Values);
    bind(keepGood, "keep-good", Verb::Values);
    bind(firstNan, "first-nan", Verb::FirstNan);
    bind(crashOrigin, "origin", Verb::Origin);
    bind(explain, "explain", Verb::Values);
    bind(checkMemory, "check-memory", Verb::Values);
    bind(checkThreads, "check-threads", Verb::Values);
    connect(debugBuild, &QAction::triggered, this, [this] {
        chooseDebugBuild(m_session, m_window, [this](const QStringList& words) {
            emit commandGiven(Verb::Go);
            m_commands->start(QStringLiteral("debug-build"), words);
        });
    });
    bind(nextRace, "nextrace", Verb::Go);

    const auto paced = std::make_shared<PacedUpdate>([this] { update(); });
    const auto updateForJob = [this, paced] { paced->runForJobOf(m_session.ranks().rankCount()); };
    for (const auto signal :
         {&SessionEvents::verbsChanged, &SessionEvents::focusChanged, &SessionEvents::historyChanged, &SessionEvents::ranksChanged,
          &SessionEvents::stoplineChanged, &SessionEvents::operationChanged, &SessionEvents::racesChanged}) {
        connect(session.events(), signal, this, updateForJob);
    }
    connect(session.events(), &SessionEvents::operationFinished, this, updateForJob);
    connect(m_commands, &CommandLauncher::replied, this, updateForJob, Qt::QueuedConnection);
    update();
}

QAction* Actions::add(const QString& text, const QString& iconName, const QKeySequence& key,
                      const QString& help) {
    auto* action = new QAction(text, m_window);
    if (!iconName.isEmpty()) {
        action->setIcon(icon(iconName));
    }
    action->setShortcut(key);
    action->setProperty(kHelp, help);
    setCommandName(action, QString(text).remove(u'&').remove(u'…'));
    m_window->addAction(action);
    m_all << action;
    setWhyNot(action, {});
    return action;
}

void Actions::addReverse(Verb verb, const char* name, const char* key, const QString& help) {
    QAction* action = add(actionName(verb), QString::fromLatin1(name), QKeySequence(QString::fromLatin1(key)), help);
    action->setObjectName(QString::fromLatin1(name));
    bind(action, name, verb);
    reverse << action;
}

/// By these names the settings know them.
void Actions::nameAll() {
    const std::initializer_list<std::pair<QAction*, const char*>> names{
        {launch, "launch"},
        {stepBack, "stepBack"},
        {stepForward, "stepForward"},
        {keepGood, "keepGood"},
        {compareWithGood, "compareWithGood"},
        {openInEditor, "openInEditor"},
        {build, "build"},
        {firstNan, "firstNan"},
        {crashOrigin, "crashOrigin"},
        {explain, "explain"},
        {checkMemory, "checkMemory"},
        {checkThreads, "checkThreads"},
        {debugBuild, "debugBuild"},
        {openRecording, "openRecording"},
        {attach, "attach"},
        {openCores, "openCores"},
        {files, "files"},
        {goToLine, "goToLine"},
        {nearestCut, "nearestCut"},
        {align, "align"},
        {openSource, "openSource"},
        {palette, "palette"},
        {quit, "quit"},
        {runOrContinue, "runOrContinue"},
        {pause, "pause"},
        {stepOver, "stepOver"},
        {stepInto, "stepInto"},
        {stepOut, "stepOut"},
        {runToCursor, "runToCursor"},
        {toggleBreakpoint, "toggleBreakpoint"},
        {kill, "kill"},
        {restart, "restart"},
        {replay, "replay"},
        {stopAtStart, "stopAtStart"},
        {undo, "undo"},
        {redo, "redo"},
        {rollback, "rollback"},
        {forward, "forward"},
        {present, "present"},
        {goAlone, "goAlone"},
        {pointBefore, "pointBefore"},
        {pointAfter, "pointAfter"},
        {pastFrontier, "pastFrontier"},
        {futureFrontier, "futureFrontier"},
        {stoplineHere, "stoplineHere"},
        {go, "go"},
        {cancel, "cancel"},
        {nextRace, "nextRace"},
        {takeInstead, "takeInstead"},
        {nextRank, "nextRank"},
        {previousRank, "previousRank"},
        {chooseRank, "chooseRank"},
        {scopeAll, "scopeAll"},
        {scopeGroup, "scopeGroup"},
        {scopeRank, "scopeRank"},
        {find, "find"},
        {findNext, "findNext"},
        {findPrevious, "findPrevious"},
        {cycleSplitter, "cycleSplitter"},
        {axisTime, "axisTime"},
        {axisEvents, "axisEvents"},
        {axisLogical, "axisLogical"},
        {recentCalls, "recentCalls"},
        {analysisBar, "analysisBar"},
        {goToIteration, "goToIteration"},
        {firstDifference, "firstDifference"},
        {exportPicture, "exportPicture"},
        {rangeViews[0], "calls"},
        {rangeViews[1], "matrix"},
        {rangeViews[2], "profile"},
        {fitAll, "fitAll"},
        {lastStop, "lastStop"},
        {details, "details"},
        {goToDefinition, "goToDefinition"},
        {zoomIn, "zoomIn"},
        {zoomOut, "zoomOut"},
        {refresh, "refresh"},
        {follow, "follow"},
        {quickOpen, "quickOpen"},
        {views[0], "stacks"},
        {views[1], "across"},
        {views[2], "array"},
        {views[3], "threads"},
        {views[4], "console"}};
    for (const auto& [action, name] : names) {
        action->setObjectName(QString::fromLatin1(name));
    }
}

void Actions::bind(QAction* action, const char* command, Verb verb) {
    const Binding binding{action, QString::fromLatin1(command), verb};
    connect(action, &QAction::triggered, this, [this, binding] {
        m_moves->perform(binding.command, [this, binding] {
            emit commandGiven(binding.verb);
            m_commands->start(binding.command);
        });
    });
    action->setAutoRepeat(!MoveQueue::isRelativeMove(binding.command)); // a held key would queue dozens
    m_bindings << binding;
}

void Actions::take(CallRef race, CallRef send, MaybeCall insteadOf) {
    const auto words = [this](const CallRef& call) {
        const EventIndex begin = m_session.recording().timeline().call(call).begin;
        return QStringList{rankText(call.rank), QString::number(begin.value())};
    };
    QStringList all = words(race) + words(send);
    if (insteadOf) {
        all << QStringLiteral("instead") << words(*insteadOf);
    }
    emit commandGiven(Verb::Replay);
    m_commands->start(QStringLiteral("take"), all);
}

void Actions::setWhyNot(QAction* action, const QString& why) {
    QString tip = action->text();
    tip.remove(u'&');
    if (!action->shortcut().isEmpty()) {
        tip += QStringLiteral(" (%1)").arg(action->shortcut().toString(QKeySequence::NativeText));
    }
    tip = QStringLiteral("<p><b>%1</b></p><p>%2</p>")
              .arg(tip.toHtmlEscaped(), action->property(kHelp).toString().toHtmlEscaped());
    if (!why.isEmpty()) {
        tip += QStringLiteral("<p><i>%1 %2</i></p>").arg(tr("Not now:"), why.toHtmlEscaped());
    }
    action->setToolTip(tip);
    action->setStatusTip(why.isEmpty() ? action->property(kHelp).toString() : tr("Not now: %1").arg(why));
    action->setProperty(kWhyNot, why);
    action->setEnabled(why.isEmpty());
}

void Actions::setSelectionAvailable(bool callSelected) {
    m_callSelected = callSelected;
    update();
}

void Actions::setAlternativeAvailable(bool chosen) {
    if (std::exchange(m_alternativeChosen, chosen) != chosen) {
        update();
    }
}

void Actions::update() {
    const Focus focus = m_session.ranks().focus();
    const QString who = focusText(focus);
    const bool job = m_session.ranks().jobExists();
    runOrContinue->setIcon(icon(job ? QStringLiteral("continue") : QStringLiteral("run")));
    runOrContinue->setText(job ? tr("&Continue %1").arg(who) : tr("&Run"));
    runOrContinue->setIconText(job ? tr("Continue") : tr("Run"));
    setWhyNot(runOrContinue, m_commands->whyNot(job ? QStringLiteral("continue") : QStringLiteral("run")));
    setWhyNot(debugBuild, m_commands->whyNot(QStringLiteral("check-memory"))); // both replay the data log
    for (const auto& [action, command, verb] : std::as_const(m_bindings)) {
        QString text = action->text();
        QString why = m_moves->defers(command) ? QString() : m_commands->whyNot(command);
        switch (verb) {
        case Verb::Kill: {
            const RankTable::External external = m_session.ranks().external();
            const bool attached = external == RankTable::External::Attached;
            text = attached ? tr("&Detach") : external == RankTable::External::Cores ? tr("&Close") : tr("&Kill");
            action->setIconText(QString(text).remove(u'&'));
            action->setProperty(kHelp, attached ? tr("Let the job continue without Stopline") : tr("End all ranks of the job"));
            if (const QString fuller = m_session.control().whyNot(verb); !fuller.isEmpty()) {
                why = fuller; // it also explains an opened recording
            }
            break;
        }
        case Verb::Pause:
            text = tr("&Pause %1").arg(who);
            break;
        case Verb::StepOver:
            text = tr("Step &over, %1").arg(who);
            break;
        case Verb::StepInto:
            text = tr("Step &into, %1").arg(who);
            break;
        case Verb::StepOut:
            text = tr("Step o&ut, %1").arg(who);
            break;
        case Verb::Undo: {
            const auto entry = m_session.history().nextUndo();
            text = entry ? tr("&Undo %1").arg(historyName(entry->verb)) : tr("&Undo");
            break;
        }
        case Verb::Redo: {
            const auto entry = m_session.history().nextRedo();
            text = entry ? tr("Re&do %1").arg(historyName(entry->verb)) : tr("Re&do");
            break;
        }
        case Verb::Rollback:
            text = tr("Message &back, rank %1").arg(rankText(m_session.ranks().shownRank()));
            break;
        case Verb::Forward:
            text = tr("Message &forward, rank %1").arg(rankText(m_session.ranks().shownRank()));
            break;
        default:
            if (reverse.contains(action)) {
                text = tr("%1, %2").arg(actionName(verb), who);
            }
            break;
        }
        action->setText(text);
        setWhyNot(action, why);
    }
    const QString noCall = tr("Select a call in the diagram first.");
    const bool point = m_session.stoplines().point().has_value();
    setWhyNot(runToCursor, m_commands->whyNot(QStringLiteral("runto")));
    for (QAction* action : {openRecording, attach, openCores}) {
        setWhyNot(action, job ? tr("There is a job: kill it first.") : QString());
    }
    if (m_commands->isAtWork(QStringLiteral("stopline"))) { // the one on show is still that of the last point
        setWhyNot(go, tr("The stopline is being computed."));
    }
    setWhyNot(pointBefore, m_callSelected ? QString() : noCall);
    setWhyNot(pointAfter, m_callSelected ? QString() : noCall);
    setWhyNot(stoplineHere, point || m_callSelected ? QString() : noCall);
    setWhyNot(refresh, m_session.ranks().allStopped() || !m_session.recording().openedRecording().isEmpty()
                           ? tr("No rank is running, so the diagram is up to date.")
                           : QString());
    setWhyNot(takeInstead, !m_alternativeChosen ? tr("Select an alternative message in the Races panel first.")
                                                : m_commands->whyNot(QStringLiteral("replay")));
    setWhyNot(cancel, m_commands->progress().isEmpty() ? m_commands->whyNot(QStringLiteral("cancel")) : QString());
    const QString noRanks =
        m_session.ranks().rankCount() > 0 ? QString() : tr("There are no ranks yet: run the program.");
    for (QAction* action : {nextRank, previousRank, chooseRank, scopeRank}) {
        setWhyNot(action, noRanks);
    }
    scopeRank->setText(tr("Focus: rank %1 &only").arg(rankText(m_session.ranks().shownRank())));
    if (!focus.group.isEmpty()) {
        m_group = focus;
    } else if (!m_group.all() && m_group.group.last().value() >= m_session.ranks().rankCount()) {
        m_group = {}; // of a larger job
    }
    scopeGroup->setText(m_group.all() ? tr("Focus: c&hosen ranks") : tr("Focus: %1").arg(focusText(m_group)));
    setWhyNot(scopeGroup, m_group.all()
                              ? tr("Select ranks first, with Ctrl+click or Shift+click in the rank strip.")
                              : QString());
    follow->setChecked(m_session.recording().following());
    scopeAll->setChecked(focus.all());
    scopeGroup->setChecked(!focus.group.isEmpty());
    scopeRank->setChecked(focus.rank.has_value());
}

} // namespace stopline::app
