#include "replay/protocol/commands.h"
#include "replay/protocol/messages.h"
#include "replay/protocol/seek_protocol.h"

#include <cstdlib>

namespace {

using namespace stopline;

/// An accepted message has one encoding, which survives a further round.
template <typename Message>
void decodeAs(std::string_view bytes) {
    if (const std::optional<Message> message = wire::decode<Message>(bytes)) {
        const std::string encoded = wire::encode(*message);
        const std::optional<Message> again = wire::decode<Message>(encoded);
        if (!again || wire::encode(*again) != encoded) {
            std::abort();
        }
    }
}

} // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    const std::string_view bytes(reinterpret_cast<const char*>(data), size);
    decodeAs<agent::messages::Hello>(bytes);
    decodeAs<agent::messages::Config>(bytes);
    decodeAs<agent::messages::State>(bytes);
    decodeAs<agent::Command>(bytes);
    decodeAs<seek::Query>(bytes);
    decodeAs<seek::Answer>(bytes);
    decodeAs<seek::Provenance>(bytes);
    return 0;
}
