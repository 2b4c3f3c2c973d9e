#include "replay/analyses/comparison/data_files/raw_file.h"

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
    bool isSwapped = false;
};

double realAt(std::string_view bytes, std::size_t offset, Element::Type type, bool isSwapped = false) {
    return type == Element::Type::Float ? double(numberAt<float>(bytes, offset, isSwapped))
                                        : numberAt<double>(bytes, offset, isSwapped);
}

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
TypeGuess guessType(std::string_view bytes, bool isSwapped) {
    using enum Element::Type;
    constexpr double kMajority = 0.6;
    constexpr double kSimilar = 256;
    const auto isDouble = [=](std::size_t at) { return isPlausible(realAt(bytes, at, Double, isSwapped)); };
    const auto areFloats = [=](std::size_t at) {
        const double one = std::abs(realAt(bytes, at, Float, isSwapped));
        const double other = std::abs(realAt(bytes, at + sizeof(float), Float, isSwapped));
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
            return {Float, one, isSwapped};
        }
    }
    return {best != 0 ? Double : None, shift, isSwapped};
}

/// How much the second byte from the top changes between neighbours. In the wrong byte order, that is the
/// last byte of another number, which is random or always zero.
double roughnessOf(std::string_view bytes, const TypeGuess& guess) {
    constexpr double kRoughest = 256;
    constexpr int kSamples = 128;
    const std::size_t width = widthOf(guess.type);
    int sum = 0;
    int count = 0;
    for (std::size_t at = guess.shift + (guess.isSwapped ? 1 : width - 2);
         guess.type != Element::Type::None && at + width < bytes.size() && count < kSamples; at += width) {
        if (bytes[at] != 0 || bytes[at + width] != 0) {
            sum += std::abs(static_cast<std::int8_t>(bytes[at] - bytes[at + width]));
            ++count;
        }
    }
    return count != 0 ? double(sum) / count : kRoughest;
}

TypeGuess guessTypeAndOrder(std::string_view bytes) {
    constexpr std::size_t kLeastBytes = 64;
    constexpr double kRandom = 48;
    const TypeGuess native = guessType(bytes, false);
    const TypeGuess swapped = bytes.size() >= kLeastBytes ? guessType(bytes, true) : TypeGuess();
    return 2 * roughnessOf(bytes, swapped) < std::min(roughnessOf(bytes, native), kRandom) ? swapped : native;
}

} // namespace

std::size_t widthOf(Element::Type type) {
    return type == Element::Type::Float ? sizeof(float) : sizeof(double);
}

double RawPiece::valueAt(std::size_t at) const {
    return realAt(bytes, at, type, isSwapped);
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

Element RawFile::elementAt(std::uint64_t offset, Element::Type type, bool isSwapped) {
    const std::size_t width = widthOf(type);
    const auto valueAt = [&](std::uint64_t at) { return realAt(read(at, width), 0, type, isSwapped); };
    return {type,          {}, offset, valueAt(offset), valueAt(offset - width), valueAt(offset + width),
            m_size / width};
}

RawPiece RawFile::pieceAt(std::uint64_t offset) {
    RawPiece found;
    forEachPiece(0, [&](const RawPiece& piece) {
        found = piece;
        return piece.offset + piece.bytes.size() <= offset;
    });
    found.bytes = {};
    return found;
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
    // It is negative in the parts of a long record.
    const auto length = numberAt<std::int32_t>(read(offset, kMarkerBytes), 0, m_hasSwappedRecords.value());
    return std::uint64_t(std::abs(std::int64_t(length)));
}

bool RawFile::hasRecords(std::uint64_t from, bool isSwapped) {
    m_hasSwappedRecords = isSwapped;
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
        const TypeGuess guess =
            m_hasSwappedRecords ? guessType(data, *m_hasSwappedRecords) : guessTypeAndOrder(data);
        const std::string_view head = std::string_view(data).substr(0, guess.shift);
        std::string_view body = std::string_view(data).substr(guess.shift);
        body.remove_suffix(guess.type != Element::Type::None ? body.size() % widthOf(guess.type) : 0);
        if (body.empty() || (!head.empty() && !visit({from, head})) ||
            !visit({from + head.size(), body, guess.type, false, guess.isSwapped})) {
            return false;
        }
        from += head.size() + body.size();
    }
    return true;
}

void RawFile::forEachPiece(std::uint64_t from, const std::function<bool(const RawPiece&)>& visit) {
    if (!hasRecords(from, false) && !hasRecords(from, true)) {
        m_hasSwappedRecords.reset();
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
