#include "gdbmi/debuginfo/struct_padding.h"

#include "gdbmi/debuginfo/dies.h"

#include <algorithm>
#include <dwarf.h>
#include <fcntl.h>
#include <set>
#include <unistd.h>

namespace stopline::debuginfo {

namespace {

constexpr int kDeepestType = 32;

bool isRecord(Dwarf_Die type) {
    const int tag = tagOf(type);
    return tag == DW_TAG_structure_type || tag == DW_TAG_class_type || tag == DW_TAG_union_type;
}

/// Clears the bytes that a value of this type occupies. False if they are not known exactly.
bool markUsed(Dwarf_Die type, std::uint64_t offset, std::vector<bool>& unused, int depth) {
    const std::uint64_t size = sizeOf(type).value_or(0);
    if (size == 0 || offset > unused.size() || size > unused.size() - offset || depth > kDeepestType) {
        return false;
    }
    const auto element = tagOf(type) == DW_TAG_array_type ? plainTypeOf(type) : std::nullopt;
    if (const std::uint64_t step = element ? sizeOf(*element).value_or(0) : 0; step != 0) {
        bool known = true;
        for (std::uint64_t at = 0; known && at < size; at += step) {
            known = markUsed(*element, offset + at, unused, depth + 1);
        }
        return known;
    }
    if (!isRecord(type)) {
        std::fill_n(unused.begin() + static_cast<std::ptrdiff_t>(offset), size, false);
        return true;
    }
    return std::ranges::all_of(childrenOf(type), [&](Dwarf_Die field) {
        if ((tagOf(field) != DW_TAG_member && tagOf(field) != DW_TAG_inheritance) ||
            attributeOf(field, DW_AT_declaration)) {
            return true;
        }
        const auto inner = plainTypeOf(field);
        const auto start = constantOf(field, DW_AT_data_member_location);
        return inner && !attributeOf(field, DW_AT_bit_size) && (start || tagOf(type) == DW_TAG_union_type) &&
               markUsed(*inner, offset + start.value_or(0), unused, depth + 1);
    });
}

class PaddingSearch {
  public:
    explicit PaddingSearch(std::string_view function) : m_function(function) {}

    void visitScope(Dwarf_Die scope, bool inFunction, int depth) {
        for (const Dwarf_Die child : depth < kDeepestType ? childrenOf(scope) : std::vector<Dwarf_Die>()) {
            const int tag = tagOf(child);
            if (inFunction && (tag == DW_TAG_variable || tag == DW_TAG_formal_parameter)) {
                visitTypeOf(child, 0);
            } else if (tag == DW_TAG_namespace || tag == DW_TAG_module ||
                       (inFunction && tag == DW_TAG_lexical_block)) {
                visitScope(child, inFunction, depth + 1);
            } else if (tag == DW_TAG_subprogram && nameOf(child) == m_function) {
                visitScope(child, true, depth + 1);
            }
        }
    }

    std::vector<StructPadding> found;

  private:
    void visitTypeOf(Dwarf_Die user, int depth) {
        constexpr int kFurthest = 4;
        constexpr std::uint64_t kLargest = 1 << 16;
        auto type = plainTypeOf(user);
        if (!type || depth > kFurthest || !m_seen.insert(type->addr).second) {
            return;
        }
        if (!isRecord(*type)) {
            visitTypeOf(*type, depth + 1);
            return;
        }
        const std::string_view file = declaredFileOf(*type);
        const bool own = !file.empty() && file.find("/include/c++/") == std::string_view::npos &&
                         !file.starts_with("/usr/");
        if (const std::uint64_t size = sizeOf(*type).value_or(0); own && size <= kLargest) {
            const std::string_view name =
                nameOf(*type).empty() ? nameOf(*referenceOf(user, DW_AT_type)) : nameOf(*type);
            StructPadding padding{std::string(name), std::vector<bool>(size, true)};
            if (markUsed(*type, 0, padding.unused, 0) && std::ranges::count(padding.unused, true) != 0 &&
                std::ranges::count(padding.unused, false) != 0) {
                found.push_back(std::move(padding));
            }
        }
        for (const Dwarf_Die child : childrenOf(*type)) {
            if (tagOf(child) == DW_TAG_template_type_parameter || (own && tagOf(child) == DW_TAG_member)) {
                visitTypeOf(child, depth + 1);
            }
        }
    }

    std::string_view m_function;
    std::set<const void*> m_seen;
};

} // namespace

std::vector<StructPadding> paddedStructsOf(const std::string& program, const std::string& function) {
    std::string name = function.substr(0, function.find('('));
    name.erase(0, name.rfind(':') + 1);
    PaddingSearch search(name);
    const int file = ::open(program.c_str(), O_RDONLY | O_CLOEXEC | O_NONBLOCK);
    Dwarf* dwarf = file >= 0 && !name.empty() ? dwarf_begin(file, DWARF_C_READ) : nullptr;
    for (const Dwarf_Die root : unitsOf(dwarf)) {
        search.visitScope(root, false, 0);
    }
    dwarf_end(dwarf);
    if (file >= 0) {
        ::close(file);
    }
    return std::move(search.found);
}

} // namespace stopline::debuginfo
