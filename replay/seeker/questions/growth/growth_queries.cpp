#include "replay/seeker/questions/growth/growth_queries.h"

#include "replay/seeker/questions/growth/array_places.h"
#include "replay/seeker/questions/growth/array_survey.h"
#include "replay/seeker/questions/growth/message_survey.h"

namespace stopline::growth {

namespace {

/// As Survey::calls, in one pass over the log.
std::vector<std::uint64_t> callsOf(const std::vector<std::uint64_t>& events, const seek::CallLog& log,
                                   const seek::Root& oldest, std::uint64_t lastCall) {
    std::vector<std::uint64_t> calls;
    log.find(oldest, [&](const trace::CallRecord& record) {
        while (calls.size() < events.size() && record.event >= events[calls.size()]) {
            const bool isKept = events[calls.size()] > oldest.info.event && record.call > oldest.firstSegment;
            calls.push_back(isKept ? record.call : 0);
        }
        return calls.size() == events.size();
    });
    calls.resize(events.size(), lastCall + 1);
    return calls;
}

} // namespace

std::vector<Array> findArrays(seek::Inquiry& /*inquiry*/, const seek::HistorySearch& search,
                              const ArraysRequest& request) {
    return arraysAround(search, request.moment, request.cells);
}

Element findElement(seek::Inquiry& inquiry, const seek::HistorySearch& search,
                    const ElementRequest& request) {
    const seek::CallLog log(inquiry, search.replays());
    return request.array.bytes != 0 ? elementOf(search, request.array, request.sample)
                                    : receivedElement(search.replays(), log, request.array, request.sample);
}

Survey takeSurvey(seek::Inquiry& inquiry, const seek::HistorySearch& search, const SurveyRequest& request) {
    const seek::CallLog log(inquiry, search.replays());
    const seek::Root& oldest = search.replays().roots().front();
    Survey survey{.calls = callsOf(request.events, log, oldest, inquiry.context.end.calls)};
    survey.series = request.arrays.empty() ? surveyMessages(log, oldest, request.events)
                                           : surveyArrays(search.replays(), request.arrays, survey.calls);
    return survey;
}

} // namespace stopline::growth
