#include "replay/seeker/expression/scope.h"

#include "replay/seeker/expression/syntax.h"

#include <algorithm>
#include <dwarf.h>
#include <elfutils/libdwfl.h>
#include <filesystem>

namespace stopline::expression {

namespace {

constexpr std::size_t kDeepestScope = 200;

bool isFunction(Dwarf_Die die) {
    return tagOf(die) == DW_TAG_subprogram || tagOf(die) == DW_TAG_inlined_subroutine;
}

/// Extends `path` to the innermost entry whose code has the address. A nested function lies outside the code
/// of its host, so all scopes are searched until a function is found.
bool descend(std::vector<Dwarf_Die>& path, std::uint64_t address, bool inFunction) {
    for (Dwarf_Die child : path.size() < kDeepestScope ? childrenOf(path.back()) : std::vector<Dwarf_Die>()) {
        const int tag = tagOf(child);
        const bool isCode = isFunction(child) || tag == DW_TAG_lexical_block;
        const bool covers =
            isCode && (inFunction || tag == DW_TAG_subprogram) && dwarf_haspc(&child, address) > 0;
        if (covers || (!inFunction && (isCode || tag == DW_TAG_namespace || tag == DW_TAG_module ||
                                       tag == DW_TAG_class_type || tag == DW_TAG_structure_type))) {
            path.push_back(child);
            if (descend(path, address, covers) || covers) {
                return true;
            }
            path.pop_back();
        }
    }
    return false;
}

bool isDefinition(Dwarf_Die variable) {
    return attributeOf(variable, DW_AT_location) || attributeOf(variable, DW_AT_const_value);
}

bool isVariableNamed(Dwarf_Die die, std::string_view name) {
    const int tag = tagOf(die);
    return (tag == DW_TAG_variable || tag == DW_TAG_formal_parameter || tag == DW_TAG_constant) &&
           nameOf(die) == name;
}

/// An optimised block lists only some of its variables. Its abstract origin has the others.
std::optional<Dwarf_Die> variableIn(Dwarf_Die block, std::string_view name) {
    for (Dwarf_Die child : childrenOf(block)) {
        if (isVariableNamed(child, name) && dwarf_hasattr(&child, DW_AT_declaration) == 0) {
            return child;
        }
        if (tagOf(child) == DW_TAG_imported_declaration && nameOf(child) == name) {
            throw Unsupported("a variable is imported under another name");
        }
        for (const Dwarf_Die member :
             tagOf(child) == DW_TAG_common_block ? childrenOf(child) : std::vector<Dwarf_Die>()) {
            if (isVariableNamed(member, name)) {
                return member;
            }
        }
    }
    auto origin = referenceOf(block, DW_AT_abstract_origin);
    return origin && dwarf_hasattr(&*origin, DW_AT_abstract_origin) == 0 ? variableIn(*origin, name)
                                                                         : std::nullopt;
}

bool hasFixedPlace(Dwarf_Die variable) {
    auto location = attributeOf(variable, DW_AT_location);
    Dwarf_Op* operations = nullptr;
    std::size_t count = 0;
    return location ? dwarf_getlocation(&*location, &operations, &count) == 0 && count == 1 &&
                          (operations->atom == DW_OP_addr || operations->atom == DW_OP_addrx ||
                           operations->atom == DW_OP_GNU_addr_index)
                    : isDefinition(variable);
}

void collectGlobals(Dwarf_Die parent, std::string_view name, std::vector<Dwarf_Die>& found,
                    std::size_t depth) {
    for (const Dwarf_Die child : childrenOf(parent)) {
        if (isVariableNamed(child, name) && isDefinition(child)) {
            found.push_back(child);
        } else if ((tagOf(child) == DW_TAG_namespace || tagOf(child) == DW_TAG_module) &&
                   depth < kDeepestScope) {
            collectGlobals(child, name, found, depth + 1);
        }
    }
}

} // namespace

Scope Scope::ofCondition(debuginfo::ProcessImage& image, std::uint64_t address) {
    Dwfl_Module* module = image.withDebugInformation(image.fileAt(address));
    Dwarf_Addr bias = 0;
    // Clang writes no table of the units' addresses.
    for (Dwarf_Die* unit = nullptr;
         module != nullptr && (unit = dwfl_module_nextcu(module, unit, &bias)) != nullptr;) {
        const auto content =
            dwarf_haspc(unit, address - bias) > 0 ? debuginfo::contentOf(*unit) : std::nullopt;
        if (auto scope = content ? at({module, address, bias}, *content, {}, 0) : std::nullopt) {
            scope->point.asGdb = true;
            return *scope;
        }
    }
    throw Unsupported("the code has no debug information");
}

std::optional<Scope> Scope::at(const CodePoint& point, Dwarf_Die unit, const std::string& file, int line) {
    std::vector<Dwarf_Die> path{unit};
    if (!descend(path, point.address - point.bias, false)) {
        return std::nullopt;
    }
    std::ranges::reverse(path);
    const auto owner = std::ranges::find(path, DW_TAG_subprogram, tagOf);
    // A statement often begins with the code of a function that is inlined into it.
    auto own = file.empty() ? std::ranges::find_if(path, isFunction) : owner;
    int ownLine = 0;
    for (auto function = path.begin(); function <= owner; ++function) {
        const std::string_view declared = isFunction(*function) ? debuginfo::declaredFileOf(*function) : "";
        const auto first = static_cast<int>(constantOf(*function, DW_AT_decl_line).value_or(0));
        if (!declared.empty() && first <= line && first > ownLine &&
            std::filesystem::path(declared).filename() == std::filesystem::path(file).filename()) {
            own = function;
            ownLine = first;
        }
    }
    auto innermost = own;
    while (innermost != path.begin() && !isFunction(*std::prev(innermost))) {
        --innermost;
    }
    Scope scope{point, unit, {innermost, own + 1}};
    scope.point.function = *owner;
    std::copy_if(owner + 1, path.end(), std::back_inserter(scope.hosts),
                 [](Dwarf_Die die) { return isFunction(die) || tagOf(die) == DW_TAG_lexical_block; });
    const int language = dwarf_srclang(&unit);
    scope.fortran = language == DW_LANG_Fortran77 || language == DW_LANG_Fortran90 ||
                    language == DW_LANG_Fortran95 || language == DW_LANG_Fortran03 ||
                    language == DW_LANG_Fortran08;
    return scope;
}

std::optional<Dwarf_Die> Scope::findLocal(std::string_view name) const {
    for (const Dwarf_Die block : blocks) {
        if (const auto variable = variableIn(block, name)) {
            return variable;
        }
    }
    for (const Dwarf_Die host : hosts) {
        if (const auto variable = variableIn(host, name)) {
            return hasFixedPlace(*variable) ? variable : throw Unsupported("a variable is in another frame");
        }
    }
    return std::nullopt;
}

std::optional<Dwarf_Die> Scope::findGlobal(std::string_view name) const {
    std::vector<Dwarf_Die> found;
    collectGlobals(unit, name, found, 0);
    if (found.empty()) {
        Dwarf_Addr bias = 0;
        for (const Dwarf_Die other : debuginfo::unitsOf(dwfl_module_getdwarf(point.module, &bias))) {
            collectGlobals(other, name, found, 0);
        }
    }
    if (found.size() > 1) {
        throw Unsupported("several variables have the name");
    }
    return found.empty() ? std::nullopt : std::optional(found.front());
}

} // namespace stopline::expression
