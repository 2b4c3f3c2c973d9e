#pragma once

namespace stopline::replay {

/// The base of the interfaces through which front ends use a session. The session owns their implementations.
///
/// A function that must wait returns a Task. The task has copies of the arguments, and makes its request when
/// it is awaited or started. It must not outlive the session. It fails if the process that should answer has
/// gone. Destroying it drops the answer, but gdb or the seeker may still carry the request out.
class Interface {
  public:
    Interface() = default;
    Interface(const Interface&) = delete;
    Interface& operator=(const Interface&) = delete;
    virtual ~Interface() = default;
};

} // namespace stopline::replay
