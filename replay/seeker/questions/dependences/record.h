#pragma once

#include "gdbmi/base/process/process_memory.h"
#include "replay/seeker/mechanisms/scan/sample_streams.h"
#include "replay/seeker/questions/dependences/site_table.h"

#include <deque>

namespace stopline::dependences {

/// One execution of a recorded instruction.
struct Execution {
    std::uint64_t segment = 0;
    std::uint64_t event = 0;
    Address thread = 0; ///< It is zero for the main thread.
    std::uint32_t site = SiteTable::kNone;
    std::uint32_t visit = 0; ///< in that segment and thread, from 1
};

/// The moment before an execution, at which a seed is wanted.
struct Start {
    std::uint32_t seed = 0;
    std::uint64_t segment = 0;
    Address thread = 0;
    Address code = 0;
    std::uint64_t visit = 0;
};

/// The latest instructions of a translated replay, in an order that agrees with the threads' waits.
class Record : public scan::SampleReader {
  public:
    static constexpr std::uint64_t kMostWords = 12 << 20;
    /// Consecutive instructions of one thread. Each has its sample, and then a word with its visit and site.
    struct Run {
        Execution context;
        std::vector<std::uint32_t> seeds = {}; ///< These seeds are wanted after the run.
        std::vector<std::uint64_t> words = {};
    };

    /// With `endsAtStarts`, it ends once it has passed them all.
    Record(SiteTable& sites, std::vector<Start> starts, bool endsAtStarts)
        : m_sites(sites), m_starts(std::move(starts)), m_endsAtStarts(endsAtStarts) {}

    [[nodiscard]] std::optional<translation::Sampling> samplingOf(const process::ProcessMemory& memory,
                                                                  Address code) override;
    void beginSegment(std::uint64_t segment, std::uint64_t event) override;
    void setThread(Address pointer) override;
    std::size_t read(std::uint32_t site, const char* parts) override;
    [[nodiscard]] bool hasEnough() const final { return isTooLong() || (m_endsAtStarts && m_starts.empty()); }
    /// An instruction that crashes is not recorded, so a start at it lies at the end.
    void endAtCrash();

    /// It has not come to its end.
    [[nodiscard]] bool isTooLong() const { return m_total > 8 * kMostWords; }
    [[nodiscard]] bool hasLostItsStart() const { return m_dropped != 0; }
    [[nodiscard]] std::uint64_t words() const { return m_total; }
    [[nodiscard]] const std::deque<Run>& runs() const { return m_runs; }

  private:
    struct Visits {
        std::uint64_t segment = 0;
        std::uint32_t count = 0;
    };
    void beginRun();
    void passStarts(std::uint32_t site, std::uint32_t visit);

    SiteTable& m_sites;
    std::vector<Start> m_starts; ///< The starts that are still to come.
    bool m_endsAtStarts;
    std::vector<std::pair<std::uint16_t, bool>>
        m_layouts;                                   ///< by site: its words, and whether a start lies there
    std::map<Address, std::vector<Visits>> m_visits; ///< by thread and site
    Visits* m_threadVisits = nullptr;
    Execution m_context;
    std::deque<Run> m_runs;
    std::uint64_t m_total = 0;
    std::uint64_t m_dropped = 0;
};

} // namespace stopline::dependences
