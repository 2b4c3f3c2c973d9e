#include "replay/seeker/mechanisms/expression/storage.h"

#include <algorithm>
#include <span>

namespace stopline::expression {

namespace {

/// The number at `start`, which may be known only at run time. It has to lie within one piece.
Term loadFromPieces(std::span<const StorageTerm::Piece> pieces, const Term& start, NumberType type) {
    if (const std::size_t half = pieces.size() / 2; half > 0) {
        const Term isInFirst = start.apply("<", Term::word(pieces[half].offset));
        const auto from = [&](bool first) {
            return loadFromPieces(first ? pieces.first(half) : pieces.subspan(half), start, type);
        };
        return isInFirst.integer() ? from(isInFirst.integer() == 1)
                                   : isInFirst.select(from(true), from(false));
    }
    const Term inner = start.apply("-", Term::word(pieces[0].offset));
    const Term shifted = inner.integer() == 0
                             ? pieces[0].value
                             : pieces[0].value.bitsAs({}).apply(">>", inner.apply("*", Term::word(8)));
    return shifted.bitsAs(type)
        .provided(inner.apply(">=", Term::word(0)), "optimised out")
        .provided(inner.apply("<=", Term::word(pieces[0].bytes - type.bytes)), "optimised out");
}

} // namespace

StorageTerm StorageTerm::ofBytes(std::string_view bytes) {
    StorageTerm constant;
    for (std::size_t at = 0; at < bytes.size(); at += 8) {
        const std::string_view word = bytes.substr(at, 8);
        constant.pieces.push_back(
            {std::int64_t(at), std::ssize(word), Term::constant(Number::decode(word, {}))});
    }
    return constant;
}

StorageTerm StorageTerm::plus(const Term& offset) const {
    return pieces.empty() ? StorageTerm{address.apply("+", offset)}
                          : StorageTerm{address, pieces, offset.apply("+", start)};
}

Term StorageTerm::load(NumberType type) const {
    return pieces.empty() ? address.load(type) : loadFromPieces(pieces, start, type);
}

Storage StorageTerm::operator()(const ThreadView& thread) const {
    if (!address.alwaysFails()) {
        return {address(thread).bits()};
    }
    Storage found;
    const std::int64_t first = start(thread).integer;
    for (const Piece& piece : pieces) {
        const std::int64_t offset = piece.offset - first;
        if (first < 0 || offset + piece.bytes <= 0) {
            continue;
        }
        found.bytes.resize(std::size_t(offset + piece.bytes));
        try {
            const std::string word = piece.value.bitsAs({})(thread).encode();
            std::copy_backward(word.begin() + std::max<std::int64_t>(-offset, 0), word.begin() + piece.bytes,
                               found.bytes.end());
        } catch (const NoValue&) {
            continue; // its bytes stay unknown
        }
    }
    return found;
}

} // namespace stopline::expression
