// The one reader of the places that DWARF's location expressions name.
#pragma once

#include <elfutils/libdw.h>

#include <cstdint>
#include <functional>
#include <optional>
#include <span>
#include <vector>

namespace stopline::debuginfo {

/// A register or an address that needs no computation beyond an offset.
struct Anchor {
    enum class Kind : std::uint8_t { None, Register, FromRegister, FromFrameBase, FromFrameAddress, Fixed };

    Kind kind = Kind::None;
    std::uint64_t offset = 0; ///< It counts modulo 2^64. For Kind::Fixed, it is the linker's address.
    std::uint64_t number = 0; ///< This is DWARF's number of the register.

    [[nodiscard]] bool isRegister(std::uint64_t one) const { return kind == Kind::Register && number == one; }
    [[nodiscard]] bool isFrom(std::uint64_t one) const { return kind == Kind::FromRegister && number == one; }
    bool operator==(const Anchor&) const = default;
};

/// A view of one DWARF location expression. libdw owns the operations, so the view is valid only while the
/// debug information is open.
class LocationExpression {
  public:
    using Attribute = std::optional<Dwarf_Attribute>;
    using Visitor = std::function<bool(std::uint64_t begin, std::uint64_t end, const LocationExpression&)>;

    LocationExpression() = default;
    /// A rule of the unwinder has no attribute.
    explicit LocationExpression(std::span<Dwarf_Op> operations, const Attribute& attribute = {})
        : m_operations(operations), m_attribute(attribute) {}

    /// The expression that holds for all code. It is empty for a list.
    [[nodiscard]] static LocationExpression of(Attribute attribute);
    /// The expression for one of the linker's addresses. It is empty if there is none.
    [[nodiscard]] static LocationExpression at(Attribute attribute, std::uint64_t code);
    /// Visits each entry of a list, until `visit` returns false. A single expression ends at UINT64_MAX.
    /// Returns false if an entry is damaged.
    static bool forEach(Dwarf_Attribute attribute, const Visitor& visit);
    /// `attribute` holds the operation, and may be null.
    [[nodiscard]] static Anchor anchorOf(const Dwarf_Op& operation, Dwarf_Attribute* attribute);

    [[nodiscard]] std::span<Dwarf_Op> operations() const { return m_operations; }
    [[nodiscard]] bool empty() const { return m_operations.empty(); }
    /// Returns the anchor of one operation.
    [[nodiscard]] Anchor anchor(std::size_t index) const;
    /// The place of the whole object, if the expression is no more than that.
    [[nodiscard]] Anchor direct() const;
    /// The place of the object's address, if the expression only loads that.
    [[nodiscard]] Anchor indirect() const;
    /// The registers that the expression names or reads, each once.
    [[nodiscard]] std::vector<unsigned> registers() const;
    /// Returns true if the expression gives the value itself, or the value of a piece.
    [[nodiscard]] bool computesValue() const;
    [[nodiscard]] bool readsEntryValue() const;

  private:
    [[nodiscard]] bool has(unsigned atom) const;

    std::span<Dwarf_Op> m_operations;
    Attribute m_attribute;
};

/// DW_AT_location without regard to the entry's abstract origin, whose variable is listed by itself.
[[nodiscard]] LocationExpression ownLocationOf(Dwarf_Die variable, std::uint64_t code);

} // namespace stopline::debuginfo
