// Turns one user breakpoint into breakpoints of one gdb.
#pragma once

#include "gdbmi/base/processor/processor.h"
#include "replay/debugger/job/rank_process.h"
#include "replay/debugger/session/api/session_types.h"

namespace stopline::replay {

/// An MPI function, with one bit for each argument that is a peer or a tag.
struct MpiEntry {
    QString name;
    unsigned peers = 0;
    unsigned tags = 0;
};

/// The traced functions that an MPI breakpoint selects.
[[nodiscard]] QVector<MpiEntry> mpiEntries(const BreakpointSpec& spec);

struct WatchedMemory {
    QString expression; ///< C with a plain address; empty for a local variable, which gdb tracks itself
    int registers = 0;  ///< debug registers that it takes
    qint64 bytes = 0;
    quint64 address = 0;     ///< in the process that has the watchpoint
    quint64 liveAddress = 0; ///< a heap block can lie elsewhere in a past process
};

struct InsertRequest {
    int id = 0;
    BreakpointSpec spec;
    FrameId frame;        ///< of a watched expression; the default is the program's innermost one
    WatchedMemory memory; ///< from an earlier process of the rank, if any
    int freeRegisters = int(processor::kDebugRegisters);
    RankProcess* live = nullptr;  ///< of a past process
    QVector<quint64> copies = {}; ///< of the line, in the versions of its loop that gdb leaves out
    quint64 address = 0;          ///< stands for a line that gdb has lost
};

struct Insertion {
    QVector<int> numbers; ///< gdb's
    mi::Breakpoint first;
    WatchedMemory memory;
    QStringList doubt = {}; ///< why it can miss visits of its line, and the remedy
};

/// The process must be stopped. A resume that is asked for meanwhile waits for the insertion.
void insertUserBreakpoint(RankProcess* process, const InsertRequest& request,
                          const ResultHandler<Insertion>& handler);

} // namespace stopline::replay
