// Python frames in the stack of an mpi4py rank.
#pragma once

#include "replay/job/rank_process.h"
#include "replay/session/api/session_types.h"

namespace stopline::replay {

/// Python frames are numbered from here, so that a level also tells which kind of frame it is.
inline constexpr int kFirstPythonLevel = 1'000'000;

/// The stack of a thread. Python frames replace the interpreter's, where its gdb extension is installed.
void readSourceStack(RankProcess* process, int thread, int limit,
                     const ResultHandler<QVector<mi::Frame>>& handler);
void readPythonVariables(RankProcess* process, int level,
                         const ResultHandler<QVector<mi::Variable>>& handler);
void readPythonVariable(RankProcess* process, int level, const QString& name,
                        const ResultHandler<QString>& handler);

} // namespace stopline::replay
