#include "app/panels/diagram/origin_overlay.h"

#include "app/script/diagram_marks.h"
#include "viewer/widget/diagram_widget.h"

namespace stopline::app {

using namespace replay;

void showOriginOn(viewer::DiagramWidget* diagram, Uses<NoticeApi, OriginApi> session) {
    QObject::connect(session.events(), &SessionEvents::originChanged, diagram, [diagram, session] {
        diagram->setChain(diagramChain(session));
        diagram->setCurrentLink(session.origin().current());
    });
    QObject::connect(diagram, &viewer::DiagramWidget::chainLinkActivated, diagram, [session](int index) {
        if (const Status begun = session.origin().visit(index); !begun) {
            session.notices().say(Severity::Warning, QObject::tr("Origin: %1.").arg(begun.error().text));
        }
    });
}

} // namespace stopline::app
