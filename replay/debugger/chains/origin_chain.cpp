#include "replay/debugger/chains/origin_chain.h"

#include "replay/debugger/chains/payload.h"
#include "replay/debugger/chains/python_operands.h"
#include "replay/debugger/job/clients/seek_client.h"
#include "replay/debugger/queries/rank_sentence.h"
#include "replay/model/describe/words.h"
#include "replay/model/symbols/function_label.h"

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
    case Kind::Decided:
        return u"decided"_s;
    case Kind::Accessed:
        return u"the address of "_s + by;
    case Kind::Called:
        return u"called "_s + by;
    case Kind::Computed:
        return by.isEmpty() ? u"computed"_s : by;
    case Kind::Unset:
        return by.isEmpty() ? u"uninitialised since %1 was entered"_s.arg(functionLabel(link.spot.function))
                            : u"uninitialised, as "_s + by;
    case Kind::Allocated:
        return u"allocated by %1, and never set"_s.arg(by);
    case Kind::Initial:
        return u"never written: it is an initial value or fresh memory"_s;
    case Kind::Thread:
        return u"assigned by another thread, at an unknown moment; run with one thread to go on"_s;
    case Kind::Unknown:
        break;
    }
    return u"unknown: "_s + rankSentence(rank, link.by);
}

bool isFiniteText(const QString& value) {
    return !value.contains(u"nan") && !value.contains(u"inf");
}

QString noteOnDoubt(RankId rank, const std::string& doubt) {
    return u"the chain may not be exact: "_s + rankSentence(rank, doubt);
}

} // namespace

Scalar Scalar::fromJson(const QJsonValue& json) {
    return {json[u"text"].toString(), json[u"kind"].toString(),
            seek::Cell{quint64(json[u"address"].toInteger()),
                       QByteArray::fromHex(json[u"bytes"].toString().toLatin1()).toStdString()},
            !json[u"inArray"].toBool(true)};
}

QString Scalar::format(const std::string& bytes) const {
    if (kind == kPythonObject) {
        return textOfObject(cell);
    }
    if (kind == u"text") {
        return bytes.empty() ? u"-"_s : QString::fromStdString(bytes);
    }
    const bool complex = kind == u"complex";
    const std::size_t size = bytes.size() / (complex ? 2 : 1);
    const ValueType realType = size == 4 ? ValueType::Float : ValueType::Double;
    const ValueType type =
        !complex && kind != u"real" ? trace::integerType(qint64(size), kind == u"signed") : realType;
    if (bytes.empty()) {
        return u"?"_s;
    }
    if (trace::sizeOf(type) != size) { // 16 bytes can be either of two formats
        return u"0x"_s +
               QString::fromLatin1(QByteArray::fromStdString({bytes.rbegin(), bytes.rend()}).toHex());
    }
    const QString first = basicValueText(type, bytes.data());
    if (complex) {
        return u"(%1, %2)"_s.arg(first, basicValueText(type, bytes.data() + size));
    }
    return kind == u"pointer" ? u"0x%1"_s.arg(first.toULongLong(), 0, 16) : first;
}

bool Scalar::isFinite() const {
    return kind == kPythonObject || isFiniteText(text());
}

QString OriginChoice::comment() const {
    const QString other = good && !good->value.isEmpty() ? u"good run: "_s + good->value : QString();
    return remark.isEmpty() || other.isEmpty() ? remark + other : u"%1; %2"_s.arg(remark, other);
}

QString OriginLink::deed() const {
    return what.section(u": "_s, 0, 0);
}

QString OriginLink::placeText() const {
    if (location.known()) {
        return lineText(location);
    }
    return location.function.isEmpty() ? u"-"_s : functionLabel(location.function);
}

OriginLink OriginLink::from(RankId rank, const seek::Link& link, const Scalar& scalar) {
    const seek::Spot& spot = link.spot;
    return {rank,
            EventIndex(spot.event),
            SourceLocation{
                QString::fromStdString(spot.file), spot.line, QString::fromStdString(spot.function), {}},
            scalar.format(link.value),
            linkText(rank, link),
            {},
            link.kind,
            spot.moment,
            {0, link.value}};
}

QString otherLinesText(const QString& subject, const std::vector<int>& lines) {
    QStringList numbers;
    for (const int line : lines) {
        numbers << QString::number(line);
    }
    return u"%1 may be at line %2 instead: the compiler has merged the branches, and the line table cannot tell"_s
        .arg(subject, numbers.join(u" or "));
}

QString FaultVerdict::headline() const {
    const QString where = function.isEmpty() ? QString() : u"in %1, "_s.arg(function);
    return (certain ? QString() : u"probably "_s) + where + reason;
}

QString FaultVerdict::standing() const {
    return experiment.isEmpty() ? u"lead: no experiment has confirmed this"_s : u"confirmed: "_s + experiment;
}

QStringList FaultVerdict::sourceLines() const {
    const auto describe = [](const Source& one) {
        return one.location.known() ? u"%1  %2"_s.arg(lineText(one.location), one.text).trimmed()
                                    : u"no such statement"_s;
    };
    QStringList lines{u"bad run:  "_s + describe(bad), u"good run: "_s + describe(good)};
    for (const OriginLink& link : places) {
        lines << u"[%1] %2  %3  %4"_s.arg(rankText(link.rank), link.placeText(), link.value, link.what);
    }
    return lines << standing();
}

std::optional<qsizetype> OriginChain::likelyChoice() const {
    const auto select = [this](const auto& test) {
        QVector<qsizetype> found;
        for (qsizetype i = 0; i < choices.size(); ++i) {
            if (!choices[i].isIndex && test(choices[i].scalar.text())) {
                found << i;
            }
        }
        return found;
    };
    const QString value = links.isEmpty() ? QString() : links.last().value;
    QVector<qsizetype> likely;
    if (kind == kPythonObject) {
        return std::nullopt;
    }
    if (compared) {
        likely.insert(0, differing ? 1 : 0, differing.value_or(0));
    } else if (!isFiniteText(value)) { // without such an operand, this is where it began
        likely = select([](const QString& one) { return one.contains(u"nan"); }) +
                 select([](const QString& one) { return !isFiniteText(one); });
    } else if (listsAll) {
        const QVector<qsizetype> equal = select([&value](const QString& one) { return one == value; });
        likely = equal.size() == 1 ? equal : select([](const QString&) { return true; });
        likely.resize(likely.size() == 1 && choices[likely.first()].remark.isEmpty() ? 1 : 0);
    }
    return likely.isEmpty() || choices[likely.first()].isFinal ? std::nullopt : std::optional(likely.first());
}

std::optional<qsizetype> OriginChain::copiedChoice() const {
    const bool isCopy = listsAll && std::ranges::count(choices, false, &OriginChoice::isIndex) == 1 &&
                        links.last().kind >= seek::Link::Kind::Assigned && !choices.first().isFinal &&
                        choices.first().scalar.text() == links.last().value;
    return isCopy ? std::optional<qsizetype>(0) : std::nullopt;
}

void OriginChain::addDoubts(RankId rank, const seek::Doubts& doubts) {
    using Kind = seek::Doubt::Kind;
    if (doubts.hasThreads() && !threadedRank) {
        threadedRank = rank;
    }
    hasMismatch = hasMismatch || doubts.contains(Kind::OtherData);
    for (const seek::Doubt& doubt : doubts.all()) {
        if (doubt.kind == Kind::Threads || !notedDoubts.insert(doubt.text).second) {
            continue;
        }
        if (doubt.kind == Kind::OtherValue) {
            addMismatch(noteOnDoubt(rank, doubt.text));
        } else {
            notes << noteOnDoubt(rank, doubt.text);
        }
    }
}

void OriginChain::addMismatch(const QString& note) {
    if (std::exchange(hasMismatch, true)) {
        return;
    }
    notes << (threadedRank
                  ? noteOnDoubt(*threadedRank, "has several threads, whose races a replay does not repeat; "
                                               "here values differ between replays, as after a data race")
                  : note);
}

QStringList OriginChain::allNotes() const {
    QStringList all = notes;
    for (qsizetype i = 0; i < links.size(); ++i) {
        if (!links[i].otherLines.empty()) {
            all << otherLinesText(u"link %1"_s.arg(i + 1), links[i].otherLines);
        }
    }
    return all;
}

QStringList OriginChain::lines(qsizetype first) const {
    QStringList text;
    for (qsizetype i = first; i < links.size(); ++i) {
        const OriginLink& link = links[i];
        text << u"%1. [%2] %3  %4  %5"_s.arg(QString::number(i + 1), rankText(link.rank), link.placeText(),
                                             link.value, link.what);
    }
    if (!summary.isEmpty()) {
        text << u"    "_s + summary;
    }
    const auto likely = likelyChoice();
    for (qsizetype i = 0; i < choices.size(); ++i) {
        text << u"  %1 operand %2: %3 = %4"_s.arg(i == likely ? u"*"_s : u" "_s, QString::number(i + 1),
                                                  choices[i].scalar.expression, choices[i].scalar.text()) +
                    (choices[i].comment().isEmpty() ? QString() : u"  (%1)"_s.arg(choices[i].comment()));
    }
    if (verdict) {
        text << u"verdict: "_s + verdict->headline();
        for (const QString& line : verdict->sourceLines()) {
            text << u"  "_s + line;
        }
    }
    for (const QString& note : allNotes()) {
        text << u"note: "_s + note;
    }
    return text;
}

OriginAnswer::OriginAnswer(const seek::Answer& answer)
    : seek::Provenance(answer.resultOf<seek::OriginRequest>()), error(answer.error), doubts(answer.doubts),
      dropped(answer.dropped) {}

} // namespace stopline::replay
