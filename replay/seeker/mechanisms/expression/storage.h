// Where an object is kept: in memory, or in pieces that are registers or computed values.
#pragma once

#include "replay/seeker/mechanisms/expression/term.h"

namespace stopline::expression {

/// The place of an object at one moment.
struct Storage {
    std::optional<std::uint64_t> address;
    std::vector<std::optional<char>> bytes =
        {}; ///< without an address; nothing where a part is optimised out
};

struct StorageTerm {
    struct Piece {
        std::int64_t offset = 0;
        std::int64_t bytes = 0; ///< at most 8
        Term value;
    };
    Term address = Term::optimisedOut(); ///< it always fails if there are pieces
    std::vector<Piece> pieces = {};
    Term start = Term::word(0); ///< the object's offset among the pieces

    [[nodiscard]] static StorageTerm ofBytes(std::string_view bytes);
    [[nodiscard]] StorageTerm plus(const Term& offset) const;
    [[nodiscard]] Term load(NumberType type) const;
    /// Throws NoValue.
    [[nodiscard]] Storage operator()(const ThreadView& thread) const;
};

} // namespace stopline::expression
