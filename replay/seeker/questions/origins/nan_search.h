// Finds the operations that make a NaN or an infinity, by replaying with floating-point exceptions unmasked.
#pragma once

#include "replay/seeker/mechanisms/search/code_map.h"
#include "replay/seeker/mechanisms/search/history_search.h"

namespace stopline::seek {

/// Returns a text such as "sqrt(-6)". An operation inside the math library is described by its function.
[[nodiscard]] std::string describeOperation(ProgramImage& image, const Stack& stack, const flow::Flow& flow);

/// Appends a link to the answer for the first such operation of each source line. It lives for one query, and
/// the range and the answer must outlive it.
class NanSearch {
  public:
    NanSearch(Inquiry& inquiry, const HistorySearch& search, const NanRange& range, NanLinks& answer);

    /// `present` gives the rank's place in its last segment.
    void run(const std::function<Mark()>& present);

  private:
    /// The exceptions of the segment that the probe is in.
    struct Segment {
        std::uint64_t number = UINT64_MAX;
        std::map<Address, std::vector<std::uint32_t>> raised = {}; ///< by thread, in order
        std::map<Address, std::size_t> pauses = {};                ///< by instruction
        int repeats = 0;                                           ///< since the traps were last set
    };

    /// The first segment of the last checkpoint before the flags show an exception.
    [[nodiscard]] std::uint64_t firstSuspectSegment() const;
    [[nodiscard]] bool mayClearFlags() const;
    /// Returns the segment at which it has ended early, or 0.
    std::uint64_t scan(Mark from, const Mark& to);
    std::uint64_t scanPart(Probe& probe, const Mark& from, const Mark& to);
    /// Returns the exceptions to ignore for a while, because known lines keep raising them.
    std::uint32_t onException(const Hit& hit, Probe& probe, std::uint32_t trapped);
    /// Optimised code computes both branches of a choice, and lanes that it does not store.
    bool discards(const flow::Instruction& instruction, const std::vector<flow::Flow>& flows,
                  const Spot& spot, Probe& probe);
    /// Returns where the traps can be set again after the instruction of the hit. Zero means in the next
    /// segment.
    [[nodiscard]] Address endOfPause(Probe& probe);

    Inquiry& m_inquiry;
    const HistorySearch& m_search;
    const NanRange& m_range;
    NanLinks& m_answer;
    CodeMap m_code;
    std::set<std::string> m_lines;
    std::map<std::uint64_t, Spot> m_pythonLines;                         ///< by their hash
    std::map<std::pair<Address, std::uint32_t>, std::size_t> m_discards; ///< by instruction and exception
    Segment m_segment;
    std::uint64_t m_repeats = 0;
};

} // namespace stopline::seek
