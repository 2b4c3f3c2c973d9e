#include "replay/protocol/seek_protocol.h"

namespace stopline::seek {

Query::Query(const OriginRequest& request) : Query(request, request.mark) {}

std::optional<OriginRequest> Query::origin() const {
    std::optional<OriginRequest> request = as<OriginRequest>();
    if (request) {
        request->mark = mark;
    }
    return request;
}

} // namespace stopline::seek
