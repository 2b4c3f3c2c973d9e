#pragma once

#include "replay/debugger/job/job.h"
#include "replay/debugger/job/launch_spec.h"

namespace stopline::replay {

/// Holds the installation, and the launch that the next run starts. Core owns it.
class LaunchSettings {

  public:
    [[nodiscard]] const Installation& installation() const { return m_installation; }
    [[nodiscard]] const LaunchSpec& next() const { return m_next; }
    void setNext(const LaunchSpec& spec) { m_next = spec; }

  private:
    Installation m_installation = Installation::find();
    LaunchSpec m_next;
};

} // namespace stopline::replay
