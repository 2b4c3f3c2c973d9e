// The program's copy and delete functions of attribute keys. MPI gets wrappers that log each invocation, so
// that a replay can make the same ones.
#pragma once

#include "tracelib/preload/logs/data/effects.h"

namespace stopline::preload {

/// One invocation.
struct Callback {
    static constexpr std::uint32_t kDeletes = 0;

    std::uint32_t functions = 0; ///< This is the number that add() has given them.
    std::int32_t key = 0;
    std::uint64_t object = 0; ///< This is an encoded handle.
    Word value = 0;
    std::uint32_t valueBase = 0;       ///< This is the base that holds the value, or 0 if none does.
    std::uint32_t copyBase = kDeletes; ///< This is the base that receives the copied value.
};

/// The arguments of a Fortran call that creates a key.
struct FortranKey {
    void* copy;
    void* remove;
    void* state;
    std::size_t valueBytes; ///< This is the size of the state and of the attributes.
};

/// Keeps the program's functions under numbers that the log can name. It is part of `dataLog`.
class AttributeCallbacks {
  public:
    // Communicators, datatypes and windows have the same representation.
    using Copy = int (*)(MPI_Comm object, int key, void* state, void* value, void* copy, int* flag);
    using Delete = int (*)(MPI_Comm object, int key, void* value, void* state);

    /// Numbers the functions of a call that creates a key, in the live rank and in a replay alike.
    /// `sharesStates` is for older logs, in which keys with equal states have one number.
    void add(const LoggedCall& call, bool sharesStates);
    /// Replaces the arguments of the call that was added last.
    void wrap(void*& copy, void*& remove, void*& state, Copy copyWrapper, Delete deleteWrapper);

    [[nodiscard]] bool knows(const Callback& callback) const {
        return callback.functions != 0 && callback.functions <= m_count;
    }
    /// Runs the program's function. A copy function stores its results in `copy` and `flag`.
    int invoke(const Callback& callback, void* copy, int* flag);

    // Fortran passes everything by reference. MPI keeps the state as it is, so the key names the functions.
    using FortranCopy = void (*)(const MPI_Fint* object, const MPI_Fint* key, void* state, const void* value,
                                 void* copy, int* flag, MPI_Fint* error);
    using FortranDelete = void (*)(const MPI_Fint* object, const MPI_Fint* key, const void* value,
                                   void* state, MPI_Fint* error);
    /// Call it after the key has been made.
    void add(MPI_Fint key, const FortranKey& functions);
    static void wrap(void*& copy, void*& remove, FortranCopy copyWrapper, FortranDelete deleteWrapper);
    /// Describes an invocation by MPI. The next invoke() of this thread passes `state` on.
    [[nodiscard]] Callback describe(MPI_Fint object, MPI_Fint key, const void* value, void* state);
    [[nodiscard]] std::size_t valueBytes(const Callback& callback) {
        return m_functions[callback.functions].fortranBytes;
    }

  private:
    struct Functions {
        Word copy;
        Word remove;
        Word state;
        // These two are set for a Fortran key.
        std::size_t fortranBytes = 0;
        MPI_Fint key = 0;
        bool operator==(const Functions&) const = default;
    };

    /// Returns m_count + 1 if there is no such key.
    std::uint32_t numberOfFortranKey(MPI_Fint key);
    static int invokeFortran(Functions functions, const Callback& callback, void* copy, int* flag);

    Pool<Functions, 64> m_functions;
    std::uint32_t m_count = 0;
    std::uint32_t m_last = 0; ///< Zero means that the last key needs no wrappers.
};

} // namespace stopline::preload
