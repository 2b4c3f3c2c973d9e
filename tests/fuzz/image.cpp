#include "replay/protocol/checkpoint_image.h"
#include "replay/protocol/positional.h"

#include <algorithm>
#include <cstdlib>

using namespace stopline;

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    std::string problem;
    const auto image = agent::decodeImage({reinterpret_cast<const char*>(data), size}, problem);
    if (image.has_value() != problem.empty()) {
        std::abort();
    }
    if (!image) {
        return 0;
    }
    // The restorer relies on these.
    const auto isMapped = [&](const agent::ImageRange& run) {
        return std::ranges::any_of(image->regions, [&](const agent::ImageRegion& region) {
            return region.range.begin <= run.begin && run.end <= region.range.end;
        });
    };
    auto current = *image;
    current.version = agent::kImageVersion; // only that one can be written
    if (!std::ranges::all_of(image->runs, isMapped) || image->dataBytes() >> 62 != 0 ||
        !agent::decodeImage(positional::encode(current), problem)) {
        std::abort();
    }
    return 0;
}
