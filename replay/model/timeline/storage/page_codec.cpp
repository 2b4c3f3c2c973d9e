#include "replay/model/timeline/storage/page_codec.h"

#include "tracelib/format/varint.h"

#include <algorithm>
#include <array>
#include <bit>
#include <cstring>
#include <limits>

namespace stopline::replay {

namespace {

constexpr std::uint32_t kLongestPeriod = 300;
constexpr std::uint32_t kShortPeriod = 32;  ///< tried without credit
constexpr std::size_t kSampleDistance = 37; ///< a prime, so that samples meet all phases of a loop
constexpr std::int64_t kCreditPerPage = 40;
constexpr std::int64_t kMostCredit = 20'000;

// A stored word is one varint: the zigzag-coded error, and in the low bits the number of correct words before
// it. kLongGap there means that the number follows.
constexpr unsigned kGapBits = 3;
constexpr std::size_t kLongGap = (1U << kGapBits) - 1;
constexpr std::size_t kMostVarintBytes = 5;

using FourWords [[gnu::vector_size(16)]] = std::uint32_t;
constexpr std::size_t kLanes = 4;

FourWords loadFour(const PageWord* from) {
    FourWords words;
    std::memcpy(&words, from, sizeof words);
    return words;
}

void putPageVarint(std::uint8_t*& out, std::uint64_t value) {
    trace::writeVarint(value, [&out](std::uint8_t byte) { *out++ = byte; });
}

/// A RowPredictor in units of words.
class WordPredictor {
  public:
    WordPredictor(RowPredictor rows, std::size_t width)
        : m_period(rows.period * width), m_step(rows.step == 0 ? m_period : rows.step * width),
          m_reach((rows.period + rows.step) * width) {} // without a step, the last two terms cancel

    /// Earlier words lack the history for a prediction. They are compared with the previous row.
    [[nodiscard]] std::size_t reach() const { return m_reach; }
    [[nodiscard]] std::size_t nearest() const { return m_step; }
    [[nodiscard]] std::uint32_t one(const PageWord* at) const {
        return *(at - m_period) - *(at - m_reach) + *(at - m_step);
    }
    [[nodiscard]] FourWords fourChanges(const PageWord* at) const {
        return loadFour(at - m_period) - loadFour(at - m_reach);
    }
    [[nodiscard]] FourWords four(const PageWord* at) const { return fourChanges(at) + loadFour(at - m_step); }

  private:
    std::size_t m_period;
    std::size_t m_step;
    std::size_t m_reach;
};

/// Roughly the bytes that a row takes.
std::size_t rowCost(const PageWord* words, std::size_t first, std::size_t width, WordPredictor predictor) {
    constexpr std::uint32_t kTwoBytes = 1024;
    std::size_t cost = 0;
    for (std::size_t at = first; at < first + width; ++at) {
        const std::uint32_t error =
            words[at] - (first < predictor.reach() ? words[at - width] : predictor.one(words + at));
        cost += (error != 0 ? 2U : 0U) + (error + kTwoBytes >= 2 * kTwoBytes ? 1U : 0U);
    }
    return cost;
}

} // namespace

void PageEncoder::choosePredictor(const PageWord* words, std::size_t rows, std::size_t width) {
    m_credit = std::min(m_credit + kCreditPerPage, kMostCredit);
    const std::size_t samples = (rows + kSampleDistance - 2) / kSampleDistance;
    std::size_t best = std::numeric_limits<std::uint32_t>::max();
    const auto consider = [&](RowPredictor candidate) {
        const WordPredictor predictor(candidate, width);
        std::size_t cost = 0;
        for (std::size_t sample = 0; sample < samples; ++sample) {
            cost += rowCost(words, (rows - 1 - sample * kSampleDistance) * width, width, predictor);
            --m_credit;
            if (cost * samples > best * (sample + 2)) {
                return; // it is doing worse than the best so far
            }
        }
        cost += candidate.period / 4; // the samples miss a short start
        if (cost < best) {
            best = cost;
            m_predictor = candidate;
        }
    };
    consider(m_predictor);
    // A page that takes under two bytes per row is worth a search only now and then.
    std::uint32_t longest = 0;
    if (m_credit > 0) {
        longest = kLongestPeriod;
    } else if (best > 2 * samples) {
        longest = kShortPeriod;
    }
    const std::int64_t credit = m_credit;
    for (std::uint32_t period = 1; period <= longest && period / 4 < best; ++period) {
        for (const std::uint32_t step : {period, 1U, 0U}) {
            consider({period, step});
        }
    }
    if (longest != kLongestPeriod) {
        m_credit = credit;
    }
}

std::vector<std::uint8_t> PageEncoder::encode(const PageWord* words, std::size_t rows, std::size_t width) {
    choosePredictor(words, rows, width);
    const WordPredictor predictor(m_predictor, width);
    const std::size_t count = rows * width;
    thread_local std::vector<std::uint8_t> buffer;
    buffer.resize(std::max(buffer.size(), (count + 3) * kMostVarintBytes));
    std::uint8_t* out = buffer.data();
    putPageVarint(out, rows);
    putPageVarint(out, m_predictor.period);
    putPageVarint(out, m_predictor.step);

    std::size_t next = 0;
    const auto put = [&](std::size_t word, std::uint32_t error) {
        if (error == 0) {
            return;
        }
        const std::size_t gap = word - next;
        const std::uint32_t zigzag = (error << 1U) ^ (0U - (error >> 31U));
        putPageVarint(out, std::uint64_t{zigzag} << kGapBits | std::min(gap, kLongGap));
        if (gap >= kLongGap) {
            putPageVarint(out, gap);
        }
        next = word + 1;
    };
    std::size_t at = 0;
    for (; at < std::min(count, predictor.reach()); ++at) {
        put(at, words[at] - (at < width ? 0 : words[at - width]));
    }
    for (; at + kLanes <= count; at += kLanes) {
        const FourWords errors = loadFour(words + at) - predictor.four(words + at);
        const auto halves = std::bit_cast<std::array<std::uint64_t, 2>>(errors);
        if ((halves[0] | halves[1]) != 0) {
            for (std::size_t lane = 0; lane < kLanes; ++lane) {
                put(at + lane, errors[lane]);
            }
        }
    }
    for (; at < count; ++at) {
        put(at, words[at] - predictor.one(words + at));
    }
    return {buffer.data(), out};
}

void decodePage(const std::vector<std::uint8_t>& encoded, std::size_t width, PageWord* words) {
    const std::uint8_t* in = encoded.data();
    const std::uint8_t* const end = in + encoded.size();
    const std::size_t count = trace::takeVarint(in) * width;
    const auto period = static_cast<std::uint32_t>(trace::takeVarint(in));
    const auto step = static_cast<std::uint32_t>(trace::takeVarint(in));
    const WordPredictor predictor({period, step}, width);

    thread_local std::vector<std::uint32_t> scratch; // unlike `words`, it is in the processor's cache
    scratch.resize(std::max(scratch.size(), count + width));
    PageWord* const errors = scratch.data();
    std::memset(errors, 0, count * sizeof(PageWord));
    for (PageWord* out = errors; in != end;) {
        const std::uint64_t code = trace::takeVarint(in);
        out += (code & kLongGap) == kLongGap ? trace::takeVarint(in) : code & kLongGap;
        const auto zigzag = static_cast<std::uint32_t>(code >> kGapBits);
        *out++ = (zigzag >> 1U) ^ (0U - (zigzag & 1U));
    }
    std::memcpy(words, errors, std::min(count, width) * sizeof(PageWord));
    std::size_t at = width;
    for (; at < std::min(count, predictor.reach()); ++at) {
        words[at] = errors[at] + words[at - width];
    }
    if (predictor.nearest() == kLanes && at < count) { // the nearest term stays in a register
        for (FourWords values = loadFour(words + at - kLanes); at + kLanes <= count; at += kLanes) {
            values += loadFour(errors + at) + predictor.fourChanges(words + at);
            std::memcpy(words + at, &values, sizeof values);
        }
    }
    // A vector load stalls if it straddles two very recent stores.
    if (predictor.nearest() % kLanes == 0 || predictor.nearest() > 3 * kLanes) {
        for (; at + kLanes <= count; at += kLanes) {
            const FourWords values = loadFour(errors + at) + predictor.four(words + at);
            std::memcpy(words + at, &values, sizeof values);
        }
    }
    for (; at < count; ++at) {
        words[at] = errors[at] + predictor.one(words + at);
    }
}

} // namespace stopline::replay
