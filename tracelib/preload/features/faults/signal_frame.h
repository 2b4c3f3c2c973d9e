#pragma once

#include "tracelib/format/control/end_control.h"

#include <csignal>

namespace stopline::preload {

/// While it exists, the agent can find the registers that the thread had at this signal. Of nested ones, the
/// outermost counts.
class SignalFrameScope {
  public:
    SignalFrameScope(const siginfo_t& info, const void* context);
    ~SignalFrameScope();
    SignalFrameScope(const SignalFrameScope&) = delete;
    SignalFrameScope& operator=(const SignalFrameScope&) = delete;

    /// The program's handler comes next, and may never return.
    void announceHandler() const;

    /// The outermost signal that the calling thread is handling, or 0.
    [[nodiscard]] static int currentSignal();
    /// For EndControl::signalFrameOffset.
    [[nodiscard]] static std::int64_t offsetInThread();

  private:
    trace::SignalFrame m_frame;
};

} // namespace stopline::preload
