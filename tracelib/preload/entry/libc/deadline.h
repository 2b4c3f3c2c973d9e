#pragma once

#include "tracelib/preload/base/interpose.h"
#include "tracelib/preload/logs/values/values.h"

namespace stopline::preload {

/// The program computes an absolute deadline from its own clock; the kernel uses the system's.
class Deadline {
  public:
    Deadline(clockid_t clock, const timespec* given, const void* caller) : m_used(mayBeNull(given)) {
        if (m_used != nullptr && usesShiftedClocks(caller)) {
            m_converted = toSystemClock(clock, *m_used);
            m_used = &m_converted;
        }
    }
    Deadline(const Deadline&) = delete;
    Deadline& operator=(const Deadline&) = delete;
    [[nodiscard]] const timespec* get() const { return m_used; }

  private:
    const timespec* m_used;
    timespec m_converted{};
};

} // namespace stopline::preload
