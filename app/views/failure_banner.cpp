#include "app/views/failure_banner.h"

#include "app/views/explanation_dock.h"
#include "app/widgets/look.h"
#include "app/widgets/search_control.h"
#include "replay/analyses/checks/findings/memory/memory_findings.h"
#include "replay/analyses/explain/results/printed_numbers.h"
#include "replay/analyses/session/api/finding_api.h"
#include "replay/analyses/session/api/memory_api.h"
#include "replay/model/describe/words.h"

#include <QByteArrayList>
#include <QHBoxLayout>
#include <QLabel>
#include <QPushButton>

#include <algorithm>
#include <csignal>
#include <optional>
#include <utility>
#include <vector>

namespace stopline::app {

using namespace Qt::StringLiterals;
using namespace replay;

namespace {

/// A finding of a debug build ends the offer of a search, but the job's own program still stands at its
/// crash.
std::optional<Finding> crashOnShow(FailureBanner::Access session) {
    if (const Finding* offered = session.memory().offer()) {
        return *offered;
    }
    std::vector<Finding> crashes;
    std::ranges::copy_if(session.findings().findings(), std::back_inserter(crashes),
                         [](const Finding& one) { return one.kind == FindingKind::Crash; });
    const bool eligible = session.memory().ranks().empty() && !session.ranks().isExternal();
    const Finding* crash = eligible ? unexplainedCrash(crashes) : nullptr;
    return crash != nullptr ? std::optional(*crash) : std::nullopt;
}

} // namespace

FailureBanner::FailureBanner(Access session, Look* look, QWidget* parent)
    : Banner(QColor::fromRgb(0xd55e00), parent), m_session(session), m_look(look) {
    setObjectName(u"failureBanner"_s);
    m_text->setTextFormat(Qt::RichText);
    m_text->setWordWrap(true);
    auto* row = new QHBoxLayout(this);
    row->setContentsMargins(12, 2, 4, 2);
    row->addWidget(m_text, 1);
    row->addWidget(newExplainButton(look, this));
    hide();
    m_due.setSingleShot(true);
    connect(&m_due, &QTimer::timeout, this, &FailureBanner::refresh);
    connect(m_text, &QLabel::linkActivated, this, &FailureBanner::follow);
    connect(session.events(), &SessionEvents::findingsChanged, this, &FailureBanner::refresh);
    connect(session.events(), &SessionEvents::verbsChanged, &m_due, qOverload<>(&QTimer::start));
    connect(session.events(), &SessionEvents::outputAdded, this, &FailureBanner::scanOutput);
    connect(session.events(), &SessionEvents::outputCleared, this, [this] {
        m_unfinished.clear();
        m_nan.clear();
        m_announced = false;
        m_due.start();
    });
}

void FailureBanner::scanOutput(RankId rank, int stream, const QByteArray& bytes) {
    constexpr qsizetype kLongestLine = 4096;
    constexpr qsizetype kContext = 60;
    if (!m_nan.isEmpty()) {
        return;
    }
    QByteArray& rest = m_unfinished[{rank, stream}];
    QByteArrayList lines = (rest + bytes).split('\n');
    rest = lines.takeLast().right(kLongestLine);
    for (const QByteArray& line : std::as_const(lines)) {
        const QString text =
            line.toLower().contains("nan") ? QString::fromUtf8(line).simplified() : QString();
        for (const explain::PrintedNumber& number :
             text.isEmpty() ? QVector<explain::PrintedNumber>() : explain::numbersIn(text)) {
            if (number.text.contains(u"nan")) {
                m_nan = tr("%1 has printed a NaN: \"%2\"")
                            .arg(rank.value() < 0 ? tr("The job") : tr("Rank %1").arg(rankText(rank)),
                                 text.left(number.end).right(kContext));
                m_due.start();
                return;
            }
        }
    }
}

QString FailureBanner::failureText() const {
    const std::vector<Finding>& all = m_session.findings().findings();
    const auto failed = std::ranges::find_if(all, [](const Finding& one) {
        return one.kind == FindingKind::Exception || one.kind == FindingKind::MissingFinalize ||
               one.kind == FindingKind::MpiError || one.kind == FindingKind::Abort ||
               one.kind == FindingKind::ExitCode;
    });
    if (failed != all.end()) {
        return failed->text;
    }
    const auto crash = std::ranges::find(all, FindingKind::Crash, &Finding::kind);
    if (crash != all.end() && !m_session.ranks().isExternal()) {
        return crash->text;
    }
    for (int rank = 0; rank < m_session.ranks().rankCount() && !m_session.ranks().isExternal(); ++rank) {
        const RankBrief brief = m_session.ranks().brief(RankId(rank));
        if (brief.phase != RankPhase::Stopped || !isErrorStop(brief.why)) {
            continue;
        }
        const RankView view = m_session.ranks().rank(RankId(rank));
        if (!view.past && stoppedByFailure(view)) {
            const auto own = std::ranges::find_if(all, [&view](const Finding& one) {
                return one.level == FindingLevel::Error && one.ranks.contains(view.rank);
            });
            return own != all.end() && !own->sides.empty()
                       ? tr("%1 Rank %2 at %3: %4")
                             .arg(own->text, rankText(own->sides.front().ranks.value(0, view.rank)),
                                  own->sides.front().source.shortText(), own->sides.front().action)
                       : tr("Rank %1 has %2.").arg(rankText(view.rank), stateText(view));
        }
    }
    return {};
}

void FailureBanner::refresh() {
    const std::optional<Finding> crash = crashOnShow(m_session);
    const bool offered = m_session.memory().offer() != nullptr;
    const QString failure = crash ? crash->text : failureText();
    QString html = (failure.isEmpty() ? m_nan : failure).toHtmlEscaped();
    if (crash && !noSeekerSentence().isEmpty()) {
        html += u' ' + noSeekerSentence().toHtmlEscaped();
    } else if (crash) {
        html += offered ? tr(" <a href='memory'>Search for a memory error</a>.")
                        : tr(" The findings name a memory error.");
        if (crash->signal == SIGSEGV || crash->signal == SIGBUS) {
            html += tr(" <a href='origin'>Follow the address</a>.");
        }
    }
    m_text->setText(html);
    setMinor(crash && !offered && noSeekerSentence().isEmpty());
    setVisible(!html.isEmpty());
    if (!failure.isEmpty() && !std::exchange(m_announced, true)) {
        emit m_look->viewWanted(u"explanation"_s, u""_s);
    }
}

void FailureBanner::follow(const QString& link) {
    if (link == u"memory") {
        emit m_look->viewWanted(u"findings"_s, {});
        emit m_look->commandWanted(u"check-memory"_s);
        return;
    }
    const std::optional<Finding> crash = crashOnShow(m_session);
    const RankId shown = m_look->rank();
    const RankId rank = !crash || crash->ranks.contains(shown) ? shown : crash->ranks.value(0, shown);
    emit m_look->viewWanted(u"origin"_s, {});
    emit m_look->commandWanted(u"origin"_s, {u"rank"_s, QString::number(rank.value())});
}

} // namespace stopline::app
