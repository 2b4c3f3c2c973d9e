// The task functions of libgomp and libomp, for a thread of a TaskTeam. A task runs inside an undeferred one
// of the runtime, which keeps its settings, its nested locks and its nested regions.
#pragma once

#include "tracelib/preload/entry/libc/openmp_words.h"
#include "tracelib/preload/features/threads/task_scope.h"
#include "tracelib/preload/features/threads/task_team.h"

using stopline::preload::Word;

// NOLINTBEGIN(bugprone-reserved-identifier, readability-identifier-naming)
#define STOPLINE_TEAM_FUNCTION(number, name, ...) extern "C" Word name(STOPLINE_WORDS);
#include "tracelib/preload/entry/libc/openmp_teams.def"
#undef STOPLINE_TEAM_FUNCTION
// NOLINTEND(bugprone-reserved-identifier, readability-identifier-naming)

namespace stopline::preload {

/// Returns true if the program has tasks, and uses nothing with them that only the runtime can do.
bool ordersTasks(const void* caller);
/// Asks the same about the caller's module alone, which may have been loaded inside the region.
bool hasOnlyPlainTasks(const void* caller);
/// Returns true with --schedule-tasks, and in replays of the logs that were always made in that way.
bool schedulesTasks();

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

template <typename... Arguments>
Word callWith(Word (*function)(STOPLINE_WORDS), Arguments... arguments) {
    return fromWord<Word (*)(Arguments...)>(toWord(function))(arguments...);
}

/// Makes a call of the runtime that allocates a task or a group, and begins no logged task.
template <typename... Arguments>
Word callRuntime(Word (*function)(STOPLINE_WORDS), Arguments... arguments) {
    const TaskScope inRuntime(TaskPoint::Creation, true);
    return callWith(function, arguments...);
}

/// Returns the context for the code of a task that the thread's TaskTeam runs. `includesChildren` says that
/// the task is final.
TaskContext contextInTask(bool includesChildren);
int awaitChildTasks();

/// Hands the tasks of a `taskloop` to the thread's TaskTeam. It lives on the stack of the call that starts
/// the loop.
class TaskLoop {
  public:
    TaskLoop(Word firstIteration, bool mayDefer);
    [[nodiscard]] const TaskContext& context() const { return m_context; }
    /// `iteration` is the task's first one.
    void start(Task& task, Word iteration) const;
    void endWithoutGroup() const;

  private:
    TaskContext m_context = taskContext;
    std::optional<std::uint64_t> m_name;
    Word m_firstIteration;
    bool m_mayDefer;
};

namespace gnu {

using Body = void (*)(void* data);
using Copy = void (*)(void* to, void* from);

inline constexpr unsigned kFinal = 1U << 1U;
inline constexpr unsigned kHasDependences = 1U << 3U;
inline constexpr unsigned kLoopMayDefer = 1U << 10U;
inline constexpr unsigned kLoopWithoutGroup = 1U << 11U;
inline constexpr unsigned kLoopReduces = 1U << 12U;
inline constexpr unsigned kDetached = 1U << 13U;

/// What the program passes for a task.
struct Pattern {
    static Pattern of(Word body, Word data, Word copy, Word bytes, Word alignment, Word flags) {
        return {fromWord<Body>(body),
                fromWord<void*>(data),
                fromWord<Copy>(copy),
                static_cast<std::size_t>(bytes),
                static_cast<std::size_t>(alignment),
                static_cast<unsigned>(flags)};
    }

    Body body;
    void* data;
    Copy copy;
    std::size_t bytes;
    std::size_t alignment;
    unsigned flags;
};

void startTask(const Pattern& pattern, bool mayDefer, const std::uintptr_t* dependences);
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

/// The start of a task as the program sees it. Its private variables follow.
struct Thunk {
    void* shared;
    Routine routine;
    int part;
    Routine destructors;
    Word priority;
};

inline constexpr unsigned kTied = 1;
inline constexpr unsigned kFinal = 2;
inline constexpr unsigned kHasDestructors = 8;

/// Returns true if the children of such a task run at once.
inline bool includesChildren(unsigned flags) {
    return (flags & kFinal) != 0 && (flags & kTied) != 0;
}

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
