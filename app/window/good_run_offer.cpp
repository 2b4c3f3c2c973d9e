#include "app/window/good_run_offer.h"

#include "app/script/good_run.h"
#include "app/widgets/command_launcher.h"
#include "replay/analyses/explain/explainer.h"
#include "replay/analyses/session/api/comparison_api.h"

#include <QAction>
#include <QFileInfo>

#include <utility>

namespace stopline::app {

using namespace Qt::StringLiterals;
using namespace replay;

GoodRunOffer::GoodRunOffer(Access session, Actions* actions, bool remembers, QWidget* parent)
    : MessageBar(parent), m_session(session), m_actions(actions), m_remembers(remembers) {
    setObjectName(u"goodRunOffer"_s);
    connect(actions->compareWithGood, &QAction::triggered, this, &GoodRunOffer::compare);
    connect(actions->commands(), &CommandLauncher::replied, this,
            [this](const QString& verb, const Reply& reply) {
                if (verb == u"keep-good" && !reply.error) {
                    m_launch = m_session.job().launches();
                    offer(tr("This is now the good run. Edit, rebuild and Restart to compare with it."), {},
                          nullptr);
                }
            });
    connect(session.events(), &SessionEvents::verbsChanged, this, &GoodRunOffer::offerIfDue,
            Qt::QueuedConnection);
    connect(session.events(), &SessionEvents::timelineReplaced, this, &MessageBar::clear);
    connect(&session.explainer(), &Explainer::changed, this, [this] {
        if (m_session.explainer().explaining()) {
            clear();
        }
    });
}

QString GoodRunOffer::goodRun() const {
    const QString& named = m_session.comparison().options().reference;
    const QString kept = goodRunPath(m_session.job().launch());
    return named.isEmpty() && m_remembers && QFileInfo::exists(kept) ? kept : named;
}

/// At the end of the run, be that an exit or a failure.
void GoodRunOffer::offerIfDue() {
    const RankApi& ranks = m_session.ranks();
    const bool hasEnded = ranks.retired() || stoppedByFailure(ranks.rank(ranks.shownRank()));
    if (!hasEnded || std::exchange(m_launch, m_session.job().launches()) == m_session.job().launches() ||
        goodRun().isEmpty()) {
        return;
    }
    // The banner of a failure has Explain, which uses a good run that is named.
    if (ranks.retired() || m_session.comparison().options().reference.isEmpty()) {
        offer(tr("The run has ended. You have a good run from %1.")
                  .arg(QFileInfo(goodRun()).lastModified().toString(u"d MMMM, HH:mm")),
              m_actions->compareWithGood->text(), [this] { compare(); });
    }
}

void GoodRunOffer::compare() {
    compare::Options options = m_session.comparison().options();
    options.reference = goodRun();
    if (options.reference.isEmpty()) {
        show(Severity::Warning, tr("There is no good run yet."),
             tr("Run a version that works, and choose Session > Keep as the good run."));
        return;
    }
    m_session.comparison().setOptions(options);
    m_actions->commands()->start(u"explain"_s);
}

} // namespace stopline::app
