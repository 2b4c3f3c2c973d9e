#include "app/panels/diagram/difference_overlay.h"

#include "replay/analyses/session/api/comparison_api.h"
#include "viewer/widget/diagram_widget.h"

namespace stopline::app {

using namespace replay;

void showDifferencesOn(viewer::DiagramWidget* diagram, Uses<ComparisonApi> session) {
    QObject::connect(session.events(), &SessionEvents::comparisonChanged, diagram, [diagram, session] {
        std::vector<viewer::SpreadMark> marks;
        const compare::Report* report = session.comparison().report();
        for (std::size_t number = 0; report != nullptr && number < report->ranks.size(); ++number) {
            const compare::RankSpread& spread = report->ranks[number];
            const EventIndex event = spread.affectedFrom();
            if (event.value() == 0) {
                continue;
            }
            viewer::SpreadMark& mark = marks.emplace_back(viewer::SpreadMark{RankId(int(number)), event});
            if (const auto& received = spread.firstReceived;
                received && received->delivery == event && received->call.rank != mark.rank) {
                mark.sender = received->call.rank;
                mark.sent = received->call.event;
            }
        }
        diagram->setSpread(std::move(marks));
    });
}

} // namespace stopline::app
