#include "replay/protocol/host/check_messages.h"

#include <cstdlib>

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    for (const auto& message :
         stopline::agent::parseCheckMessages({reinterpret_cast<const char*>(data), size})) {
        if (message.tool.empty() || message.text.find('\n') != std::string::npos) {
            std::abort();
        }
    }
    return 0;
}
