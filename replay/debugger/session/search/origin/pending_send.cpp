#include "replay/debugger/session/search/origin/pending_send.h"

#include "replay/debugger/session/search/operation/search_operation.h"
#include "replay/protocol/pending_send_protocol.h"

#include <algorithm>

namespace stopline::replay {

namespace {

/// The call at whose end the buffer is free again; the call itself if it blocks. Nothing if none is known.
std::optional<CallRef> callThatFreesBuffer(const Timeline& timeline, CallRef send, int edge) {
    const trace::FunctionId function = timeline.details(send.rank, timeline.call(send).beginDetails).function;
    const trace::CallClass kind = trace::functionClass(function);
    if (!trace::createsRequest(kind) && kind != trace::CallClass::Start) {
        return send;
    }
    if (const auto index = timeline.collectiveOf(send)) {
        const Collective collective = timeline.collectives()[index->value()];
        const auto member = std::ranges::find(collective.members, send.rank);
        return collective.finished[std::size_t(member - collective.members.begin())];
    }
    std::vector<MessageIndex> messages = timeline.messagesOf(send);
    std::erase_if(messages, [&](MessageIndex one) {
        const Message message = timeline.messages()[one.value()];
        return message.send != MaybeCall(send) || message.bytes == 0;
    });
    if (edge >= std::ssize(messages)) {
        return send;
    }
    for (std::uint32_t index = send.call.value() + 1;; ++index) {
        const CallRef later{send.rank, CallIndex(index)};
        if (timeline.call(later).begin.value() == 0) {
            return std::nullopt;
        }
        if (std::ranges::count(timeline.messagesOf(later), messages[std::size_t(edge)]) != 0) {
            return later;
        }
    }
}

} // namespace

Task<seek::Answer> followPendingSend(const SearchOperation& search, const Timeline& timeline,
                                     OriginChoice sent) {
    const seek::OriginRequest& origin = sent.query;
    const std::optional<CallRef> send = timeline.callAt(sent.rank, EventIndex(origin.sent.event));
    const std::optional<CallRef> completion =
        send ? callThatFreesBuffer(timeline, *send, origin.sent.edge) : std::nullopt;
    if (completion == send) {
        co_return seek::Answer();
    }
    const seek::PendingSendRequest request{.sent = origin.sent,
                                           .completion =
                                               completion ? timeline.call(*completion).begin.value() : 0,
                                           .received = sent.scalar.cell.bytes,
                                           .term = origin.term,
                                           .compares = origin.compares};
    const seek::Query query = request;
    const seek::Answer answer = co_await search.ask(sent.rank, query);
    co_return answer;
}

} // namespace stopline::replay
