#include "app/panels/diagram/origin_overlay.h"

#include "app/script/diagram_marks.h"
#include "app/widgets/short_numbers.h"
#include "app/widgets/short_places.h"
#include "replay/analyses/explain/explainer.h"
#include "replay/debugger/session/api/saving_api.h"
#include "viewer/widget/diagram_widget.h"

#include <vector>

namespace stopline::app {

using namespace Qt::StringLiterals;
using namespace replay;

namespace {

class DiagramBadges : public QObject {
  public:
    DiagramBadges(viewer::DiagramWidget* diagram, BadgeAccess session, Look* look)
        : QObject(diagram), m_diagram(diagram), m_session(session) {
        connect(session.events(), &SessionEvents::originChanged, this, [this] {
            m_showsSteps = false;
            draw();
            m_diagram->setCurrentLink(m_session.origin().current());
        });
        connect(&session.explainer(), &Explainer::changed, this, [this] {
            m_showsSteps = true;
            draw();
        });
        connect(session.events(), &SessionEvents::timelineReplaced, this, &DiagramBadges::draw);
        connect(session.events(), &SessionEvents::historyChanged, this, [this] {
            if (m_bookmarks != m_session.saving().bookmarks().size()) {
                draw();
            }
        });
        connect(diagram, &viewer::DiagramWidget::chainLinkActivated, this, [this, look](int index) {
            const QStringList command = m_commands.at(index);
            emit look->commandWanted(command.first(), command.mid(1));
        });
    }

  private:
    void addSteps(const QVector<explain::Step>& steps) {
        for (qsizetype number = steps.size(); number > 0; --number) {
            if (const explain::Step& step = steps[number - 1]; step.isReachable()) {
                m_links.push_back({step.rank, step.event,
                                   number == 1 ? withShortFile(lineText(step.location)) : QString(),
                                   QString::number(number), step.role == explain::Step::Role::Input});
                m_commands << QStringList{u"goto-step"_s, QString::number(number)};
            }
        }
    }

    void addSaved(const std::vector<UserBookmark>& places, bool isChain) {
        for (const UserBookmark& one : places) {
            const EventIndex event = one.targets.at(std::size_t(one.shown.value())).place.event;
            m_links.push_back(
                {one.shown, event, isChain ? QString() : one.name, isChain ? QString() : u"★"_s, !isChain});
            m_commands << QStringList{u"goto-bookmark"_s, one.name};
        }
    }

    void draw() {
        m_links.clear();
        m_commands.clear();
        if (const explain::Explanation* result = m_session.explainer().explanation();
            m_showsSteps && result != nullptr) {
            addSteps(result->verdicts.empty() ? QVector<explain::Step>() : result->verdicts.front().steps);
        } else {
            m_links = diagramChain(m_session);
            for (viewer::ChainLink& link : m_links) {
                link.label = withShortFile(withShortNumbers(link.label));
                m_commands << QStringList{u"visit"_s, QString::number(m_commands.size() + 1)};
            }
        }
        if (m_links.empty()) {
            addSaved(m_session.saving().savedChain(), true);
        }
        addSaved(m_session.saving().bookmarks(), false);
        m_bookmarks = m_session.saving().bookmarks().size();
        m_diagram->setChain(m_links);
    }

    viewer::DiagramWidget* m_diagram;
    BadgeAccess m_session;
    std::vector<viewer::ChainLink> m_links;
    QList<QStringList> m_commands; ///< that lead to them
    std::size_t m_bookmarks = 0;
    bool m_showsSteps = false;
};

} // namespace

void showOriginOn(viewer::DiagramWidget* diagram, BadgeAccess session, Look* look) {
    new DiagramBadges(diagram, session, look);
}

} // namespace stopline::app
