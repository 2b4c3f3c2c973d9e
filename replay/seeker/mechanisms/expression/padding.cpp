#include "replay/seeker/mechanisms/expression/padding.h"

#include "replay/seeker/mechanisms/expression/classes.h"

#include <algorithm>
#include <cctype>
#include <dwarf.h>

namespace stopline::expression {

namespace {

/// A number in the object that could be one of its extents or strides.
struct ShapeNumber {
    std::string name;
    Term value;
};

bool isCountingType(Dwarf_Die type) {
    const auto encoding = tagOf(type) == DW_TAG_base_type ? constantOf(type, DW_AT_encoding) : std::nullopt;
    return (encoding == DW_ATE_signed || encoding == DW_ATE_unsigned) && sizeOfType(type) <= 8;
}

/// A square matrix with the members n and ld differs from one with rows and columns only by these names.
bool isNameOfStride(std::string name) {
    std::ranges::transform(name, name.begin(), [](unsigned char letter) { return std::tolower(letter); });
    return name.starts_with("ld") ||
           std::ranges::any_of(std::array{"_ld", "lead", "pitch", "stride"},
                               [&](const char* part) { return name.contains(part); });
}

std::string paddingReason(const std::string& cause) {
    return "the object may have padding, because " + cause + "; give its bounds, as in a[0:n][0:m]";
}

/// The integers in an object, compared with the matrix that its accessor covers.
class ShapeNumbers {
  public:
    ShapeNumbers(const Object& object, const FortranArray& matrix, const CodePoint& point)
        : m_matrix(matrix), m_point(point) {
        addClass(object, 0);
    }

    /// The term fails if an unexplained number is less than the extent.
    [[nodiscard]] Term hasNoSmallerSize(const Dimension& dimension) const {
        Term result = m_one;
        Term unexplained = m_zero;
        for (const ShapeNumber& size : m_sizes) {
            const Term isSpare =
                size.value.apply(">", m_zero)
                    .apply("&&", sizesEqualTo(size.value).apply(">", extentsEqualTo(size.value)));
            const Term isSmaller = size.value.apply("<", dimension.extent()).orElse(m_zero);
            unexplained = unexplained.apply("+", isSpare);
            result = result.provided(isSmaller.apply("&&", isSpare).apply("==", m_zero),
                                     paddingReason("its " + size.name + " is less than its accessor covers"));
        }
        // The slowest extent behind a pointer is unknown, and can explain one number of any value.
        for (const Dimension& one : m_matrix.dimensions) {
            unexplained = unexplained.apply("-", one.upper.apply("!=", one.upper).orElse(m_one));
        }
        return unexplained.apply(">", m_zero).select(result, m_one);
    }

    /// The term fails if the extent comes from a stride, and no other number confirms it.
    [[nodiscard]] Term isNoMereStride(const Dimension& dimension) const {
        const Term span = dimension.extent().apply("*", dimension.stride);
        const Term elements = span.apply("/", Term::word(std::int64_t(sizeOfType(m_matrix.first.type))));
        const Term isUnconfirmed = sizesEqualTo(dimension.extent()).apply("==", m_zero);
        Term result = m_one;
        for (const ShapeNumber& stride : m_strides) {
            const Term givesSpan =
                stride.value.apply("==", elements).apply("||", stride.value.apply("==", span));
            result = result.provided(givesSpan.apply("&&", isUnconfirmed).orElse(m_zero).apply("==", m_zero),
                                     paddingReason("only its " + stride.name + " gives the length of a row"));
        }
        return result;
    }

  private:
    static constexpr int kDeepestPart = 2;
    static constexpr std::int64_t kLongestShape = 8;

    [[nodiscard]] Term sizesEqualTo(const Term& value) const {
        return std::ranges::fold_left(m_sizes, m_zero, [&](const Term& count, const ShapeNumber& one) {
            return count.apply("+", one.value.apply("==", value));
        });
    }

    [[nodiscard]] Term extentsEqualTo(const Term& value) const {
        return std::ranges::fold_left(
            m_matrix.dimensions, m_zero, [&](const Term& count, const Dimension& one) {
                return count.apply("+", one.extent().apply("==", value).orElse(m_zero));
            });
    }

    void addNumber(const std::string& name, const Term& value) {
        if (!value.isMissing()) {
            auto& numbers = isNameOfStride(name) ? m_strides : m_sizes;
            numbers.push_back({.name = name, .value = value.convertedTo({}).orElse(m_zero)});
        }
    }

    void addClass(const Object& object, int depth) {
        findInLineage(object, [&](const Object& part) {
            for (const Dwarf_Die field : childrenOf(part.type)) {
                addField(part, field, depth);
            }
            return false;
        });
    }

    void addField(const Object& owner, Dwarf_Die field, int depth) try {
        const std::string name(nameOf(field));
        const auto offset = constantOf(field, DW_AT_data_member_location);
        if (tagOf(field) == DW_TAG_member && offset && !attributeOf(field, DW_AT_bit_size)) {
            addMember(name, {typeOf(field), owner.storage.plus(Term::word(std::int64_t(*offset)))}, depth);
        } else if (tagOf(field) == DW_TAG_template_value_parameter && depth == 0) {
            // Many templates take the number of subscripts.
            const auto value = constantOf(field, DW_AT_const_value);
            if (value && *value != m_matrix.dimensions.size() && isCountingType(typeOf(field))) {
                addNumber(name, Term::word(std::int64_t(*value)));
            }
        }
    } catch (const Unsupported&) {
        return; // A member such as a vector<bool> has no numbers in memory.
    }

    void addMember(const std::string& name, const Object& member, int depth) {
        if (isCountingType(member.type)) {
            addNumber(name, member.value());
        } else if (member.dimensions() == 1) {
            addShape(name, member);
        } else if (names::isClass(member.type) && depth < kDeepestPart &&
                   !names::qualifiedNameOf(member.type).starts_with("std::")) {
            addClass(member, depth + 1);
        }
    }

    /// A short array of integers may hold the extents, unless it holds the elements.
    void addShape(const std::string& name, const Object& array) {
        const Object first = array.element(m_zero, m_point);
        if (!isCountingType(first.type)) {
            return;
        }
        const Term length = array.length(m_point).convertedTo({});
        const Term holdsElements =
            first.storage.address.apply("==", m_matrix.first.storage.address).orElse(m_zero);
        const Term isShape =
            length.apply("<=", Term::word(kLongestShape)).apply("&&", holdsElements.apply("==", m_zero));
        for (std::int64_t i = 0; i < std::ssize(m_matrix.dimensions); ++i) {
            const Term value = array.element(Term::word(i), m_point).value().convertedTo({});
            addNumber(name, isShape.apply("&&", Term::word(i).apply("<", length)).select(value, m_zero));
        }
    }

    const Term m_zero = Term::word(0);
    const Term m_one = Term::word(1);
    const FortranArray& m_matrix;
    const CodePoint& m_point;
    std::vector<ShapeNumber> m_sizes;
    std::vector<ShapeNumber> m_strides;
};

} // namespace

void checkForPadding(FortranArray& matrix, const Object& object, const CodePoint& point) {
    const ShapeNumbers numbers(object, matrix, point);
    for (Dimension& dimension : matrix.dimensions) {
        dimension.isUnpadded =
            numbers.hasNoSmallerSize(dimension).apply("&&", numbers.isNoMereStride(dimension));
    }
}

} // namespace stopline::expression
