#pragma once

#include <functional>
#include <memory>
#include <utility>

namespace stopline::replay {

/// Waits for several pieces of work. Its copies share one count. It calls `done` after one call for each
/// begin(), and one more from the code that hands out the work.
class Countdown {
  public:
    explicit Countdown(std::function<void()> done) : m_shared(std::make_shared<Shared>(1, std::move(done))) {}
    /// Adds a piece of work, which ends by calling a copy of this object.
    void begin() const { ++m_shared->first; }
    void operator()() const {
        if (--m_shared->first == 0) {
            m_shared->second();
        }
    }

  private:
    using Shared = std::pair<int, std::function<void()>>;
    std::shared_ptr<Shared> m_shared;
};

} // namespace stopline::replay
