#include "tracelib/preload/features/checks/handle_shapes.h"

#include "tracelib/preload/base/guarded_access.h"
#include "tracelib/preload/features/checks/memory.h"
#include "tracelib/preload/rank/mpi/mpi_state.h"

#include <cstring>

namespace stopline::preload {

#ifdef STOPLINE_DIALECT_MPICH

// The top two bits of a handle are 0 for a null handle and 1 for a built-in one. The next four give its kind.
// Files are pointers.

bool isPredefinedHandle(HandleKind kind, HandleKey handle) {
    constexpr HandleKey kPairTypes = 0x8c000000; // MPI_FLOAT_INT and the four after it
    return kind != HandleKind::File && (handle >> 30U <= 1 || handle - kPairTypes < 5);
}

bool mayBeHandle(HandleKind kind, HandleKey handle) {
    constexpr HandleKey kNullHandles[] = {
        MPI_COMM_NULL, MPI_DATATYPE_NULL, MPI_ERRHANDLER_NULL, 0,           MPI_GROUP_NULL,
        MPI_INFO_NULL, MPI_OP_NULL,       MPI_REQUEST_NULL,    MPI_WIN_NULL};
    const HandleKey null = kNullHandles[std::size_t(kind)];
    return kind == HandleKind::File || handle == null ||
           (handle >> 30U != 0 && (handle >> 26U & 15U) == null >> 26U);
}

#elif defined(STOPLINE_DIALECT_ABI)

bool isPredefinedHandle(HandleKind, HandleKey handle) {
    return handle < kFirstUserHandle;
}

bool mayBeHandle(HandleKind kind, HandleKey handle) {
    // The ABI gives the predefined handles of each kind a range that starts at its null handle.
    const std::pair<HandleKey, HandleKey> ranges[] = {
        {keyOf(MPI_COMM_NULL), 8}, {keyOf(MPI_DATATYPE_NULL), 512}, {keyOf(MPI_ERRHANDLER_NULL), 8},
        {keyOf(MPI_FILE_NULL), 8}, {keyOf(MPI_GROUP_NULL), 8},      {keyOf(MPI_INFO_NULL), 8},
        {keyOf(MPI_OP_NULL), 32},  {keyOf(MPI_REQUEST_NULL), 8},    {keyOf(MPI_WIN_NULL), 8}};
    const auto [null, count] = ranges[std::size_t(kind)];
    return handle >= kFirstUserHandle || handle - null < count;
}

#else

namespace {

/// An object of Open MPI begins with a pointer to its class, which begins with its name and its base class.
bool isInstance(HandleKey handle, const char* className) {
    constexpr int kMostBases = 8;
    struct {
        Word name;
        Word base;
    } type{};
    bool readable = peekMemory(rank.pid, Word(handle), &type.base, sizeof type.base);
    for (int i = 0; i < kMostBases && readable; ++i) {
        char name[32] = {};
        readable = peekMemory(rank.pid, type.base, &type, sizeof type);
        if (readable && peekMemory(rank.pid, type.name, name, std::strlen(className)) &&
            std::strcmp(name, className) == 0) {
            return true;
        }
    }
    return false;
}

} // namespace

bool isPredefinedHandle(HandleKind, HandleKey handle) {
    return moduleAt(Word(handle)).path != nullptr;
}

bool mayBeHandle(HandleKind kind, HandleKey handle) {
    constexpr const char* kClasses[] = {"ompi_communicator_t", "ompi_datatype_t", "ompi_errhandler_t",
                                        "ompi_file_t",         "ompi_group_t",    "ompi_info_t",
                                        "ompi_op_t",           "ompi_request_t",  "ompi_win_t"};
    // A debug build has another layout, and a sandbox may forbid the reading.
    return isInstance(handle, kClasses[std::size_t(kind)]) || isPredefinedHandle(kind, handle) ||
           !isInstance(keyOf(mpi.predefined.world), kClasses[0]);
}

#endif

} // namespace stopline::preload
