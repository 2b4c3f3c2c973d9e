// The library's part in verifying replays. See resources/docs/internals/verification.md.
#pragma once

#include "tracelib/format/control/checkpoint_control.h"
#include "tracelib/preload/rank/mpi/call.h"

namespace stopline::preload {

/// Tells the verifier which memory MPI may write, and where a replay has begun. ReplayLayer owns it.
class Verification {
  public:
    /// Returns true if the budget allows a checkpoint at the end of the live run.
    [[nodiscard]] static bool hasRoom(const trace::DataControl& control);
    static void startAlone(const trace::VerifyOrder& order);

    [[gnu::always_inline]] void beforeCall(trace::DataControl& control, CallView call) {
        if (const Action action = call.spec->action; action == Action::Init || action == Action::Finalize ||
                                                     action == Action::AttachBuffer) [[unlikely]] {
            beforeRareCall(control, call);
        }
    }
    /// Call it before the last part of a call. `calls` is the number of calls before that part.
    [[gnu::always_inline]] void beforeReturn(CallView call, std::uint64_t calls) {
        if (call.spec->action == Action::DetachBuffer) [[unlikely]] {
            m_attached.lastCall = calls;
        }
    }
    /// Call it in a new past process, before its threads start. `runs` says that it returns to the program at
    /// once.
    void enterPast(trace::VerifyControl& control, const trace::CheckpointInfo& info, bool runs);

  private:
    void beforeRareCall(trace::DataControl& control, const LoggedCall& call);
    [[nodiscard]] trace::TransferTables tables() const;

    trace::AttachedBuffer m_attached;
    std::uint64_t m_origin = 0;
};

} // namespace stopline::preload
