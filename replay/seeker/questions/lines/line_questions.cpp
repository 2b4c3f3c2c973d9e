#include "replay/seeker/questions/lines/line_questions.h"

#include "replay/seeker/mechanisms/scan/intervals.h"
#include "replay/seeker/questions/lines/library_loads.h"
#include "replay/seeker/questions/python/python_calls.h"

namespace stopline::seek {

Window LineInquiry::window(const ScanRange& range) const {
    scan::doubtLateStart(inquiry, search.replays(), range);
    return scan::windowOf(inquiry, search, range, stop);
}

RangeCounts LineInquiry::countFor(Address code, const ScanRange& range) const {
    if (!mayReplaceLibrary(search, code)) {
        return count(range);
    }
    return store.count(inquiry, search, range, sinceLastLoad(inquiry, search, code, window(range)));
}

CallList readPythonStacks(const LineInquiry& asked, const PythonStacksRequest& request) {
    if (!PythonSearch(asked.search).present()) {
        return {};
    }
    return PythonCalls(asked.inquiry, asked.search)
        .stacks(asked.window(request.range), request.marksFurtherCalls);
}

wire::Box LineQuestions::resultOf(Inquiry& inquiry, const HistorySearch& search, const Query& query,
                                  const std::function<wire::Box(const LineInquiry&)>& scan) {
    constexpr std::size_t kMostKept = 16;
    constexpr std::size_t kMostBytes = 1 << 20;
    std::vector<std::uint64_t> history{inquiry.context.end.calls, inquiry.control.assignments.count.load()};
    for (const Root& root : search.replays().roots()) {
        history.insert(history.end(), {root.firstSegment, root.lineage});
    }
    Kept kept{wire::encode(history) + wire::encode(query)};
    if (const auto known = std::ranges::find(m_kept, kept.key, &Kept::key); known != m_kept.end()) {
        std::ranges::for_each(known->parts, inquiry.publish);
        known->notes.addTo(inquiry);
        return known->result;
    }

    std::size_t bytes = 0;
    const auto publish = inquiry.publish;
    inquiry.publish = [&](const Answer& part) {
        publish(part);
        bytes += part.result.size();
        if (bytes <= kMostBytes) {
            kept.parts.push_back(part);
        }
    };
    wire::Box result;
    try {
        result = scan({.inquiry = inquiry, .search = search, .stop = query.mark, .store = m_counts});
    } catch (...) {
        inquiry.publish = publish;
        throw;
    }
    inquiry.publish = publish;
    if (bytes + result.size() <= kMostBytes) {
        kept.result = result;
        kept.notes = ReplayNotes::of(inquiry);
        m_kept.push_front(std::move(kept));
        m_kept.resize(std::min(m_kept.size(), kMostKept));
    }
    return result;
}

} // namespace stopline::seek
