#include "replay/seeker/mechanisms/expression/slices.h"

#include "replay/seeker/mechanisms/expression/syntax.h"

namespace stopline::expression {

namespace {

struct SliceAxis {
    Term first;
    Term end;
    Term subscript; ///< It is that of the reduction's position.
};

SliceAxis addSliceAxis(const SliceRange& range, const Term& end, std::vector<Term>& extents) {
    const Term one = Term::word(1);
    const Term first = range.from.value_or(Term::word(0));
    const Term given = range.step.value_or(one);
    const Term step = given.provided(given.apply(">=", one), "a step is not positive");
    const Term count = end.apply("-", first).apply("+", step.apply("-", one)).apply("/", step);
    if (count->varies) {
        throw Unsupported("each row has a length of its own; give a range for the columns");
    }
    const Term position = Term::leaf(Term::Kind::Position, extents.size());
    extents.push_back(count);
    return {.first = first, .end = end, .subscript = position.apply("*", step).apply("+", first)};
}

/// Further ranges give flat storage a shape.
SliceAxis withColumns(const SliceAxis& rows, const SliceRange& columns, std::vector<Term>& extents) {
    if (!columns.width && (!columns.to || columns.step || (columns.from && columns.from->integer() != 0))) {
        throw Unsupported("a part of the rows of a flat array needs their length, as in p[2:5][1:9 of 10]");
    }
    const Term& width = columns.width ? *columns.width : columns.to.value();
    const SliceAxis part = addSliceAxis(columns, columns.to.value_or(width), extents);
    const Term column =
        columns.width ? part.subscript.provided(
                            part.first.apply(">=", Term::word(0)).apply("&&", part.end.apply("<=", width)),
                            "subscript out of bounds")
                      : part.subscript;
    return {.first = rows.first.apply("*", width),
            .end = rows.end.apply("*", width),
            .subscript = rows.subscript.apply("*", width).apply("+", column)};
}

/// The length of an array can be unknown, as that of a pointer always is.
Term subscriptWithin(const Object& array, const SliceAxis& axis, const CodePoint& point) {
    if (array.isPointer()) {
        return axis.subscript;
    }
    const Term endFits = axis.end.apply("<=", array.length(point).convertedTo({})).orElse(Term::word(1));
    return axis.subscript.provided(axis.first.apply(">=", Term::word(0)).apply("&&", endFits),
                                   "subscript out of bounds");
}

} // namespace

Object sliceOf(Object array, std::span<const SliceRange> ranges, const CodePoint& point,
               std::vector<Term>& extents) {
    for (auto range = ranges.begin(); range != ranges.end();) {
        const std::optional<Term>& to = range->to;
        SliceAxis axis = addSliceAxis(*range, to ? *to : array.length(point).convertedTo({}), extents);
        const Object first = array.element(Term::word(0), point);
        for (++range; range != ranges.end() && first.dimensions() == 0 && !first.isPointer(); ++range) {
            axis = withColumns(axis, *range, extents);
        }
        array = array.element(subscriptWithin(array, axis, point), point);
    }
    return array;
}

Object sliceOfMatrix(const FortranArray& matrix, std::span<const SliceRange> ranges,
                     std::vector<Term>& extents) {
    if (ranges.size() > matrix.dimensions.size()) {
        throw Unsupported("a matrix has fewer subscripts");
    }
    Object element = matrix.first;
    for (std::size_t i = 0; i < matrix.dimensions.size(); ++i) {
        const Dimension& dimension = matrix.dimensions[i];
        SliceRange range = i < ranges.size() ? ranges[i] : SliceRange();
        range.from = range.from.value_or(dimension.lower);
        const Term end =
            range.to.value_or(dimension.upper.apply("+", Term::word(1)).provided(dimension.isUnpadded, {}));
        element.storage =
            element.storage.plus(dimension.offsetOf(addSliceAxis(range, end, extents).subscript));
    }
    return element;
}

} // namespace stopline::expression
