// MPI leaves other bytes on the dead stack than a replay does. They end up in unset variables and padding,
// and from there in messages of MPI_BYTE. Such a message is no sign of a difference.
#pragma once

#include "tracelib/preload/rank/mpi/call.h"
#include "tracelib/preload/rank/mpi/mpi_state.h"

#include <span>

namespace stopline::preload {

/// The process has one instance, `stackResidue`. It serves the thread that owns the data log.
class StackResidue {
  public:
    /// Call it before a call. It logs the bytes of a small message on the stack, and a replay finds them.
    [[gnu::always_inline]] void exchange(CallView call) {
        // A replay must also forget the message of its last call.
        if (call.get<MPI_Datatype>(Role::SendType) == mpi.predefined.byte || rank.replays()) {
            exchangeBytes(call);
        }
    }
    /// Call it in a replay, before the library returns to the program. It copies the stack that is then dead.
    void noteReturn();
    /// Returns the bytes that the present call has sent live. The result is empty if the log has only their
    /// hash.
    [[nodiscard]] std::span<const std::byte> liveMessage(std::uint64_t liveHash) const;
    /// Returns true if the present call's message differs from the live one only in bytes that the program
    /// has left as they were when their stack was dead.
    [[nodiscard]] bool explains(std::span<const std::byte> message, std::span<const std::byte> live) const;

  private:
    void exchangeBytes(const LoggedCall& call);

    static constexpr Word kCopyBytes = Word{8} << 20;

    std::span<const std::byte> m_live;
    std::byte* m_copy = nullptr; ///< This is the copy of the stack from m_begin on.
    Word m_begin = 0;
    Word m_lowest = 0; ///< These two enclose all that was copied.
    Word m_highest = 0;
};
extern StackResidue stackResidue;

} // namespace stopline::preload
