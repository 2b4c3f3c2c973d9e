// A large table that most processes never need, and that therefore stays out of static memory.
#pragma once

#include "tracelib/preload/base/kernel.h"

#include <atomic>
#include <span>
#include <sys/mman.h>

namespace stopline::preload {

/// Maps its entries on demand, and never unmaps them. An unused Entry must consist of zero bytes. Any thread
/// may use the table, also in a signal handler.
template <typename Entry, std::size_t Count>
class LazyTable {
  public:
    /// The result is empty until map() has succeeded.
    [[nodiscard]] std::span<Entry> entries() const {
        Entry* first = m_first.load(std::memory_order_acquire);
        return {first, first != nullptr ? Count : 0};
    }

    void map() {
        if (!entries().empty()) {
            return;
        }
        auto* mapped = static_cast<Entry*>(mapAside(-1, kBytes, PROT_READ | PROT_WRITE));
        if (Entry* none = nullptr; mapped != nullptr && !m_first.compare_exchange_strong(none, mapped)) {
            kernel(SYS_munmap, mapped, kBytes);
        }
    }

  private:
    static constexpr std::size_t kBytes = Count * sizeof(Entry);

    std::atomic<Entry*> m_first{nullptr};
};

} // namespace stopline::preload
