// Writes the present contents of window memory to the data log.
#pragma once

#include "tracelib/format/logs/window_log.h"
#include "tracelib/preload/logs/data/effects.h"
#include "tracelib/preload/logs/data/stream_writer.h"

namespace stopline::preload {

/// Returns true if the region's memory still exists. Programs often release their memory before its window.
[[nodiscard]] bool canRead(const trace::WindowRegion& region);

/// Other ranks can write to a window at any time, so contents are copied before they are hashed and logged.
/// WindowLogger owns it, and calls open() first.
class WindowOutput {
  public:
    static constexpr std::int64_t kMostBytes = 128 << 10;

    void open(EffectList& record, StreamWriter& contents) {
        m_record = &record;
        m_contents = &contents;
    }
    [[nodiscard]] EffectList& record() const { return *m_record; }
    [[nodiscard]] std::uint64_t loggedBytes() const { return m_contents->length(); }
    /// Returns 0, or the errno of a failed write.
    [[nodiscard]] int error() const { return m_error; }

    /// Copies at most kMostBytes of a region. The copy lasts until the next one.
    std::span<const std::byte> copy(const trace::WindowRegion& region, const trace::Run& range);
    /// Logs the last copy.
    void log(EffectKind kind);

  private:
    EffectList* m_record = nullptr;
    StreamWriter* m_contents = nullptr;
    int m_error = 0;
    std::uint32_t m_base = 0;
    trace::Run m_range{};
    std::byte m_copy[kMostBytes] = {};
};

} // namespace stopline::preload
