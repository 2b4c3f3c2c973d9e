#pragma once

#include "replay/seeker/questions/dependences/record.h"
#include "replay/seeker/questions/dependences/wanted_bytes.h"

namespace stopline::dependences {

/// An instruction that has computed with a value.
using User = Execution;

/// Folds the executions that a sweep meets by their source lines, and keeps examples of the values at its
/// ends. It lives for one query, and the sweeps of all threads share it.
class FoldedGraph {
  public:
    FoldedGraph(SiteTable& sites, std::size_t seeds);

    /// An instruction of the author has made a wanted value. Returns the want of its inputs.
    [[nodiscard]] Want pass(const Execution& execution, Want want);
    void noteRead(const Execution& execution, Address at, std::uint64_t size, Want want, const User& user);
    /// Ends the wait for the writer of a value. `writer` is from pass(), or empty for a library.
    User noteStore(Address at, Want writer);
    /// Ends that wait without a writer.
    void addSources(Source::Why why, Address at, std::uint64_t size);
    void addOverflow(const Execution& execution, const flow::Part& result, Want want);
    void forgetReads() { m_reads.assign(kSlots, {}); }
    void noteComputation(Want writer) { m_graph.statements[writer.reader].computes = true; }
    [[nodiscard]] Graph result() && { return std::move(m_graph); }

  private:
    struct Read {
        Address at = 0;
        Want want = {}; ///< It is empty if the place is free.
        std::uint8_t size = 0;
        bool isRare = false; ///< so the elements of large arrays do not displace it
        Execution execution = {};
        User user = {};
    };
    [[nodiscard]] Read& slotOf(Address at) { return m_reads[(at / 4 + (at >> 19) * 7919) % kSlots]; }
    [[nodiscard]] seek::Mark momentOf(const Execution& execution) const;
    [[nodiscard]] seek::Spot spotOf(const Execution& execution) const;
    [[nodiscard]] Place placeOf(const Read& read) const;
    [[nodiscard]] std::uint32_t statementOf(const Execution& execution);

    static constexpr std::size_t kSlots = 1 << 17;
    SiteTable& m_sites;
    Graph m_graph;
    std::map<std::pair<std::string, int>, std::uint32_t> m_numbers;
    std::vector<std::pair<Want, Want>> m_best; ///< by statement: of its path, and of its stored value
    std::vector<Read> m_reads{kSlots};
    std::map<std::tuple<Source::Why, std::uint32_t, std::uint32_t>, int> m_examples; ///< by reader and user
};

} // namespace stopline::dependences
