#include "app/views/explanation_dock.h"

#include "app/widgets/look.h"
#include "replay/explanation/presentation.h"
#include "replay/session/api/explain_api.h"

#include <QBoxLayout>
#include <QLabel>
#include <QLineEdit>
#include <QTextBrowser>

namespace stopline::app {

using namespace Qt::StringLiterals;
using namespace replay;

ExplanationDock::ExplanationDock(Access session, Look* look, QWidget* parent)
    : QDockWidget(tr("Explanation"), parent) {
    setObjectName(u"explanation"_s);
    auto* number = new QLineEdit(this);
    number->setPlaceholderText(tr("Optional: a wrong number in the output, or the text before it"));
    auto* button = new QPushButton(tr("Explain"), this);
    auto* view = new QTextBrowser(this);
    view->setOpenLinks(false);
    view->document()->setDefaultStyleSheet(u"p { margin: 4px 0 }"_s);
    auto* row = new QHBoxLayout;
    row->addWidget(number, 1);
    row->addWidget(button);
    setWidget(new QWidget(this));
    auto* layout = new QVBoxLayout(widget());
    layout->setContentsMargins({});
    layout->addLayout(row);
    layout->addWidget(view, 1);
    auto* progress = new QLabel(this);
    progress->setTextFormat(Qt::PlainText);
    progress->setWordWrap(true);
    progress->hide();
    layout->addWidget(progress);

    connect(number, &QLineEdit::returnPressed, button, &QPushButton::click);
    connect(button, &QPushButton::clicked, this, [session, look, number] {
        if (session.explainer().explaining()) {
            session.control().cancel();
        } else {
            emit look->commandWanted(u"explain"_s, number->text().isEmpty()
                                                       ? QStringList()
                                                       : QStringList{u"number"_s, number->text()});
        }
    });
    connect(session.events(), &SessionEvents::operationChanged, this,
            [session, progress] { progress->setText(session.control().operation()); });
    connect(session.events(), &SessionEvents::explanationChanged, this,
            [this, session, view, button, progress] {
                const explain::Explanation* result = session.explainer().explanation();
                button->setText(session.explainer().explaining() ? tr("Cancel") : tr("Explain"));
                progress->setVisible(session.explainer().explaining());
                const explain::Explanation* facts = session.explainer().facts();
                view->setHtml(result != nullptr  ? richText(*result)
                              : facts != nullptr ? richText(*facts, explain::Part::Facts)
                                                 : QString());
                if (result != nullptr || session.explainer().explaining()) {
                    show();
                    raise();
                }
            });
    connect(view, &QTextBrowser::anchorClicked, this, [session, look](const QUrl& link) {
        const explain::Step step = session.explainer().explanation()->steps().at(link.fragment().toInt() - 1);
        if (step.isReachable()) {
            emit look->commandWanted(u"goto-step"_s, {link.fragment()});
        } else if (step.location.known()) {
            emit look->callSourceWanted(step.location);
        }
    });
}

QPushButton* newExplainButton(Look* look, QWidget* parent) {
    auto* button = new QPushButton(QObject::tr("Explain"), parent);
    button->setObjectName(u"explainButton"_s);
    button->setToolTip(QObject::tr("Search the past for the cause, and test it in a replay"));
    QObject::connect(button, &QPushButton::clicked, look, [look] { emit look->commandWanted(u"explain"_s); });
    return button;
}

} // namespace stopline::app
