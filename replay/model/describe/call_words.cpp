#include "replay/model/describe/call_words.h"

#include "replay/model/describe/completion_words.h"
#include "replay/model/describe/argument_words.h"
#include "replay/model/describe/words.h"

namespace stopline::replay {

QString functionText(trace::FunctionId function) {
    const auto textOf = [](trace::FunctionId id) {
        const std::string_view name = trace::functionName(id);
        return QString::fromLatin1(name.data(), qsizetype(name.size()));
    };
    // The view of each rank has such a text.
    static const std::vector<QString> texts = [&textOf] {
        std::vector<QString> all(std::size_t(trace::FunctionId::Count));
        for (std::size_t id = 0; id < all.size(); ++id) {
            all[id] = textOf(trace::FunctionId(id));
        }
        return all;
    }();
    return std::size_t(function) < texts.size() ? texts[std::size_t(function)] : textOf(function);
}

namespace {

QString peerText(std::int32_t peer) {
    switch (peer) {
    case kAnySource:
        return QStringLiteral("any source");
    case kProcNull:
        return QStringLiteral("nobody (MPI_PROC_NULL)");
    case kRootInter:
        return QStringLiteral("the other group (MPI_ROOT)");
    default:
        return QString::number(peer);
    }
}

} // namespace

QString detailsText(const trace::EventDetails& details) {
    QString text = functionText(details.function);
    if (details.sendPeer != kNoPeer) {
        text += QStringLiteral(" to %1").arg(peerText(details.sendPeer));
        // One-sided calls have no tag; their synchronisation, which has a target too, moves nothing by itself.
        if (details.sendTag != kNoTag) {
            text += QStringLiteral(" %1 %2").arg(tagText(details.sendTag), bytesText(details.sendBytes));
        } else {
            text += details.sendBytes > 0 ? QStringLiteral(" puts %1").arg(bytesText(details.sendBytes)) : QString();
            text += details.recvBytes > 0 ? QStringLiteral(" gets %1").arg(bytesText(details.recvBytes)) : QString();
        }
    }
    if (details.recvPeer != kNoPeer) {
        text += QStringLiteral(" from %1 %2").arg(peerText(details.recvPeer), tagText(details.recvTag));
    }
    if (details.root != kNoPeer) {
        text += QStringLiteral(" root %1").arg(peerText(details.root));
    }
    if (!details.peers.empty()) {
        text += QStringLiteral(" with %1").arg(rankSetText(QVector<int>(details.peers.begin(), details.peers.end())));
    }
    if (details.kind == trace::EventKind::End) {
        if (details.status.source != kNoPeer) {
            text += QStringLiteral(" got source %1 %2 %3").arg(peerText(details.status.source)).arg(tagText(details.status.tag)).arg(bytesText(details.status.bytes));
        }
        for (const trace::Completion& completion : details.completions) {
            if (completion.status.source != kNoPeer) {
                text += QStringLiteral(" [%1] from %2 %3").arg(completion.index).arg(peerText(completion.status.source)).arg(tagText(completion.status.tag));
            } else {
                text += QStringLiteral(" [%1]").arg(completion.index);
            }
            if (completion.error != trace::ErrorClass::Success) {
                text += QStringLiteral(" error ") + errorText(completion.error, completion.errorCode);
            }
        }
        if (!details.flag) {
            text += QStringLiteral(" not yet");
        }
        if (details.error != trace::ErrorClass::Success) {
            text += QStringLiteral(" error ") + errorText(details.error, details.errorCode);
        }
    }
    return text;
}

bool hasCall(const Timeline& timeline, CallRef call) {
    return call.rank.value() >= 0 && call.rank.value() < timeline.rankCount() &&
           call.call.value() < timeline.callCount(call.rank);
}

QString functionText(const Timeline& timeline, CallRef call) {
    return functionText(timeline.details(call.rank, timeline.call(call).beginDetails).function);
}

QString rankEventText(const Timeline& timeline, CallRef ref, bool end) {
    const Call& call = timeline.call(ref);
    const EventIndex event = end && call.end != EventIndex{0} ? call.end : call.begin;
    return QStringLiteral("rank %1 event %2 (%3)").arg(rankText(ref.rank))
        .arg(event.value())
        .arg(functionText(timeline, ref));
}

QString placeText(const Timeline& timeline, RankId rank, const Place& place) {
    if (place.event.value() == 0) {
        return QStringLiteral("before MPI_Init");
    }
    if (rank.value() < 0 || rank.value() >= timeline.rankCount() || place.event > timeline.lastEvent(rank)) {
        return QStringLiteral("event %1").arg(place.event.value());
    }
    return QString::fromStdString(timeline.describe(rank, place)) + chosenText(timeline, rank, place.event);
}

} // namespace stopline::replay
