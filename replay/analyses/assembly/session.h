#pragma once

#include "replay/debugger/session/api/uses.h"

#include <memory>

namespace stopline::replay {

/// A debugging session: a Debugger with the analyses. Everybody else reaches them through api(). The main
/// function of a front end owns the session, and uses it only on the main thread.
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
    struct Parts;
    std::unique_ptr<Parts> m_parts;
};

} // namespace stopline::replay
