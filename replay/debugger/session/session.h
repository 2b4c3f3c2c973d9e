#pragma once

#include "replay/debugger/session/api/uses.h"

#include <memory>

namespace stopline::replay {

struct Subsystems;

/// A debugging session: one job at a time, its recording, and the history of the user's commands. It owns the
/// subsystems, which everybody else reaches through api(). The main function of a front end owns the session,
/// and uses it only on the main thread.
class Session {
  public:
    Session();
    /// Ends all processes of the job. The session may still emit events meanwhile.
    ~Session();
    Session(const Session&) = delete;
    Session& operator=(const Session&) = delete;

    /// The interfaces stay valid for as long as the session exists.
    [[nodiscard]] const Implementations& api() const;

  private:
    std::unique_ptr<Subsystems> m_systems;
};

} // namespace stopline::replay
