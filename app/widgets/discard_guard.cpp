#include "app/widgets/discard_guard.h"

#include "app/script/good_run.h"
#include "app/widgets/question_box.h"
#include "replay/debugger/session/api/saving_api.h"

#include <QAction>
#include <QCheckBox>
#include <QFileInfo>
#include <QMessageBox>
#include <QPushButton>
#include <QSettings>

namespace stopline::app {

using namespace Qt::StringLiterals;
using namespace replay;

namespace {
constexpr auto kAskBeforeDiscardingKey = "window/askBeforeDiscarding"_L1;
} // namespace

DiscardGuard::DiscardGuard(UsesAll session, QWidget* window)
    : QObject(window), m_session(session), m_window(window),
      m_toggle(new QAction(tr("&Ask before discarding the past"), this)) {
    m_toggle->setObjectName(u"askBeforeDiscarding"_s);
    m_toggle->setStatusTip(tr("Ask before an action ends the job, or discards its checkpoints or history"));
    m_toggle->setCheckable(true);
    m_toggle->setChecked(QSettings().value(kAskBeforeDiscardingKey, true).toBool());
    connect(m_toggle, &QAction::toggled, this,
            [](bool asks) { QSettings().setValue(kAskBeforeDiscardingKey, asks); });
}

bool DiscardGuard::hasUnsavedHistory() const {
    const Timeline& timeline = m_session.recording().timeline();
    for (int rank = 0; rank < timeline.rankCount(); ++rank) {
        if (timeline.callCount(RankId(rank)) != 0) {
            return m_session.recording().openedRecording().isEmpty();
        }
    }
    return false;
}

/// True if Undo leads to another execution, or to the time before the launch.
bool DiscardGuard::undoLeavesJob() const {
    const std::optional<HistoryEntry> last = m_session.history().nextUndo();
    if (!last) {
        return false;
    }
    const bool launched = last->verb == Verb::Run || last->verb == Verb::Replay;
    const auto isStart = [](const Place& place) { return place.event.value() == 0; };
    return !m_session.travel().undoTarget() || (launched && std::ranges::all_of(last->before, isStart));
}

std::optional<Question> DiscardGuard::questionFor(const QString& verb) const {
    if (!m_attended || m_session.ranks().isExternal()) {
        return std::nullopt;
    }
    if (const QFileInfo good(verb == u"keep-good" ? goodRunPath(m_session.job().launch()) : QString());
        good.exists()) {
        const QString flaw = whyRunIsNotGood(m_session);
        const QString effect =
            tr("This run replaces the good run from %1.").arg(good.lastModified().toString(u"d MMMM, HH:mm"));
        if (m_toggle->isChecked() || !flaw.isEmpty()) {
            return Question{tr("Replace the good run?"), (flaw + u"\n\n"_s + effect).trimmed(),
                            tr("&Replace")};
        }
    }
    if (!m_toggle->isChecked()) {
        return std::nullopt;
    }
    const bool retired = m_session.ranks().retired();
    const bool lives = m_session.ranks().jobExists() && !retired;
    if ((!lives || m_session.ranks().alone()) && m_session.saving().isSaved()) {
        return std::nullopt;
    }
    const QString title = tr("Discard the past?");
    const QString effect = lives ? tr("ends the job and discards") : tr("discards");

    const auto losesHistory = [&](const QString& subject, const QString& label) -> std::optional<Question> {
        if (!lives && !retired && !hasUnsavedHistory()) {
            return std::nullopt;
        }
        const QString text = tr("%1 %2 the history of this run. You cannot go back into it afterwards.");
        return Question{
            title, (lives ? QString() : tr("The program has ended. ")) + text.arg(subject, effect), label};
    };
    const auto losesCheckpoints = [&](const QString& subject, const QString& label) {
        const QString text =
            tr("%1 %2 the checkpoints of this run. Going back into it then needs a re-execution.");
        return Question{title, text.arg(subject, effect), label};
    };
    if (verb == u"run") {
        return losesHistory(tr("A new run"), tr("&Run Again"));
    }
    if (verb == u"restart") {
        return losesHistory(tr("A restart"), tr("&Restart"));
    }
    if (verb == u"open") {
        return losesHistory(tr("Opening a recording"), tr("&Open"));
    }
    if (verb == u"attach") {
        return losesHistory(tr("Opening another job"), tr("&Open"));
    }
    if (verb == u"quit") {
        return losesHistory(tr("Closing the window"), tr("&Quit"));
    }
    if (verb == u"kill" && (lives || retired)) {
        return losesCheckpoints(tr("This"), lives ? tr("&Kill") : tr("&Discard"));
    }
    // The session itself asks before one of these ends a live job.
    if (retired && (verb == u"replay" || verb == u"take" || verb == u"execution")) {
        return losesCheckpoints(verb == u"replay" ? tr("A replay") : tr("Changing to another execution"),
                                tr("&Discard"));
    }
    if (retired && verb == u"undo" && undoLeavesJob()) {
        return losesCheckpoints(tr("Undoing the launch"), tr("&Undo"));
    }
    return std::nullopt;
}

void DiscardGuard::confirm(const QString& verb, const Proceed& proceed) {
    const std::optional<Question> question = questionFor(verb);
    if (!question) {
        proceed();
        return;
    }
    if (m_dialog) {
        return;
    }
    auto* never = new QCheckBox(tr("Do &not ask again (see the Session menu)"));
    never->setChecked(!m_toggle->isChecked());
    const auto answer = [this, never, proceed](bool yes) {
        m_dialog.clear();
        if (yes) { // after Cancel, a ticked box could mean "never do this"
            m_toggle->setChecked(!never->isChecked());
            proceed();
        }
    };
    QMessageBox* box = newQuestionBox(*question, answer, m_window);
    box->setCheckBox(never);
    if (verb != u"keep-good" && m_session.saving().whyNotSave().isEmpty()) {
        connect(box->addButton(tr("&Save run…"), QMessageBox::ActionRole), &QPushButton::clicked, this,
                &DiscardGuard::saveWanted, Qt::QueuedConnection);
    }
    m_dialog = box;
    box->open();
}

} // namespace stopline::app
