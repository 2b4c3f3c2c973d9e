// Keeps count of the updates of an accumulation, and the few of them that an answer needs.
#pragma once

#include "replay/seeker/questions/origins/slice.h"

#include <deque>

namespace stopline::seek {

/// One update of the value.
struct Term {
    Mark after;
    flow::Part result; ///< where the new value is, with that value
    Mark before;       ///< a moment at which the old value is still in `carried`
    flow::Part carried;
    Input input = {}; ///< of an update in a register
};

/// The values of an update, as the bytes of a word.
struct Update {
    std::uint64_t old = 0;
    std::uint64_t result = 0;
    double weight = 0; ///< the larger, the more the term matters
};

struct KeptTerm {
    /// The way to it: an update at which the probe has stopped, and the logged hits since.
    std::shared_ptr<const Term> stopped = {};
    Hop further = {{}, 0};
    Input input = {};
    Update update = {};
    std::uint64_t position = 0; ///< from 0

    [[nodiscard]] KeptTerm at(std::uint64_t other) const { return {stopped, further, input, update, other}; }
};

/// Consecutive updates, each of which starts from the result of the one before.
struct Accumulation {
    std::uint64_t count = 0;
    /// Ascending, with the first one. A long accumulation has gaps, but none at its largest terms.
    std::deque<KeptTerm> terms = {};
    bool isWhole = false; ///< its start was found

    /// The largest term comes first.
    [[nodiscard]] std::vector<KeptTerm> largest() const;
    /// Returns null for a position in a gap.
    [[nodiscard]] const KeptTerm* at(std::uint64_t position) const;
};

/// Gets the windows of a search, latest first, and the updates of each in their order. It joins the last
/// accumulation of a window to that of the later ones. AccumulationSearch owns it. Call endWindow() after
/// each window.
class TermCollector {
  public:
    enum class Purpose : std::uint8_t {
        Largest,    ///< an old value of 0 starts the accumulation
        Nan,        ///< so does a finite one, and only the first term is kept
        Comparison, ///< the latest terms are kept without gaps, and the earlier ones do not count
    };
    /// `size` is that of the value.
    TermCollector(Purpose purpose, std::uint64_t size) : m_purpose(purpose), m_size(size) {}

    /// Keeps the term with this position in the next window too.
    void keep(std::uint64_t position) { m_wanted = position; }
    void add(const KeptTerm& next);
    /// For an instruction that may just as well serve another purpose.
    void addIfItContinues(const KeptTerm& next);
    /// Something else has replaced the value.
    void restart();
    /// True if earlier windows need not be looked at.
    bool endWindow();

    /// The terms of the windows that have ended.
    [[nodiscard]] std::uint64_t count() const { return m_all.count; }
    [[nodiscard]] Accumulation result() &&;

  private:
    [[nodiscard]] double realOf(std::uint64_t word) const;
    [[nodiscard]] bool continues(std::uint64_t old) const;

    Purpose m_purpose;
    std::uint64_t m_size;
    std::uint64_t m_wanted = 0;
    std::uint64_t m_latest = 0;
    std::uint64_t m_dropped = 0; ///< from the start of m_window
    Accumulation m_window;
    std::vector<KeptTerm> m_largest; ///< of the terms that m_window lacks
    Accumulation m_all;
};

/// The lowest `size` bytes of the word.
[[nodiscard]] inline std::string_view bytesIn(const std::uint64_t& word, std::uint64_t size) {
    return {reinterpret_cast<const char*>(&word), size};
}

} // namespace stopline::seek
