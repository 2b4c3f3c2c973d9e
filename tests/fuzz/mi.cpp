#include "gdbmi/mi/mi_parser.h"

#include <cstdlib>

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    using namespace stopline::mi;
    const std::string_view bytes(reinterpret_cast<const char*>(data), size);
    // The result may depend neither on how the stream is cut, nor on the sharing of equal lines.
    std::size_t whole = 0;
    std::size_t pieces = 0;
    LineReader first;
    first.feed(bytes, [&](Record&& record) { whole += 1 + record.results.size() + record.text.size(); });
    first.finish([&](Record&& record) { whole += 1 + record.results.size() + record.text.size(); });
    LineReader second;
    ParsedLines lines;
    second.shareLines(lines);
    const auto count = [&](Record&& record) { pieces += 1 + record.results.size() + record.text.size(); };
    for (std::size_t at = 0; at < size; at += 7) {
        second.feed(bytes.substr(at, 7), count);
    }
    second.finish(count);
    if (whole != pieces) {
        std::abort();
    }
    if (parseLine("~" + quote(bytes)).text != bytes) {
        std::abort();
    }
    return 0;
}
