#include "app/widgets/advice.h"

#include "app/widgets/look.h"

namespace stopline::app {

using namespace Qt::StringLiterals;

namespace {

const QList<Advice>& adviceTable() {
    static const QList<Advice> kTable{
        {u"check-memory"_s, QObject::tr("Check memory"), u"findings"_s},
        {u"check-threads"_s, QObject::tr("Check threads"), u"findings"_s},
        {u"first-nan"_s, QObject::tr("Go to the first NaN")},
        {u"go exact"_s, QObject::tr("Nearest exact place")},
        {u"extract"_s, QObject::tr("Follow to the source")},
        {u"diff"_s, QObject::tr("Comparison"), u"comparison"_s, false},
        {u"findings"_s, QObject::tr("Findings"), u"findings"_s, false},
        {u"stacks"_s, QObject::tr("Stacks of all ranks"), u"stacks"_s, false},
        {u"messages"_s, QObject::tr("Open messages"), u"openMessages"_s, false},
        {u"races"_s, QObject::tr("Races"), u"races"_s, false},
    };
    return kTable;
}

QString quotedCommand(const Advice& advice) {
    return u'`' + advice.command + u'`';
}

} // namespace

std::optional<Advice> adviceIn(const QString& text) {
    const auto found = std::ranges::find_if(
        adviceTable(), [&text](const Advice& one) { return text.contains(quotedCommand(one)); });
    return found != adviceTable().end() ? std::optional(*found) : std::nullopt;
}

std::optional<Advice> adviceNamed(const QString& command) {
    const auto found = std::ranges::find(adviceTable(), command, &Advice::command);
    return found != adviceTable().end() ? std::optional(*found) : std::nullopt;
}

QString withAdviceLinks(QString html) {
    for (const Advice& advice : adviceTable()) {
        html.replace(quotedCommand(advice),
                     u"<a href='advice:%1'>%2</a>"_s.arg(advice.command, advice.label));
    }
    return html;
}

void takeAdvice(const Advice& advice, Look& look) {
    if (!advice.panel.isEmpty()) {
        emit look.viewWanted(advice.panel, {});
    }
    if (advice.startsCommand) {
        QStringList words = advice.command.split(u' ');
        const QString verb = words.takeFirst();
        emit look.commandWanted(verb, words);
    }
}

} // namespace stopline::app
