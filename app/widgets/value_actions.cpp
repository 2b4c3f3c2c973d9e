#include "app/widgets/value_actions.h"

#include "app/script/selected_frame.h"
#include "app/script/text.h"
#include "app/widgets/search_control.h"

#include <QRegularExpression>

namespace stopline::app {

using namespace Qt::StringLiterals;
using namespace replay;

QString wholeArrayOf(const QString& element) {
    static const QRegularExpression kSubscripts(uR"((\((?:[^()]|(?1))*\)|\[(?:[^\[\]]|(?1))*\])+$)"_s);
    return QString(element).remove(kSubscripts);
}

void addValueActions(QMenu& menu,
                     replay::Uses<replay::RankApi, replay::BreakpointApi, replay::InspectorApi> session,
                     Look& look, const QString& expression, const QString& array) {
    if (expression.isEmpty()) {
        return;
    }
    menu.addSection(menu.fontMetrics().elidedText(expression, Qt::ElideMiddle, 300).replace(u'&', u"&&"_s));
    menu.addAction(QMenu::tr("Compare across ranks"), &look,
                   [&look, expression] { emit look.viewWanted(u"across"_s, expression); });
    menu.addAction(QMenu::tr("View as array"), &look,
                   [&look, array] { emit look.viewWanted(u"array"_s, array); });
    enableSearchControl(
        menu.addAction(QMenu::tr("Where did this value come from?"), &look,
                       [&look, expression] { emit look.viewWanted(u"origin"_s, expression); }));
    enableSearchControl(
        menu.addAction(QMenu::tr("Show its block and allocation"), &look,
                       [&look, expression] { emit look.viewWanted(u"block"_s, expression); }));
    menu.addAction(QMenu::tr("Stop when it changes on rank %1").arg(rankText(look.rank())), &look,
                   [session, &look, expression] {
                       BreakpointSpec spec;
                       spec.kind = BreakpointKind::Watch;
                       spec.location = expression;
                       spec.ranks << look.rank();
                       addBreakpointHere(session, spec);
                   });
    menu.addAction(QMenu::tr("Add watch"), &look, [&look, expression] { emit look.watchWanted(expression); });
}

} // namespace stopline::app
