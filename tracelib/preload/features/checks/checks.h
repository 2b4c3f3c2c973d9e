// The checks that run inside a rank, as the entry points see them. They observe and never change a call.
#pragma once

#include "tracelib/preload/rank/mpi/call.h"

#include <array>
#include <initializer_list>
#include <span>

namespace stopline::preload {

/// A Key is that of an attribute. It is only counted, and never a HandleArgument.
enum class HandleKind : std::uint8_t { Comm, Datatype, Errhandler, File, Group, Info, Op, Request, Win, Key };
enum class HandleUse : std::uint8_t {
    Value, ///< It is passed by value. All others are passed by pointer.
    Read,
    Freed,
    Made,
    Lent, ///< The program gets it, but need not free it.
};

/// check_specs.py generates these.
struct HandleArgument {
    HandleKind kind;
    HandleUse use;
    std::uint8_t argument;
    std::int8_t count; ///< This argument holds the length of the list. It is -1 for a single handle.
    const char* name;
};

/// What the arguments of a local function must satisfy. check_specs.py assigns these.
enum class LocalRule : std::uint8_t {
    GroupRanks,
    GroupRanges,
    TranslatedRanks,
    TypeCount,
    TypeBlock,
    TypeBlocks,
    Subarray,
    Dimensions,
    AttachedBuffer,
};

struct EntryCall {
    const CallSpec& spec;
    std::span<const HandleArgument> handles;
    const void* frame;    ///< This is the frame address of the entry point.
    const void* frameTop; ///< This is its STOPLINE_FRAME_TOP().
    std::initializer_list<Word> arguments;
};

// These serve any recording, so they work without the checks.

void noteNestedFree(HandleKey handle);
void noteNestedCall(const void* caller);
void noteFileOffset(std::int64_t offset);
/// Notes a new communicator, with the extents of its grid if MPI_Cart_create has made it.
void noteNewCommunicator(MPI_Comm comm, int dimensions, const int* extents);
void noteFreedCommunicator(HandleKey handle);
void noteCommunicatorName(MPI_Comm comm, const char* name);

class RankChecker;
/// It is null unless checks are on. All functions below but startChecks() need them to be on.
extern RankChecker* rankChecker;

void startChecks();
void checkBefore(const EntryCall& entry, CodeAddress site, const MPI_Status* programStatus);
void checkAfter(int result);
/// Call it for a function that is not being traced and needs MPI to be initialised.
void checkInitialised(const char* function, const void* frame);
void checkLocal(LocalRule rule, const EntryCall& entry);
/// Call it before MPI_Buffer_attach, or with 0 bytes before MPI_Buffer_detach.
void checkAttachedBuffer(Word bytes, const void* frame);
/// Call it after the call that has made an attribute key, or before the one that frees it.
void noteKey(const int* key, bool made, const void* frame);
/// Notes a conversion to Fortran, or a conversion from Fortran that has given no handle.
void noteFortranHandle(HandleKind kind, HandleKey handle, int number);
/// Logs the stack of a thread that is about to end the rank.
void noteEndStack();

/// Follows the handles of a local function, or of one that a callback or MPI itself calls. It lies on the
/// stack of the entry point, which calls begin() and then end().
class UntracedCall {
  public:
    void begin(const EntryCall& entry);
    void end(int result);

  private:
    LoggedCall m_call;
    std::span<const HandleArgument> m_handles; ///< Empty means that there is nothing to do at the end.
    const void* m_frame;
    HandleKey m_freed;
};

} // namespace stopline::preload
