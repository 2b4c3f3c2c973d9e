// Finds changes in window memory by hashing it in blocks. It serves shared windows, which peers change
// without a call, and windows with members on other hosts.
#pragma once

#include "tracelib/preload/base/pages.h"
#include "tracelib/preload/logs/data/window_output.h"

namespace stopline::preload {

/// WindowLogger owns the scanner. It cannot tell the rank's own stores from those of its peers, so it logs
/// both.
class WindowScanner {
  public:
    /// How likely a call is to order accesses to a window. Each kind has its own share of the run time.
    enum class Urgency : std::uint8_t { Barrier, Message, FailedPoll };

    /// `zeroed` says that a replay starts with zeros in the region. Returns false without memory.
    bool watch(const trace::WindowRegion& region, bool zeroed);
    void forget(const trace::WindowRegion& region);
    [[nodiscard]] bool idle() const { return m_bytes == 0; }

    /// Notes changed blocks of the small regions for the next log(). A peer may restore their logged contents
    /// before that, which a replay would miss.
    void mark() { scanAll(false, nullptr); }
    /// The next log() takes the blocks that overlap these pages, whatever they hold then.
    void markChanged(AddressRange pages);
    /// Logs the changed blocks, or that there was no time for the large regions.
    void log(Urgency urgency, WindowOutput& output);
    /// With a null `output`, it only marks the changed blocks.
    void scanRegion(const trace::WindowRegion& region, WindowOutput* output);

  private:
    struct Blocks {
        std::uint64_t* hashes; ///< A hash of 0 stands for a block of zeros.
        std::uint64_t count;
        std::uint64_t size;
    };
    /// Returns the size of those regions.
    std::uint64_t scanAll(bool large, WindowOutput* output);

    Pool<Blocks, 64> m_blocks; ///< They are indexed by slot.
    std::uint64_t m_bytes = 0;
    std::uint64_t m_equalScans = 0; ///< This counts the scans of the large regions since their last change.
    bool m_hasDeferred = false;
    /// For each urgency, the scans are within their share from this processor time on.
    TimeNs m_paidUntil[2] = {};
};

} // namespace stopline::preload
