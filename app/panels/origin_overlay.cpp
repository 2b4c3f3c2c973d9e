#include "app/panels/origin_overlay.h"

#include "replay/session/session_parts.h"
#include "viewer/widget/diagram_widget.h"

namespace stopline::app {

using namespace replay;

void showOriginOn(viewer::DiagramWidget* diagram, SessionParts& parts) {
    QObject::connect(&parts.origin, &OriginCommands::changed, diagram, [diagram, &parts] {
        std::vector<viewer::ChainLink> drawn;
        for (const OriginLink& link : parts.origin.chain().links) {
            if (link.target) { // only the last link can lack a place
                drawn.push_back({link.rank, link.event,
                                 QStringLiteral("%1: %2").arg(lineText(link.location), link.value)});
            }
        }
        for (std::size_t i = 1; i + 1 < drawn.size(); ++i) {
            if (qsizetype(i) != parts.origin.current()) { // more labels would hide the messages
                drawn[i].label.clear();
            }
        }
        diagram->setChain(std::move(drawn));
        diagram->setCurrentLink(parts.origin.current());
    });
    QObject::connect(diagram, &viewer::DiagramWidget::chainLinkActivated, &parts.origin, [&parts](int index) {
        if (const Status begun = parts.origin.visit(index); !begun) {
            parts.notices.say(Severity::Warning, QObject::tr("Origin: %1.").arg(begun.error().text));
        }
    });
}

} // namespace stopline::app
