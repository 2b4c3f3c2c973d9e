#include "replay/debugger/chains/window_route.h"

namespace stopline::replay {

QVector<OriginChoice> windowSources(const Timeline& timeline, RankId rank, EventIndex seen,
                                    const seek::WindowElement& element, const Scalar& scalar) {
    const auto creation = timeline.callAt(rank, EventIndex(element.createdAt));
    if (!creation) {
        return {};
    }
    const std::vector<std::int32_t>& members =
        timeline.comm(rank, timeline.details(rank, timeline.call(*creation).beginDetails).comm).members;
    const bool named = element.writer >= 0;
    const int size = int(members.size());
    const int count = named || element.way == seek::WindowElement::Way::Fetched ? 1 : size;
    QVector<OriginChoice> sources;
    for (int i = 0; i < count; ++i) {
        const int distance = i % 2 == 0 ? i / 2 : size - (i + 1) / 2; // neighbours come first
        const RankId peer(
            members[std::size_t(((named ? element.writer : element.member) + distance) % size)]);
        seek::OriginRequest query{named ? seek::OriginRequest::Kind::SentOrigin
                                        : seek::OriginRequest::Kind::WindowOrigin};
        query.cell = scalar.cell;
        query.sent = element.sent;
        query.window = element;
        query.window.event =
            (peer == rank ? seen : timeline.eventAtTime(peer, timeline.axisTime(rank, seen))).value();
        sources.append({peer, scalar, query});
    }
    return sources;
}

} // namespace stopline::replay
