#include "replay/reverse/origin_chain.h"

#include "replay/describe/words.h"
#include "replay/reverse/payload.h"
#include "replay/reverse/seek_client.h"

namespace stopline::replay {

using namespace Qt::StringLiterals;
using trace::ValueType;

namespace {

QString linkText(RankId rank, const seek::Link& link) {
    using Kind = seek::Link::Kind;
    const QString by = QString::fromStdString(link.by);
    switch (link.kind) {
    case Kind::Received:
        return u"received by "_s + by;
    case Kind::Sent:
        return u"sent by "_s + by;
    case Kind::Copied:
        return by.isEmpty() ? u"copied"_s : u"copied by "_s + by;
    case Kind::Assigned:
        return u"assigned"_s;
    case Kind::Passed:
        return u"passed to "_s + by;
    case Kind::Produced:
        return u"written by "_s + by;
    case Kind::Unset:
        return u"uninitialised since %1 was entered"_s.arg(QString::fromStdString(link.spot.function));
    case Kind::Initial:
        return u"never written: it is an initial value or fresh memory"_s;
    case Kind::Thread:
        return u"assigned by another thread, at an unknown moment; run with one thread to go on"_s;
    case Kind::Unknown:
        break;
    }
    return u"unknown: "_s + rankSentence(rank, link.by);
}

} // namespace

Scalar Scalar::fromJson(const QJsonValue& json) {
    return {json[u"text"].toString(),
            json[u"kind"].toString(),
            {quint64(json[u"address"].toInteger()),
             QByteArray::fromHex(json[u"bytes"].toString().toLatin1()).toStdString()}};
}

QString Scalar::format(const std::string& bytes) const {
    const bool complex = kind == u"complex";
    const std::size_t size = bytes.size() / (complex ? 2 : 1);
    const ValueType type = !complex && kind != u"real" ? trace::integerType(qint64(size), kind == u"signed")
                           : size == 4                 ? ValueType::Float
                                                       : ValueType::Double;
    if (bytes.empty()) {
        return u"?"_s;
    }
    if (trace::sizeOf(type) != size) { // 16 bytes can be either of two formats
        return u"0x"_s +
               QString::fromLatin1(QByteArray::fromStdString({bytes.rbegin(), bytes.rend()}).toHex());
    }
    const QString first = basicValueText(type, bytes.data());
    return complex              ? u"(%1, %2)"_s.arg(first, basicValueText(type, bytes.data() + size))
           : kind == u"pointer" ? u"0x%1"_s.arg(first.toULongLong(), 0, 16)
                                : first;
}

OriginLink OriginLink::from(RankId rank, const seek::Link& link, const Scalar& scalar) {
    const seek::Spot& spot = link.spot;
    return {rank,
            EventIndex(spot.event),
            {QString::fromStdString(spot.file), spot.line, QString::fromStdString(spot.function), {}},
            scalar.format(link.value),
            linkText(rank, link)};
}

std::optional<qsizetype> OriginChain::likelyChoice() const {
    QVector<qsizetype> operands;
    QVector<qsizetype> equal;
    for (qsizetype i = 0; i < choices.size(); ++i) {
        const QString value = choices[i].scalar.text();
        if (value.contains(u"nan") || value.contains(u"inf")) {
            return i;
        }
        if (!choices[i].isIndex) {
            operands << i;
            if (value == links.last().value) {
                equal << i;
            }
        }
    }
    return equal.size() == 1      ? std::optional(equal.first())
           : operands.size() == 1 ? std::optional(operands.first())
                                  : std::nullopt;
}

QStringList OriginChain::lines(qsizetype first) const {
    QStringList text;
    for (qsizetype i = first; i < links.size(); ++i) {
        const OriginLink& link = links[i];
        text << u"%1. [%2] %3  %4  %5"_s.arg(QString::number(i + 1), rankText(link.rank),
                                             link.location.known() ? lineText(link.location) : u"-"_s,
                                             link.value, link.what);
    }
    const auto likely = likelyChoice();
    for (qsizetype i = 0; i < choices.size(); ++i) {
        text << u"  %1 operand %2: %3 = %4"_s.arg(i == likely ? u"*"_s : u" "_s, QString::number(i + 1),
                                                  choices[i].scalar.expression, choices[i].scalar.text());
    }
    for (const QString& note : notes) {
        text << u"note: "_s + note;
    }
    return text;
}

} // namespace stopline::replay
