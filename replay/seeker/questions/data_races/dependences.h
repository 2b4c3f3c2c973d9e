#pragma once

#include "gdbmi/base/process/process_memory.h"
#include "replay/protocol/mark.h"
#include "replay/seeker/questions/data_races/vector_clock.h"

#include <map>

namespace stopline::races {

/// One item of a `depend` clause.
struct Dependence {
    enum class Kind : std::uint8_t { Out, In, Mutex, Set };
    static constexpr Address kAllMemory = 0;
    Address address = 0;
    Kind kind = Kind::Out;
};

[[nodiscard]] std::vector<Dependence> gnuDependences(const process::ProcessMemory& memory, Address list);
/// `words` are the four arguments that describe the two lists.
[[nodiscard]] std::vector<Dependence> llvmDependences(const process::ProcessMemory& memory,
                                                      const std::uint64_t* words);

/// Orders the children of one task. That Task owns it.
class Dependences {
  public:
    struct Edges {
        std::vector<SharedClock> awaited = {};   ///< when the task begins
        std::vector<SharedClock> completed = {}; ///< when it ends
    };
    void addTask(std::vector<Dependence> items, Edges& edges);
    /// Returns the clocks for a wait, on which no later task depends.
    [[nodiscard]] std::vector<SharedClock> awaitedBy(std::vector<Dependence> items) const;

  private:
    /// Successive tasks with the same kind form a group, unless that is Out.
    struct Groups {
        Dependence::Kind kind = Dependence::Kind::Out;
        SharedClock previous = std::make_shared<VectorClock>();
        SharedClock current = previous;

        [[nodiscard]] bool admits(Dependence::Kind next) const {
            return next == kind && kind != Dependence::Kind::Out;
        }
    };
    std::map<Address, Groups> m_groups;
};

} // namespace stopline::races
