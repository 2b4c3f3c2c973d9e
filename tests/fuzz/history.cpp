// A block of a history's log. The input has its parts uncompressed, or hardly any mutation would pass zstd.
#include "replay/protocol/history/history_error.h"
#include "replay/protocol/history/log_packer.h"
#include "replay/protocol/positional.h"

#include <zstd.h>

#include <cstdlib>

namespace {

using namespace stopline;

std::string compressed(const std::string& plain) {
    std::string packed(ZSTD_compressBound(plain.size()), '\0');
    packed.resize(ZSTD_compress(packed.data(), packed.size(), plain.data(), plain.size(), 1));
    return packed;
}

template <typename Read>
auto unlessDamaged(Read read) -> std::optional<decltype(read())> {
    try {
        return read();
    } catch (const history::HistoryError&) {
        return std::nullopt;
    }
}

} // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    auto decoded = positional::decode<history::LogBlock>({reinterpret_cast<const char*>(data), size});
    if (!decoded) {
        return 0;
    }
    history::LogBlock& block = *decoded;
    for (std::string* part : {&block.marks, &block.calls, &block.contents}) {
        *part = compressed(*part);
    }
    unlessDamaged([&] { return history::unpackMarks(block); });
    unlessDamaged([&] { return history::unpackContents(block); });
    unlessDamaged([&] { return history::unpackCounts(block.contents); });
    const std::string calls = unlessDamaged([&] { return history::unpackCalls(block); }).value_or("");
    auto rest = std::as_bytes(std::span(calls));
    while (const trace::CallRecord* record = trace::validRecord(rest)) {
        rest = rest.subspan(record->bytes);
    }
    if (!rest.empty()) {
        std::abort();
    }
    return 0;
}
