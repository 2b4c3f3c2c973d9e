#pragma once

#include "tracelib/preload/features/checks/access_writer.h"
#include "tracelib/preload/features/checks/call_buffers.h"

namespace stopline::preload {

/// Logs what the debugger needs to check one-sided communication: the windows' memory, the target of each
/// transfer, and exact times where only they tell the order of locks and atomic operations. RankChecker owns
/// it.
class WindowChecks {
  public:
    WindowChecks(TypeCatalog& types, CallBuffers& buffers, OpenBuffers& open)
        : m_types(types), m_buffers(buffers), m_open(open) {}

    /// Call it for every call with valid arguments.
    void before(const CheckedCall& call);
    /// Call it for every such call that has succeeded.
    void after(const CheckedCall& call);

  private:
    struct Memory {
        MPI_Win window;
        Word begin;
        Word bytes;
    };

    void logTransfer(const CheckedCall& call);
    void logWindow(const CheckedCall& call);
    void logLocalUses(const CheckedCall& call);
    void forget(const CheckedCall& call);

    TypeCatalog& m_types;
    CallBuffers& m_buffers;
    OpenBuffers& m_open;
    AccessWriter m_log{AccessRecord::Kind::Cut, 20};
    Memory m_memory[256] = {}; ///< Own buffers in further windows are not logged.
    std::size_t m_memoryCount = 0;
    bool m_fetchesWithRequests = false;
};

} // namespace stopline::preload
