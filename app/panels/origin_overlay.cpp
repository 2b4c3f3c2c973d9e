#include "app/panels/origin_overlay.h"

#include "viewer/widget/diagram_widget.h"

namespace stopline::app {

using namespace replay;

void showOriginOn(viewer::DiagramWidget* diagram, Uses<NoticeApi, OriginApi> session) {
    QObject::connect(session.events(), &SessionEvents::originChanged, diagram, [diagram, session] {
        std::vector<viewer::ChainLink> drawn;
        for (const OriginLink& link : session.origin().chain().links) {
            if (link.target) { // only the last link can lack a place
                drawn.push_back({link.rank, link.event,
                                 QStringLiteral("%1: %2").arg(lineText(link.location), link.value)});
            }
        }
        for (std::size_t i = 1; i + 1 < drawn.size(); ++i) {
            if (qsizetype(i) != session.origin().current()) { // more labels would hide the messages
                drawn[i].label.clear();
            }
        }
        diagram->setChain(std::move(drawn));
        diagram->setCurrentLink(session.origin().current());
    });
    QObject::connect(diagram, &viewer::DiagramWidget::chainLinkActivated, diagram, [session](int index) {
        if (const Status begun = session.origin().visit(index); !begun) {
            session.notices().say(Severity::Warning, QObject::tr("Origin: %1.").arg(begun.error().text));
        }
    });
}

} // namespace stopline::app
