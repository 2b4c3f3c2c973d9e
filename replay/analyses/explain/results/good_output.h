// One stream or file of a good run, and its parts that come from clocks, seeds and process ids.
#pragma once

#include "replay/protocol/data_file_protocol.h"

#include <QBitArray>
#include <QHash>
#include <QSet>
#include <QStringList>

#include <cstdint>
#include <functional>

namespace stopline::explain {

struct OutputDifference {
    /// The most telling kind comes first.
    enum class Kind : std::uint8_t { Real, Integer, Text, Bytes };
    Kind kind = Kind::Real;
    qsizetype position = 0; ///< The index of the bad run's line or byte.
    QString line = {};      ///< `line` and `goodLine` are empty if that run lacks the line.
    QString goodLine = {};
    qsizetype column = 0; ///< The index among the fields of the line.
    QString number = {};
    QString goodNumber = {};
    data_files::Answer data = {}; ///< The difference of a binary file.

    [[nodiscard]] bool isReal() const { return kind == Kind::Real || data.element.isReal(); }
    /// Returns true if both numbers of a text are as small as the rest of a cancellation, so any other
    /// difference tells more.
    [[nodiscard]] bool isFaint() const;
};

struct OutputRules {
    enum class Pairing : std::uint8_t {
        InOrder,
        // These two compare only numbers, in the lines that have the same words.
        FromStart,
        FromEnd,
    };
    Pairing pairing = Pairing::InOrder;
    std::function<bool(double good, double bad)> differs;
    QStringList names = {}; ///< The names of the hosts and programs of both runs, which count as one word.
    data_files::RankCounts ranks = {};
    /// Decides whether a differing number is excused. It can be null.
    std::function<bool(const OutputDifference&)> isExcused = {};
};

struct OutputComparison {
    /// The first ones of each kind, by kind and then by position.
    QVector<OutputDifference> differences = {};
    qsizetype unexplained = 0;        ///< The number of all differences.
    qsizetype agreeing = 0;           ///< The number of lines or bytes that agree.
    qsizetype varying = 0;            ///< The number of differences that are left out.
    QString firstVarying = {};        ///< The line of the first of those.
    QString gap = {};                 ///< Why a file or a part of it was left out.
    QString doubt = {};               ///< A difference that may be harmless.
    bool hasOtherBytes = false;       ///< It is true if the bytes of a file differ.
    data_files::RawSpot untyped = {}; ///< It is as in data_files::Answer.
};

/// Holds one output of the good run, and learns from its variants which parts vary. GoodResults owns those of
/// the streams.
class GoodOutput {
  public:
    explicit GoodOutput(QByteArray bytes = {});

    /// Adds the output of a replay with other readings. Unless it `isComplete`, it has ended early.
    void addVariant(const QByteArray& bytes, bool isComplete);
    [[nodiscard]] OutputComparison compare(const QByteArray& bad, const OutputRules& rules) const;

  private:
    class Comparer;
    struct Variation {
        QSet<qsizetype> columns;
        bool words = false;
        bool all = false; ///< The line can be absent.
    };

    void addVariantLine(qsizetype index, const QString& line);
    [[nodiscard]] OutputComparison compareBytes(const QByteArray& bad) const;

    QByteArray m_bytes;
    bool m_isBinary;
    QStringList m_lines;
    QHash<qsizetype, Variation> m_variations; ///< It is indexed by line.
    QBitArray m_varyingWords;                 ///< The varying words of binary data.
    bool m_lengthVaries = false;
};

} // namespace stopline::explain
