#include "replay/analyses/comparison/value_compare.h"

#include "tracelib/format/logs/data_log.h"

#include <algorithm>
#include <cmath>
#include <cstring>

namespace stopline::compare {

using trace::ValueType;

namespace {

template <typename Number>
long double numberAt(const char* bytes) {
    Number number;
    std::memcpy(&number, bytes, sizeof number);
    return number;
}

long double realAt(ValueType type, const char* bytes) {
    switch (type) {
    case ValueType::Float:
        return numberAt<float>(bytes);
    case ValueType::Double:
        return numberAt<double>(bytes);
    default:
        return numberAt<long double>(bytes);
    }
}

/// Integers, pointers and text are tiny or huge when they are read as floating-point numbers.
bool looksReal(ValueType type, const char* bytes) {
    const long double value = std::fabs(realAt(type, bytes));
    const long double limit = type == ValueType::Double ? 1e60L : 1e15L;
    // A small negative integer is a NaN with all high bits set.
    const bool special = !std::isfinite(value) && (bytes[trace::sizeOf(type) - 2] & 7) == 0;
    return value == 0 || special || (value > 1 / limit && value < limit);
}

bool looksLikeText(std::string_view bytes) {
    return std::ranges::all_of(bytes, [](char c) { return c == 0 || c == '\n' || (c >= ' ' && c <= '~'); });
}

/// Reads the blocks one after the other.
class ContentReader {
  public:
    explicit ContentReader(const Contents& contents) : m_contents(contents) {}

    std::string next(std::uint64_t size) {
        std::string bytes;
        while (bytes.size() < size) {
            const Block& block = m_contents.blocks.at(m_block);
            const std::uint64_t wanted = std::min(size - bytes.size(), block.bytes - m_done);
            const std::string part =
                m_contents.source.read(trace::kContentStream, block.position + m_done, wanted);
            if (part.size() != wanted) {
                throw CompareError("a data log lacks the contents of a message");
            }
            bytes += part;
            m_done += wanted;
            if (m_done == block.bytes) {
                ++m_block;
                m_done = 0;
            }
        }
        return bytes;
    }

  private:
    const Contents& m_contents;
    std::size_t m_block = 0;
    std::uint64_t m_done = 0;
};

/// Equally long parts of both contents, which begin with an element.
struct ChunkPair {
    std::uint64_t start;
    std::string good;
    std::string bad;
    const std::function<void(const ValuePair&)>& visit;

    [[nodiscard]] bool differ(std::size_t at, std::size_t size) const {
        return std::memcmp(&good[at], &bad[at], size) != 0;
    }

    void compare(std::size_t at, ValueType type, bool guessed) const {
        const std::size_t size = trace::sizeOf(type);
        if (at + size > good.size() || !differ(at, size)) {
            return;
        }
        if (type >= ValueType::Float) {
            const long double one = realAt(type, &good[at]);
            const long double other = realAt(type, &bad[at]);
            if (!guessed && (one == other || (std::isnan(one) && std::isnan(other)))) {
                return;
            }
        }
        visit({start + at, type, guessed, good.substr(at, size), bad.substr(at, size)});
    }

    [[nodiscard]] bool bothLookReal(std::size_t at, ValueType type) const {
        return at + trace::sizeOf(type) <= good.size() && looksReal(type, &good[at]) &&
               looksReal(type, &bad[at]);
    }

    /// Takes each aligned word for the widest type that fits both values.
    void compareRaw(ValueType declared) const {
        for (std::size_t word = 0; word < good.size(); word += 8) {
            const std::size_t end = std::min(word + 8, good.size());
            if (!differ(word, end - word)) {
                continue;
            }
            const bool text = declared == ValueType::Char && looksLikeText({&good[word], end - word}) &&
                              looksLikeText({&bad[word], end - word});
            if (!text && bothLookReal(word, ValueType::Double)) {
                compare(word, ValueType::Double, true);
                continue;
            }
            std::size_t at = word;
            for (; !text && at + 4 <= end; at += 4) {
                compare(at, bothLookReal(at, ValueType::Float) ? ValueType::Float : ValueType::Int32, true);
            }
            for (; at < end; ++at) {
                compare(at, declared, false);
            }
        }
    }

    void compareElements(const std::vector<replay::ValueField>& fields) const {
        for (std::size_t at = 0; at < good.size();) {
            for (const replay::ValueField& field : fields) {
                for (quint64 i = 0; i < field.count && at < good.size();
                     ++i, at += trace::sizeOf(field.type)) {
                    compare(at, field.type, false);
                }
            }
        }
    }
};

} // namespace

double ValuePair::distance() const {
    const long double difference = std::fabs(realAt(type, good.data()) - realAt(type, bad.data()));
    return std::isfinite(difference) ? double(difference) : INFINITY;
}

double ValuePair::goodMagnitude() const {
    return double(std::fabs(realAt(type, good.data())));
}

bool ValuePair::within(const Tolerance& tolerance) const {
    return isReal() && !tolerance.exact() && std::isfinite(distance()) &&
           distance() <= tolerance.absolute + tolerance.relative * goodMagnitude();
}

std::uint64_t elementBytes(const std::vector<replay::ValueField>& fields) {
    std::uint64_t sum = 0;
    for (const replay::ValueField& field : fields) {
        sum += field.count * trace::sizeOf(field.type);
    }
    return std::max<std::uint64_t>(sum, 1);
}

void forEachDifferingValue(const Contents& good, const Contents& bad,
                           const std::vector<replay::ValueField>& fields,
                           const std::function<void(const ValuePair&)>& visit,
                           const std::function<void()>& tick) {
    const std::uint64_t element = elementBytes(fields);
    const std::uint64_t atOnce = std::max<std::uint64_t>((1 << 20) / element, 1) * element;
    const std::uint64_t size = std::min(totalBytes(good.blocks), totalBytes(bad.blocks));
    ContentReader goodReader(good);
    ContentReader badReader(bad);
    for (std::uint64_t start = 0; start < size; start += atOnce) {
        const std::uint64_t bytes = std::min(atOnce, size - start);
        if (const ChunkPair chunk{start, goodReader.next(bytes), badReader.next(bytes), visit};
            chunk.good != chunk.bad) {
            isRaw(fields) ? chunk.compareRaw(fields.front().type) : chunk.compareElements(fields);
        }
        tick();
    }
}

} // namespace stopline::compare
