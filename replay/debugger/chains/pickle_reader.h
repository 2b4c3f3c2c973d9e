// Turns pickles into a graph of objects, without importing or calling anything.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

namespace stopline::replay {

struct PickledObject {
    enum class Kind : std::uint8_t {
        Word,     ///< `data` is its text, as for None.
        Unsigned, ///< For Unsigned and Signed, `data` is little-endian.
        Signed,
        Real, ///< `data` is big-endian.
        Text,
        Bytes,
        List,
        Tuple,
        Set,
        Dictionary, ///< Keys and values alternate.
        Global,     ///< The items are its module and its name.
        Instance,   ///< The items are a callable, its arguments, and then any state and elements.
    };
    Kind kind = Kind::Word;
    std::string_view data = {};          ///< It points into the pickle, or to a literal.
    std::vector<std::size_t> items = {}; ///< These are indices of objects. They can form cycles.
};

struct Pickles {
    std::vector<PickledObject> objects;
    std::vector<std::size_t> roots; ///< There is one for each pickle.
};

/// There is no result unless the bytes are a sequence of complete pickles with at most 500,000 instructions.
[[nodiscard]] std::optional<Pickles> readPickles(std::string_view bytes);

} // namespace stopline::replay
