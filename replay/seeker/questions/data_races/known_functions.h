// The functions of the runtimes that order threads, hand out memory, or access it for the program.
#pragma once

#include "replay/seeker/mechanisms/translation/thread_stream.h"

#include <optional>
#include <string_view>

namespace stopline::races {

/// `a` and `b` are those of KnownFunction.
enum class Meaning : std::uint8_t {
    None,
    Binds,       ///< the result depends on the thread
    Unsupported, ///< it runs or orders code in a way that is not modelled
    Copy, ///< It writes argument 1 and reads argument 2. For Copy, Fill, Compare and Read, `a` has the size.
    Fill,
    Compare,
    Read,     ///< argument `b`
    Allocate, ///< `a` times `b` bytes
    Free,
    MpiCall,
    MpiQuery,
    Once,
    BeginStatic, ///< the initialisation of a local static variable
    EndStatic,

    // `a` is the object. If there is none, `b` tells the global objects apart.
    Lock,
    LockIfZero,
    LockIfTrue,
    ReadLock,
    WriteLock,
    Unlock,
    UnlockEither,
    Wait,
    ThreadBarrier,
    CreateThread,
    JoinThread,

    Region,
    BeginSerialRegion,
    EndSerialRegion,
    Barrier,
    CopyStart, ///< a barrier unless it returns null
    Reduce,    ///< For Reduce and EndReduce, `a` is 1 if it ends in a barrier.
    EndReduce,
    BeginOrdered,
    EndOrdered,
    NextShare, ///< its result has `a` bytes, and is 0 at the end of the work
    NextSection,
    EndShares,

    GnuTask,
    GnuTaskLoop,
    GnuAwaitDependences,
    AllocateTask,
    StartTask, ///< `a` is 1 if it has dependences
    TaskLoop,
    AwaitDependences,
    BeginUndeferred,
    EndUndeferred,
    AwaitChildren,
    BeginGroup,
    EndGroup,
    FulfilEvent,
};

struct KnownFunction {
    Meaning meaning = Meaning::None;
    std::uint8_t a = 0; ///< mostly the numbers of arguments
    std::uint8_t b = 0;

    [[nodiscard]] translation::CallOptions options() const;
    [[nodiscard]] bool isOpenMp() const { return meaning >= Meaning::Region; }
    [[nodiscard]] bool managesMemory() const {
        return meaning >= Meaning::Allocate && meaning <= Meaning::Free;
    }
    [[nodiscard]] bool isMpi() const { return meaning == Meaning::MpiCall || meaning == Meaning::MpiQuery; }
};

[[nodiscard]] std::optional<KnownFunction> knownFunction(std::string_view symbol);

} // namespace stopline::races
