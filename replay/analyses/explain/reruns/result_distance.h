#pragma once

#include <QString>

#include <map>
#include <optional>
#include <set>

namespace stopline::replay {

/// Measures how far the final results of a job are from those of a baseline.
class ResultDistance {
  public:
    using Results = std::map<QString, QByteArray>; ///< It is indexed by file.
    struct Distance {
        double size = 0;
        QString largest = {}; ///< "\"energy 3\" instead of \"energy 2\""
    };

    /// Numbers that differ between the two runs of the baseline do not count, and neither do the `echoes` of
    /// the input.
    ResultDistance(const Results& baseline, const Results& again, std::set<double> echoes);
    /// Only one number counts: the one that `--number` chooses in the `examined` results. Its digits can be
    /// part of `wanted`.
    ResultDistance(const Results& baseline, const Results& examined, const QString& wanted);

    [[nodiscard]] Distance of(const Results& results) const;

  private:
    struct Figure {
        double value;
        QString line; ///< It is empty for the sum of a column, and for the hash of a binary file.
    };
    /// It is indexed by file, pattern and column.
    using Figures = std::map<std::tuple<QString, QString, int>, Figure>;
    [[nodiscard]] Figures figuresOf(const Results& results) const;
    static void addLine(Figures& figures, const QString& file, const QString& line);

    struct Place {
        QString file;
        QString pattern;
        qsizetype line; ///< The index among the lines with the pattern.
        qsizetype column;
    };
    [[nodiscard]] static Place placeOf(const Results& results, const QString& wanted);
    [[nodiscard]] static Figures figureAt(const Results& results, const Place& place);

    std::set<double> m_echoes;
    std::optional<Place> m_wanted;
    Figures m_baseline;
};

} // namespace stopline::replay
