#pragma once

#include "replay/seeker/mechanisms/translation/tap.h"

#include <map>

namespace stopline::scan {

/// How often each instruction has run.
class CodeCounts {
  public:
    /// The count can be negative, for the rest of a block in which a thread has stopped.
    void add(const translation::CountedBlock& block, std::int64_t count);
    void add(const CodeCounts& other);

    [[nodiscard]] std::uint64_t at(std::uint64_t address) const { return mostIn(address, address + 1); }
    [[nodiscard]] std::uint64_t mostIn(std::uint64_t begin, std::uint64_t end) const;
    /// Returns how often a conditional jump has gone one way.
    [[nodiscard]] std::uint64_t ofWay(std::uint64_t branch, bool isTaken) const;

  private:
    using Steps = std::map<std::uint64_t, std::int64_t>;
    Steps::iterator splitAt(std::uint64_t address);

    Steps m_steps{{0, 0}}; ///< each count holds up to the next address
    std::map<std::uint64_t, std::uint64_t> m_fallen;
};

} // namespace stopline::scan
