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
    qsizetype position = 0; ///< the index of the bad run's line or byte
    QString line = {};      ///< empty if that run lacks it, as the next one
    QString goodLine = {};
    qsizetype column = 0; ///< among the fields of the line
    QString number = {};
    QString goodNumber = {};
    data_files::Answer data = {}; ///< of a binary file

    [[nodiscard]] bool isReal() const { return kind == Kind::Real || data.element.isReal(); }
    /// Both numbers of a text are as small as the rest of a cancellation, so any other difference tells more.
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
    QStringList names = {}; ///< of the hosts and programs of both runs, which count as one word
    data_files::RankCounts ranks = {};
    std::function<bool(const OutputDifference&)> isExcused = {}; ///< for a number; it can be null
};

struct OutputComparison {
    QVector<OutputDifference> differences = {}; ///< the first ones of each kind, by kind and then by position
    qsizetype unexplained = 0;                  ///< the number of all
    qsizetype agreeing = 0;                     ///< lines or bytes
    qsizetype varying = 0;                      ///< differences that are left out
    QString firstVarying = {};                  ///< its line
    QString gap = {};                           ///< why a file or a part of it was left out
    QString doubt = {};                         ///< a difference that may be harmless
    bool hasOtherBytes = false;                 ///< of a file
    data_files::RawSpot untyped = {};           ///< as in data_files::Answer
};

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
        bool all = false; ///< the line can be absent
    };

    void addVariantLine(qsizetype index, const QString& line);
    [[nodiscard]] OutputComparison compareBytes(const QByteArray& bad) const;

    QByteArray m_bytes;
    bool m_isBinary;
    QStringList m_lines;
    QHash<qsizetype, Variation> m_variations; ///< by line
    QBitArray m_varyingWords;                 ///< of binary data
    bool m_lengthVaries = false;
};

} // namespace stopline::explain
