// Fills the trace::SendSamples of a probe, in either build.
#pragma once

#include "tracelib/format/control/other_build.h"
#include "tracelib/preload/logs/data/effects.h"

namespace stopline::preload {

/// The process has one instance, `sendSampler`, which is off until open() has succeeded.
class SendSampler {
  public:
    /// Returns false if the block cannot be mapped.
    bool open(long agent, long descriptor);
    [[nodiscard]] bool isOn() const { return m_block != nullptr; }
    /// Looks at the messages of the call in progress, which ends at `event`.
    void note(const LoggedCall& call, std::span<const std::byte> effects, LogState& state,
              std::uint64_t event);

  private:
    void add(trace::SendSample sample, const std::byte* bytes);
    void complete(const trace::SendSample& message, const std::byte* bytes);

    trace::SendSamples* m_block = nullptr;
    std::uint64_t m_position = 0; ///< This is the position of the next sample to complete.
};
extern SendSampler sendSampler;

} // namespace stopline::preload
