#include "replay/agent/logs/thread_rings.h"

#include "replay/agent/images/image_error.h"

#include <algorithm>

namespace stopline::agent {

std::vector<ImageRing> copyThreadRings(const trace::DataControl& control) {
    constexpr int kMostCopies = 100;
    std::vector<ImageRing> rings;
    for (std::uint64_t slot = 0; slot < trace::kThreadSlots; ++slot) {
        const trace::ThreadRing& ring = control.threads[slot];
        for (int copies = 0; copies < kMostCopies && ring.length.load() != 0; ++copies) {
            ImageRing copy{slot, ring.length.load(), {}};
            copy.words.assign(ring.words, ring.words + std::min(copy.length, trace::ThreadRing::kWords));
            if (ring.length.load() == copy.length) {
                rings.push_back(std::move(copy));
                break;
            }
        }
    }
    return rings;
}

void restoreThreadRings(const std::vector<ImageRing>& rings, trace::DataControl& control) {
    for (const ImageRing& saved : rings) {
        if (saved.slot >= trace::kThreadSlots || saved.words.size() > trace::ThreadRing::kWords) {
            throw ImageError("its image is damaged");
        }
        std::ranges::copy(saved.words, control.threads[saved.slot].words);
        control.threads[saved.slot].length = saved.length;
    }
}

} // namespace stopline::agent
