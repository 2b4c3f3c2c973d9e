#pragma once

#include "replay/analyses/checks/findings/evidence/check_results.h"

#include <unordered_map>

namespace stopline::replay {

/// The facts that one rank has logged about its windows and its one-sided calls. RmaWalk owns it.
class WindowFacts {
  public:
    WindowFacts(const Evidence& evidence, const CheckResults& results);

    /// Memory that the rank has exposed.
    struct Memory {
        CallRef call; ///< The call that made or attached the memory.
        std::int64_t address = 0;
        std::int64_t bytes = 0;
        std::uint8_t argument = 0;
    };
    struct Window {
        Memory memory;
        std::int64_t unit = 1;
        bool dynamic = false;
        bool shared = false;
        /// It is indexed by address, and includes memory that has been detached.
        std::multimap<std::int64_t, Memory> attached;

        /// Returns the latest memory with this address that was exposed by call `latest`. The result is null
        /// if there is none.
        [[nodiscard]] const Memory* memoryAt(std::int64_t address,
                                             CallIndex latest = CallIndex(UINT32_MAX)) const;
    };
    /// A Transfer or Local record.
    struct Use {
        bool local = false;
        bool writes = false;
        std::uint8_t operation = 0;
        std::uint8_t type = 0;
        std::uint8_t typeBytes = 0;
        std::int64_t displacement = 0;
        std::int64_t first = 0;
        std::int64_t bytes = 0;
        std::vector<trace::Region> regions;
    };
    /// These are readings of CLOCK_MONOTONIC, or 0.
    struct Times {
        std::uint64_t begin = 0;
        std::uint64_t end = 0;
    };

    /// Returns null if it is not known.
    [[nodiscard]] const Window* window(std::uint64_t id) const;
    [[nodiscard]] std::span<const Use> usesOf(CallIndex call) const;
    [[nodiscard]] Times timesOf(CallIndex call) const;
    /// Identifies the clock; 0 without a window.
    [[nodiscard]] std::uint32_t host() const { return m_host; }
    /// Returns the last event with complete records, if the log filled up.
    [[nodiscard]] std::optional<EventIndex> cutOff() const { return m_cutOff; }

  private:
    void addMemory(const Evidence& evidence, CallRef call, const trace::AccessRecord& record);

    std::map<std::uint64_t, Window> m_windows;
    std::unordered_map<std::uint32_t, std::vector<Use>> m_uses;
    std::unordered_map<std::uint32_t, Times> m_times;
    std::uint32_t m_host = 0;
    std::optional<EventIndex> m_cutOff;
};

} // namespace stopline::replay
