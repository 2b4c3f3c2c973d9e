// The program's copy and delete functions of attribute keys. MPI gets wrappers that log each invocation, so
// that a replay can make the same ones.
#pragma once

#include "tracelib/preload/logs/data/effects.h"

namespace stopline::preload {

/// One invocation.
struct Callback {
    static constexpr std::uint32_t kDeletes = 0;

    std::uint32_t functions = 0; ///< the number that add() has given them
    std::int32_t key = 0;
    std::uint64_t object = 0; ///< an encoded handle
    Word value = 0;
    std::uint32_t valueBase = 0;       ///< the base that holds the value; 0: none does
    std::uint32_t copyBase = kDeletes; ///< the base that receives the copied value
};

class AttributeCallbacks {
  public:
    // Communicators, datatypes and windows have the same representation.
    using Copy = int (*)(MPI_Comm object, int key, void* state, void* value, void* copy, int* flag);
    using Delete = int (*)(MPI_Comm object, int key, void* value, void* state);

    /// Numbers the functions of a call that creates a key, in the live rank and in a replay alike.
    void add(const LoggedCall& call);
    /// Replaces the arguments of the call that was added last.
    void wrap(void*& copy, void*& remove, void*& state, Copy copyWrapper, Delete deleteWrapper);

    [[nodiscard]] bool knows(const Callback& callback) const {
        return callback.functions != 0 && callback.functions <= m_count;
    }
    /// Runs the program's function. A copy function stores its results in `copy` and `flag`.
    int invoke(const Callback& callback, void* copy, int* flag);
    /// MPI's Fortran layers bypass the wrappers, so a replay does not run the callbacks of their keys.
    void noteFortranKey() { m_hasFortranKeys = true; }
    /// True if the MPI function with this name may have run such a callback in the live rank.
    [[nodiscard]] bool mayRunFortranCallback(const char* function) const;

  private:
    struct Functions {
        Word copy;
        Word remove;
        Word state;
        bool operator==(const Functions&) const = default;
    };

    Pool<Functions, 64> m_functions;
    std::atomic<bool> m_hasFortranKeys{false};
    std::uint32_t m_count = 0;
    std::uint32_t m_last = 0; ///< 0: the last key needs no wrappers
};

} // namespace stopline::preload
