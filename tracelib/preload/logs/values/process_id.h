// The process id that the program sees. A re-execution shows it the recorded one, because programs seed their
// random numbers with it. That id must never reach the kernel, where it may mean another process:
//
// - The first execution notes if a process id may get where these functions cannot translate it. The debugger
//   then lets all ranks keep their real ids.
// - A rank gets its recorded id only if no process of its host has that id.
// - A re-execution that goes on beyond its recording is refused such uses.
#pragma once

#include "tracelib/format/mapping.h"
#include "tracelib/preload/base/function_ref.h"

#include <sys/types.h>

namespace stopline::preload {

/// Chooses the id that the program will see. Call it when the log that is followed has been opened.
void choosePid(const trace::MappingHeader& header);
/// Answers getpid() for the code at `caller`. `own` is the id that this process has without a recorded one.
[[nodiscard]] pid_t pidForCaller(const void* caller, pid_t own);
/// Returns the id that the program of the live rank sees.
[[nodiscard]] pid_t pidOfProgram();

/// Translates an id that the program passes to the kernel. A negative one names a process group.
[[nodiscard]] pid_t toRealPid(pid_t pid);
/// Makes a call that is aimed at a process, with the translated id. It fails with ESRCH if it is refused.
long withRealPid(pid_t pid, Call<pid_t> call);
/// Does the same for a path that may name a process in /proc. A refusal gives ENOENT.
long withRealProcPath(const char* path, Call<const char*> call);
/// Call it before the program starts a command. Returns false and sets errno if it must not start.
[[nodiscard]] bool mayStartCommand(const char* command);
[[nodiscard]] bool mayStartCommand(char* const* arguments);
/// Call it with the name of a shared object that the program has. One of the recorded run may still exist.
void notePidInName(const char* name);
/// Call it before the program forks. The calls of its child are not seen.
void notePidInFork();

} // namespace stopline::preload
