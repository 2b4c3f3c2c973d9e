#pragma once

#include "replay/protocol/history/history_records.h"

#include <unordered_map>

namespace stopline::history {

/// Packs a rank's data log into blocks. A program makes the same calls again and again, so a record is stored
/// as its differences from an earlier one. Serial numbers and positions become differences too, checksums are
/// left out, and zstd then removes the repetitions. The rank's LogWriter owns it. Records must be added in
/// the order of the log.
class LogPacker {
  public:
    /// The first block begins at this position.
    explicit LogPacker(const trace::LogPosition& begin);

    /// The record must be valid.
    void add(const trace::CallRecord& record);
    void addContents(std::string_view bytes) { m_contents += bytes; }
    /// All records and contents up to the mark must have been added.
    void addMark(const LogMark& mark) { m_marks.push_back(mark); }

    [[nodiscard]] bool isEmpty() const {
        return m_block.callBytes == 0 && m_contents.empty() && m_marks.empty();
    }
    [[nodiscard]] bool isFull() const;
    /// The next block begins where this one ends. Throws HistoryError.
    [[nodiscard]] LogBlock takeBlock();

  private:
    using Words = std::vector<std::uint64_t>;
    void addLiteral(bool isRemembered);
    void addDifferences(const Words& base);

    LogBlock m_block;
    std::string m_structure;
    std::string m_differences;
    std::string m_literals;
    std::string m_contents;
    std::vector<LogMark> m_marks;
    Words m_record;
    std::vector<Words> m_models;
    std::size_t m_modelBytes = 0;
    std::unordered_map<std::uint64_t, std::size_t> m_modelOfCall; ///< by function, arguments and size
    std::unordered_map<std::uint64_t, std::size_t> m_modelOfSize; ///< by function and size
    std::uint64_t m_call = 0;
    std::uint64_t m_event = 0;
    std::uint64_t m_contentPosition = 0;
};

// These throw HistoryError for a damaged block.
/// Valid records, equal to those that were added.
[[nodiscard]] std::string unpackCalls(const LogBlock& block);
[[nodiscard]] std::string unpackContents(const LogBlock& block);
[[nodiscard]] std::vector<LogMark> unpackMarks(const LogBlock& block);

/// Counts of similar channels take a few bytes each. Both functions throw HistoryError.
[[nodiscard]] std::string packCounts(const SentCounts& counts);
[[nodiscard]] SentCounts unpackCounts(std::string_view packed);

/// True if the payload's position is one in the content stream, or kAbsentContents.
[[nodiscard]] constexpr bool hasContents(trace::EffectKind kind) {
    return trace::hasPayload(kind) && !trace::hasSignature(kind) && kind != trace::EffectKind::WindowTarget;
}
/// Calls `change(effect, payload)` for the effects of a valid record that have a payload.
template <typename Change>
void changePayloads(trace::CallRecord& record, Change change) {
    trace::forEachEffect(trace::effectsOf(record), [&](const trace::Effect& effect) {
        if (trace::hasPayload(effect.kind)) {
            change(effect, const_cast<trace::Payload&>(trace::payloadOf(effect)));
        }
    });
}

} // namespace stopline::history
