// Hashes of a rank's memory at MPI_Finalize. A recording with data stores them, and `stopline verify`
// compares them with those of the rank when it runs alone. The encoding of positional.h is part of the file
// format.
#pragma once

#include "replay/protocol/verify_protocol.h"

namespace stopline::verify {

struct Digest;

/// For the agent of a rank that runs alone: a file with a DigestOrder, which it replaces by the Digest.
inline constexpr const char* kDigestVariable = "STOPLINE_DIGEST";

struct DigestOrder {
    static constexpr std::string_view kName = "digest";
    using Result = Digest;
    std::uint8_t fill = 0; ///< This and `fillsHeap` are as in trace::VerifyOrder.
    bool fillsHeap = false;
    std::vector<std::uint64_t> wanted = {}; ///< the keys of the pieces to name, ascending
    auto fields() { return std::tie(fill, fillsHeap, wanted); }
};

struct Digest {
    /// Only digests of one version can be compared.
    static constexpr std::uint64_t kVersion = 1;
    /// A part of a global or of a heap block. Pointers count as 0.
    struct Piece {
        std::uint64_t key = 0; ///< a hash of the way that leads to it
        std::uint64_t hash = 0;
        auto fields() { return std::tie(key, hash); }
    };
    struct Name {
        std::uint64_t key = 0;
        std::vector<Variable> variables = {}; ///< none if the piece has only padding and locks
        auto fields() { return std::tie(key, variables); }
    };
    std::uint64_t version = kVersion;
    std::string gap = {}; ///< why some or all memory is missing; completes "rank N ..."
    std::vector<Piece> pieces = {};
    std::vector<Name> names = {};
    auto fields() { return std::tie(version, gap, pieces, names); }
};

} // namespace stopline::verify
