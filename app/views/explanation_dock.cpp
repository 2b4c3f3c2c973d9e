#include "app/views/explanation_dock.h"

#include "app/views/growth_picture.h"
#include "app/widgets/advice.h"
#include "app/widgets/look.h"
#include "app/widgets/search_control.h"
#include "app/widgets/short_numbers.h"
#include "replay/analyses/explain/answer/presentation.h"
#include "replay/analyses/explain/explainer.h"
#include "replay/analyses/explain/results/printed_numbers.h"
#include "replay/analyses/session/api/comparison_api.h"
#include "replay/analyses/session/api/finding_api.h"
#include "replay/debugger/session/api/saving_api.h"
#include "replay/model/describe/words.h"

#include <QBoxLayout>
#include <QColor>
#include <QEvent>
#include <QFrame>
#include <QLineEdit>
#include <QPalette>
#include <QTextBrowser>
#include <QTextCursor>
#include <QTextDocument>
#include <QTextEdit>
#include <QVBoxLayout>

#include <QSet>
#include <algorithm>
#include <span>
#include <utility>

namespace stopline::app {

using namespace Qt::StringLiterals;
using namespace replay;

namespace {

/// Drops the listings among the facts if they would push the cause out of sight. Returns their number.
std::size_t foldFacts(explain::Explanation& result) {
    constexpr qsizetype kMostLines = 8;
    if (result.verdicts.empty() || textLines(result, explain::Part::Facts).size() <= kMostLines) {
        return 0;
    }
    return std::erase_if(
        result.facts, [](const explain::Fact& one) { return !one.frames.isEmpty() || !one.lines.isEmpty(); });
}

/// Two numbers that differ only in later digits keep them all.
QString withDistinctShortNumbers(const QString& text) {
    const auto distinct = [](const QString& sentence) {
        QSet<double> values;
        for (const explain::PrintedNumber& one : explain::numbersIn(sentence)) {
            values << one.text.toDouble();
        }
        return values.size();
    };
    const QString brief = withShortNumbers(text);
    return distinct(brief) == distinct(text) ? brief : text;
}

const explain::GrowthPlot* plotIn(const explain::Explanation* result) {
    for (std::size_t i = 0; result != nullptr && i < result->verdicts.size(); ++i) {
        if (result->verdicts[i].plot) {
            return result->verdicts[i].plot.get();
        }
    }
    return nullptr;
}

/// A step's tooltip has all digits, and the Stack panel its callers.
QString briefText(explain::Explanation result, bool showsAllFacts) {
    for (explain::Verdict& verdict : result.verdicts) {
        for (QString* text : {&verdict.claim, &verdict.experiment, &verdict.evidence}) {
            *text = withDistinctShortNumbers(*text);
        }
        for (explain::Step& step : verdict.steps) {
            step.text = withShortNumbers(step.text);
            step.callers.reset();
        }
    }
    const std::size_t folded = showsAllFacts ? 0 : foldFacts(result);
    const QString link =
        QObject::tr("<p><a href='facts:all'>Show the facts with output and stacks (%1)</a></p>").arg(folded);
    return richText(result).insert(richText(result, explain::Part::Facts).size(),
                                   folded > 0 ? link : QString());
}

} // namespace

ExplanationDock::ExplanationDock(Access session, Look* look, QWidget* parent)
    : QDockWidget(tr("Summary"), parent), m_session(session), m_look(look) {
    setObjectName(u"explanation"_s);
    auto* number = new QLineEdit(this);
    number->setPlaceholderText(tr("To explain a wrong number in the output, type it or the text before it"));
    m_view->setOpenLinks(false);
    m_view->setFrameShape(QFrame::NoFrame);
    m_view->document()->setDocumentMargin(8);
    setWidget(new QWidget(this));
    auto* layout = new QVBoxLayout(widget());
    layout->setContentsMargins({});
    layout->setSpacing(0);
    layout->addWidget(m_view, 1);
    layout->addWidget(number);

    connect(number, &QLineEdit::returnPressed, this, [look, number] {
        emit look->commandWanted(u"explain"_s, number->text().isEmpty()
                                                   ? QStringList()
                                                   : QStringList{u"number"_s, number->text()});
    });
    connect(m_view, &QTextBrowser::highlighted, this, [this](const QUrl& link) {
        const explain::Explanation* result = m_session.explainer().explanation();
        m_view->setToolTip(
            result != nullptr && link.hasFragment()
                ? Qt::convertFromPlainText(result->steps().value(link.fragment().toInt() - 1).text)
                : QString());
    });
    connect(m_view, &QTextBrowser::anchorClicked, this, &ExplanationDock::follow);
    for (const auto signal :
         {&SessionEvents::findingsChanged, &SessionEvents::comparisonChanged, &SessionEvents::originChanged,
          &SessionEvents::timelineReplaced, &SessionEvents::verbsChanged}) {
        connect(session.events(), signal, this, &ExplanationDock::reload);
    }
    connect(&session.explainer(), &Explainer::changed, this, [this] {
        reload();
        if (m_session.explainer().explanation() != nullptr || m_session.explainer().explaining()) {
            emit m_look->viewWanted(objectName(), u""_s);
        }
    });
    reload();
}

void ExplanationDock::changeEvent(QEvent* event) {
    QDockWidget::changeEvent(event);
    if (event->type() == QEvent::PaletteChange) { // the colour of links is part of the document
        m_html.clear();
        reload();
    }
}

QString ExplanationDock::overview() const {
    constexpr std::size_t kMostFindings = 5;
    QString html;
    const auto add = [&html](const QString& label, const QString& text, const QString& page) {
        html +=
            tr("<p><b>%1:</b> %2 <a href='page:%3'>Details</a></p>").arg(label, text.toHtmlEscaped(), page);
    };
    const std::span findings(m_session.findings().findings());
    for (const Finding& one : findings.first(std::min(findings.size(), kMostFindings))) {
        add(tr("Finding"), one.text, u"findings"_s);
    }
    if (const compare::Report* report = m_session.comparison().report()) {
        add(tr("Good run"), report->totalsText(), u"comparison"_s);
    }
    if (const auto& links = m_session.origin().chain().links; !links.isEmpty()) {
        const bool isKnown = links.last().kind != seek::Link::Kind::Unknown;
        add(tr("Origin"),
            isKnown ? tr("The chain leads to %1.").arg(links.last().placeText())
                    : tr("The chain stops on rank %1, without an answer.").arg(rankText(links.last().rank)),
            u"origin"_s);
    } else if (const auto& saved = m_session.saving().savedChain(); !saved.empty()) {
        add(tr("Origin"), tr("The saved chain leads to %1.").arg(saved.back().where), u"origin"_s);
    }
    if (const QString why = noSeekerSentence(); !why.isEmpty()) {
        return html +
               tr("<p><a href='verb:explain'>Explain this run</a> lists its stacks and values.</p><p>%1</p>")
                   .arg(why.toHtmlEscaped());
    }
    const QString good = m_session.comparison().options().reference.isEmpty()
                             ? tr("<a href='verb:keep-good'>Keep a run that is good</a>")
                             : tr("<a href='verb:explain'><b>Compare with the good run</b></a>");
    return html +
           tr("<p><b>Ways to a cause</b></p>"
              "<p><a href='verb:explain'>Explain this run</a> if it hangs, crashes or prints a NaN.</p>"
              "<p>Right-click a variable to see where its value came from.</p>"
              "<p>Did it work before your edit? %1, or <a href='page:comparison'>choose a saved one</a>.</p>"
              "<p>Search the run for <a href='verb:check-memory'>memory errors</a> or <a "
              "href='verb:check-threads'>data races</a>.</p>")
               .arg(good);
}

void ExplanationDock::reload() {
    const Explainer& explainer = m_session.explainer();
    const explain::Explanation* result = explainer.explanation();
    m_showsAllFacts = m_showsAllFacts && !explainer.explaining();
    QString html;
    if (result != nullptr) {
        html = briefText(*result, m_showsAllFacts) + u"<hr>"_s;
        if (!result->hasSymptom() && !result->isUndecided && result->interruption.isEmpty() &&
            result->notes.isEmpty() && !m_session.comparison().options().reference.isEmpty()) {
            html.prepend(tr("<p><b>Same as the good run.</b></p>"));
        }
    } else if (explainer.facts() != nullptr) {
        html = richText(*explainer.facts(), explain::Part::Facts);
    }
    if (result != nullptr && result->kind == explain::Symptom::Unfinished && m_session.ranks().retired()) {
        html.prepend(tr("<p><i>The program has exited since this was found.</i></p>"));
    }
    html += explainer.explaining() ? tr("<p><i>Searching the past for the cause…</i></p>") : overview();
    if (std::exchange(m_html, html) == html) {
        return;
    }
    m_view->setExtraSelections({});
    m_view->document()->setDefaultStyleSheet(
        u"p { margin: 7px 0 } div { margin-top: 3px } i { color: %1 } a { text-decoration: none }"_s.arg(
            palette().color(QPalette::PlaceholderText).name()));
    if (const explain::GrowthPlot* plot = plotIn(result)) {
        m_view->document()->addResource(QTextDocument::ImageResource, QUrl(u"growth:plot"_s),
                                        growthPicture(*plot, *this));
    }
    m_view->setHtml(withAdviceLinks(html));
    if (result != nullptr && showsEdit()) {
        const QVector<explain::Step> steps = result->steps();
        markEdit(steps[0].source.simplified(), steps[1].source.simplified());
    }
}

bool ExplanationDock::showsEdit() const {
    const explain::Explanation* result = m_session.explainer().explanation();
    const QVector<explain::Step> steps = result != nullptr ? result->steps() : QVector<explain::Step>();
    return steps.size() > 1 && steps[1].role == explain::Step::Role::Input && !steps[1].isReachable() &&
           !m_session.comparison().options().reference.isEmpty();
}

void ExplanationDock::markEdit(const QString& bad, const QString& good) {
    const auto isInWord = [](QChar c) { return c.isLetterOrNumber() || c == u'_' || c == u'.'; };
    qsizetype head = std::ranges::mismatch(bad, good).in1 - bad.begin();
    qsizetype tail = std::mismatch(bad.rbegin(), bad.rend() - head, good.rbegin(), good.rend() - head).first -
                     bad.rbegin();
    while (head > 0 && isInWord(bad[head - 1])) {
        --head;
    }
    while (tail > 0 && isInWord(bad[bad.size() - tail])) {
        --tail;
    }
    QList<QTextEdit::ExtraSelection> marks;
    QTextCursor cursor(m_view->document());
    for (const auto& [text, tint] :
         {std::pair(bad, QColor(230, 80, 40, 100)), std::pair(good, QColor(0, 158, 115, 100))}) {
        cursor = m_view->document()->find(text.chopped(tail), cursor, QTextDocument::FindCaseSensitively);
        if (!cursor.isNull()) {
            QTextEdit::ExtraSelection mark{cursor, {}};
            mark.cursor.setPosition(cursor.selectionStart() + int(head));
            mark.cursor.setPosition(cursor.selectionEnd(), QTextCursor::KeepAnchor);
            mark.format.setBackground(tint);
            marks << mark;
        }
    }
    m_view->setExtraSelections(marks);
}

void ExplanationDock::follow(const QUrl& link) {
    if (link.scheme() == u"page") {
        emit m_look->viewWanted(link.path(), {});
    } else if (link.scheme() == u"growth") {
        emit growthWanted(*plotIn(m_session.explainer().explanation()));
    } else if (link.scheme() == u"facts") {
        m_showsAllFacts = true;
        reload();
    } else if (const auto advice = link.scheme() == u"advice" ? adviceNamed(link.path()) : std::nullopt) {
        takeAdvice(*advice, *m_look);
    } else if (link.scheme() == u"verb") {
        if (link.path().startsWith(u"check-")) {
            emit m_look->viewWanted(u"findings"_s, {});
        }
        emit m_look->commandWanted(link.path());
    } else {
        const int number = link.fragment() == u"2" && showsEdit() ? 1 : link.fragment().toInt();
        const explain::Step step = m_session.explainer().explanation()->steps().at(number - 1);
        if (step.location.known()) {
            emit m_look->callSourceWanted(step.location);
        }
        if (step.isReachable()) {
            emit m_look->commandWanted(u"goto-step"_s, {QString::number(number)});
        }
    }
}

QPushButton* newExplainButton(Look* look, QWidget* parent) {
    auto* button = new QPushButton(QObject::tr("Explain"), parent);
    button->setObjectName(u"explainButton"_s);
    button->setFocusPolicy(Qt::TabFocus); // its banner goes, and would pass the focus on
    button->setToolTip(QObject::tr("Search the past for the cause, and test it in a replay"));
    QObject::connect(button, &QPushButton::clicked, look, [look] { emit look->commandWanted(u"explain"_s); });
    return button;
}

} // namespace stopline::app
