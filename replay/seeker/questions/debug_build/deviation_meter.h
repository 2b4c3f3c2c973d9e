// Tells rounding from larger differences between the messages of two builds.
#pragma once

#include "replay/protocol/debug_build_protocol.h"
#include "tracelib/format/control/other_build.h"

namespace stopline::debug_build {

/// A replay gets no answer to its own rounding errors from its peers, so these can grow to any size. Only a
/// difference that is far above all earlier ones is a jump.
class DeviationMeter {
  public:
    /// The samples must come in the order of the calls.
    void add(const trace::SendSample& sample, const std::byte* original, const std::byte* other);
    [[nodiscard]] const Deviation& result() const { return m_result; }

  private:
    Deviation m_result;
    std::map<std::uint64_t, double> m_scales; ///< the largest magnitude so far, by series
    double m_largest = 0;
    double m_rounding = 0; ///< Like m_largest, without values that may be nothing but rounding errors.
};

} // namespace stopline::debug_build
