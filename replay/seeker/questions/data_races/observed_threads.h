#pragma once

#include "replay/seeker/mechanisms/translation/code_cache.h"
#include "replay/seeker/questions/data_races/race_detector.h"

namespace stopline::races {

/// An access that a replay is to stop at.
struct Watch {
    Address instruction = 0;
    std::uint8_t pointer = 0; ///< see Logging::Watch
    std::uint8_t count = 0;
    std::uint32_t thread = 0;
    std::uint32_t steps = 0;
    Address address = 0;
    auto fields() { return std::tie(instruction, pointer, count, thread, steps, address); }
};

/// Gives the threads of one replay their streams. With watches it only stops there; otherwise it detects
/// races. CheckedReplay owns it. Call start() before the probe runs.
class ObservedThreads {
  public:
    ObservedThreads(SiteTable sites, std::vector<Watch> watches)
        : m_sites(std::move(sites)), m_watches(std::move(watches)) {}

    void start(int pid, const trace::MemoryControl& control);
    [[nodiscard]] translation::Logging logging(const translation::InstructionFacts& facts);
    /// Gives a thread of the checkpoint its stream. `slot` is its place in the thread log, plus 1.
    void adopt(int id, std::uint16_t slot, translation::Registers& registers);
    void serve(const translation::Served& served, translation::Registers& registers);
    void endWatch(std::uint32_t number, const translation::Registers& registers);
    /// Reads the rest of the streams.
    const RaceDetector& finish();

    [[nodiscard]] const RaceDetector& detector() const { return *m_detector; }
    [[nodiscard]] SiteTable& sites() { return m_sites; }
    [[nodiscard]] std::uint64_t bytes() const { return m_detector ? m_detector->bytes() : 0; }

  private:
    /// `stackBegin` is 0 if it is not known.
    Address open(std::uint32_t thread, Address stackBegin, Address stackPointer);

    SiteTable m_sites;
    std::vector<Watch> m_watches;
    int m_pid = 0;
    std::unique_ptr<RaceDetector> m_detector;
    std::unique_ptr<ThreadStreams> m_streams;
    std::uint32_t m_nextThread = 1;
    std::uint32_t m_nextUnlogged = 1'000'000; ///< the threads of libraries take no numbers from the program's
    std::map<Address, Address> m_creators;    ///< by the stream of the thread that they are creating
};

} // namespace stopline::races
