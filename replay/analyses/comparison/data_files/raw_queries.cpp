#include "replay/analyses/comparison/data_files/queries.h"
#include "replay/analyses/comparison/data_files/raw_file.h"
#include "replay/analyses/comparison/data_files/value_judge.h"

#include <algorithm>
#include <charconv>
#include <cmath>
#include <stdexcept>
#include <utility>

namespace stopline::data_files {

namespace {

std::size_t lowHalfOf(const RawPiece& piece) {
    return piece.isSwapped ? sizeof(float) : 0;
}

/// The last four bytes of a real double are random. Otherwise they can be a float or an integer of their own,
/// whose change would pass for rounding.
bool mayHideOtherNumber(const RawPiece& good, const RawPiece& bad, std::size_t at) {
    constexpr std::int64_t kMostUlps = 64;
    constexpr std::int64_t kLargestCount = 1 << 16;
    constexpr std::size_t kReach = 8 * sizeof(double);
    const auto low = [](const RawPiece& piece, std::size_t offset) {
        return numberAt<std::int32_t>(piece.bytes, offset + lowHalfOf(piece), piece.isSwapped);
    };
    const bool isFar = std::abs(std::int64_t(low(good, at)) - low(bad, at)) > kMostUlps;
    const auto isOwnNumber = [isFar](std::int32_t word) {
        const double size = std::abs(double(std::bit_cast<float>(word)));
        return std::abs(std::int64_t(word)) < kLargestCount || (isFar && size > 1e-15 && size < 1e15);
    };
    if (good.type != Element::Type::Double || (!isFar && low(good, at) == 0)) {
        return false;
    }
    // In an unusual place or order, a constant between other numbers can pass for the upper half.
    const std::size_t beside = at != 0 ? at - sizeof(double) : sizeof(double);
    const auto high = [&good](std::size_t offset) {
        return numberAt<std::int32_t>(good.bytes, offset + sizeof(float) - lowHalfOf(good), false);
    };
    if ((good.isSwapped || good.offset % sizeof(float) != 0) && high(at) == high(beside) &&
        std::abs(std::int64_t(low(good, at)) - low(good, beside)) > kLargestCount) {
        return true;
    }
    for (std::size_t near = at - std::min(at, kReach); near < at + kReach; near += sizeof(double)) {
        if (!isOwnNumber(low(good, near))) {
            return false;
        }
    }
    return true;
}

Scale scaleOfPiece(const RawPiece& piece) {
    std::vector<double> values;
    for (std::size_t at = 0; at < piece.bytes.size(); at += widthOf(piece.type)) {
        values.push_back(piece.valueAt(at));
    }
    return Scale::of(values);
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
        m_good.forEachPiece(from, std::bind_front(&RawComparison::compare, this));
        if (m_bad.size() != m_good.size() + m_shift) {
            m_answer.firstByte = std::min({m_answer.firstByte, m_bad.size(), m_good.size()});
            ++m_answer.differing;
        }
        if (const auto found = m_judge.conclude("it", m_answer)) {
            m_answer.element = m_bad.elementAt(found->position, found->type,
                                               m_good.pieceAt(found->position - m_shift).isSwapped);
            m_answer.goodValue = found->good;
        }
        return m_answer;
    }

  private:
    bool compare(const RawPiece& good) {
        const std::string bad = m_bad.read(good.offset + m_shift, good.bytes.size());
        if (bad == good.bytes) {
            m_answer.agreeing += bad.size();
            return true;
        }
        if (good.isMarker && !m_request.sameLayout) {
            throw std::runtime_error("its records have other lengths, which can depend on the layout");
        }
        std::vector<std::string> variants(m_variants.size());
        std::ranges::transform(m_variants, variants.begin(),
                               [&good](RawFile& one) { return one.read(good.offset, good.bytes.size()); });
        const std::size_t width = widthOf(good.type);
        const Scale scale = m_request.sameLayout ? Scale() : scaleOfPiece(good);
        const RawPiece own{good.offset + m_shift, bad, good.type, good.isMarker, good.isSwapped};
        for (std::size_t at = 0; at < bad.size(); at += width) {
            const std::string_view right = good.bytes.substr(at, width);
            const auto isOther = [&](std::string_view bytes) { return bytes.substr(at, width) != right; };
            if (!isOther(bad)) {
                m_answer.agreeing += width;
            } else if (std::ranges::any_of(variants, isOther)) {
                ++m_answer.varying;
            } else {
                add(good, own, at, scale);
            }
        }
        return true;
    }

    /// Within a header, each differing integer is the number of ranks.
    [[nodiscard]] bool statesRankCount(const RawPiece& good, const RawPiece& bad, std::size_t at) const {
        constexpr std::uint64_t kHeaderBytes = 256;
        const auto fits = [&](std::size_t word) {
            const auto right = numberAt<std::int32_t>(good.bytes, word, good.isSwapped);
            const auto own = numberAt<std::int32_t>(bad.bytes, word, bad.isSwapped);
            return right == own || m_request.ranks.are(right, own);
        };
        return !m_request.sameLayout && good.offset + at < kHeaderBytes &&
               good.bytes.size() % sizeof(std::int32_t) == 0 && fits(at) &&
               fits(at + widthOf(good.type) - sizeof(std::int32_t));
    }

    void add(const RawPiece& right, const RawPiece& own, std::size_t at, Scale scale) {
        const ValueJudge::Pair pair{own.offset + at, right.type, right.valueAt(at), own.valueAt(at), scale};
        const std::string_view good = right.bytes.substr(at, widthOf(right.type));
        const std::string_view bad = own.bytes.substr(at, widthOf(right.type));
        if (statesRankCount(right, own, at) && !std::exchange(m_hasRankCount, true)) {
            return;
        }
        const bool isReal = pair.type != Element::Type::None && bad.size() == good.size() &&
                            (isPlausible(pair.good) || isPlausible(pair.bad));
        if (isReal && m_judge.agrees(pair)) {
            if (m_answer.doubt.empty() && mayHideOtherNumber(right, own, at)) {
                m_answer.doubt = "it differs near byte " + std::to_string(pair.position) +
                                 ", which is rounding only if that is a double";
            }
            m_answer.agreeing += good.size();
            return;
        }
        // With another layout, the judge needs the zeros to recognise moved values.
        if (m_hasHoles && (m_request.sameLayout || m_request.extent == Extent::Updated) &&
            good.find_first_not_of('\0') == std::string_view::npos) {
            m_answer.gap = "it has data where the good run wrote zeros or nothing";
            return;
        }
        if (isReal) {
            m_judge.add(pair);
        } else if (m_request.sameLayout) {
            ++m_answer.differing;
        } else {
            m_answer.gap = "bytes of an unknown type differ, which can depend on the layout";
            return;
        }
        const auto equal = std::uint64_t(std::ranges::mismatch(good, bad).in1 - good.begin());
        m_answer.firstByte = std::min(m_answer.firstByte, pair.position + equal);
    }

    const Request& m_request;
    RawFile m_good;
    RawFile m_bad;
    std::vector<RawFile> m_variants;
    ValueJudge m_judge;
    bool m_hasHoles;
    bool m_hasRankCount = false;
    std::uint64_t m_shift = 0; ///< from good offsets to bad ones, modulo 2^64
    Answer m_answer{.firstByte = UINT64_MAX};
};

} // namespace

Answer compareRaw(const Request& request) {
    return RawComparison(request).run();
}

Answer findRawNan(const Request& request) {
    constexpr std::size_t kLongestHeader = 64;
    RawFile file(request.path);
    Answer answer;
    bool hasReals = false;
    bool hasOthers = false;
    file.forEachPiece(0, [&](const RawPiece& piece) {
        if (piece.type == Element::Type::None) {
            hasOthers = hasOthers || (piece.bytes.size() > kLongestHeader &&
                                      piece.bytes.find_first_not_of('\0') != std::string_view::npos);
            return true;
        }
        hasReals = true;
        for (std::size_t at = 0; at < piece.bytes.size(); at += widthOf(piece.type)) {
            if (isDefaultNan(piece.valueAt(at))) {
                answer.element = file.elementAt(piece.offset + at, piece.type, piece.isSwapped);
                return false;
            }
        }
        return true;
    });
    if (hasOthers || !hasReals) {
        answer.gap = "it has bytes of an unknown type";
    }
    return answer;
}

Answer readRaw(const Request& request) {
    const std::string& text = request.variable;
    const std::string name = text.substr(0, text.find('@'));
    const Element::Type type = name == "float" ? Element::Type::Float : Element::Type::Double;
    const std::size_t width = widthOf(type);
    std::uint64_t offset = 0;
    bool isValid = request.indices.size() == 1;
    if (name != text) {
        const auto [end, error] =
            std::from_chars(text.data() + name.size() + 1, text.data() + text.size(), offset);
        isValid = error == std::errc() && *end == '\0' && request.indices.empty();
    }
    if (!isValid || (name != "float" && name != "double")) {
        return {.gap = isNpy(request.path)
                           ? "name an element as FILE:data[3,10,7]"
                           : "it is neither NetCDF nor HDF5; name an element as FILE:double[INDEX] or "
                             "FILE:double@BYTE, or the same with float"};
    }
    RawFile file(request.path);
    if (name == text) {
        if (const std::uint64_t length = file.size() / width; request.indices.front() >= length) {
            return {.gap = "it has " + std::to_string(length) + " such elements, and indices begin at 0"};
        }
        offset = request.indices.front() * width;
    } else if (file.read(offset, width).size() != width) {
        return {.gap = "it has only " + std::to_string(file.size()) + " bytes"};
    }
    const RawPiece piece = file.pieceAt(offset);
    if (piece.isMarker || file.pieceAt(offset + width - 1).isMarker) {
        return {.gap =
                    "these bytes include the length of a Fortran record; give a byte offset, such as FILE:" +
                    name + "@4"};
    }
    return {file.elementAt(offset, type, piece.isSwapped)};
}

} // namespace stopline::data_files
