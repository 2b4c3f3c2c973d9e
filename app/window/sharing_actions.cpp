#include "app/window/sharing_actions.h"

#include "app/panels/status/message_bar.h"
#include "app/verbs/share/shared_text.h"
#include "app/widgets/actions.h"
#include "app/widgets/command_launcher.h"
#include "app/widgets/discard_guard.h"
#include "replay/analyses/explain/explainer.h"
#include "replay/analyses/session/api/finding_api.h"
#include "replay/debugger/session/api/saving_api.h"
#include "replay/model/describe/words.h"

#include <QAction>
#include <QClipboard>
#include <QDialogButtonBox>
#include <QFileDialog>
#include <QFormLayout>
#include <QGuiApplication>
#include <QLineEdit>
#include <QMenu>
#include <QPushButton>
#include <QStatusBar>

namespace stopline::app {

using namespace Qt::StringLiterals;
using namespace replay;

SharingActions::SharingActions(Access session, CommandLauncher* commands, QMenu* menu, QMainWindow* window,
                               QAction* before)
    : QObject(window), m_session(session), m_commands(commands), m_window(window),
      m_bookmarks(new QMenu(tr("&Bookmarks"), window)),
      m_addBookmark(add(
          u"addBookmark"_s, tr("&Add bookmark…"), tr("Name the present places of all ranks, with a note"),
          [this] { return m_session.saving().whyNoBookmark(); }, [this] { askForBookmark(); })) {
    const QString text = tr("Text (*.txt)");
    const QString page = tr("Web page (*.html)");
    const auto whyNoFindings = [this] {
        return m_session.findings().findings().empty() ? tr("there are no findings") : QString();
    };
    const auto whyNoChain = [this] {
        return m_session.origin().chain().links.isEmpty() ? tr("there is no origin chain") : QString();
    };
    QAction* save = add(
        u"saveRun"_s, tr("Sa&ve run…"),
        tr("Write the run as a recording, with its output, bookmarks and program"),
        [this] { return m_session.saving().whyNotSave(); },
        [this] {
            askForFile(tr("Save run"), {u"save"_s}, {tr("Recordings (*.stopline)")}, u"saved.stopline"_s);
        });
    auto* share = new QMenu(tr("S&hare"), window);
    share->addActions(
        {add(u"copyFindings"_s, tr("Copy &findings"), tr("Put the findings on the clipboard as text"),
             whyNoFindings, [this] { copy(findingsAsText(m_session)); }),
         add(u"exportFindings"_s, tr("&Export findings…"),
             tr("Write the findings as a page, as text or as SARIF"), whyNoFindings,
             [this, text, page] {
                 askForFile(tr("Export findings"), {u"export"_s, u"findings"_s},
                            {page, text, tr("SARIF (*.sarif)")}, u"findings.html"_s);
             }),
         add(u"copyChain"_s, tr("Copy &chain"), tr("Put the origin chain on the clipboard as text"),
             whyNoChain, [this] { copy(chainAsText(m_session)); }),
         add(u"exportChain"_s, tr("E&xport chain…"), tr("Write the origin chain as a page or as text"),
             whyNoChain, [this, text, page] {
                 askForFile(tr("Export chain"), {u"export"_s, u"chain"_s}, {page, text}, u"chain.html"_s);
             })});
    share->addAction(add(
        u"exportExplanation"_s, tr("Export ex&planation…"), tr("Write the explanation as a page or as text"),
        [this] {
            return m_session.explainer().explanation() == nullptr ? tr("there is no explanation") : QString();
        },
        [this, text, page] {
            askForFile(tr("Export explanation"), {u"export"_s, u"explanation"_s}, {page, text},
                       u"explanation.html"_s);
        }));
    connect(commands->guard(), &DiscardGuard::saveWanted, save, &QAction::trigger);
    menu->insertActions(before, {save, m_bookmarks->menuAction(), share->menuAction()});
    menu->insertSeparator(before);
    connect(menu, &QMenu::aboutToShow, this, &SharingActions::update);
    share->setToolTipsVisible(true);
    m_bookmarks->setToolTipsVisible(true);
    m_bookmarks->addAction(m_addBookmark);
    connect(m_bookmarks, &QMenu::aboutToShow, this, &SharingActions::fillBookmarks);
    for (const auto changed : {&SessionEvents::verbsChanged, &SessionEvents::stopped,
                               &SessionEvents::findingsChanged, &SessionEvents::originChanged}) {
        connect(m_session.events(), changed, this, &SharingActions::update);
    }
    connect(commands, &CommandLauncher::replied, this, &SharingActions::onReply);
    update();
}

QAction* SharingActions::add(const QString& name, const QString& text, const QString& help,
                             const std::function<QString()>& whyNot, const std::function<void()>& act) {
    auto* action = new QAction(text, this);
    action->setObjectName(name);
    action->setStatusTip(help);
    connect(action, &QAction::triggered, this, act);
    m_entries.push_back({action, whyNot});
    return action;
}

void SharingActions::update() {
    for (const Entry& entry : m_entries) {
        const QString why = entry.whyNot();
        entry.action->setEnabled(why.isEmpty());
        entry.action->setToolTip(why.isEmpty() ? entry.action->statusTip() : tr("Not now: %1").arg(why));
    }
}

void SharingActions::fillBookmarks() {
    m_bookmarks->clear();
    m_bookmarks->addAction(m_addBookmark);
    m_bookmarks->addSeparator();
    for (const UserBookmark& one : m_session.saving().bookmarks()) {
        QAction* action = m_bookmarks->addAction(u"%1\t%2"_s.arg(one.name, one.where).replace(u'&', u"&&"_s));
        action->setStatusTip(one.note);
        action->setToolTip(u"<p>%1</p>"_s.arg((one.note.isEmpty() ? one.name : one.note).toHtmlEscaped()));
        connect(action, &QAction::triggered, this,
                [this, name = one.name] { m_commands->start(u"goto-bookmark"_s, {name}); });
    }
}

void SharingActions::askForBookmark() {
    auto* dialog = new QDialog(m_window);
    dialog->setAttribute(Qt::WA_DeleteOnClose);
    dialog->setWindowTitle(tr("Add bookmark"));
    auto* form = new QFormLayout(dialog);
    auto* name = new QLineEdit(tr("mark%1").arg(m_session.saving().bookmarks().size() + 1), dialog);
    auto* note = new QLineEdit(dialog);
    note->setMinimumWidth(note->fontMetrics().averageCharWidth() * 50);
    name->selectAll();
    auto* buttons = new QDialogButtonBox(QDialogButtonBox::Ok | QDialogButtonBox::Cancel, dialog);
    form->addRow(tr("&Name:"), name);
    form->addRow(tr("No&te:"), note);
    form->addRow(buttons);
    connect(name, &QLineEdit::textChanged, buttons, [buttons](const QString& text) {
        buttons->button(QDialogButtonBox::Ok)->setEnabled(!text.trimmed().isEmpty());
    });
    connect(buttons, &QDialogButtonBox::accepted, dialog, &QDialog::accept);
    connect(buttons, &QDialogButtonBox::rejected, dialog, &QDialog::reject);
    connect(dialog, &QDialog::accepted, this, [this, name, note] {
        start({u"bookmark"_s, name->text().simplified(), note->text()});
    });
    dialog->open();
}

void SharingActions::askForFile(const QString& title, const QStringList& command, const QStringList& filters,
                                const QString& suggestion) {
    auto* dialog = new QFileDialog(m_window, title);
    dialog->setAttribute(Qt::WA_DeleteOnClose);
    dialog->setAcceptMode(QFileDialog::AcceptSave);
    dialog->setNameFilters(filters);
    dialog->setDefaultSuffix(QFileInfo(suggestion).suffix());
    dialog->selectFile(suggestion);
    connect(dialog, &QFileDialog::filterSelected, dialog, [dialog](const QString& filter) {
        dialog->setDefaultSuffix(filter.section(u'.', -1).chopped(1));
    });
    connect(
        dialog, &QFileDialog::fileSelected, this,
        [this, command](const QString& file) { start(command + QStringList(file)); }, Qt::QueuedConnection);
    dialog->open();
}

void SharingActions::start(const QStringList& command) {
    m_started = command.first();
    m_starting = true;
    m_commands->start(command.first(), command.mid(1));
    m_starting = false;
    update();
}

void SharingActions::copy(const QString& text) {
    QGuiApplication::clipboard()->setText(text);
    m_window->statusBar()->showMessage(tr("Copied to the clipboard."));
}

void SharingActions::onReply(const QString& verb, const Reply& reply) {
    if (verb != m_started) {
        return;
    }
    if (!reply.error) {
        m_window->statusBar()->showMessage(reply.text.join(u' '));
    } else if (!m_starting) { // the launcher reports a refusal itself
        m_session.notices().say(Severity::Warning, reply.error->text + u'.');
    }
    QMetaObject::invokeMethod(this, &SharingActions::update, Qt::QueuedConnection);
}

QWidget* newBookmarkBanner(SharingActions::Access session, const Actions* actions, QWidget* parent) {
    auto* banner = new MessageBar(parent);
    banner->setObjectName(u"bookmarkBanner"_s);
    QObject::connect(actions, &Actions::commandGiven, banner, &MessageBar::clear);
    QObject::connect(session.events(), &SessionEvents::timelineReplaced, banner, &MessageBar::clear);
    QObject::connect(session.events(), &SessionEvents::message, banner,
                     [session, banner](Severity /*severity*/, const QString& /*text*/, const QString& note) {
                         const auto& all = session.saving().bookmarks();
                         if (!note.isEmpty() && !all.empty() && printable(all.back().note) == note) {
                             banner->offer(
                                 QObject::tr("Bookmark %1: %2").arg(printable(all.back().name), note), {},
                                 nullptr);
                         }
                     });
    return banner;
}

} // namespace stopline::app
