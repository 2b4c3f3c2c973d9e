#include "replay/protocol/relay_protocol.h"

#include <cstdlib>
#include <map>

namespace {

using namespace stopline::agent;
using Frames = std::map<std::uint32_t, std::vector<std::pair<Channel, std::string>>>;

Frames split(std::string_view bytes) {
    FrameReader reader;
    FrameSplitter splitter;
    ResendLog log;
    Frames frames;
    reader.append(bytes);
    for (Frame frame; reader.next(frame);) {
        log.keep(frame.channel(), log.take(frame));
        for (const std::uint32_t agent : splitter.agentsOf(frame)) {
            frames[agent].emplace_back(frame.channel(), frame.body);
        }
    }
    return frames;
}

} // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    const std::string_view text(reinterpret_cast<const char*>(data), size);
    split(text);
    // Each agent gets its frames in order, however they are merged.
    FrameMerger merger;
    Frames sent;
    for (std::size_t i = 0; i + 1 < size; i += 2) {
        const Channel channel = data[i] % 2 == 0 ? kRelayChannel : Channel::Data;
        const std::string body(data[i + 1] % 3, char(data[i + 1] % 2));
        merger.add(data[i] % 5, channel, body);
        sent[data[i] % 5].emplace_back(channel, body);
    }
    if (split(merger.take()) != sent) {
        std::abort();
    }
    return 0;
}
