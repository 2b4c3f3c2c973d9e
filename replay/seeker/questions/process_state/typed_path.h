#pragma once

#include "replay/seeker/questions/process_state/array_shape.h"
#include "replay/seeker/questions/process_state/process_view.h"

namespace stopline::verify {

/// An expression for a part of a variable, or of the memory that it leads to.
struct TypedPath {
    std::string text;
    std::optional<Dwarf_Die> type = {}; ///< Without a type, `text` only says how the memory is reached.
    Address address = 0;
    Range array = {};      ///< the array of numbers that it is an element of
    bool pointee = false;  ///< `text` is a pointer to the object, whose members therefore follow "->"
    bool internal = false; ///< a member of a library's class, which `text` leaves out
    bool ignored = false;  ///< padding, or the state of a lock or an MPI status
    bool owner = false;    ///< that member is the pointer of a smart pointer
};

/// Extends paths by the debug information. VariableNames makes one when it needs it.
class PathFinder {
  public:
    /// Returns the complete type with this name, if there is one.
    using TypeFinder = std::function<std::optional<Dwarf_Die>(const std::string& name)>;
    /// The class of the object at an address, by its virtual table; empty if it has none.
    using ClassFinder = std::function<std::string(Address object)>;

    PathFinder(Surroundings around, TypeFinder types, ClassFinder classes)
        : m_around(std::move(around)), m_types(std::move(types)), m_classes(std::move(classes)) {}

    [[nodiscard]] TypedPath start(Dwarf_Die variable, Address address) const;
    /// The number, pointer or descriptor at `target`. `bits` of that byte are of interest.
    [[nodiscard]] TypedPath descend(TypedPath path, Address target, std::uint8_t bits) const;
    /// The element at `target` of the memory to which a pointer with this value leads, in a block.
    [[nodiscard]] TypedPath follow(const TypedPath& pointer, Address value, Address target,
                                   Range block) const;
    /// The size of the object, or 0 if it has only numbers or no known type.
    [[nodiscard]] std::uint64_t bytesWithPointers(const TypedPath& path) const;

  private:
    void takeTypeOf(Dwarf_Die entry, TypedPath& path) const;
    [[nodiscard]] TypedPath element(TypedPath array, Address data, Address target) const;
    [[nodiscard]] TypedPath member(const TypedPath& whole, Address target, std::uint8_t bits) const;

    Surroundings m_around;
    TypeFinder m_types;
    ClassFinder m_classes;
};

} // namespace stopline::verify
