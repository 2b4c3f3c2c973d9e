#include "replay/debugger/session/steps/hidden_steps.h"

#include "replay/debugger/session/steps/patient_query.h"
#include "replay/model/summaries/call_reader.h"
#include "replay/protocol/visit_protocol.h"
#include "replay/protocol/wire.h"

#include <set>

namespace stopline::replay {

Task<std::vector<std::uint32_t>> scanStartsOfLoop(SearchApi& searches, const Timeline& timeline, RankId rank,
                                                  NestedLoop loop) {
    constexpr std::uint64_t kMostVisits = 1'000'000;
    const std::uint64_t last = timeline.call({rank, CallIndex{loop.end - 1}}).begin.value();
    const seek::Query query = seek::VisitRequest{.expressions = {"0"},
                                                 .file = loop.head.file,
                                                 .line = loop.opening.front().line,
                                                 .range = {.to = {last - 1, last}, .exited = true},
                                                 .mostVisits = kMostVisits,
                                                 .entersLoop = true};
    const auto events = std::make_shared<std::set<std::uint64_t>>();
    const PartHandler collect = [events](const seek::Answer& part) {
        for (const seek::Visit& visit :
             part.result.as<std::vector<seek::Visit>>().value_or(std::vector<seek::Visit>())) {
            events->insert(visit.event);
        }
    };
    const seek::Answer answer = co_await askAfterOthers(searches, rank, query, collect);
    const auto summary = answer.result.as<seek::VisitSummary>();
    if (!summary || summary->truncated) {
        const bool gaveWay = answer.dropped == seek::Answer::Dropped::GaveWay;
        co_return Error{gaveWay ? ErrorCode::Cancelled : ErrorCode::Unavailable,
                        QString::fromStdString(answer.error)};
    }
    std::vector<std::uint32_t> starts{loop.starts.front()};
    for (const std::uint64_t event : *events) {
        const std::uint32_t call = callsBefore(timeline, rank, EventIndex(event + 1));
        if (call > starts.back() && call < loop.end) {
            starts.push_back(call);
        }
    }
    co_return starts;
}

} // namespace stopline::replay
