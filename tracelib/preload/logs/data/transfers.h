// The parts of a rank's memory that a call sends and fills.
#pragma once

#include "tracelib/preload/base/memo.h"
#include "tracelib/preload/logs/data/datatypes.h"
#include "tracelib/preload/logs/data/transfer_walk.h"

namespace stopline::preload {

/// Describes the memory that calls send and fill. A message is often like a recent one. CallLogger owns it.
class TransferDescriptions {
  public:
    /// Returns the Sent, then the Received or Produced effects of a call that succeeded, without hashes and
    /// positions. Data that the call overwrites in place is not listed as sent. The result is valid until the
    /// next call. Returns null for an unknown datatype.
    [[nodiscard, gnu::always_inline]] EffectList* of(CallView call, const TypeLayouts& layouts) {
        const bool isMessage =
            call.spec->action == Action::Message && !call.has(Role::Partitions) && !replacesItsMessage(call);
        const Key key{call.spec,
                      layouts.generation(),
                      call.get(Role::SendCount),
                      call.get(Role::SendType),
                      call.get(Role::RecvCount),
                      call.get(Role::RecvType),
                      call.get(Role::Dest) == MPI_PROC_NULL,
                      call.get(Role::Source) == MPI_PROC_NULL};
        const std::uint64_t hash =
            mixKey(call.spec->id, (key.sendCount + key.recvCount) ^ (key.sendType + key.recvType) << 12);
        // Sends and receives have their own halves, so the two sides of an exchange never displace each
        // other.
        Description& found =
            isMessage ? m_messages[key.sendType != 0 ? 1 : 0][(hash >> 48) % kMessages] : m_other;
        if (isMessage && found.key == key) [[likely]] {
            return &found.effects;
        }
        found.key = key;
        return describe(call, found);
    }

  private:
    /// All that the description of a message depends on.
    struct Key {
        const CallSpec* spec = nullptr;
        std::uint64_t generation = 0;
        Word sendCount = 0, sendType = 0, recvCount = 0, recvType = 0;
        bool toNobody = false, fromNobody = false;
        friend bool operator==(const Key&, const Key&) = default;
    };
    struct Description {
        Key key;
        EffectList effects;
    };
    static constexpr std::size_t kMessages = 16;

    /// Fills in the effects. It clears the key if that fails.
    static EffectList* describe(const LoggedCall& call, Description& description);

    Description m_messages[2][kMessages];
    Description m_other;
};

/// Call it before the call. It appends a complete Sent effect for the start of the data that the call will
/// overwrite.
void hashInPlaceData(const LoggedCall& call, EffectList& effects);

} // namespace stopline::preload
