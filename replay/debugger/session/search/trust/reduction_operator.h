// A replay takes the results of reductions from its log, so it passes the breakpoints in their operators.
#pragma once

#include "replay/debugger/session/api/session_types.h"

namespace stopline::replay {

class SourceLines;

/// The lines of a function that the program has passed to MPI_Op_create. TrustMonitor keeps these objects.
class ReductionOperator {
  public:
    ReductionOperator(const SourceLines& lines, std::uint64_t entry);

    [[nodiscard]] const QString& name() const { return m_name; }
    [[nodiscard]] bool has(const UserBreakpoint& breakpoint) const;

  private:
    QString m_name;
    QString m_fileName;
    int m_firstLine = 0;
    int m_lastLine = 0;
};

} // namespace stopline::replay
