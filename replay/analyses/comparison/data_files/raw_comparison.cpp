// Compares two raw files as bytes, and as numbers where the request gives their type.
#include "replay/analyses/comparison/data_files/queries.h"
#include "replay/analyses/comparison/data_files/raw_file.h"
#include "replay/analyses/comparison/data_files/value_judge.h"

#include <algorithm>
#include <cmath>
#include <utility>

namespace stopline::data_files {

namespace {

constexpr std::uint64_t kComparedBytes = 32 << 10;
constexpr std::uint64_t kNoByte = UINT64_MAX;
constexpr std::string_view kUnknownType = "bytes of an unknown type differ, which can depend on the layout";

/// Integers look like subnormal numbers or odd NaNs, whose differences would pass for rounding.
bool isOrdinary(Element::Type type, double value) {
    const bool isNormal = type == Element::Type::Float ? std::isnormal(float(value)) : std::isnormal(value);
    return isNormal || value == 0 || std::isinf(value) || isDefaultNan(value);
}

class RawComparison {
  public:
    explicit RawComparison(const Request& request)
        : m_request(request), m_good(request.good), m_bad(request.path), m_judge(request, {}),
          m_hasHoles(request.extent == Extent::Created || request.extent == Extent::Updated) {
        for (const std::string& path : request.variants) {
            if (RawFile variant(path); variant.size() == m_good.size()) {
                m_variants.push_back(std::move(variant));
            }
        }
    }

    Answer run() {
        if (m_good.size() != m_bad.size() &&
            (!m_request.sameLayout || (m_hasHoles && m_bad.size() > m_good.size()))) {
            return {.gap = "it has " + std::to_string(m_bad.size()) + " bytes instead of " +
                           std::to_string(m_good.size()) +
                           ", which can depend on the layout or on its earlier contents"};
        }
        const bool isAppended = m_request.extent == Extent::Appended;
        const std::uint64_t from = isAppended ? m_good.leadingHole() : 0;
        if (isAppended && m_bad.size() >= m_good.size() - from) {
            m_shift = m_bad.size() - m_good.size();
        }
        const std::uint64_t end = std::min(m_bad.size(), m_good.size() + m_shift);
        compareRuns(from + m_shift, end);
        if (m_bad.size() != m_good.size() + m_shift) {
            m_answer.firstByte = std::min(m_answer.firstByte, end);
            ++m_answer.differing;
        }
        conclude();
        return m_answer;
    }

  private:
    /// A float, a double or a group of untyped bytes that differs. Its offset is that in the bad file.
    struct Difference {
        std::uint64_t offset = 0;
        Element::Type type = Element::Type::None;
        std::string_view good;
        std::string_view bad;
        Scale scale;
    };

    void compareRuns(std::uint64_t from, std::uint64_t end) {
        Element::Type type = Element::Type::None;
        for (const RawRun& next : m_request.runs) {
            const std::uint64_t begin = std::clamp(next.offset, from, std::max(from, end));
            compareRange(from, begin, type);
            from = begin;
            type = next.type;
        }
        compareRange(from, end, type);
    }

    void compareRange(std::uint64_t from, std::uint64_t end, Element::Type type) {
        for (; from < end; from += kComparedBytes) {
            comparePiece(from, std::min(kComparedBytes, end - from), type);
        }
    }

    void comparePiece(std::uint64_t offset, std::uint64_t bytes, Element::Type type) {
        const std::string good = m_good.read(offset - m_shift, bytes);
        const std::string bad = m_bad.read(offset, bytes);
        if (bad == good) {
            m_answer.agreeing += bytes;
            return;
        }
        std::vector<std::string> variants;
        variants.reserve(m_variants.size());
        for (RawFile& one : m_variants) {
            variants.push_back(one.read(offset - m_shift, bytes));
        }
        const std::size_t width = widthOf(type);
        const Scale scale = m_request.sameLayout ? Scale() : scaleAround(offset - m_shift, type);
        for (std::size_t at = 0; at < bytes; at += width) {
            const std::string_view right = std::string_view(good).substr(at, width);
            const auto isOther = [&](std::string_view piece) { return piece.substr(at, width) != right; };
            if (!isOther(bad)) {
                m_answer.agreeing += width;
            } else if (std::ranges::any_of(variants, isOther)) {
                ++m_answer.varying;
            } else {
                add({.offset = offset + at,
                     .type = type,
                     .good = right,
                     .bad = std::string_view(bad).substr(at, width),
                     .scale = scale});
            }
        }
    }

    /// A run begins at its first difference, so the values before it count too.
    [[nodiscard]] Scale scaleAround(std::uint64_t goodOffset, Element::Type type) {
        const std::size_t width = widthOf(type);
        const std::uint64_t before = std::min(goodOffset, kComparedBytes / 2) / width * width;
        const std::string bytes = m_good.read(goodOffset - before, before + kComparedBytes);
        std::vector<double> values;
        for (std::size_t at = 0; type != Element::Type::None && at < bytes.size(); at += width) {
            values.push_back(realAt(bytes, at, type));
        }
        return Scale::of(values);
    }

    /// Within a header, each differing integer is the number of ranks.
    [[nodiscard]] bool statesRankCount(const Difference& one) const {
        constexpr std::uint64_t kHeaderBytes = 256;
        const auto fits = [&](std::size_t word) {
            const auto right = numberAt<std::int32_t>(one.good, word);
            const auto own = numberAt<std::int32_t>(one.bad, word);
            return right == own || m_request.ranks.are(right, own);
        };
        return !m_request.sameLayout && one.offset < kHeaderBytes &&
               one.good.size() % sizeof(std::int32_t) == 0 && fits(0) && fits(sizeof(std::int32_t));
    }

    [[nodiscard]] bool beginsRun(std::uint64_t offset) const {
        return std::ranges::count(m_request.runs, offset, &RawRun::offset) != 0;
    }

    void add(const Difference& one) {
        if (statesRankCount(one) && !std::exchange(m_hasRankCount, true)) {
            return;
        }
        const ValueJudge::Pair pair{.position = one.offset,
                                    .type = one.type,
                                    .good = realAt(one.good, 0, one.type),
                                    .bad = realAt(one.bad, 0, one.type),
                                    .scale = one.scale};
        const bool isReal =
            one.type != Element::Type::None && one.good.size() == widthOf(one.type) &&
            (beginsRun(one.offset) || (isOrdinary(one.type, pair.good) && isOrdinary(one.type, pair.bad)));
        if (isReal && m_judge.agrees(pair)) {
            m_answer.agreeing += one.good.size();
            return;
        }
        // With another layout, the judge needs the zeros to recognise moved values.
        if (m_hasHoles && (m_request.sameLayout || m_request.extent == Extent::Updated) &&
            one.good.find_first_not_of('\0') == std::string_view::npos) {
            m_answer.gap = "it has data where the good run wrote zeros or nothing";
            return;
        }
        const std::uint64_t byte =
            one.offset + std::uint64_t(std::ranges::mismatch(one.good, one.bad).in1 - one.good.begin());
        if (!isReal && !beginsRun(one.offset)) {
            m_untyped = std::min(m_untyped, byte);
        }
        if (isReal) {
            m_judge.add(pair);
        } else if (m_request.sameLayout) {
            ++m_answer.differing;
        } else {
            m_answer.gap = kUnknownType;
            return;
        }
        m_answer.firstByte = std::min(m_answer.firstByte, byte);
    }

    /// An element is reported only with the type of its own write, since a run can reach into other data.
    void conclude() {
        const std::optional<ValueJudge::Pair> found = m_judge.conclude("it", m_answer);
        if (found && beginsRun(found->position)) {
            m_answer.element = m_bad.elementAt(found->position, found->type);
            m_answer.goodValue = found->good;
            return;
        }
        if (found) {
            m_untyped = std::min(m_untyped, firstDifferenceFrom(found->position));
        }
        if (found && !m_request.sameLayout) {
            m_answer.differing = 0;
            m_answer.gap = kUnknownType;
        }
        if (m_untyped != kNoByte) {
            constexpr std::uint64_t kContextBytes = 16;
            const std::uint64_t before = std::min(m_untyped, kContextBytes);
            m_answer.untyped = {.offset = m_untyped,
                                .before = m_bad.read(m_untyped - before, before),
                                .rest = m_bad.read(m_untyped, kContextBytes),
                                .fileBytes = m_bad.size()};
        }
    }

    [[nodiscard]] std::uint64_t firstDifferenceFrom(std::uint64_t offset) {
        const std::string good = m_good.read(offset - m_shift, sizeof(double));
        const std::string bad = m_bad.read(offset, sizeof(double));
        return offset + std::uint64_t(std::ranges::mismatch(good, bad).in1 - good.begin());
    }

    const Request& m_request;
    RawFile m_good;
    RawFile m_bad;
    std::vector<RawFile> m_variants;
    ValueJudge m_judge;
    bool m_hasHoles;
    bool m_hasRankCount = false;
    std::uint64_t m_shift = 0;         ///< Adding it to a good offset gives the bad one, modulo 2^64.
    std::uint64_t m_untyped = kNoByte; ///< The first differing byte whose write has not been examined.
    Answer m_answer{.firstByte = kNoByte};
};

} // namespace

Answer compareRaw(const Request& request) {
    return RawComparison(request).run();
}

} // namespace stopline::data_files
