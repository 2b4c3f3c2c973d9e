#pragma once

#include "tracelib/format/control/python_observation.h"
#include "tracelib/preload/features/python/conditions.h"

namespace stopline::preload {

/// Runs the seeker's script in the main thread of a probe. LineStops owns it. See python_observation.h.
class ProbeObserver {
  public:
    ProbeObserver(trace::PythonControl& control, FrameReader& frames, PythonConditions& conditions);

    /// `result` is null unless a frame returns or yields.
    void report(trace::PythonEvent event, int before = 0, PythonObject result = nullptr) {
        using Observation = trace::PythonObservation;
        if (m_shared.state == Observation::kRequested || m_shared.state == Observation::kRunning) {
            observe(event, before, result);
        }
    }

  private:
    void observe(trace::PythonEvent event, int before, PythonObject result);
    [[nodiscard]] bool wants(PythonObject code);
    void callScript(trace::PythonEvent event, int before, PythonObject result);
    void append(PythonObject bytes);

    const trace::PythonControl& m_control;
    trace::PythonObservation& m_shared;
    FrameReader& m_frames;
    PythonConditions& m_conditions;
    PythonObject m_wants = nullptr;
    PythonObject m_observe = nullptr;
    bool m_isBusy = false;
    Memo<4096> m_wanted;
};

} // namespace stopline::preload
