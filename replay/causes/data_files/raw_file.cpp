#include "replay/causes/data_files/raw_file.h"

#include <algorithm>
#include <bit>
#include <cmath>
#include <stdexcept>

namespace stopline::data_files {

namespace {

constexpr std::uint64_t kRawPieceBytes = 32 << 10;
constexpr std::uint64_t kMarkerBytes = 4;

struct TypeGuess {
    Element::Type type = Element::Type::None;
    std::size_t shift = 0; ///< of the first element
};

/// The share of a sample of the nonzero groups of 8 bytes that passes the test.
template <typename Test>
double shareOfGroups(std::string_view bytes, std::size_t shift, Test test) {
    constexpr std::size_t kDenseSamples = 32;
    constexpr std::size_t kSparseStep = 31 * sizeof(double);
    std::size_t passed = 0;
    std::size_t all = 0;
    for (std::size_t at = shift; at + sizeof(double) <= bytes.size();
         at += all < kDenseSamples ? sizeof(double) : kSparseStep) {
        if (realAt(bytes, at, Element::Type::Double) != 0) {
            ++all;
            passed += test(at) ? 1U : 0U;
        }
    }
    return all != 0 ? double(passed) / double(all) : 0;
}

/// Two floats often look like a double, but the halves of a double rarely look like similar floats.
TypeGuess guessType(std::string_view bytes) {
    using enum Element::Type;
    constexpr double kMajority = 0.6;
    constexpr double kSimilar = 256;
    const auto isDouble = [bytes](std::size_t at) { return isPlausible(realAt(bytes, at, Double)); };
    const auto areFloats = [bytes](std::size_t at) {
        const double one = std::abs(realAt(bytes, at, Float));
        const double other = std::abs(realAt(bytes, at + sizeof(float), Float));
        return isPlausible(one) && isPlausible(other) && !(one > other * kSimilar || other > one * kSimilar);
    };
    std::size_t shift = 0;
    double best = 0;
    for (const std::size_t one : {0U, 4U, 1U, 2U, 3U, 5U, 6U, 7U}) {
        if (const double share = shareOfGroups(bytes, one, isDouble); share > kMajority && share > best) {
            best = share;
            shift = one;
        }
    }
    for (const std::size_t one : {std::size_t(0), shift % sizeof(float)}) {
        if (shareOfGroups(bytes, one, areFloats) > kMajority) {
            return {Float, one};
        }
    }
    return {best != 0 ? Double : None, shift};
}

} // namespace

std::size_t widthOf(Element::Type type) {
    return type == Element::Type::Float ? sizeof(float) : sizeof(double);
}

double realAt(std::string_view bytes, std::size_t offset, Element::Type type) {
    const auto read = [&](auto value) {
        if (offset + sizeof value <= bytes.size()) {
            std::copy_n(bytes.data() + offset, sizeof value, reinterpret_cast<char*>(&value));
        }
        return double(value);
    };
    return type == Element::Type::Float ? read(0.0F) : read(0.0);
}

bool isDefaultNan(double value) {
    return std::bit_cast<std::uint64_t>(std::abs(value)) == 0x7ff8'0000'0000'0000;
}

bool isPlausible(double value) {
    return (std::abs(value) > 1e-30 && std::abs(value) < 1e30) || isDefaultNan(value);
}

RawFile::RawFile(const std::string& path) : m_stream(path, std::ios::binary | std::ios::ate) {
    if (!m_stream) {
        throw std::runtime_error("it cannot be opened");
    }
    m_position = m_size = std::uint64_t(std::streamoff(m_stream.tellg()));
}

std::string RawFile::read(std::uint64_t offset, std::uint64_t bytes) {
    if (offset >= m_size) {
        return {};
    }
    std::string data(std::min(bytes, m_size - offset), '\0');
    if (offset != m_position) {
        m_stream.seekg(std::streamoff(offset));
    }
    if (!m_stream.read(data.data(), std::ssize(data))) {
        throw std::runtime_error("it cannot be read to its end");
    }
    m_position = offset + data.size();
    return data;
}

Element RawFile::elementAt(std::uint64_t offset, Element::Type type) {
    const std::size_t width = widthOf(type);
    const auto valueAt = [&](std::uint64_t at) { return realAt(read(at, width), 0, type); };
    return {type,          {}, offset, valueAt(offset), valueAt(offset - width), valueAt(offset + width),
            m_size / width};
}

std::uint64_t RawFile::leadingHole() {
    for (std::uint64_t at = 0; at < m_size; at += kRawPieceBytes) {
        if (const std::size_t zeros = read(at, kRawPieceBytes).find_first_not_of('\0');
            zeros != std::string::npos) {
            return at + zeros - zeros % sizeof(double);
        }
    }
    return m_size;
}

std::uint64_t RawFile::markerAt(std::uint64_t offset) {
    std::int32_t length = 0; // negative in the parts of a long record
    read(offset, kMarkerBytes).copy(reinterpret_cast<char*>(&length), sizeof length);
    return std::uint64_t(std::abs(std::int64_t(length)));
}

bool RawFile::hasRecords(std::uint64_t from) {
    if (markerAt(from) == 0) {
        return false;
    }
    while (from < m_size) {
        const std::uint64_t length = markerAt(from);
        from += length + 2 * kMarkerBytes;
        if (markerAt(from - kMarkerBytes) != length) {
            return false;
        }
    }
    return from == m_size;
}

bool RawFile::visitData(std::uint64_t from, std::uint64_t end,
                        const std::function<bool(const RawPiece&)>& visit) {
    while (from < end) {
        const std::string data = read(from, std::min(end - from, kRawPieceBytes));
        const TypeGuess guess = guessType(data);
        const std::string_view head = std::string_view(data).substr(0, guess.shift);
        std::string_view body = std::string_view(data).substr(guess.shift);
        body.remove_suffix(guess.type != Element::Type::None ? body.size() % widthOf(guess.type) : 0);
        if (body.empty() || (!head.empty() && !visit({from, head})) ||
            !visit({from + head.size(), body, guess.type})) {
            return false;
        }
        from += head.size() + body.size();
    }
    return true;
}

void RawFile::forEachPiece(std::uint64_t from, const std::function<bool(const RawPiece&)>& visit) {
    if (!hasRecords(from)) {
        visitData(from, m_size, visit);
        return;
    }
    const auto visitMarker = [&](std::uint64_t at) {
        return visit({at, read(at, kMarkerBytes), Element::Type::None, true});
    };
    while (from < m_size) {
        const std::uint64_t end = from + kMarkerBytes + markerAt(from);
        if (!visitMarker(from) || !visitData(from + kMarkerBytes, end, visit) || !visitMarker(end)) {
            return;
        }
        from = end + kMarkerBytes;
    }
}

} // namespace stopline::data_files
