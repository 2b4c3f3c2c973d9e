// One libc call of the program that asks or changes the outside: files, pipes, other processes, name
// services. The live rank logs its results. A replay takes them from the log, and does not make the call.
#pragma once

#include "tracelib/preload/base/function_ref.h"
#include "tracelib/preload/logs/data/input_finder.h"

#include <cstddef>
#include <optional>

namespace stopline::preload {

/// Memory that a call fills if it succeeds.
struct Filled {
    void* data = nullptr;
    std::size_t bytes = 0;
    bool upToResult = false; ///< The call returns the number of bytes.

    template <typename Object>
    static Filled object(Object* pointer) {
        return {static_cast<void*>(pointer), sizeof(Object)};
    }
    static Filled counted(void* buffer, std::size_t capacity) { return {buffer, capacity, true}; }
};

/// Additions to version 3 of the data log, each with all earlier ones. A replay of an older log does without.
enum class LogRevision : std::int32_t {
    First,
    Semaphores,
    Tasks,
    ObservedTasks,
    Atomics,
    Draws,
    AnySite,
    HookedMappings,
    SparedHeap,
    RemovedFunctions,
    LateLocks,
    Arrivals,
    Fortified,
    Latest = Fortified
};

/// One such call. It lives on the stack of the wrapper. While it exists, further libc calls of the thread
/// belong to it and are not logged.
class InputCall {
  public:
    explicit InputCall(const char* function);
    ~InputCall();
    InputCall(const InputCall&) = delete;
    InputCall& operator=(const InputCall&) = delete;

    /// Starts logging or replaying inputs, unless the log is of version 1.
    static void enable();
    [[nodiscard]] static bool enabled();
    /// Returns false without a log, and for a log of version 2, which lacks some calls and some of their
    /// results.
    [[nodiscard]] static bool isCurrentLog();
    [[nodiscard]] static bool logHas(LogRevision revision);

    /// Returns how many such calls this thread has made outside MPI, even without a log.
    [[nodiscard]] static std::uint64_t countOfThread();
    /// Counts a call that has a log of its own.
    static void countCall();

    /// Returns false if run() just makes the call: there is no log, or the caller is not the program.
    [[nodiscard]] bool active() const { return m_active; }
    /// After run(), returns true if the call was not made.
    [[nodiscard]] bool replayed() const { return m_replayed; }
    void deactivate() { m_active = false; }

    // These describe the call before run(). Arguments that select the answer become part of its key.
    InputCall& of(std::int64_t argument);
    InputCall& named(const char* name);
    /// Declares that the call can wait in the kernel for long, and takes no lock.
    InputCall& sleeps(bool can = true);
    /// Declares that the call reads nothing that depends on its name.
    InputCall& changes(bool only = true);
    /// Declares that a replay may make the call itself only if this descriptor still has its file.
    InputCall& needs(int descriptor);
    /// Declares that a replay cannot make the call itself.
    InputCall& needsLog(bool needs);

    /// Returns the call's result, and sets errno. If a replay finds no record, it makes the call and the
    /// object becomes inactive.
    long run(Call<> call, Filled filled = {});
    /// Runs a call that a replay makes as well, without an effect. Only another result than `usual` is
    /// logged.
    long runExpecting(long usual, Call<> call);
    /// Logs or restores a further result. Call it after run().
    void exchange(void* data, std::size_t bytes);

  private:
    long runCancellable(Call<> call, Filled filled);
    long perform(Call<> call, Filled filled);
    /// Returns the position of the call's record.
    [[nodiscard]] std::optional<std::uint64_t> find() const;
    /// Returns nothing if the log has no record of the call.
    std::optional<long> replay(Filled filled);
    void awaitTimeOf(std::uint64_t position) const;
    void log(long result, Filled filled) const;
    void reportMissing() const;

    const char* m_function;
    const char* m_name = "";
    InputQuery m_query;
    int m_needed = -1;
    bool m_needsLog = false;
    bool m_outermost;
    bool m_active;
    bool m_replayed = false;
};

} // namespace stopline::preload
