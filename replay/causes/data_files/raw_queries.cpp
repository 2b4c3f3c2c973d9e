#include "replay/causes/data_files/queries.h"
#include "replay/causes/data_files/raw_file.h"
#include "replay/causes/data_files/value_judge.h"

#include <algorithm>
#include <stdexcept>

namespace stopline::data_files {

namespace {

class RawComparison {
  public:
    explicit RawComparison(const Request& request)
        : m_request(request), m_good(request.good), m_bad(request.path), m_judge(request),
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
            m_answer.element = m_bad.elementAt(found->position, found->type);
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
        double scale = 0;
        for (std::size_t at = 0; at < bad.size(); at += width) {
            scale = ValueJudge::widenScale(scale, realAt(good.bytes, at, good.type));
        }
        for (std::size_t at = 0; at < bad.size(); at += width) {
            const std::string_view right = good.bytes.substr(at, width);
            const auto isOther = [&](std::string_view bytes) { return bytes.substr(at, width) != right; };
            if (!isOther(bad)) {
                m_answer.agreeing += width;
            } else if (std::ranges::any_of(variants, isOther)) {
                ++m_answer.varying;
            } else {
                add({good.offset + m_shift + at, good.type, realAt(right, 0, good.type),
                     realAt(bad, at, good.type), scale},
                    right, std::string_view(bad).substr(at, width));
            }
        }
        return true;
    }

    void add(const ValueJudge::Pair& pair, std::string_view good, std::string_view bad) {
        const bool isReal = pair.type != Element::Type::None && bad.size() == good.size() &&
                            (isPlausible(pair.good) || isPlausible(pair.bad));
        if (isReal && !m_judge.differs(pair)) {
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
            if (isDefaultNan(realAt(piece.bytes, at, piece.type))) {
                answer.element = file.elementAt(piece.offset + at, piece.type);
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
    RawFile file(request.path);
    const Element::Type type = request.variable == "float" ? Element::Type::Float : Element::Type::Double;
    if ((request.variable != "float" && request.variable != "double") || request.indices.size() != 1) {
        return {
            .gap =
                "it is neither NetCDF nor HDF5; name an element as FILE:double[INDEX] or FILE:float[INDEX]"};
    }
    if (const std::uint64_t length = file.size() / widthOf(type); request.indices.front() >= length) {
        return {.gap = "it has " + std::to_string(length) + " such elements, and indices begin at 0"};
    }
    return {file.elementAt(request.indices.front() * widthOf(type), type)};
}

} // namespace stopline::data_files
