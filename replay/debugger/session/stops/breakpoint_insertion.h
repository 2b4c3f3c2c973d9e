// Turns one user breakpoint into breakpoints of one gdb.
#pragma once

#include "gdbmi/base/processor/processor.h"
#include "replay/debugger/job/rank_process.h"
#include "replay/debugger/session/api/session_types.h"

#include <QJsonArray>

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
    /// It is C with a plain address. It is empty for a local variable, which gdb tracks itself.
    QString expression;
    int registers = 0; ///< It takes this many debug registers.
    qint64 bytes = 0;
    quint64 address = 0;     ///< It holds in the process that has the watchpoint.
    quint64 liveAddress = 0; ///< A heap block can lie elsewhere in a past process.
};

struct InsertRequest {
    int id = 0;
    BreakpointSpec spec;
    FrameId frame; ///< A watched expression is evaluated here. The default is the program's innermost frame.
    WatchedMemory memory; ///< It comes from an earlier process of the rank, if there was one.
    int freeRegisters = int(processor::kDebugRegisters);
    RankProcess* live = nullptr; ///< For a past process, this is its live process.
    /// These are the line's addresses in the versions of its loop that gdb leaves out.
    QVector<quint64> copies = {};
    quint64 address = 0; ///< It stands for a line that gdb has lost.
    /// The file and the line, if one of these addresses lies in a call that is inlined into that line.
    QJsonArray lineOfFrame = {};
};

struct Insertion {
    QVector<int> numbers; ///< These are gdb's numbers.
    mi::Breakpoint first;
    WatchedMemory memory;
    QStringList doubt = {}; ///< It says why the breakpoint can miss visits of its line, and gives the remedy.
};

/// The process must be stopped. A resume that is asked for meanwhile waits for the insertion.
void insertUserBreakpoint(RankProcess* process, const InsertRequest& request,
                          const ResultHandler<Insertion>& handler);

} // namespace stopline::replay
