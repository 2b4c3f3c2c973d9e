#include "replay/debugger/session/inspect/message_data.h"

#include "replay/debugger/job/clients/seek_client.h"
#include "replay/debugger/queries/rank_sentence.h"
#include "replay/model/describe/words.h"
#include "replay/protocol/search_requests.h"

namespace stopline::replay {

using namespace Qt::StringLiterals;
using trace::ValueType;

namespace {

struct PayloadSource {
    Sender sender;
    QString title; ///< empty for a collective
};

std::vector<PayloadSource> payloadSources(const Timeline& timeline, CallRef call) {
    std::vector<PayloadSource> sources;
    for (const MessageIndex index : timeline.messagesOf(call)) {
        if (const Message message = timeline.messages()[index.value()]; message.send && message.bytes > 0) {
            sources.push_back(
                {senderOf(timeline, index),
                 u"rank %1 to rank %2, tag %3"_s.arg(rankText(message.sender), rankText(message.receiver))
                     .arg(message.tag)});
        }
    }
    if (const auto index = timeline.collectiveOf(call)) {
        const Collective collective = timeline.collectives()[index->value()];
        for (const MaybeCall start : collective.arrived) {
            if (!start || start->rank != call.rank) {
                continue;
            }
            const Call own = timeline.call(*start);
            if (const trace::EventDetails& details = timeline.details(call.rank, own.beginDetails);
                details.sendBytes + details.recvBytes > 0) {
                sources.push_back({{call.rank, {own.begin.value()}}, {}});
            }
        }
    }
    return sources;
}

QVector<Payload> payloadsOf(const PayloadSource& source, const seek::Answer& answer,
                            std::optional<ValueType> as) {
    const RankId rank = source.sender.rank;
    QVector<Payload> payloads;
    for (const seek::PayloadPart& part : answer.resultOf<seek::CallDataRequest>()) {
        QString title = !source.title.isEmpty()
                            ? source.title
                            : (part.sent ? u"sent by rank "_s : u"received by rank "_s) + rankText(rank);
        if (part.differs) {
            title += u" (the replay differs from the live message; parts may be uninitialised)"_s;
        }
        payloads.append({title, rank, as ? std::vector{ValueField{*as}} : valueFieldsOf(part.signature),
                         part.size, QByteArray::fromStdString(part.bytes)});
    }
    return payloads;
}

} // namespace

Result<PayloadRequest> PayloadRequest::parse(const Timeline& timeline, const QString& text) {
    const QStringList words = text.simplified().split(u' ');
    const auto rank = rankOfName(words.first().toStdString());
    const auto as = basicTypeNamed(words.mid(3).join(u' '));
    if (!rank || (words.size() != 2 && (words.value(2) != u"as" || !as))) {
        const QString fault =
            rank ? u"`%1` is no type"_s.arg(words.mid(words.value(2) == u"as" ? 3 : 2).join(u' '))
                 : u"`%1` is no rank"_s.arg(words.first());
        return Error{
            ErrorCode::Unavailable,
            fault + u"; usage: payload RANK EVENT [as byte|char|int|long|float|double|int16|uint32|…]"_s};
    }
    const auto call = rank->value() < timeline.rankCount()
                          ? timeline.callAt(*rank, EventIndex(words[1].toULongLong()))
                          : std::nullopt;
    if (!call) {
        return Error{ErrorCode::Unavailable, u"rank %1 has no event %2"_s.arg(words[0], words[1])};
    }
    return PayloadRequest{*call, as};
}

bool movesData(const Timeline& timeline, CallRef call) {
    return !payloadSources(timeline, call).empty();
}

Task<QVector<Payload>> readPayloads(Uses<RecordingApi, SearchApi> session, PayloadRequest request) {
    constexpr std::size_t kMostMessages = 64;
    const std::vector<PayloadSource> sources = payloadSources(session.recording().timeline(), request.call);
    const bool absent = std::ranges::any_of(
        sources, [&](const PayloadSource& one) { return !session.searches().hasSeeker(one.sender.rank); });
    QString why;
    if (sources.empty()) {
        why = u"no data has been sent by or to this call"_s;
    } else if (sources.size() > kMostMessages) {
        why = u"this call has %1 messages; choose the call that starts one of them"_s.arg(sources.size());
    } else if (absent) {
        why = u"the sender has no process; replay the job to a stop after this call"_s;
    } else {
        why = session.searches().whyNotSearch();
    }
    co_await failureIfAny(why);
    std::vector<Task<seek::Answer>> requests;
    for (const PayloadSource& source : sources) {
        const seek::CallDataRequest query{source.sender.element};
        requests.push_back(session.searches().askSeeker(source.sender.rank, query));
    }
    const std::vector<Result<seek::Answer>> answers = co_await allOf(requests);
    QVector<Payload> payloads;
    for (std::size_t i = 0; i < sources.size(); ++i) {
        const seek::Answer answer = co_await answers[i];
        if (!answer.error.empty()) {
            co_return failure(rankSentence(sources[i].sender.rank, answer.error));
        }
        payloads << payloadsOf(sources[i], answer, request.as);
    }
    if (payloads.isEmpty()) {
        co_return failure(u"the data of this kind of call is not kept"_s);
    }
    co_return payloads;
}

std::shared_ptr<const ArrayData> payloadArray(const Payload& payload) {
    constexpr qsizetype kMostConverted = 200'000; // values; the conversion runs on the window's thread
    const ValueType type = payload.fields[0].type;
    const bool uniform = payload.fields.size() == 1 && type < ValueType::LongDouble;
    const qsizetype columns = payload.elements() > 0 ? payload.element(0).size() : 1;
    const qsizetype rows =
        uniform ? payload.elements() : std::min(payload.elements(), kMostConverted / columns);
    ArrayLayout layout;
    layout.type = payload.typeText();
    layout.blocks = {0};
    if (uniform) {
        layout.size = int(trace::sizeOf(type));
        if (type >= ValueType::Float) {
            layout.element = ArrayLayout::Element::Real;
        } else if (type >= ValueType::Char && type <= ValueType::Int64) {
            layout.element = ArrayLayout::Element::Signed;
        } else {
            layout.element = ArrayLayout::Element::Unsigned;
        }
    }
    if (columns > 1) {
        layout.axes.append({0, columns, 1, layout.size, false});
    }
    layout.axes.append({0, rows, 1, columns * layout.size, false});
    std::vector<double> converted;
    for (qsizetype row = 0; !uniform && row < rows; ++row) {
        for (const QString& value : payload.element(row)) {
            converted.push_back(value.endsWith(u"nan") ? qQNaN() : value.toDouble());
        }
    }
    auto array = std::make_shared<ArrayData>(payload.rank, layout);
    array->append(uniform ? payload.bytes.constData() : reinterpret_cast<const char*>(converted.data()),
                  rows * columns);
    return array;
}

} // namespace stopline::replay
