// The encoding of the messages between Stopline's programs. See resources/docs/internals/protocol.md.
//
// A record is a structure that lists its members in fields(). The tag of a field is its position in that
// list, from 1, so a new field goes at the end. A reader skips unknown tags, and a missing field keeps the
// default of its member.
#pragma once

#include "tracelib/format/data/type_signature.h"

#include <bit>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <tuple>
#include <type_traits>
#include <utility>
#include <vector>

namespace stopline::wire {

/// Tells a reader where a value ends, even if the reader does not know the value's type.
enum class Shape : std::uint8_t {
    Number, ///< It has seven bits per byte, the lowest first. Every byte but the last has its top bit set.
    Bytes,  ///< A length precedes the bytes.
    Record, ///< A key with the tag precedes each field. Tags ascend, and the key 0 ends the record.
    List,   ///< A key with the count precedes the elements.
};

/// A key is a number that holds a tag or a count above these bits, and a Shape in them.
inline constexpr unsigned kShapeBits = 2;

/// Builds the bytes of one message. encode() owns it.
class Writer {
  public:
    void number(std::uint64_t value) {
        for (; value >= 0x80; value >>= 7) {
            m_bytes.push_back(static_cast<char>(value | 0x80));
        }
        m_bytes.push_back(static_cast<char>(value));
    }
    void key(std::uint64_t tagOrCount, Shape shape) {
        number(tagOrCount << kShapeBits | static_cast<std::uint64_t>(shape));
    }
    void bytes(std::string_view value) {
        number(value.size());
        m_bytes.append(value);
    }
    [[nodiscard]] std::string finish() { return std::move(m_bytes); }

  private:
    std::string m_bytes;
};

/// Walks through bytes that may be garbage. decode() owns it. It never reads beyond the bytes, and after a
/// failure it yields only zeros and empty values.
class Reader {
  public:
    explicit Reader(std::string_view bytes) : m_rest(bytes) {}

    [[nodiscard]] bool hasFailed() const { return m_hasFailed; }
    [[nodiscard]] bool isComplete() const { return !m_hasFailed && m_rest.empty(); }
    /// Fails unless the condition holds.
    void require(bool condition) {
        if (!condition) {
            m_hasFailed = true;
            m_rest = {};
        }
    }

    std::uint64_t number() {
        std::uint64_t value = 0;
        for (unsigned shift = 0; !m_rest.empty(); shift += 7) {
            const auto byte = static_cast<unsigned char>(m_rest.front());
            if (shift == 63 && byte > 1) {
                break;
            }
            m_rest.remove_prefix(1);
            value |= std::uint64_t{byte & 0x7fU} << shift;
            if (byte < 0x80) {
                return value;
            }
        }
        require(false);
        return 0;
    }
    std::string_view bytes() {
        const std::uint64_t size = number();
        require(size <= m_rest.size());
        const std::string_view value = m_rest.substr(0, size);
        m_rest.remove_prefix(value.size());
        return value;
    }
    /// Reads the key of a list, and returns its count.
    std::uint64_t beginList(Shape element) {
        const std::uint64_t key = number();
        require(shapeOfKey(key) == element);
        return key >> kShapeBits;
    }
    /// `key` has been read last. Returns true if the field with this tag follows it.
    bool isAtField(std::uint64_t key, std::uint64_t tag, Shape shape) {
        if (key >> kShapeBits != tag) {
            return false;
        }
        require(shapeOfKey(key) == shape);
        return true;
    }
    /// Skips the rest of a record, from the field whose key has been read last.
    void endRecord(std::uint64_t key, std::uint64_t lastTag, int depth = 0) {
        for (; key != 0; key = number()) {
            require(key >> kShapeBits > lastTag);
            lastTag = key >> kShapeBits;
            skip(shapeOfKey(key), depth);
        }
    }

  private:
    /// Unknown values may nest only so deeply, because each level takes a frame of the stack.
    static constexpr int kMostDepth = 32;

    static Shape shapeOfKey(std::uint64_t key) { return static_cast<Shape>(key % (1U << kShapeBits)); }

    void skip(Shape shape, int depth) {
        require(depth < kMostDepth);
        if (shape == Shape::Number) {
            number();
        } else if (shape == Shape::Bytes) {
            bytes();
        } else if (shape == Shape::Record) {
            endRecord(number(), 0, depth + 1);
        } else {
            const std::uint64_t key = number();
            for (std::uint64_t left = key >> kShapeBits; left > 0 && !m_hasFailed; --left) {
                skip(shapeOfKey(key), depth + 1);
            }
        }
    }

    std::string_view m_rest;
    bool m_hasFailed = false;
};

namespace detail {

template <typename T>
concept Record = requires(T& value) {
    value.fields();
};

/// As a whole message, an optional value is a record with that one field.
template <typename T>
concept Optional = requires(T& value) {
    value.has_value();
};

/// Strings and vectors of numbers are copied as they lie in memory.
template <typename T>
concept Packed = std::is_arithmetic_v<std::remove_pointer_t<decltype(std::declval<T&>().data())>>;

template <typename T>
constexpr Shape shapeOf() {
    if constexpr (std::is_scalar_v<T>) {
        return Shape::Number;
    } else if constexpr (Record<T> || std::is_empty_v<T> || std::is_same_v<T, trace::TypeSignature>) {
        return Shape::Record;
    } else if constexpr (Packed<T>) {
        return Shape::Bytes;
    } else {
        return Shape::List;
    }
}

struct SignatureWords {
    std::uint64_t first = 0;
    std::vector<std::uint64_t> further = {};
    auto fields() { return std::tie(first, further); }
};

template <typename T>
void put(Writer& out, const T& value);
template <typename T>
void take(Reader& in, T& value);

template <typename T>
void putField(Writer& out, std::uint64_t tag, const T& value) {
    out.key(tag, shapeOf<T>());
    detail::put(out, value);
}

/// An empty optional is a missing field.
template <typename T>
void putField(Writer& out, std::uint64_t tag, const std::optional<T>& value) {
    if (value) {
        detail::putField(out, tag, *value);
    }
}

template <typename T>
void takeField(Reader& in, std::uint64_t& key, std::uint64_t tag, T& value) {
    if (in.isAtField(key, tag, shapeOf<T>())) {
        detail::take(in, value);
        key = in.number();
    }
}

template <typename T>
void takeField(Reader& in, std::uint64_t& key, std::uint64_t tag, std::optional<T>& value) {
    if (key >> kShapeBits == tag) {
        value = T();
        detail::takeField(in, key, tag, *value);
    }
}

template <typename Fields, std::size_t... kIndices>
void putRecord(Writer& out, [[maybe_unused]] const Fields& fields, std::index_sequence<kIndices...>) {
    (detail::putField(out, kIndices + 1, std::get<kIndices>(fields)), ...);
    out.number(0);
}

template <typename Fields, std::size_t... kIndices>
void takeRecord(Reader& in, [[maybe_unused]] const Fields& fields, std::index_sequence<kIndices...>) {
    std::uint64_t key = in.number();
    (detail::takeField(in, key, kIndices + 1, std::get<kIndices>(fields)), ...);
    in.endRecord(key, sizeof...(kIndices));
}

template <typename T>
using IndicesOf = std::make_index_sequence<std::tuple_size_v<decltype(std::declval<T&>().fields())>>;

template <typename T>
void put(Writer& out, const T& value) {
    if constexpr (std::is_enum_v<T>) {
        detail::put(out, static_cast<std::underlying_type_t<T>>(value));
    } else if constexpr (std::is_floating_point_v<T>) {
        out.number(std::bit_cast<std::uint64_t>(value));
    } else if constexpr (std::is_signed_v<T>) {
        // The sign goes into the lowest bit, so that small negative numbers stay short.
        const auto doubled = static_cast<std::uint64_t>(value) << 1;
        out.number(value < 0 ? ~doubled : doubled);
    } else if constexpr (std::is_unsigned_v<T>) {
        out.number(value);
    } else if constexpr (std::is_same_v<T, trace::TypeSignature>) {
        const trace::StoredSignature stored(value);
        detail::put(out, SignatureWords{.first = stored.words[0],
                                        .further = {stored.further().begin(), stored.further().end()}});
    } else if constexpr (Optional<T>) {
        detail::putRecord(out, std::tie(value), std::index_sequence<0>());
    } else if constexpr (std::is_empty_v<T>) {
        out.number(0);
    } else if constexpr (Record<T>) {
        // fields() serves both directions, so it is not const. Nothing is changed here.
        detail::putRecord(out, const_cast<T&>(value).fields(), IndicesOf<T>());
    } else if constexpr (Packed<T>) {
        out.bytes({reinterpret_cast<const char*>(value.data()), value.size() * sizeof(*value.data())});
    } else {
        out.key(value.size(), shapeOf<std::remove_cvref_t<decltype(*value.begin())>>());
        for (const auto& element : value) {
            detail::put(out, element);
        }
    }
}

template <typename T>
void take(Reader& in, T& value) {
    if constexpr (std::is_enum_v<T>) {
        std::underlying_type_t<T> number = 0;
        detail::take(in, number);
        value = static_cast<T>(number);
    } else if constexpr (std::is_floating_point_v<T>) {
        value = std::bit_cast<T>(in.number());
    } else if constexpr (std::is_signed_v<T>) {
        const std::uint64_t word = in.number();
        const auto number = static_cast<std::int64_t>(word % 2 != 0 ? ~(word >> 1) : word >> 1);
        value = static_cast<T>(number);
        in.require(value == number);
    } else if constexpr (std::is_unsigned_v<T>) {
        const std::uint64_t number = in.number();
        value = static_cast<T>(number);
        in.require(static_cast<std::uint64_t>(value) == number);
    } else if constexpr (std::is_same_v<T, trace::TypeSignature>) {
        SignatureWords words;
        detail::take(in, words);
        value = trace::StoredSignature::decode(words.first, words.further);
    } else if constexpr (Optional<T>) {
        detail::takeRecord(in, std::tie(value), std::index_sequence<0>());
    } else if constexpr (std::is_empty_v<T>) {
        in.endRecord(in.number(), 0);
    } else if constexpr (Record<T>) {
        detail::takeRecord(in, value.fields(), IndicesOf<T>());
    } else if constexpr (Packed<T>) {
        constexpr std::size_t kElementBytes = sizeof(*value.data());
        const std::string_view bytes = in.bytes();
        in.require(bytes.size() % kElementBytes == 0);
        value.resize(bytes.size() / kElementBytes);
        bytes.copy(reinterpret_cast<char*>(value.data()), value.size() * kElementBytes);
    } else {
        // Each element takes a byte at least, so a false count fails before it takes much memory.
        value = T();
        std::uint64_t left = in.beginList(shapeOf<std::remove_cvref_t<decltype(*value.begin())>>());
        for (; left > 0 && !in.hasFailed(); --left) {
            detail::take(in, value.emplace_back());
        }
    }
}

} // namespace detail

/// Equal values give equal bytes, so the result can serve as a key.
template <typename T>
[[nodiscard]] std::string encode(const T& value) {
    Writer out;
    detail::put(out, value);
    return out.finish();
}

/// Returns nothing if bytes are missing or left over, or if a field does not fit the type of its member.
template <typename T>
[[nodiscard]] std::optional<T> decode(std::string_view bytes) {
    Reader in(bytes);
    T value{};
    detail::take(in, value);
    if (!in.isComplete()) {
        return std::nullopt;
    }
    return value;
}

} // namespace stopline::wire
