// The matrix classes of libraries, by their members. Their accessors are too deep to be read from the source,
// and a program has only the instances that it uses.
#include "replay/seeker/mechanisms/expression/accessors.h"
#include "replay/seeker/mechanisms/expression/classes.h"
#include "replay/seeker/mechanisms/expression/matrices.h"
#include "replay/seeker/mechanisms/expression/reductions.h"
#include "replay/seeker/mechanisms/expression/slices.h"

#include <algorithm>
#include <charconv>

namespace stopline::expression {

namespace {

/// All subscripts count from 0, and strides count elements.
struct StridedLayout {
    /// Says what operator[] means for more than one dimension.
    enum class Brackets : std::uint8_t { Nothing, Element, Column };

    Object first;
    std::vector<Term> extents;
    std::vector<Term> strides;
    Brackets brackets = Brackets::Nothing;
    bool isEigen = false;
    bool hasLinearIndex = false; ///< One subscript counts the elements in the order of their storage.

    /// A vector of Eigen is a matrix with one row or column.
    [[nodiscard]] Matrix matrix(bool dropsFixedDimension = true) const {
        Matrix result{.first = first, .dimensions = {}};
        const Term bytes = Term::word(std::int64_t(sizeOfType(first.type)));
        for (std::size_t i = 0; i < extents.size(); ++i) {
            result.dimensions.push_back({.lower = Term::word(0),
                                         .upper = extents[i].apply("-", Term::word(1)),
                                         .stride = strides[i].apply("*", bytes)});
        }
        if (isEigen && dropsFixedDimension && (extents[0].integer() == 1 || extents[1].integer() == 1)) {
            result.dimensions.erase(result.dimensions.begin() + (extents[1].integer() == 1 ? 1 : 0));
        }
        return result;
    }
};

[[noreturn]] void refuseLayout() {
    throw Unsupported("a matrix class has a layout that Stopline does not know");
}

Object libraryMember(const Object& object, std::string_view name) {
    const std::optional<Object> member = memberOf(object, name);
    if (!member) {
        refuseLayout();
    }
    return followed(*member);
}

Term integerMember(const Object& object, std::string_view name) {
    return asSubscript(libraryMember(object, name).value());
}

std::string_view templateArgument(std::string_view name, std::size_t index) {
    const std::vector<std::string_view> arguments = templateArgumentsOf(name);
    if (index >= arguments.size()) {
        refuseLayout();
    }
    return arguments[index];
}

/// The largest size_t gives -1.
std::int64_t integerArgument(std::string_view name, std::size_t index) {
    std::string_view text = templateArgument(name, index);
    const bool isNegative = text.starts_with('-');
    text.remove_prefix(isNegative ? 1 : 0);
    std::uint64_t value = 0;
    if (std::from_chars(text.data(), text.data() + text.size(), value).ec != std::errc()) {
        refuseLayout();
    }
    return std::int64_t(isNegative ? 0 - value : value);
}

/// The strides of packed elements. `padded`, if any, replaces the second smallest.
std::vector<Term> packedStrides(std::vector<Term> extents, bool isFirstFastest,
                                const std::optional<Term>& padded = {}) {
    if (!isFirstFastest) {
        std::ranges::reverse(extents);
    }
    std::vector<Term> strides;
    for (std::size_t i = 0; i < extents.size(); ++i) {
        const Term packed = i == 0 ? Term::word(1) : strides.back().apply("*", extents[i - 1]);
        strides.push_back(i == 1 ? padded.value_or(packed) : packed);
    }
    if (!isFirstFastest) {
        std::ranges::reverse(strides);
    }
    return strides;
}

/// Reads an Eigen::internal::variable_if_dynamic.
Term eigenIndex(const Object& owner, std::string_view name) {
    const Object index = libraryMember(owner, name);
    const std::int64_t fixed = integerArgument(nameOf(index.type), 1);
    return fixed >= 0 ? Term::word(fixed) : integerMember(index, "m_value");
}

/// `plain` is the name of a Matrix or an Array.
bool isRowMajor(std::string_view plain) {
    return (integerArgument(plain, 3) & 1) != 0;
}

StridedLayout eigenPlain(const Object& object, const CodePoint& point) {
    const std::string_view name = nameOf(object.type);
    const Object storage = libraryMember(object, "m_storage");
    const Object data = libraryMember(storage, "m_data");
    const auto extent = [&](std::size_t argument, std::string_view member) {
        const std::int64_t fixed = integerArgument(name, argument);
        return fixed >= 0 ? Term::word(fixed) : integerMember(storage, member);
    };
    const std::vector<Term> extents{extent(1, "m_rows"), extent(2, "m_cols")};
    const Object first =
        data.isPointer() ? data.target() : libraryMember(data, "array").element(Term::word(0), point);
    return {.first = first,
            .extents = extents,
            .strides = packedStrides(extents, !isRowMajor(name)),
            .isEigen = true,
            .hasLinearIndex = true};
}

/// The part that Map, Ref and Block share. It has no strides yet.
StridedLayout eigenMapBase(const Object& object) {
    const Object first = libraryMember(object, "m_data").target();
    const std::vector<Term> extents{eigenIndex(object, "m_rows"), eigenIndex(object, "m_cols")};
    return {.first = first, .extents = extents, .strides = {}, .isEigen = true};
}

/// A stride that is fixed at 0 has its default.
StridedLayout eigenMap(const Object& object, bool isRef) {
    const std::string_view plain = templateArgument(nameOf(object.type), 0);
    const std::string_view stem = plain.substr(0, plain.find('<'));
    if (!stem.ends_with("Eigen::Matrix") && !stem.ends_with("Eigen::Array")) {
        refuseLayout();
    }
    StridedLayout layout = eigenMapBase(object);
    const Object stride = libraryMember(object, "m_stride");
    Term inner = eigenIndex(stride, "m_inner");
    Term outer = eigenIndex(stride, "m_outer");
    inner = inner.integer() == 0 ? Term::word(1) : inner;
    if (outer.integer() == 0) {
        outer = layout.extents[isRowMajor(plain) ? 1 : 0].apply("*", isRef ? Term::word(1) : inner);
    }
    layout.strides = isRowMajor(plain) ? std::vector{outer, inner} : std::vector{inner, outer};
    return layout;
}

/// A generic function takes an empty base class. Its template argument is the class of the whole object,
/// which has the same address.
std::optional<Object> eigenDerived(const Object& base) {
    const std::string_view wanted = templateArgument(nameOf(base.type), 0);
    const std::string_view stem = wanted.substr(0, wanted.find('<'));
    const auto type = findInProgram(base.type, [&](Dwarf_Die one) {
        return names::isClass(one) && isClassNamed(one, stem) && names::qualifiedNameOf(one) == wanted;
    });
    return type && base.storage.pieces.empty() ? std::optional(Object{*type, base.storage}) : std::nullopt;
}

std::optional<StridedLayout> eigenLayout(const Object& object, const CodePoint& point) {
    const auto is = std::bind_front(isClassNamed, object.type);
    if (is("Eigen::MatrixBase") || is("Eigen::ArrayBase") || is("Eigen::DenseBase")) {
        const std::optional<Object> whole = eigenDerived(object);
        return whole ? eigenLayout(*whole, point) : std::nullopt;
    }
    if (is("Eigen::Matrix") || is("Eigen::Array")) {
        return eigenPlain(object, point);
    }
    if (is("Eigen::Map") || is("Eigen::Ref")) {
        return eigenMap(object, is("Eigen::Ref"));
    }
    if (!is("Eigen::Block") && !is("Eigen::VectorBlock")) {
        return std::nullopt;
    }
    StridedLayout layout = eigenMapBase(object);
    const std::optional<StridedLayout> whole = eigenLayout(libraryMember(object, "m_xpr"), point);
    if (!whole) {
        refuseLayout();
    }
    layout.strides = whole->strides;
    return layout;
}

/// A view with a specialised mapping, such as one of Sacado's numbers, has other elements.
StridedLayout kokkosView(const Object& object) {
    const Object map = libraryMember(object, "m_map");
    if (!isClassNamed(map.type, "Kokkos::Impl::ViewMapping") ||
        templateArgument(nameOf(map.type), 1) != "void") {
        refuseLayout();
    }
    const Object offset = libraryMember(map, "m_impl_offset");
    const Object sizes = libraryMember(offset, "m_dim");
    const std::string_view order = templateArgument(nameOf(offset.type), 1);
    const std::optional<Object> stride = memberOf(offset, "m_stride");
    StridedLayout layout{.first = libraryMember(map, "m_impl_handle").target(), .extents = {}, .strides = {}};
    for (std::size_t i = 0; i < templateArgumentsOf(nameOf(sizes.type)).size(); ++i) {
        const std::int64_t fixed = integerArgument(nameOf(sizes.type), i);
        layout.extents.push_back(fixed > 0 ? Term::word(fixed)
                                           : integerMember(sizes, "N" + std::to_string(i)));
        if (order == "Kokkos::LayoutStride" && stride) {
            layout.strides.push_back(integerMember(*stride, "S" + std::to_string(i)));
        }
    }
    if (order == "Kokkos::LayoutLeft") {
        layout.strides = packedStrides(layout.extents, true,
                                       stride ? std::optional(asSubscript(stride->value())) : std::nullopt);
    } else if (order == "Kokkos::LayoutRight") {
        layout.strides = packedStrides(layout.extents, false);
        if (stride) { // only the slowest subscript is padded
            layout.strides.at(0) = asSubscript(stride->value());
        }
    } else if (order != "Kokkos::LayoutStride" || !stride) {
        refuseLayout();
    }
    return layout;
}

StridedLayout standardMdspan(const Object& object, const CodePoint& point) {
    const std::string_view name = nameOf(object.type);
    const std::string_view sizes = templateArgument(name, 1);
    const std::string_view order = templateArgument(name, 2);
    const bool isStrided = order == "std::layout_stride";
    if (!templateArgument(name, 3).starts_with("std::default_accessor<") ||
        (!isStrided && order != "std::layout_left" && order != "std::layout_right")) {
        refuseLayout();
    }
    const auto entry = [&](std::initializer_list<std::string_view> path, std::size_t index) {
        Object array = libraryMember(object, "_M_mapping");
        for (const std::string_view member : path) {
            array = libraryMember(array, member);
        }
        return asSubscript(array.element(Term::word(std::int64_t(index)), point).value());
    };
    StridedLayout layout{.first = libraryMember(object, "_M_handle").target(),
                         .extents = {},
                         .strides = {},
                         .brackets = StridedLayout::Brackets::Element};
    for (std::size_t i = 0, dynamic = 0; i + 1 < templateArgumentsOf(sizes).size(); ++i) {
        const std::int64_t fixed = integerArgument(sizes, i + 1);
        layout.extents.push_back(fixed >= 0 ? Term::word(fixed)
                                            : entry({"_M_extents", "_M_exts", "_M_dyn_exts"}, dynamic++));
        if (isStrided) {
            layout.strides.push_back(entry({"_M_strides"}, i));
        }
    }
    if (!isStrided) {
        layout.strides = packedStrides(layout.extents, order == "std::layout_left");
    }
    return layout;
}

StridedLayout packedVector(const Object& object, std::string_view pointer, const Term& length) {
    const Object first = libraryMember(object, pointer).target();
    return {.first = first, .extents = {length}, .strides = {Term::word(1)}};
}

std::optional<StridedLayout> libraryLayoutOf(const Object& object, const CodePoint& point) {
    const auto is = std::bind_front(isClassNamed, object.type);
    if (is("Kokkos::View")) {
        return kokkosView(object);
    }
    if (is("std::mdspan")) {
        return standardMdspan(object, point);
    }
    if (is("std::span")) {
        const std::int64_t fixed = integerArgument(nameOf(object.type), 1);
        return packedVector(object, "_M_ptr",
                            fixed >= 0
                                ? Term::word(fixed)
                                : integerMember(libraryMember(object, "_M_extent"), "_M_extent_value"));
    }
    if (is("std::valarray")) {
        return packedVector(object, "_M_data", integerMember(object, "_M_size"));
    }
    if (is("Teuchos::ArrayView")) {
        return packedVector(object, "ptr_", integerMember(object, "size_"));
    }
    if (is("Teuchos::SerialDenseVector")) {
        return packedVector(object, "values_", integerMember(object, "numRows_"));
    }
    if (is("Teuchos::SerialDenseMatrix")) {
        StridedLayout layout = packedVector(object, "values_", integerMember(object, "numRows_"));
        layout.extents.push_back(integerMember(object, "numCols_"));
        layout.strides.push_back(integerMember(object, "stride_"));
        layout.brackets = StridedLayout::Brackets::Column;
        return layout;
    }
    return eigenLayout(object, point);
}

Object libraryElement(const Matrix& matrix, std::span<const Operand> subscripts, const Scope& scope) {
    if (subscripts.size() != matrix.dimensions.size()) {
        throw UnreadableFunction("the subscript operator", "the matrix takes " +
                                                               std::to_string(matrix.dimensions.size()) +
                                                               " subscripts");
    }
    Object element = matrix.first;
    for (std::size_t i = 0; i < subscripts.size(); ++i) {
        const Dimension& dimension = matrix.dimensions[i];
        const Term subscript = asSubscript(operandValue(subscripts[i]));
        element.storage = element.storage.plus(dimension.offsetOf(subscript));
        if (scope.indexed != nullptr && !*scope.indexed && subscript->varies && subscripts.size() == 1) {
            *scope.indexed = IndexedMemory{.start = matrix.first.storage.address,
                                           .bytes = dimension.extent().apply("*", dimension.stride)};
        }
    }
    return element;
}

std::optional<Term> libraryExtent(const StridedLayout& layout, std::string_view name,
                                  std::span<const Operand> arguments) {
    const std::vector<Term>& extents = layout.extents;
    if ((name == "extent" || name == "extent_int") && arguments.size() == 1) {
        const Term wanted = operandValue(arguments[0]);
        Term result = Term::word(1);
        for (std::size_t i = 0; i < extents.size(); ++i) {
            if (!wanted.integer()) {
                result = wanted.apply("==", Term::word(std::int64_t(i))).select(extents[i], result);
            } else if (wanted.integer() == std::int64_t(i)) {
                result = extents[i];
            }
        }
        return result;
    }
    if (!arguments.empty()) {
        return std::nullopt;
    }
    if (name == "size" || name == "length") {
        return std::ranges::fold_left(extents, Term::word(1), [](const Term& product, const Term& one) {
            return product.apply("*", one);
        });
    }
    if ((name == "rows" || name == "numRows") && !extents.empty()) {
        return extents[0];
    }
    return (name == "cols" || name == "numCols") && extents.size() == 2 ? std::optional(extents[1])
                                                                        : std::nullopt;
}

/// Nothing unless the method of Eigen reduces all elements to a number.
std::optional<Term> eigenReduction(const Matrix& matrix, std::string_view name) {
    using enum Reduction::Kind;
    static const std::map<std::string_view, Reduction::Kind> kKinds{
        {"sum", Sum}, {"minCoeff", Min}, {"maxCoeff", Max}, {"squaredNorm", Sum}, {"norm", Sum}};
    const auto kind = kKinds.find(name);
    // The positions of a reduction around the object would be taken for those of this one.
    if (kind == kKinds.end() || matrix.first.storage.address->varies) {
        return std::nullopt;
    }
    Elements elements;
    const Term value = sliceOfMatrix(matrix, {}, elements.extents).value();
    elements.value = name == "norm" || name == "squaredNorm" ? value.apply("*", value) : value;
    const Term result = Reduction{.kind = kind->second}.of(elements, Term::Order::LastFastest);
    return (name == "norm" ? result.convertedTo({NumberType::Kind::Real}).root() : result)
        .convertedTo(value->type);
}

} // namespace

std::optional<Matrix> libraryMatrixOf(const Object& object, const Scope& scope, bool prefersBrackets) {
    const std::optional<StridedLayout> layout = libraryLayoutOf(object, scope.point);
    if (!layout) {
        return std::nullopt;
    }
    Matrix matrix = layout->matrix();
    if (prefersBrackets && layout->brackets == StridedLayout::Brackets::Column) {
        std::ranges::reverse(matrix.dimensions);
    }
    return matrix;
}

std::optional<Operand> callLibraryMethod(const Object& object, std::string_view name,
                                         std::span<const Operand> arguments, const Scope& scope) {
    using Brackets = StridedLayout::Brackets;
    const std::optional<StridedLayout> layout = libraryLayoutOf(object, scope.point);
    if (!layout) {
        return std::nullopt;
    }
    if (const std::optional<Term> extent = libraryExtent(*layout, name, arguments)) {
        return Operand{.number = *extent};
    }
    if ((name == "data" || name == "values") && arguments.empty()) {
        return Operand{.object = layout->first, .isAddress = true};
    }
    Matrix matrix = layout->matrix(arguments.size() != 2);
    if (const auto number =
            layout->isEigen && arguments.empty() ? eigenReduction(matrix, name) : std::nullopt) {
        return Operand{.number = *number};
    }
    if (layout->hasLinearIndex && arguments.size() == 1 && matrix.dimensions.size() == 2) {
        const Term count = layout->extents[0].apply("*", layout->extents[1]);
        matrix =
            StridedLayout{.first = layout->first, .extents = {count}, .strides = {Term::word(1)}}.matrix();
    }
    if (name == "operator[]" && layout->brackets == Brackets::Column && arguments.size() == 1) {
        const std::vector<Operand> top{Operand{.number = Term::word(0)}, arguments[0]};
        return Operand{.object = libraryElement(matrix, top, scope), .isAddress = true};
    }
    if (const std::size_t axis = std::string_view("xyzw").find(name);
        layout->isEigen && name.size() == 1 && axis != std::string_view::npos && arguments.empty()) {
        const Operand subscript{.number = Term::word(std::int64_t(axis))};
        return Operand{.object = libraryElement(matrix, {&subscript, 1}, scope)};
    }
    const bool subscripts =
        name == "operator()" || name == "coeff" || name == "coeffRef" ||
        (name == "operator[]" && (arguments.size() == 1 || layout->brackets == Brackets::Element));
    return subscripts ? std::optional(Operand{.object = libraryElement(matrix, arguments, scope)})
                      : std::nullopt;
}

} // namespace stopline::expression
