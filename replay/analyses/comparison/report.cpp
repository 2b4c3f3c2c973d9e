#include "replay/analyses/comparison/report.h"

#include "gdbmi/base/diagnostics/assertion.h"
#include "replay/model/describe/words.h"

#include <QJsonArray>

namespace stopline::compare {

using namespace Qt::StringLiterals;
using trace::ValueType;

namespace {

QString valueText(const ValuePair& value, const std::string& bytes) {
    if (value.type == ValueType::Char && bytes[0] >= ' ' && bytes[0] <= '~') {
        return u"'%1'"_s.arg(QLatin1Char(bytes[0]));
    }
    return replay::basicValueText(value.type, bytes.data());
}

QString pairText(const ValuePair& value) {
    return u"good %1, bad %2"_s.arg(valueText(value, value.good), valueText(value, value.bad));
}

QString sizeText(std::uint64_t bytes, const std::vector<replay::ValueField>& fields) {
    if (fields.empty() || elementBytes(fields) == 1 || bytes % elementBytes(fields) != 0) {
        return countText(bytes, u"byte"_s);
    }
    return u"%1 x %2"_s.arg(bytes / elementBytes(fields))
        .arg(replay::Payload{{}, RankId(0), fields, 0, {}}.typeText());
}

QString ranksText(const QVector<int>& ranks) {
    return (ranks.size() == 1 ? u"rank "_s : u"ranks "_s) + rankSetText(ranks);
}

QJsonValue spotJson(const CallSpot& spot) {
    if (!spot.known()) {
        return {};
    }
    QJsonObject location;
    if (spot.site.line > 0) {
        location = {{u"file"_s, QString::fromStdString(spot.site.file)}, {u"line"_s, spot.site.line}};
    }
    if (!spot.site.function.empty()) {
        location[u"function"] = QString::fromStdString(spot.site.function);
    }
    return QJsonObject{{u"rank"_s, spot.rank.value()},
                       {u"event"_s, qint64(spot.event.value())},
                       {u"function"_s, functionText(spot.function)},
                       {u"location"_s, location},
                       {u"iteration"_s, qint64(spot.iteration)}};
}

/// The number of a value within its element, from 0.
std::uint64_t valueNumber(const std::vector<replay::ValueField>& fields, std::uint64_t offset) {
    std::uint64_t number = 0;
    offset %= elementBytes(fields);
    for (const replay::ValueField& field : fields) {
        const std::uint64_t count = std::min<std::uint64_t>(field.count, offset / trace::sizeOf(field.type));
        number += count;
        offset -= count * trace::sizeOf(field.type);
        if (count < field.count) {
            break;
        }
    }
    return number;
}

QStringList valueLines(const Difference& difference) {
    const ValueDifferences& values = *difference.values;
    QStringList lines;
    if (difference.kind != Difference::Kind::Value) {
        lines << u"%1: %2"_s.arg(difference.positionText(values.first), pairText(values.first));
    }
    const QString size = sizeText(difference.bytes, difference.fields);
    if (values.count > 1) {
        lines << u"%1 values of %2 differ, the last at %3"_s.arg(values.count)
                     .arg(size, difference.positionText({values.lastOffset, values.first.type}));
    } else if (difference.bytes > trace::sizeOf(values.first.type)) {
        lines << u"no other value of %1 differs"_s.arg(size);
    }
    if (values.largest.isReal() && values.largest.offset != values.first.offset) {
        lines << u"the largest difference is at %1: %2"_s.arg(difference.positionText(values.largest),
                                                              pairText(values.largest));
    }
    if (values.largest.within({values.largest.type == ValueType::Float ? 1e-5 : 1e-11})) {
        lines << u"this may be rounding, which a tolerance such as rtol %1 hides"_s.arg(
            values.largest.type == ValueType::Float ? u"1e-4" : u"1e-9");
    }
    return lines;
}

} // namespace

QString functionText(trace::FunctionId function) {
    return QString::fromLatin1(QByteArrayView(trace::functionName(function)));
}

QString siteText(const replay::SiteText& site) {
    if (site.line == 0) {
        return site.function.empty() ? u"an unknown line"_s : QString::fromStdString(site.function);
    }
    return u"%1:%2"_s.arg(QString::fromStdString(site.file).section(u'/', -1), QString::number(site.line));
}

QString countText(std::uint64_t count, const QString& noun) {
    return QString::number(count) + u' ' + noun + (count == 1 ? u""_s : u"s"_s);
}

QString operationText(const Operation& operation) {
    const Operation::Key& key = operation.key;
    QString text = functionText(operation.call.function);
    const QString peer = key.peer == kAnySource ? u"any rank"_s : u"rank %1"_s.arg(key.peer);
    const QString tag = key.tag == kAnyTag ? u"any tag"_s : u"tag %1"_s.arg(key.tag);
    if (key.kind == Operation::Kind::Send) {
        text += u" to %1, %2"_s.arg(peer, tag);
    } else if (key.kind == Operation::Kind::Receive || key.kind == Operation::Kind::Delivery) {
        text += u" from %1, %2"_s.arg(peer, tag);
    } else if (key.peer >= 0) {
        text +=
            (key.kind == Operation::Kind::Collective ? u" with root %1"_s : u" at rank %1"_s).arg(key.peer);
    }
    return text;
}

CallSpot CallSpot::of(RankId rank, const SiteCall& call) {
    return {rank, EventIndex(call.event), call.function,
            call.site != nullptr ? call.site->text : replay::SiteText(), call.iteration};
}

QString AlignedCalls::text() const {
    return u"iteration %1 of %2 on rank %3 is iteration %4 of the good run"_s.arg(
        QString::number(bad.iteration), siteText(bad.site), QString::number(bad.rank.value()),
        QString::number(good.iteration));
}

const AlignedCalls& Restart::start() const {
    const auto first = std::ranges::find_if(starts, [](const AlignedCalls& one) { return one.bad.known(); });
    STOPLINE_ASSERT(first != starts.end(), "a restart has an aligned rank");
    return *first;
}

QString Restart::text() const {
    static const QStringList bases{u"found by equal data"_s, u"found by similar data"_s,
                                   u"if both runs end at the same step"_s, u"as stated"_s};
    return u"Restart: %1 (%2%3)."_s.arg(
        start().text(), bases[int(basis)],
        ambiguous ? u"; other iterations fit too, and the option `restart` can choose one"_s : QString());
}

QJsonObject Restart::toJson() const {
    static const QStringList bases{u"equal data"_s, u"similar data"_s, u"ends"_s, u"stated"_s};
    return {{u"call"_s, spotJson(start().bad)},
            {u"goodCall"_s, spotJson(start().good)},
            {u"basis"_s, bases[int(basis)]},
            {u"ambiguous"_s, ambiguous}};
}

QString Difference::positionText(const ValuePair& value) const {
    const std::uint64_t size = elementBytes(fields);
    if (size == 1) {
        return u"byte %1"_s.arg(value.offset) +
               (value.guessed ? u" (read as %1)"_s.arg(replay::basicTypeName(value.type)) : QString());
    }
    const QString element = u"element %1"_s.arg(value.offset / size);
    return fields.size() == 1 && fields.front().count == 1
               ? element
               : u"%1, value %2"_s.arg(element).arg(valueNumber(fields, value.offset));
}

QString Difference::headline() const {
    if (!call.known()) {
        return u"rank %1: no MPI call"_s.arg(call.rank.value());
    }
    return u"rank %1, %2, iteration %3: %4"_s.arg(QString::number(call.rank.value()), siteText(call.site),
                                                  QString::number(call.iteration), callText);
}

QString Difference::summary() const {
    switch (kind) {
    case Kind::Call:
        if (!good.known()) {
            return u"the good run makes no further call"_s;
        }
        return u"the good run calls %1 at %2 instead"_s.arg(
            goodText + (goodText == callText ? u" on another communicator"_s : u""_s), siteText(good.site));
    case Kind::End:
        return u"this is the rank's last call; the good run goes on with %1 at %2"_s.arg(goodText,
                                                                                         siteText(good.site));
    case Kind::Size:
        return u"size: good %1, bad %2"_s.arg(sizeText(goodBytes, fields), sizeText(bytes, fields));
    case Kind::Data:
        return (reduction ? u"the contribution of %1 differs, but the result does not"_s
                          : u"the data (%1) differs; its values are not logged"_s)
            .arg(sizeText(bytes, fields));
    case Kind::Value:
        break;
    }
    return u"%1%2: %3"_s.arg(positionText(values->first), reduction ? u" of the result"_s : QString(),
                             pairText(values->first));
}

QStringList Difference::details() const {
    QStringList lines{summary()};
    if (values) {
        lines << valueLines(*this);
    }
    if (kind == Kind::Value && reduction) {
        lines << (contributors.isEmpty() ? u"it is not known whose contribution differs"_s
                                         : u"contributions differ on %1"_s.arg(ranksText(contributors)));
    } else if (receiver.known() && (receiver.rank != call.rank || receiver.event != call.event)) {
        lines << u"received by rank %1 at %2"_s.arg(receiver.rank.value()).arg(siteText(receiver.site));
    }
    if (kind != Kind::Call && kind != Kind::End && good.known() &&
        siteText(good.site) != siteText(call.site)) {
        lines << u"in the good run this call is at %1"_s.arg(siteText(good.site));
    }
    if (restarted && good.known()) {
        lines << u"in the good run this is iteration %1"_s.arg(good.iteration);
    }
    if (dependsOnTiming) {
        lines << u"this rank uses wildcards or polls, so its calls may differ between correct runs"_s;
    }
    return lines;
}

QJsonObject Difference::toJson() const {
    static const QStringList kinds{u"call"_s, u"size"_s, u"value"_s, u"data"_s, u"end"_s};
    QJsonObject json{{u"kind"_s, kinds[int(kind)]},   {u"call"_s, spotJson(call)},
                     {u"goodCall"_s, spotJson(good)}, {u"receiver"_s, spotJson(receiver)},
                     {u"independent"_s, independent}, {u"repeats"_s, qint64(repeats)}};
    if (kind != Kind::Call && kind != Kind::End) {
        json[u"bytes"] = qint64(bytes);
        json[u"goodBytes"] = qint64(goodBytes);
    }
    if (values) {
        const ValuePair& first = values->first;
        json[u"index"] = qint64(first.offset / elementBytes(fields));
        json[u"offset"] = qint64(first.offset);
        json[u"type"] = replay::basicTypeName(first.type);
        json[u"good"] = replay::basicValueText(first.type, first.good.data());
        json[u"bad"] = replay::basicValueText(first.type, first.bad.data());
        json[u"count"] = qint64(values->count);
    }
    if (reduction) {
        QJsonArray list;
        std::ranges::copy(contributors, std::back_inserter(list));
        json[u"contributors"] = list;
    }
    return json;
}

EventIndex RankSpread::affectedFrom() const {
    if (!firstReceived) {
        return firstSent;
    }
    return firstSent.value() == 0 ? firstReceived->delivery : std::min(firstSent, firstReceived->delivery);
}

namespace {

QString comparedCallsText(const Report& report) {
    return u"%1 and %2"_s.arg(countText(report.messages, u"message"_s),
                              countText(report.collectives, u"collective"_s));
}

} // namespace

QString Report::totalsText() const {
    QVector<int> affected;
    for (int rank = 0; rank < std::ssize(ranks); ++rank) {
        if (ranks[std::size_t(rank)].affectedFrom().value() != 0) {
            affected << rank;
        }
    }
    if (!comparedAnything()) {
        return u"The runs have no data that could be compared."_s;
    }
    const QString compared = comparedCallsText(*this);
    return differences.empty()
               ? replay::negativeAnswer(u"No difference in "_s + compared, coverage) + u'.'
               : u"Compared %1. The differences reach %2."_s.arg(compared, ranksText(affected));
}

QStringList Report::lines() const {
    constexpr std::size_t kMostListed = 10;
    QStringList text;
    for (const QString& warning : warnings) {
        text << u"Warning: %1."_s.arg(warning);
    }
    if (restart) {
        text << restart->text();
    }
    for (std::size_t i = 0; i < std::min(differences.size(), kMostListed); ++i) {
        const Difference& one = differences[i];
        if (i == 1) {
            text << u"Later differences, the first of each line:"_s;
        }
        text << (i == 0 ? u"First difference: "_s : u"  %1. "_s.arg(i + 1)) + one.headline();
        for (const QString& line : i == 0 ? one.details() : QStringList{one.summary()}) {
            text << (i == 0 ? u"  "_s : u"     "_s) + line;
        }
    }
    if (differences.size() > kMostListed) {
        text << u"  and %1 more"_s.arg(differences.size() - kMostListed);
    }
    if (differences.empty() && comparedAnything()) {
        // In the released output, the gap of a damaged recording is a warning and gets no note.
        const replay::Coverage noted = warnings.isEmpty() ? coverage : replay::Coverage::whole();
        return text +
               replay::negativeAnswerLines(u"No difference in "_s + comparedCallsText(*this), noted, notes);
    }
    text << totalsText();
    for (const QString& note : notes) {
        text << u"Note: %1."_s.arg(note);
    }
    return text;
}

QJsonObject Report::toJson() const {
    QJsonArray list;
    for (const Difference& one : differences) {
        QJsonObject json = one.toJson();
        json[u"number"] = list.size() + 1;
        list << json;
    }
    QJsonArray spread;
    for (int rank = 0; rank < std::ssize(ranks); ++rank) {
        const RankSpread& one = ranks[std::size_t(rank)];
        if (const EventIndex event = one.affectedFrom(); event.value() != 0) {
            const bool received = one.firstReceived && one.firstReceived->delivery == event;
            spread << QJsonObject{
                {u"rank"_s, rank},
                {u"event"_s, qint64(event.value())},
                {u"from"_s, received ? QJsonValue(one.firstReceived->call.rank.value()) : QJsonValue()}};
        }
    }
    QJsonObject json{{u"differences"_s, list},           {u"spread"_s, spread},
                     {u"messages"_s, qint64(messages)},  {u"collectives"_s, qint64(collectives)},
                     {u"coverage"_s, coverage.toJson()}, {u"notes"_s, QJsonArray::fromStringList(notes)}};
    if (restart) {
        json[u"restart"] = restart->toJson();
    }
    if (!warnings.isEmpty()) {
        json[u"warnings"] = QJsonArray::fromStringList(warnings);
    }
    return json;
}

} // namespace stopline::compare
