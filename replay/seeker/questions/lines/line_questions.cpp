#include "replay/seeker/questions/lines/line_questions.h"

#include "gdbmi/source/kept_sources.h"
#include "replay/seeker/mechanisms/scan/intervals.h"
#include "replay/seeker/questions/lines/library_loads.h"
#include "replay/seeker/questions/lines/visit_search.h"
#include "replay/seeker/questions/python/python_calls.h"

namespace stopline::seek {

namespace {

void useKeptSources(const std::string& folder) {
    if (!folder.empty()) {
        source::setKeptSources(folder);
    }
}

} // namespace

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

wire::Box LineQuestions::resultOf(Inquiry& inquiry, const HistorySearch& search, const Query& query) {
    const LineInquiry asked{inquiry, search, query.mark, m_counts};
    if (const auto request = query.as<VisitRequest>()) {
        useKeptSources(request->range.keptSources);
        return wire::Box::of(findVisits(inquiry, search, *request, query.mark));
    }
    if (const auto request = query.as<CountRequest>()) {
        useKeptSources(request->range.keptSources);
        return wire::Box::of(countLines(asked, *request));
    }
    if (const auto request = query.as<WhyRequest>()) {
        useKeptSources(request->range.keptSources);
        return wire::Box::of(findReasons(asked, *request));
    }
    if (const auto request = query.as<WriteRequest>()) {
        useKeptSources(request->range.keptSources);
        return wire::Box::of(findWrites(asked, *request));
    }
    if (const auto request = query.as<WalkRequest>()) {
        useKeptSources(request->range.keptSources);
        return wire::Box::of(walkCall(asked, *request));
    }
    if (const auto request = query.as<ReadingRequest>()) {
        useKeptSources(request->keptSources);
        return wire::Box::of(readCall(asked, *request));
    }
    if (const auto request = query.as<PythonStacksRequest>()) {
        return wire::Box::of(PythonSearch(search).present()
                                 ? PythonCalls(inquiry, search)
                                       .stacks(asked.window(request->range), request->marksFurtherCalls)
                                 : CallList());
    }
    throw SearchError("got a request that it cannot read");
}

void LineQuestions::answer(Inquiry& inquiry, const HistorySearch& search, const Query& query,
                           Answer& answer) {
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
        answer.result = known->result;
        return;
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
    try {
        answer.result = resultOf(inquiry, search, query);
    } catch (...) {
        inquiry.publish = publish;
        throw;
    }
    inquiry.publish = publish;
    if (bytes + answer.result.size() <= kMostBytes) {
        kept.result = answer.result;
        kept.notes = ReplayNotes::of(inquiry);
        m_kept.push_front(std::move(kept));
        m_kept.resize(std::min(m_kept.size(), kMostKept));
    }
}

} // namespace stopline::seek
