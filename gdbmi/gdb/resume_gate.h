#pragma once

#include "gdbmi/gdb/gdb_session.h"

namespace stopline::mi {

/// Makes GdbSession::resume() wait for work that takes several requests, such as setting a watchpoint.
/// Each GdbSession owns one. Every hold() needs one release().
class ResumeGate : public QObject {
    Q_OBJECT
  public:
    explicit ResumeGate(GdbSession& gdb) : QObject(&gdb) {}

    void hold() { ++m_holds; }
    void release();
    [[nodiscard]] bool held() const { return m_holds != 0; }
    /// Calls `resume` now, or after the last release().
    void pass(std::function<void()> resume);

  private:
    int m_holds = 0;
    std::vector<std::function<void()>> m_waiting;
};

} // namespace stopline::mi
