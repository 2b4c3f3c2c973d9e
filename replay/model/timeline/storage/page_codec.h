// Lossless compression of a table of 32-bit words.
//
// A program that loops produces rows that repeat, or that grow by the same amount in every iteration. Row i
// is therefore predicted as row[i - period] + (row[i - step] - row[i - step - period]), and only the words
// that differ from the prediction are stored. The encoded form never leaves the process.
#pragma once

#include <cstddef>
#include <cstdint>
#include <vector>

namespace stopline::replay {

/// A word of a row of any type.
using PageWord [[gnu::may_alias]] = std::uint32_t;

struct RowPredictor {
    std::uint32_t period = 1;
    std::uint32_t step = 0; ///< Zero means that rows repeat unchanged.
};

/// Encodes the pages of one table, whose PackedPages owns it. It remembers the last predictor, which usually
/// fits the next page too.
class PageEncoder {
  public:
    [[nodiscard]] std::vector<std::uint8_t> encode(const PageWord* words, std::size_t rows,
                                                   std::size_t width);

  private:
    void choosePredictor(const PageWord* words, std::size_t rows, std::size_t width);

    RowPredictor m_predictor;
    /// The search for a predictor may still sample this many rows. That bounds the time spent on irregular
    /// data.
    std::int64_t m_credit = 0;
};

/// `words` must have room for the rows that were encoded.
void decodePage(const std::vector<std::uint8_t>& encoded, std::size_t width, PageWord* words);

} // namespace stopline::replay
