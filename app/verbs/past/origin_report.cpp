#include "app/verbs/past/origin_report.h"

#include "app/verbs/json_values.h"

namespace stopline::app {

using namespace Qt::StringLiterals;
using namespace replay;

namespace {

QJsonValue goodValueJson(const OriginChoice& choice) {
    if (!choice.good) {
        return QJsonValue();
    }
    return choice.good->value.isEmpty() ? choice.scalar.text() : choice.good->value;
}

} // namespace

void printOriginChain(Context& c, qsizetype first) {
    const OriginChain& chain = c.session.origin().chain();
    for (const QString& line : chain.lines(first)) {
        c.print(c.tidy(line));
    }
    QJsonArray& links = c.reply.list(u"links");
    for (qsizetype i = first; i < chain.links.size(); ++i) {
        const OriginLink& link = chain.links[i];
        QJsonObject object{{u"number"_s, qint64(i + 1)},     {u"rank"_s, toJson(link.rank)},
                           {u"event"_s, toJson(link.event)}, {u"location"_s, toJson(link.location)},
                           {u"value"_s, link.value},         {u"what"_s, link.what}};
        if (!link.otherLines.empty()) {
            QJsonArray lines;
            std::ranges::copy(link.otherLines, std::back_inserter(lines));
            object.insert(u"otherLines", lines);
        }
        links << object;
    }
    QJsonArray& operands = c.reply.list(u"operands");
    for (qsizetype i = 0; i < chain.choices.size(); ++i) {
        const OriginChoice& choice = chain.choices[i];
        operands << QJsonObject{{u"number"_s, qint64(i + 1)},
                                {u"rank"_s, toJson(choice.rank)},
                                {u"expression"_s, choice.scalar.expression},
                                {u"value"_s, choice.scalar.text()},
                                {u"index"_s, choice.isIndex},
                                {u"remark"_s, choice.remark},
                                {u"good"_s, goodValueJson(choice)},
                                {u"suggested"_s, i == chain.likelyChoice()}};
    }
    c.reply.set(u"summary", chain.summary);
    if (const auto& verdict = chain.verdict) {
        const auto sourceJson = [](const FaultVerdict::Source& one) {
            return one.location.known()
                       ? QJsonObject{{u"location"_s, toJson(one.location)}, {u"text"_s, one.text}}
                       : QJsonValue();
        };
        c.reply.set(
            u"verdict",
            QJsonObject{{u"function"_s, verdict->function},
                        {u"reason"_s, verdict->reason},
                        {u"certain"_s, verdict->certain},
                        {u"confirmed"_s, !verdict->experiment.isEmpty()},
                        {u"experiment"_s, verdict->experiment.isEmpty() ? QJsonValue() : verdict->experiment},
                        {u"bad"_s, sourceJson(verdict->bad)},
                        {u"good"_s, sourceJson(verdict->good)}});
    }
    c.reply.set(u"notes", QJsonArray::fromStringList(chain.allNotes()));
}

} // namespace stopline::app
