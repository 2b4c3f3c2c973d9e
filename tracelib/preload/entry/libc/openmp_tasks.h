// The task functions of libgomp and libomp, for a thread of a TaskTeam. A task runs inside an undeferred one
// of the runtime, which keeps its settings, its nested locks and its nested regions.
#pragma once

#include "tracelib/preload/entry/libc/openmp_words.h"
#include "tracelib/preload/features/threads/task_team.h"

using stopline::preload::Word;

// NOLINTBEGIN(bugprone-reserved-identifier, readability-identifier-naming)
#define STOPLINE_TEAM_FUNCTION(number, name, serial, withTasks) extern "C" Word name(STOPLINE_WORDS);
#include "tracelib/preload/entry/libc/openmp_teams.def"
#undef STOPLINE_TEAM_FUNCTION
// NOLINTEND(bugprone-reserved-identifier, readability-identifier-naming)

namespace stopline::preload {

/// True if the program has tasks, and uses nothing with them that only the runtime can do.
bool needsTaskTeam(const void* caller);

/// The settings that a task inherits from its creator.
struct TaskSettings {
    static TaskSettings current();
    void apply() const;

    int threads;
    int dynamic;
    int levels;
    int schedule;
    int chunk;
};

/// libomp's functions call each other through ours.
template <typename... Arguments>
Word callRuntime(Word (*function)(STOPLINE_WORDS), Arguments... arguments) {
    const TaskTeam::Member::Scope outside(nullptr);
    return fromWord<Word (*)(Arguments...)>(toWord(function))(arguments...);
}

int awaitChildTasks();

namespace gnu {

using Body = void (*)(void* data);
using Copy = void (*)(void* to, void* from);

void startTask(Body body, void* data, Copy copy, std::size_t bytes, std::size_t alignment, bool mayDefer,
               unsigned flags, const std::uintptr_t* dependences);
void startLoop(STOPLINE_WORDS);
void startUnsignedLoop(STOPLINE_WORDS);
void awaitDependences(const std::uintptr_t* dependences);
void openGroup();
void closeGroup();

} // namespace gnu

namespace llvm {

struct Thunk;
struct Dependence;
using Routine = int (*)(int threadId, Thunk* thunk);

Thunk* allocateTask(Word place, int threadId, unsigned flags, std::size_t bytes, std::size_t sharedBytes,
                    Routine routine);
int startTask(Word place, int threadId, Thunk* thunk);
int startDependentTask(Word place, int threadId, Thunk* thunk, unsigned count, const Dependence* dependences,
                       unsigned moreCount, const Dependence* more);
void awaitDependences(Word place, int threadId, unsigned count, const Dependence* dependences,
                      unsigned moreCount, const Dependence* more);
void enterTask(Word place, int threadId, Thunk* thunk);
void leaveTask(Word place, int threadId, Thunk* thunk);
void startLoop(STOPLINE_WORDS);
void startLoopWithModifier(STOPLINE_WORDS, Word duplicate);
void openGroup();
void closeGroup();
int yield();

} // namespace llvm

} // namespace stopline::preload
