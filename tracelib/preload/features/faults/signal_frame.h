#pragma once

#include "tracelib/format/control/end_control.h"

#include <csignal>

namespace stopline::preload {

/// While it exists, the agent can find the registers that the thread had at this signal. If scopes are
/// nested, the outermost one counts. It lies on the stack of the signal handler.
class SignalFrameScope {
  public:
    SignalFrameScope(const siginfo_t& info, const void* context);
    ~SignalFrameScope();
    SignalFrameScope(const SignalFrameScope&) = delete;
    SignalFrameScope& operator=(const SignalFrameScope&) = delete;

    /// Call it before the program's handler, which may never return.
    void announceHandler() const;

    /// Returns the outermost signal that the calling thread is handling, or 0.
    [[nodiscard]] static int currentSignal();
    /// Returns the value for EndControl::signalFrameOffset.
    [[nodiscard]] static std::int64_t offsetInThread();

  private:
    trace::SignalFrame m_frame;
};

} // namespace stopline::preload
