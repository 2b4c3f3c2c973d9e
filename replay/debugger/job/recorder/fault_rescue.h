// Keeps a recorded job alive when the recorder itself crashes or aborts.
#pragma once

#include <QtGlobal>

#include <functional>

namespace stopline::replay {

/// The launcher's streams and signals pass through the recorder, and it ends with the recorder. So the
/// handler of a fault runs a new event loop, and never returns. A recorder that is too damaged for that dies.
/// `stopline record` owns this object.
class FaultRescue {
  public:
    /// Stops the recording, and arranges that the process exits with the launcher. False if no job runs.
    using Abandon = std::function<bool(int signal)>;

    /// There is at most one. Create it on the main thread, after SignalRelay::start().
    explicit FaultRescue(Abandon abandon);
    ~FaultRescue();
    Q_DISABLE_COPY_MOVE(FaultRescue)
};

} // namespace stopline::replay
