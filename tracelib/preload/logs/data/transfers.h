// The parts of a rank's memory that a call sends and fills.
#pragma once

#include "tracelib/preload/logs/data/effects.h"

namespace stopline::preload {

/// Describes the memory that calls send and fill. A message is often like a recent one. CallLogger owns it.
class TransferDescriptions {
  public:
    /// Returns the Sent, then the Received or Produced effects of a call that succeeded, without hashes and
    /// positions. Data that the call overwrites in place is not listed as sent. The result is valid until the
    /// next call. Returns null for an unknown datatype.
    [[nodiscard]] EffectList* of(const LoggedCall& call);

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

    Description m_messages[2][kMessages];
    Description m_other;
};

/// Call it before the call. It appends a complete Sent effect for the start of the data that the call will
/// overwrite.
void hashInPlaceData(const LoggedCall& call, EffectList& effects);

} // namespace stopline::preload
