#include "app/source/run_annotator.h"

#include "app/source/stop_values.h"
#include "app/widgets/command_launcher.h"
#include "app/widgets/look.h"
#include "replay/debugger/session/api/past_values_api.h"
#include "replay/debugger/session/api/scan_api.h"
#include "replay/model/describe/words.h"

#include <QLabel>
#include <QSettings>
#include <QTextDocument>

namespace stopline::app {

using namespace Qt::StringLiterals;
using namespace replay;

namespace {

constexpr std::chrono::milliseconds kRestAfterStop(80); // a held key starts no scan
constexpr std::chrono::seconds kTimeForCall(10);
constexpr std::chrono::seconds kTimeForRun(60);

} // namespace

RunAnnotator::RunAnnotator(Access session, Look* look, CommandLauncher* commands, SourceView* view)
    : QObject(look), m_session(session), m_look(look), m_commands(commands), m_view(view),
      m_enabled(new QAction(tr("Show the run in the source"), this)),
      m_counts(new QAction(tr("Show counts of lines"), this)),
      m_reader(session.pastValues().scans().newReader()) {
    m_enabled->setObjectName(u"showRun"_s);
    m_counts->setObjectName(u"showCounts"_s);

    for (QAction* action : actions()) {
        action->setCheckable(true);
        action->setChecked(action == m_enabled);
        connect(action, &QAction::toggled, this, &RunAnnotator::restart);
    }
    connect(m_enabled, &QAction::toggled, m_counts, &QAction::setEnabled);
    m_due.setSingleShot(true);
    m_due.setInterval(kRestAfterStop);
    m_due.callOnTimeout(this, &RunAnnotator::advance);
    m_budget.setSingleShot(true);
    m_budget.callOnTimeout(this, [this] {
        m_tasks.cancel();
        if (*m_missing.begin() == Part::Recent) {
            m_slowFunctions.insert(m_look->frames().value(m_look->frame()).function);
        }
        finish(*m_missing.begin(),
               failure(tr("the replay takes more than %1 s; the verbs `walk` and `counts` have no such limit")
                           .arg(m_budget.interval() / 1000)));
    });
    buildCorner();
    connectSession();
}

void RunAnnotator::buildCorner() {
    m_status = new QLabel(m_view);
    m_status->setObjectName(u"runRemarks"_s);
    m_status->setForegroundRole(QPalette::PlaceholderText);
    m_status->setTextFormat(Qt::PlainText);
    m_status->setMargin(4);
    m_view->setCorner(m_status);
}

void RunAnnotator::connectSession() {
    const SessionEvents* events = m_session.events();
    for (const auto signal : {&Look::frameChanged, &Look::readingStarted, &Look::valueEdited}) {
        connect(m_look, signal, this, &RunAnnotator::restart);
    }
    connect(m_view, &SourceView::frontChanged, this, &RunAnnotator::restart);
    const auto renew = [this] { // it ends the replay of the good run
        restart();
        m_slowFunctions.clear();
        m_reader = m_session.pastValues().scans().newReader();
    };
    connect(events, &SessionEvents::timelineReplaced, this, renew);
    connect(m_enabled, &QAction::toggled, this, renew);
    connect(events, &SessionEvents::jobEnded, this, &RunAnnotator::restart);
    connect(events, &SessionEvents::comparisonChanged, this, &RunAnnotator::restart);
    for (const auto signal : {&SessionEvents::operationChanged, &SessionEvents::verbsChanged}) {
        connect(events, signal, this, [this] {
            if (!m_missing.empty() && (!busy() || !canRead())) {
                interrupt();
            }
        });
    }
    connect(events, &SessionEvents::operationFinished, this, [this](bool ok) {
        if (const QString followed = std::exchange(m_followed, {}); ok && !followed.isEmpty()) {
            QTimer::singleShot(0, m_look,
                               [this, followed] { emit m_look->viewWanted(u"origin"_s, followed); });
        }
    });
    connect(m_commands, &CommandLauncher::replied, this, [this](const QString& verb, const Reply& reply) {
        if (verb == u"set" || verb == u"call") {
            restart();
        } else if (verb == u"why" && m_whyLine != 0 && m_editor) {
            m_editor->setRemark(m_whyLine, reply.error ? reply.error->text : reply.text.join(u'\n'));
        }
    });
}

void RunAnnotator::keepSettings() {
    for (QAction* action : actions()) {
        const QString key = u"source/"_s + action->objectName();
        action->setChecked(QSettings().value(key, action->isChecked()).toBool());
        connect(action, &QAction::toggled, this, [key](bool on) { QSettings().setValue(key, on); });
    }
}

void RunAnnotator::restart() {
    m_search.cancel();
    if (m_editor) {
        m_editor->overlay().setNotes({});
        m_editor->overlay().setCounts({});
        if (m_whyLine != 0) {
            m_editor->setRemark(0, {});
        }
    }
    m_editor = m_view->currentEditor();
    m_iterations.clear();
    m_remarks.clear();
    m_missing.clear();
    m_hasCall = false;
    m_whyLine = 0;
    if (m_editor) {
        RunOverlay& overlay = m_editor->overlay();
        overlay.showMargin(m_enabled->isChecked() && m_counts->isChecked());
        connect(&overlay, &RunOverlay::iterationChosen, this, &RunAnnotator::chooseIteration,
                Qt::UniqueConnection);
        connect(&overlay, &RunOverlay::countClicked, this, &RunAnnotator::openCount, Qt::UniqueConnection);
        connect(&overlay, &RunOverlay::placeChosen, this, &RunAnnotator::goToPlace, Qt::UniqueConnection);
        if (m_enabled->isChecked()) {
            m_missing = {Part::Recent, Part::Call, Part::Counts, Part::GoodRun};
        }
    }
    interrupt();
}

void RunAnnotator::interrupt() {
    m_tasks.cancel();
    m_budget.stop();
    m_due.start();
    showRemarks();
}

bool RunAnnotator::canRead() const {
    const RankPhase phase = m_session.ranks().rank(m_look->rank()).phase;
    return m_editor && (phase == RankPhase::Stopped || phase == RankPhase::Exited) && !m_look->stale() &&
           m_session.control().operation().isEmpty() && m_session.pastValues().scans().progress().isEmpty() &&
           m_session.searches().whyNotSearch().isEmpty() && m_session.searches().hasSeeker(m_look->rank());
}

bool RunAnnotator::showsFrame() const {
    const mi::Frame frame = m_look->frames().value(m_look->frame());
    return frame.line > 0 &&
           sameSourceFile(frame.fullName.isEmpty() ? frame.file : frame.fullName, m_editor->debugPath());
}

void RunAnnotator::advance() {
    if (!m_missing.empty() && canRead() && !m_search.active()) {
        const Part part = *m_missing.begin();
        m_budget.start(part <= Part::Call ? kTimeForCall : kTimeForRun);
        m_tasks.start(read(part), [this, part](const Status& status) { finish(part, status); });
        showRemarks();
    }
}

CallQuestion RunAnnotator::callQuestion(bool onlyRecent) const {
    return {m_look->rank(), m_look->frames().first(m_look->frame() + 1), m_editor->text(), m_iterations,
            onlyRecent};
}

Task<> RunAnnotator::readCall(bool onlyRecent) {
    const CallQuestion question = callQuestion(onlyRecent);
    if (m_slowFunctions.contains(question.frames.last().function)) {
        co_return failure(
            tr("the replay of this function has taken too long; turn the view off and on to try again"));
    }
    CallNotes notes = co_await m_reader->readCall(question);
    co_await addValuesOfStop(m_session, question, notes);
    m_editor->overlay().setNotes(notes);
    m_hasCall = !notes.isPartial;
    Remark& remark = m_remarks[Part::Recent] = {tr("Note on the values"), notes.doubts};
    if (!notes.doubts.isEmpty()) { // a doubt about the replay comes last
        remark.headline = m_status->fontMetrics().elidedText(tr("Note: %1").arg(notes.doubts.last()),
                                                             Qt::ElideRight, m_view->width() / 2);
    }
    if (notes.isBlurred && notes.doubts.isEmpty()) {
        remark.headline = tr("Optimised: values of the latest pass");
    }
    if (notes.isBlurred) {
        remark.details << tr("a line shows the value of its latest pass, which in an inlined function can be "
                             "of an earlier call");
        remark.details << tr("the code is optimised, so iterations and some values are missing; a "
                             "debug build gives them all");
    }
    co_return Unit{};
}

Task<> RunAnnotator::read(Part part) {
    if (part <= Part::Call && !m_hasCall && showsFrame()) {
        co_await readCall(part == Part::Recent);
    } else if (part == Part::Counts && m_counts->isChecked()) {
        co_await readCounts();
    } else if (part == Part::GoodRun && m_hasCall && m_reader->hasGoodRun()) {
        CallNotes notes = co_await m_reader->compareCall();
        const CallQuestion question = callQuestion(false);
        co_await addValuesOfStop(m_session, question, notes);
        m_editor->overlay().setNotes(notes);
        m_remarks[part] = {tr("Compared with the good run"),
                           {tr("a value that differs in the good run is followed by the good one")}};
    }
    co_return Unit{};
}

Task<> RunAnnotator::readCounts() {
    const LineCounter counter{.session = m_session,
                              .reader = m_reader.get(),
                              .path = m_editor->debugPath(),
                              .source = m_editor->text(),
                              .shown = m_look->rank()};
    LineCounts counts = co_await counter.run();
    m_remarks[Part::Counts] = {tr("Note on the counts"), counts.visits.doubts};
    if (counts.isPartial) {
        m_remarks[Part::Counts].headline =
            tr("Counts of the saved time of rank %1").arg(rankText(counts.rank));
    }
    m_editor->overlay().setCounts(std::move(counts));
    co_return Unit{};
}

void RunAnnotator::finish(Part part, const Status& status) {
    m_budget.stop();
    m_due.start();
    if (status || status.error().code != ErrorCode::Cancelled) {
        m_missing.erase(part);
        if (!status && part == Part::Recent) {
            m_missing.erase(Part::Call);
        }
        if (!status) {
            const QStringList headlines{tr("No values"), tr("Only the latest values"), tr("No counts"),
                                        tr("No values of the good run")};
            m_remarks[part] = {headlines.at(int(part)), {status.error().text}};
        }
    }
    showRemarks();
}

void RunAnnotator::showRemarks() {
    QStringList headlines;
    QStringList details;
    if (m_editor && m_editor->overlay().showsEarlierIteration()) {
        headlines << tr("Earlier iteration; Variables show the stop");
        details << tr("click a value to take the rank to its assignment");
    }
    for (const auto& [part, remark] : m_remarks) {
        if (!remark.details.isEmpty()) {
            headlines << remark.headline;
            details << remark.details;
        }
    }
    m_status->setText(m_budget.isActive() || m_search.active() ? tr("Replaying…") : headlines.join(u" · "));
    m_status->setToolTip(
        details.isEmpty() ? QString() : Qt::convertFromPlainText(details.join(u'\n'), Qt::WhiteSpaceNormal));
}

void RunAnnotator::chooseIteration(int line, quint64 iteration) {
    m_iterations[line] = iteration;
    if (m_hasCall) {
        m_missing.insert({Part::Call, Part::GoodRun});
    } else if (!m_missing.contains(Part::Call)) {
        m_missing.insert(Part::Recent);
    }
    m_remarks.erase(Part::GoodRun);
    m_hasCall = false;
    interrupt();
}

void RunAnnotator::goToPlace(const seek::WantedPlace& place, const QString& followed) {
    if (!canRead() || !showsFrame()) {
        return;
    }
    m_search.cancel();
    interrupt();
    CallQuestion question = callQuestion(!m_hasCall);
    question.wanted = place;
    m_search.start(
        m_reader->readCall(question), [this, followed, rank = question.rank](const Result<CallNotes>& notes) {
            // A move restarts the reading, which must not happen within this task.
            QTimer::singleShot(0, this, [this, followed, rank, notes] {
                interrupt();
                Status begun = Unit{};
                if (!notes) {
                    begun = notes.error();
                } else if (!notes.value().place) {
                    begun = failure(tr("the line has not run in the shown iteration"));
                } else if (notes.value().place->line == 0) {
                    emit m_look->viewWanted(u"origin"_s, followed);
                } else {
                    begun = m_session.searches().goToSpot(rank, *notes.value().place);
                    m_followed = begun ? followed : QString();
                }
                if (!begun && begun.error().code != ErrorCode::Cancelled) {
                    m_session.notices().say(Severity::Warning,
                                            tr("The rank cannot go there: %1.").arg(begun.error().text));
                }
            });
        });
    showRemarks();
}

void RunAnnotator::openCount(int line, bool hasRun) {
    const QString place = m_editor->debugPath() + u':' + QString::number(line);
    if (hasRun) {
        emit m_look->viewWanted(u"visits"_s, place);
        return;
    }
    m_whyLine = m_whyLine == line ? 0 : line;
    m_editor->setRemark(m_whyLine, tr("Replaying…"));
    if (m_whyLine != 0) {
        m_commands->start(u"why"_s, {place, u"rank"_s, QString::number(m_look->rank().value())});
    }
}

} // namespace stopline::app
