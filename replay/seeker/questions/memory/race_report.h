#pragma once

#include "replay/seeker/questions/data_races/race_verdicts.h"
#include "replay/seeker/questions/memory/problem_report.h"

namespace stopline::memory {

/// The race with its lines only, and with the live rank's addresses.
[[nodiscard]] Problem outlineOf(const races::Verdict& verdict, CodeLayout& layout);
/// Adds the element's expression, or the lines of a scalar in a register. For a problem that has its name.
void consultSource(const races::Verdict& verdict, CodeLayout& layout, Problem& problem);

/// A replay that stops at both accesses of each race, for their stacks, the variable and the stored values.
/// An access that it does not repeat keeps only its line. The verdicts must outlive it.
class RaceReport {
  public:
    RaceReport(Stretch& stretch, std::span<const races::Verdict> verdicts, Publish publish);
    void run();

  private:
    struct Entry {
        Problem problem;
        std::array<int, 2> hits = {};
        std::set<std::string> values = {};
        bool isPublished = false;
    };
    void onHit(std::uint32_t watch);
    void name(Problem& problem, Address address);
    void publish(std::size_t index);

    std::span<const races::Verdict> m_verdicts;
    CheckedReplay m_replay;
    Publish m_publish;
    std::vector<Entry> m_entries;
};

} // namespace stopline::memory
