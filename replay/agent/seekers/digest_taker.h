#pragma once

#include "replay/agent/connection/agent_connection.h"
#include "replay/agent/seekers/seeker_process.h"
#include "replay/protocol/rewind_protocol.h"

namespace stopline::agent {

/// Has a seeker hash the memory of a rank that waits in MPI_Finalize, and then lets the rank go on. The
/// hashes of a recorded rank go to the recorder as an answer on Channel::Data. See digest_protocol.h.
/// RewindService owns it.
class DigestTaker {
  public:
    /// Call it before the rank starts.
    DigestTaker(trace::DataControl& control, int controlDescriptor, DataUse use);

    void update(Connection& window, pid_t rank);
    void reaped(pid_t pid) { m_seeker.reaped(pid); }
    [[nodiscard]] bool busy() const { return m_seeker.busy(); }
    [[nodiscard]] pollfd wait() const { return m_seeker.wait(); }

  private:
    trace::DataControl& m_control;
    SeekerProcess m_seeker;
    std::string m_file; ///< Only a rank that runs alone has this file.
    std::string m_order;
};

} // namespace stopline::agent
