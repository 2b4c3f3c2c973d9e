#pragma once

#include "gdbmi/base/tasks/result.h"

#include <QJsonObject>
#include <QVector>

namespace stopline::replay {

/// The most array data that one view holds, over all ranks.
inline constexpr qint64 kMaxArrayBytes = qint64(1) << 30;

/// Where the elements of a slice are in a process. Elements are numbered in storage order from 0.
struct ArrayLayout {
    struct Axis {
        qint64 first = 0;
        qint64 length = 0;
        qint64 step = 1;
        qint64 stride = 0;  ///< It counts bytes. It is 0 on the slowest axes if they select among `blocks`.
        bool fixed = false; ///< The axis has a single index.
        qint64 width = 0;   ///< This is the length of the rows, if they only give flat storage a shape.
    };
    enum class Element { Real, Signed, Unsigned };

    QVector<Axis> axes;      ///< The fastest is first.
    QVector<quint64> blocks; ///< Each is the address of the first element of a separately allocated part.
    Element element = Element::Real;
    int size = 8; ///< This is the size of an element.
    QString type;
    bool fortran = false;

    /// From the helper "arrays.describe". Refuses slices over kMaxArrayBytes.
    static Result<ArrayLayout> fromJson(const QJsonObject& json);

    [[nodiscard]] qint64 count() const;
    [[nodiscard]] quint64 addressOf(qint64 index) const;
    /// An element as an expression that a watchpoint accepts in any frame and language: "*(double*)0x1000".
    [[nodiscard]] QString memoryOf(qint64 index) const;
    /// How many elements at a time are adjacent in memory.
    [[nodiscard]] qint64 runLength() const;
    /// The first and the past-the-end address of the block that holds an element.
    [[nodiscard]] std::pair<quint64, quint64> blockAround(qint64 index) const;

    /// A table has the fastest range as its columns, or one column if there is only one range.
    [[nodiscard]] qint64 columns() const;
    [[nodiscard]] qint64 rows() const { return count() / columns(); }
    [[nodiscard]] QString columnLabel(qint64 column) const;
    [[nodiscard]] QString rowLabel(qint64 row) const;         ///< "[2][:]" or "(:,3)"
    [[nodiscard]] QStringList subscripts(qint64 index) const; ///< They are in source order.
    [[nodiscard]] QString label(qint64 index) const;          ///< "[2][5]" or "(6,3)"
    [[nodiscard]] QString shapeText() const;                  ///< "[0:4][0:8]" or "(1:8,1:4)"

  private:
    [[nodiscard]] qsizetype columnAxis() const;
    [[nodiscard]] QString bracketed(const QStringList& parts) const;
};

} // namespace stopline::replay
