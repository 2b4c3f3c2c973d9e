#include "replay/seeker/mechanisms/names/statics.h"

#include "gdbmi/debuginfo/locations.h"
#include "gdbmi/source/source_file.h"
#include "replay/seeker/mechanisms/names/block_extent.h"

#include <algorithm>
#include <dwarf.h>
#include <filesystem>
#include <gelf.h>
#include <set>

namespace stopline::names {

namespace {

/// C and Fortran append a number to the name. C++ has _ZZ, the function, E, the name, and perhaps a number.
bool isSymbolOfStatic(std::string_view symbol, const std::string& name, Dwarf_Die function) {
    const std::string_view owner = symbolOf(function);
    const std::string mangled = 'E' + std::to_string(name.size()) + name;
    if (owner.starts_with("_Z")) {
        return symbol.starts_with("_ZZ" + std::string(owner.substr(2)) + mangled);
    }
    return symbol.starts_with(name + '.') ||
           (symbol.starts_with("_ZZ") && symbol.find(mangled) != std::string_view::npos &&
            symbol.find(owner.substr(0, owner.find('<'))) != std::string_view::npos);
}

/// The addresses of the symbols that have the variable's file, name and size.
std::set<std::uint64_t> symbolsLike(Elf* elf, Dwarf_Die variable, Dwarf_Die function) {
    const std::string file = std::filesystem::path(nameOf(unitOf(variable))).filename();
    const std::string name(nameOf(variable));
    const auto size = debuginfo::sizeOf(debuginfo::plainTypeOf(variable).value_or(variable));
    std::set<std::uint64_t> found;
    GElf_Shdr header;
    for (Elf_Scn* section = nullptr;
         (section = elf_nextscn(elf, section)) != nullptr && gelf_getshdr(section, &header) != nullptr;) {
        Elf_Data* table = header.sh_type == SHT_SYMTAB ? elf_getdata(section, nullptr) : nullptr;
        bool inFile = false;
        GElf_Sym symbol;
        for (int i = 0; gelf_getsym(table, i, &symbol) != nullptr; ++i) {
            const char* text = elf_strptr(elf, header.sh_link, symbol.st_name);
            const int type = text != nullptr ? GELF_ST_TYPE(symbol.st_info) : STT_NOTYPE;
            if (type == STT_FILE) {
                inFile = file == text;
            } else if (type == STT_OBJECT && (inFile || GELF_ST_BIND(symbol.st_info) != STB_LOCAL) &&
                       symbol.st_size == size && isSymbolOfStatic(text, name, function)) {
                found.insert(symbol.st_value);
            }
        }
    }
    return found;
}

/// Removes the addresses that the debug information gives to variables.
void removeDescribed(std::set<std::uint64_t>& addresses, Dwarf_Die unit) {
    for (const Dwarf_Die one : addresses.empty() ? Entries() : descendantsOf(unit)) {
        if (tagOf(one) == DW_TAG_variable) {
            addresses.erase(fixedAddressOf(one).value_or(0));
        }
    }
}

bool isDeclaredStatic(Dwarf_Die variable) {
    return declaresStaticAt(source::scanC(source::readText(fileOf(variable))), lineOf(variable),
                            nameOf(variable));
}

/// The copy that a region makes has the name and the line of its original.
bool isPrivateCopy(Dwarf_Die variable, const Entries& around, Dwarf_Die function) {
    return lineOf(variable) < lineOf(function) || fileOf(variable) != fileOf(function) ||
           std::any_of(around.begin() + 1, around.end(), [variable](Dwarf_Die scope) {
               return std::ranges::any_of(contentsOf(scope), [variable](Dwarf_Die one) {
                   return nameOf(one) == nameOf(variable) && lineOf(one) == lineOf(variable);
               });
           });
}

} // namespace

std::optional<std::uint64_t> fixedAddressOf(Dwarf_Die variable) {
    const auto at = debuginfo::LocationExpression::of(attributeOf(variable, DW_AT_location)).direct();
    return at.kind == debuginfo::Anchor::Kind::Fixed ? std::optional(at.offset) : std::nullopt;
}

Meaning withTrueAddress(const Viewpoint& from, Meaning local) {
    const Dwarf_Die variable = local.entry;
    if (tagOf(variable) != DW_TAG_variable || attributeOf(variable, DW_AT_external) ||
        textOf(from.unit, DW_AT_producer).find(" -fopenmp") == std::string_view::npos ||
        fixedAddressOf(variable)) {
        return local;
    }
    const Entries around = scopesAround(variable);
    const auto function =
        std::ranges::find_if(around, [](Dwarf_Die one) { return isFunction(one) && !isRegion(one); });
    if (function == around.end()) {
        return local;
    }
    const bool isSuspect = std::any_of(around.begin(), function, isRegion)
                               ? !from.fortran && !isPrivateCopy(variable, around, *function)
                               : !attributeOf(variable, DW_AT_location);
    if (!isSuspect || (!from.fortran && !isDeclaredStatic(variable))) {
        return local;
    }
    std::set<std::uint64_t> addresses = symbolsLike(dwarf_getelf(from.dwarf), variable, *function);
    removeDescribed(addresses, from.unit);
    // An optimiser and gfortran omit unused symbols, so the only one can belong to another variable.
    const auto isRival = [&](Dwarf_Die one) {
        return tagOf(one) == DW_TAG_variable && nameOf(one) == nameOf(variable) &&
               lineOf(one) != lineOf(variable) && !attributeOf(one, DW_AT_external) &&
               (from.fortran ? !attributeOf(one, DW_AT_location) : !fixedAddressOf(one));
    };
    if (addresses.size() == 1 &&
        !((from.optimised || from.fortran) && std::ranges::any_of(descendantsOf(from.unit), isRival))) {
        local.address = *addresses.begin();
        return local;
    }
    const bool mayBeWrong = attributeOf(variable, DW_AT_location) ||
                            (!addresses.empty() && std::ranges::any_of(descendantsOf(*function), isRegion));
    return mayBeWrong ? Meaning{Meaning::Kind::Dropped} : local;
}

bool declaresStaticMember(Dwarf_Die type, std::string_view name) {
    const std::string path = nameOf(type).empty() ? "" : fileOf(type);
    const std::string text = path.starts_with("/usr/include/") ? "" : source::readText(path);
    return text.find(name) != std::string::npos && hasStaticMember(source::scanC(text), lineOf(type), name);
}

} // namespace stopline::names
