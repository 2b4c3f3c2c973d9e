#include "replay/protocol/host/foreign_ranks.h"
#include "replay/protocol/launcher_variables.h"

#include <cstdint>
#include <cstdlib>

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    using namespace stopline::agent;
    const std::string text(reinterpret_cast<const char*>(data), size);
    StepReader reader;
    for (const StepMessage& message : reader.take(text + '\n')) {
        if (message.rank < 0) {
            std::abort();
        }
    }
    // Whatever came before, the next message arrives whole.
    std::string joined;
    for (const StepMessage& piece : reader.take(encodeStepMessage({7, StepMessage::Kind::Mi, text}))) {
        joined += piece.rank == 7 ? piece.bytes : "";
    }
    if (joined != text || environmentNumber(text, kRankVariables) < -1) {
        std::abort();
    }
    return 0;
}
