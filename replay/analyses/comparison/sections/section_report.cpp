#include "replay/analyses/comparison/sections/section_report.h"

#include "replay/analyses/comparison/report.h"

#include <QJsonArray>

namespace stopline::compare {

using namespace Qt::StringLiterals;

namespace {

QString elementText(const SectionElement& element) {
    return u"[%1] %2: %3"_s.arg(QString::number(element.rank.value()), element.scalar.expression,
                                element.scalar.text());
}

QString regionsText(const UnmatchedValues& values) {
    constexpr std::size_t kMostRegions = 8;
    QStringList parts;
    for (std::size_t i = 0; i < std::min(values.regions.size(), kMostRegions); ++i) {
        const UnmatchedValues::Region& region = values.regions[i];
        parts << u"    [%1] %2 in %3"_s.arg(region.rank.value()).arg(region.count).arg(region.section);
    }
    if (values.regions.size() > kMostRegions) {
        parts << u"    and on %1 more"_s.arg(countText(values.regions.size() - kMostRegions, u"rank"_s));
    }
    return parts.join(u'\n');
}

QJsonObject elementJson(const SectionElement& element) {
    return {{u"rank"_s, element.rank.value()},
            {u"visit"_s, qint64(element.visit.number)},
            {u"expression"_s, element.scalar.expression},
            {u"value"_s, element.scalar.text()}};
}

QJsonObject unmatchedJson(const UnmatchedValues& values) {
    QJsonArray regions;
    for (const UnmatchedValues::Region& region : values.regions) {
        regions << QJsonObject{{u"rank"_s, region.rank.value()},
                               {u"count"_s, qint64(region.count)},
                               {u"section"_s, region.section}};
    }
    QJsonArray elements;
    for (const UnmatchedValues::Listed& one : values.listed) {
        QJsonObject json = elementJson(one.element);
        json[u"occurs"] = qint64(one.occurs);
        json[u"occursInOtherRun"] = qint64(one.occursThere);
        json[u"partner"] = one.partner ? QJsonValue(elementJson(*one.partner)) : QJsonValue();
        elements << json;
    }
    return {{u"values"_s, qint64(values.total)},
            {u"unmatched"_s, qint64(values.count)},
            {u"regions"_s, regions},
            {u"elements"_s, elements}};
}

} // namespace

QString remarkOn(const UnmatchedValues::Listed& listed) {
    if (listed.partner) {
        return u"probably %1 in the good run"_s.arg(listed.partner->scalar.text());
    }
    return listed.occursThere == 0
               ? QString()
               : u"one of %1 with this value, of which the good run has %2"_s.arg(listed.occurs)
                     .arg(listed.occursThere);
}

std::span<const UnmatchedValues::Listed> SectionReport::elements() const {
    return difference && difference->values ? std::span(difference->values->bad.listed)
                                            : std::span<const UnmatchedValues::Listed>();
}

QStringList SectionReport::summary() const {
    const QString noun = grouping == VisitGrouping::ByCollectives ? u"round"_s : u"visit"_s;
    const QString place = siteText({line.file, line.line, line.function});
    QStringList text = restart.isEmpty() ? QStringList() : QStringList{restart};
    if (!difference) {
        const QString claim = u"No difference in %1 of %2, with %3 on %4 and %5"_s.arg(
            countText(agreeing, noun), place, countText(values, u"value"_s), QString::number(ranks),
            countText(quint64(goodRanks), u"rank"_s));
        return text + replay::negativeAnswerLines(claim, coverage, notes);
    }
    text << u"First difference: %1 %2 of %3"_s.arg(noun, QString::number(difference->number), place);
    if (const auto& mismatch = difference->values) {
        text << u"  without a counterpart: %1 of %2 on %3"_s.arg(QString::number(mismatch->bad.count),
                                                                 countText(mismatch->bad.total, u"value"_s),
                                                                 countText(quint64(ranks), u"rank"_s));
        text << regionsText(mismatch->bad).split(u'\n', Qt::SkipEmptyParts);
        text << u"  in the good run: %1 of %2 on %3"_s.arg(QString::number(mismatch->good.count),
                                                           countText(mismatch->good.total, u"value"_s),
                                                           countText(quint64(goodRanks), u"rank"_s));
        text << regionsText(mismatch->good).split(u'\n', Qt::SkipEmptyParts);
    }
    return text;
}

QStringList SectionReport::lines() const {
    QStringList text = summary();
    for (int number = 0; const UnmatchedValues::Listed& one : elements()) {
        const QString remark = remarkOn(one);
        text << u"  element %1: %2%3"_s.arg(QString::number(++number), elementText(one.element),
                                            remark.isEmpty() ? QString() : u"  (%1)"_s.arg(remark));
    }
    if (difference && difference->values && elements().empty()) {
        for (const UnmatchedValues::Listed& one : difference->values->good.listed) {
            text << u"  only in the good run: "_s + elementText(one.element);
        }
    }
    return text + noteLines();
}

QStringList SectionReport::noteLines() const {
    QStringList text;
    for (const QString& note : difference ? notes : QStringList()) {
        text << u"Note: %1."_s.arg(note);
    }
    return text;
}

QJsonObject SectionReport::toJson() const {
    QJsonValue found;
    if (difference) {
        QJsonObject json{{u"number"_s, qint64(difference->number)}};
        if (difference->values) {
            json[u"bad"] = unmatchedJson(difference->values->bad);
            json[u"good"] = unmatchedJson(difference->values->good);
        }
        found = json;
    }
    return {{u"section"_s, query.section},
            {u"location"_s, QJsonObject{{u"file"_s, QString::fromStdString(line.file)},
                                        {u"line"_s, line.line},
                                        {u"function"_s, QString::fromStdString(line.function)}}},
            {u"per"_s, grouping == VisitGrouping::ByCollectives ? u"round"_s : u"visit"_s},
            {u"agreeing"_s, qint64(agreeing)},
            {u"values"_s, qint64(values)},
            {u"restart"_s, restart.isEmpty() ? QJsonValue() : restart},
            {u"difference"_s, found},
            {u"coverage"_s, coverage.toJson()},
            {u"warnings"_s, QJsonArray::fromStringList(notes)}};
}

} // namespace stopline::compare
