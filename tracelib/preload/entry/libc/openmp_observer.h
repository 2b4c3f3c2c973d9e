// The task functions of libgomp and libomp, for a region whose tasks the runtime schedules. Each task gets a
// label and a wrapper around its function, which logs its begin and its end. See TaskLog.
#pragma once

#include "tracelib/preload/entry/libc/openmp_tasks.h"

namespace stopline::preload::observer {

[[gnu::noinline]] void startGnuTask(STOPLINE_WORDS);
/// Runs an undeferred task without dependences and without a copy function. It takes less stack.
[[gnu::noinline]] void runGnuTaskAtOnce(gnu::Body body, void* data, Word flags);
/// Starts any task of a deep recursion. It keeps its state on the heap.
void startDeepGnuTask(Word a, Word b, Word c, Word d, Word e, Word f, Word g, Word h, Word i, Word j);
void startGnuLoop(STOPLINE_WORDS);
void startUnsignedGnuLoop(STOPLINE_WORDS);
void openGnuGroup();

llvm::Thunk* allocateTask(Word place, int threadId, unsigned flags, std::size_t bytes,
                          std::size_t sharedBytes, llvm::Routine routine);
Word startTask(Word place, int threadId, llvm::Thunk* thunk);
Word startDependentTask(STOPLINE_WORDS);
void enterTask(Word place, int threadId, llvm::Thunk* thunk);
void leaveTask(Word place, int threadId, llvm::Thunk* thunk);
void startLoop(STOPLINE_WORDS);
void startLoopWithModifier(STOPLINE_WORDS, Word duplicate);
Word yield(Word place, int threadId, int endsPart);

} // namespace stopline::preload::observer
