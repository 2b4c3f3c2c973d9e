#pragma once

#include "replay/protocol/reading_protocol.h"
#include "replay/seeker/questions/lines/count_store.h"

namespace stopline::seek {

/// What each question gets besides its request.
struct LineInquiry {
    Inquiry& inquiry;
    const HistorySearch& search;
    const Mark& stop;
    CountStore& store;

    [[nodiscard]] RangeCounts count(const ScanRange& range) const {
        return store.count(inquiry, search, range, stop);
    }
    /// The counts that hold for the library with this code; see library_loads.h.
    [[nodiscard]] RangeCounts countFor(Address code, const ScanRange& range) const;
    /// Adds a doubt if the history lacks the start of the range.
    [[nodiscard]] Window window(const ScanRange& range) const;
    /// A process whose code has no patches.
    [[nodiscard]] int checkpoint() const { return search.replays().roots().back().slot->pid.load(); }
};

[[nodiscard]] std::vector<FileCounts> countLines(const LineInquiry& asked, const CountRequest& request);
[[nodiscard]] LineReasons findReasons(const LineInquiry& asked, const WhyRequest& request);
[[nodiscard]] WriteList findWrites(const LineInquiry& asked, const WriteRequest& request);
[[nodiscard]] WalkedCall walkCall(const LineInquiry& asked, const WalkRequest& request);
[[nodiscard]] CallReading readCall(const LineInquiry& asked, const ReadingRequest& request);
[[nodiscard]] CallList readPythonStacks(const LineInquiry& asked, const PythonStacksRequest& request);

/// Keeps the counts and the latest small results of the scans. The table of questions owns it.
class LineQuestions {
  public:
    /// Calls `scan`, unless the same query has been answered for the same history.
    [[nodiscard]] wire::Box resultOf(Inquiry& inquiry, const HistorySearch& search, const Query& query,
                                     const std::function<wire::Box(const LineInquiry&)>& scan);

  private:
    struct Kept {
        std::string key;
        std::vector<Answer> parts = {};
        wire::Box result = {};
        ReplayNotes notes = {};
    };

    CountStore m_counts;
    std::list<Kept> m_kept;
};

} // namespace stopline::seek
