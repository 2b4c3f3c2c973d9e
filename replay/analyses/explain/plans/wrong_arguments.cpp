#include "replay/analyses/explain/plans/wrong_arguments.h"

#include "replay/analyses/explain/plans/omissions.h"
#include "replay/model/describe/argument_words.h"
#include "replay/model/timeline/waits/rank_end.h"

#include <algorithm>
#include <cstring>

namespace stopline::replay {

namespace {

constexpr int kFirstCount = 2; ///< This argument follows the buffer.

std::int32_t valueOfArgument(const OriginChoice& argument) {
    std::int32_t value = 0;
    const std::string& bytes = argument.scalar.cell.bytes;
    std::memcpy(&value, bytes.data(), std::min(bytes.size(), sizeof value));
    return value;
}

/// MPI has its own negative numbers for these.
bool isNamedPeer(std::int32_t peer) {
    return peer == kAnySource || peer == kProcNull || peer == kRootInter;
}

/// Only the MPI library knows its largest tag.
bool hasRefusedTag(const Timeline& timeline, CallRef call) {
    const RankEnd* end = timeline.endOf(call.rank);
    return end != nullptr && end->kind == RankEnd::Kind::MpiError &&
           end->failedCall == timeline.call(call).begin &&
           trace::ErrorClass(end->code) == trace::ErrorClass::Tag;
}

std::optional<std::int32_t> invalidPeerOrTag(const Timeline& timeline, CallRef call) {
    const trace::EventDetails& details = detailsOf(timeline, call);
    for (const std::int32_t peer : {details.sendPeer, details.recvPeer, details.root}) {
        const std::int32_t world = worldRank(timeline, call.rank, details.comm, peer);
        if (peer != kNoPeer && !isNamedPeer(peer) && (world < 0 || world >= timeline.rankCount())) {
            return peer;
        }
    }
    for (const std::int32_t tag : {details.sendTag, details.recvTag}) {
        if (tag < 0 && tag != kNoTag && tag != kAnyTag) {
            return tag;
        }
    }
    return hasRefusedTag(timeline, call) ? std::optional(std::max(details.sendTag, details.recvTag))
                                         : std::nullopt;
}

} // namespace

std::optional<OriginChoice> invalidArgumentOf(const Timeline& timeline, CallRef call,
                                              const QVector<OriginChoice>& arguments) {
    const trace::EventDetails& details = detailsOf(timeline, call);
    const bool hasNamedValue = isNamedPeer(details.sendPeer) || isNamedPeer(details.recvPeer) ||
                               isNamedPeer(details.root) || details.recvTag == kAnyTag;
    const std::optional<std::int32_t> invalid = invalidPeerOrTag(timeline, call);
    const auto isInvalid = [&](const OriginChoice& one) {
        const std::int32_t value = valueOfArgument(one);
        if (one.argument == kFirstCount && (invalid || hasNamedValue)) {
            return value < 0;
        }
        return invalid ? value == *invalid : value < 0 && !hasNamedValue;
    };
    auto found = std::ranges::find_if(arguments, &OriginChoice::isNullHandle);
    if (found == arguments.end()) {
        found = std::ranges::find_if(arguments, isInvalid);
    }
    return found != arguments.end() ? std::optional(*found) : std::nullopt;
}

bool isUnmatchedTagOrRoot(const Timeline& timeline, CallRef call, CallRef partner,
                          const OriginChoice& argument) {
    const trace::EventDetails own = detailsOf(timeline, call);
    const trace::EventDetails other = detailsOf(timeline, partner);
    const std::int32_t value = valueOfArgument(argument);
    const auto isUnmatched = [value](std::int32_t tag, std::int32_t ofPartner) {
        return value == tag && tag != ofPartner && ofPartner != kNoTag && ofPartner != kAnyTag;
    };
    return argument.argument != kFirstCount &&
           (isUnmatched(own.sendTag, other.recvTag) || isUnmatched(own.recvTag, other.sendTag) ||
            (value == own.root && own.root != other.root));
}

} // namespace stopline::replay
