#pragma once

#include <cstddef>

namespace stopline::debuginfo {

/// While a guard exists, the pages that its mapped file has lost read as zeros and raise no SIGBUS. Other bus
/// errors reach the earlier handler. The owner of the mapping owns the guard.
class MappingGuard {
  public:
    MappingGuard(const void* begin, std::size_t bytes);
    ~MappingGuard();
    MappingGuard(const MappingGuard&) = delete;
    MappingGuard& operator=(const MappingGuard&) = delete;

    /// False if there are too many guards.
    [[nodiscard]] bool isActive() const { return m_slot >= 0; }
    /// Puts the guards' handler in front of one that has been set since.
    static void renewHandler();

  private:
    int m_slot = -1;
};

} // namespace stopline::debuginfo
