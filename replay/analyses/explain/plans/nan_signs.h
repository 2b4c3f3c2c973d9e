// Finds out whether a run has a NaN or an infinity at all.
#pragma once

#include "replay/analyses/explain/inquest/trail.h"
#include "replay/debugger/chains/nan_list.h"

namespace stopline::replay {

struct PrintedNan {
    std::size_t line = 0; ///< The index among the lines that are kept.
    RankId rank{0};
    QString number;
    QString sentence;
    QString text;

    /// `remark` follows the sentence.
    [[nodiscard]] explain::Fact fact(const QString& remark = {}) const;
};
/// Returns the first lines with a number that is spelt with this word, "nan" or "inf". Those in which it
/// reads as a word come last. Of several lines, one is the latest.
[[nodiscard]] std::vector<PrintedNan> printedNans(const Inquest& inquest, const char* word, std::size_t most);

/// Returns true if the line has a NaN or an infinity that does not read as a word.
[[nodiscard]] bool hasNanInNumberPlace(const QString& line);
/// Returns true if each NaN or infinity of the line reads as a word, or stands with the word before it in the
/// program or its input.
Task<bool> isLiteralNan(Inquest& inquest, QString line);
/// Returns true if the rank's time loop, or all its messages and reductions, come after the line.
Task<bool> isPrintedInSetup(Inquest& inquest, PrintedNan line);
[[nodiscard]] bool makesNoNan(const NanList& scanned);

[[nodiscard]] OriginChoice choiceOfNan(const NanOperation& operation);
/// Adds the first operation that has made one as a fact, or else what the search has covered. It does so
/// once.
Task<NanList> addFirstNanFact(Inquest& inquest);
/// Makes the same search without adding a fact. It runs once, and no rank moves.
Task<NanList> findFirstNans(Inquest& inquest);

} // namespace stopline::replay
