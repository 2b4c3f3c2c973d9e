#pragma once

#include "tracelib/format/control/watch_file.h"
#include "tracelib/preload/base/pages.h"

#include <functional>

namespace stopline::preload {

/// Keeps the active watches, and the page protections that follow from them. MemoryWatcher owns it. It calls
/// nothing of libc, so a signal handler may use it whichever pages are protected.
class ProtectedPages {
  public:
    struct Active {
        trace::Region region; ///< The region has absolute addresses.
        const trace::Watch* watch;
    };

    [[nodiscard]] std::span<const Active> active() const { return {m_active, m_count}; }
    /// Returns false if there are too many.
    bool add(const Active& one);
    template <typename Predicate>
    void removeIf(Predicate ends) {
        const Active* const last = m_active + m_count;
        m_count = std::size_t(std::partition(m_active, m_active + m_count, std::not_fn(ends)) - m_active);
        restore({m_active + m_count, last});
    }

    [[nodiscard]] static bool touches(const trace::Region& region, AddressRange range);
    [[nodiscard]] bool concerns(AddressRange range) const;
    /// Makes pages accessible until the next protect().
    void open(AddressRange pages) const;
    void protect(AddressRange pages) const;
    /// Calls of these two can be nested.
    void suspend();
    void resume();
    /// Call it when code runs on the stack, as for nested functions.
    void allowExecution() { m_executable = true; }

  private:
    static constexpr std::size_t kMostActive = 2048;

    void restore(std::span<const Active> watches) const;

    Active m_active[kMostActive];
    std::size_t m_count = 0;
    int m_suspended = 0;
    bool m_executable = false;
};

} // namespace stopline::preload
