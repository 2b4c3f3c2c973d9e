#pragma once

namespace stopline::replay {

/// The base of the interfaces through which front ends use a session. The session owns their implementations.
class Interface {
  public:
    Interface() = default;
    Interface(const Interface&) = delete;
    Interface& operator=(const Interface&) = delete;
    virtual ~Interface() = default;
};

} // namespace stopline::replay
