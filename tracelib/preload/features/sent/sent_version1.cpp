#include "tracelib/preload/features/sent/sent_version1.h"

#include <bit>
#include <cstring>

namespace stopline::preload {

namespace {

constexpr std::uint64_t kMultiplier = 0x9fb21c651e98df25ULL; // odd, half of its bits set

std::uint64_t step(std::uint64_t state, std::uint64_t word) {
    return std::rotl(state ^ word, 29) * kMultiplier;
}

std::uint64_t wordAt(const std::byte* at) {
    std::uint64_t word = 0;
    std::memcpy(&word, at, sizeof word);
    return word;
}

} // namespace

std::uint64_t version1SentHash(std::uint64_t seed, const std::byte* at, std::size_t bytes) {
    if (bytes == 0) {
        return step(seed, 0);
    }
    std::uint64_t hash = step(seed, bytes);
    if (bytes >= 32) {
        std::uint64_t lanes[4] = {hash, hash ^ 1, hash ^ 2, hash ^ 3};
        for (; bytes >= 32; at += 32, bytes -= 32) {
            for (unsigned lane = 0; lane < 4; ++lane) {
                lanes[lane] = step(lanes[lane], wordAt(at + std::size_t{8} * lane));
            }
        }
        for (const std::uint64_t lane : lanes) {
            hash = step(hash, lane ^ (lane >> 32));
        }
    }
    for (; bytes >= 8; at += 8, bytes -= 8) {
        hash = step(hash, wordAt(at));
    }
    std::uint64_t rest = 0;
    std::memcpy(&rest, at, bytes);
    hash = step(hash, rest);
    return hash ^ (hash >> 32);
}

} // namespace stopline::preload
