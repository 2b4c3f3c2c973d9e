#pragma once

#include "gdbmi/debuginfo/dwarf_variables.h"
#include "replay/protocol/verify_protocol.h"
#include "replay/seeker/questions/process_state/memory_differences.h"
#include "replay/seeker/questions/process_state/typed_path.h"

namespace stopline::verify {

/// Prints a number with enough digits to tell it from its neighbours.
[[nodiscard]] std::string numberText(std::string_view bytes, expression::NumberType type);

/// The modules, namespaces, classes and function around a static variable, each followed by "::".
[[nodiscard]] std::string qualifierOf(Dwarf_Die variable);

/// Names differing bytes by the way on which the walk has come to them. The arguments of the constructor must
/// outlive it.
class VariableNames {
  public:
    static constexpr std::size_t kMostVariables = 64;

    VariableNames(ProcessView& live, debuginfo::ProcessImage& image, const std::vector<Root>& roots,
                  const std::deque<Object>& objects)
        : m_live(live), m_image(image), m_roots(roots), m_objects(objects) {}

    /// One for each array or member, and one more than kMostVariables at most. Padding and locks are left
    /// out.
    [[nodiscard]] std::vector<Variable> of(const std::vector<const MemoryDifferences::Entry*>& entries,
                                           const std::function<void()>& tick);

    struct Named {
        TypedPath path;
        Variable variable;
        std::optional<Dwarf_Die> global = {}; ///< the root variable, if it is static
        Range whole = {};                     ///< its memory, also of a local one
        std::uint64_t extent = 0;             ///< bytesWithPointers() of what the last pointer leads to
    };
    /// The number or pointer at `target` in an object. `bits` of that byte are of interest.
    [[nodiscard]] Named name(std::size_t object, Address target, std::uint8_t bits = 0xff);
    /// With the qualifier of its static variable, if the name alone could mean another one.
    [[nodiscard]] std::string uniqueName(const Named& named);

  private:
    /// The debug information of one file.
    struct Index {
        Dwfl_Module* module = nullptr;
        Dwarf* dwarf = nullptr;
        Address bias = 0;
        std::optional<debuginfo::DwarfVariables> statics;
        std::map<std::string, Dwarf_Die, std::less<>> classes;
        std::vector<Dwarf_Die> units;
        std::size_t unitsWithClasses = 0; ///< the first ones, which `classes` covers
    };
    [[nodiscard]] Named nameInRoot(const Root& root, Address target, Surroundings& around);
    [[nodiscard]] PathFinder finderFor(const Surroundings& around);
    Index& indexOf(const std::string& path);
    [[nodiscard]] std::optional<Dwarf_Die> findClass(const std::string& name);
    [[nodiscard]] std::string classAt(Address object);

    ProcessView& m_live;
    debuginfo::ProcessImage& m_image;
    const std::vector<Root>& m_roots;
    const std::deque<Object>& m_objects;
    std::map<std::string, Index> m_indexes;
};

} // namespace stopline::verify
