// Another layout can give each rank a line, order a table by ranks, and change the rounding.
#pragma once

#include "replay/analyses/explain/results/file_comparison.h"

#include <array>
#include <map>
#include <optional>

namespace stopline::explain {

/// Recognises those effects in the differences between two text files. The rules must outlive it.
class TextLayout {
  public:
    TextLayout(QString path, QString goodPath, const FileRules& rules)
        : m_path(std::move(path)), m_goodPath(std::move(goodPath)), m_rules(rules) {}

    [[nodiscard]] bool isRounding(const OutputDifference& one);
    /// Replaces the differing reals that may be effects of the layout by a gap.
    void dropEffects(OutputComparison& found);

  private:
    /// The largest different magnitudes of a column, in descending order. The first ones can be headers or
    /// fill values.
    using Largest = std::array<double, 4>;

    [[nodiscard]] Largest largestAround(const OutputDifference& one);

    QString m_path;
    QString m_goodPath;
    const FileRules& m_rules;
    /// It is indexed by the words of their lines.
    std::optional<std::map<std::string, std::vector<Largest>>> m_columns;
};

} // namespace stopline::explain
