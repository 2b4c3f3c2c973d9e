#include "app/views/memory_banner.h"

#include "app/views/explanation_dock.h"
#include "app/widgets/look.h"
#include "replay/findings/memory/memory_findings.h"
#include "replay/session/api/memory_api.h"

#include <QHBoxLayout>
#include <QLabel>
#include <QPushButton>

namespace stopline::app {

using namespace Qt::StringLiterals;
using namespace replay;

namespace {

/// A finding of a debug build ends the offer of a search, but the job's own program still stands at its
/// crash.
std::optional<Finding> crashOnShow(MemoryBanner::Access session) {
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

MemoryBanner::MemoryBanner(Access session, Look* look, QWidget* parent)
    : Banner(QColor::fromRgb(0xd55e00), parent) {
    setObjectName(u"memoryBanner"_s);
    auto* text = new QLabel(this);
    text->setTextFormat(Qt::PlainText);
    text->setWordWrap(true);
    auto* search = new QPushButton(tr("Check memory"), this);
    auto* origin = new QPushButton(tr("Where did the address come from?"), this);
    auto* row = new QHBoxLayout(this);
    row->setContentsMargins(12, 3, 4, 3);
    row->addWidget(text, 1);
    row->addWidget(newExplainButton(look, this));
    row->addWidget(origin);
    row->addWidget(search);
    hide();

    connect(session.events(), &SessionEvents::findingsChanged, this, [this, session, text, origin, search] {
        const std::vector<Finding>& all = session.findings().findings();
        const auto failed = std::ranges::find_if(all, [](const Finding& one) {
            return one.kind == FindingKind::Exception || one.kind == FindingKind::MissingFinalize ||
                   one.kind == FindingKind::MpiError || one.kind == FindingKind::Abort ||
                   one.kind == FindingKind::ExitCode ||
                   (one.kind == FindingKind::Crash && one.text.contains(u"SIGFPE"));
        });
        const std::optional<Finding> crash = crashOnShow(session);
        const bool offered = session.memory().offer() != nullptr;
        text->setText(!crash    ? (failed != all.end() ? failed->text : QString())
                      : offered ? tr("%1 An earlier memory error may be the cause.").arg(crash->text)
                                : tr("%1 The findings name a memory error.").arg(crash->text));
        origin->setVisible(crash && (crash->text.contains(u"SIGSEGV") || crash->text.contains(u"SIGBUS")));
        search->setVisible(offered);
        setMinor(crash && !offered);
        setVisible(!text->text().isEmpty());
    });
    connect(origin, &QPushButton::clicked, look, [session, look] {
        const std::optional<Finding> crash = crashOnShow(session);
        const RankId rank = !crash || crash->ranks.contains(look->rank())
                                ? look->rank()
                                : crash->ranks.value(0, look->rank());
        emit look->viewWanted(u"origin"_s, {});
        emit look->commandWanted(u"origin"_s, {u"rank"_s, QString::number(rank.value())});
    });
    connect(search, &QPushButton::clicked, look, [look] {
        emit look->viewWanted(u"findings"_s, {});
        emit look->commandWanted(u"check-memory"_s);
    });
}

} // namespace stopline::app
