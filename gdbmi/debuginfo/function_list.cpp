#include "gdbmi/debuginfo/function_list.h"

#include "gdbmi/debuginfo/dies.h"
#include "gdbmi/debuginfo/dwarf_file.h"
#include "gdbmi/debuginfo/dwarf_lines.h"
#include "gdbmi/debuginfo/function_names.h"

#include <dwarf.h>

#include <algorithm>

namespace stopline::debuginfo {

namespace {

/// 0 if it has no code, or the linker has discarded that.
std::uint64_t firstAddressOf(Dwarf_Die function) {
    Dwarf_Addr base = 0;
    Dwarf_Addr begin = 0;
    Dwarf_Addr end = 0;
    return dwarf_ranges(&function, 0, &base, &begin, &end) > 0 ? begin : 0;
}

/// As gdb spells the usual types of C. The depth bounds a cycle in a damaged file.
std::string spellingOf(std::optional<Dwarf_Die> type, int depth = 0) {
    constexpr int kDeepestType = 16;
    if (!type || depth == kDeepestType) {
        return "void";
    }
    const auto target = [&] { return spellingOf(referenceOf(*type, DW_AT_type), depth + 1); };
    switch (tagOf(*type)) {
    case DW_TAG_pointer_type:
        return target() + '*';
    case DW_TAG_reference_type:
        return target() + '&';
    case DW_TAG_const_type:
        return target() + (depth > 0 ? " const" : "");
    default:
        return nameOf(*type).empty() ? target() : std::string(nameOf(*type));
    }
}

/// "(int, char**)"
std::string parameterListOf(Dwarf_Die function) {
    std::string list;
    for (const Dwarf_Die child : childrenOf(function)) {
        if (tagOf(child) == DW_TAG_formal_parameter) {
            list += (list.empty() ? "" : ", ") + spellingOf(referenceOf(child, DW_AT_type));
        }
    }
    return '(' + list + ')';
}

bool isCxxUnit(Dwarf_Die unit) {
    const int language = dwarf_srclang(&unit);
    return language == DW_LANG_C_plus_plus || language == DW_LANG_C_plus_plus_03 ||
           language == DW_LANG_C_plus_plus_11 || language == DW_LANG_C_plus_plus_14;
}

class FunctionLister {
  public:
    FunctionLister(const std::vector<FunctionSymbol>& symbols, Dwarf_Die root, Dwarf_Die content,
                   FunctionList& list)
        : m_symbols(symbols), m_root(root), m_list(list), m_fortran(isFortranUnit(&content)),
          m_cxx(isCxxUnit(content)) {}

    /// `prefix` has the Fortran module and procedure around the children.
    void visit(Dwarf_Die scope, const std::string& prefix = {}, int depth = 0) {
        constexpr int kDeepestListed = 32;
        Dwarf_Die child;
        for (int end = dwarf_child(&scope, &child); end == 0 && depth < kDeepestListed;
             end = dwarf_siblingof(&child, &child)) {
            const int tag = dwarf_tag(&child);
            if (tag == DW_TAG_subprogram && dwarf_hasattr(&child, DW_AT_declaration) != 0) {
                continue;
            }
            if (tag == DW_TAG_subprogram) {
                add(child, prefix);
            }
            if (m_fortran && (tag == DW_TAG_module || tag == DW_TAG_subprogram)) {
                visit(child, prefix + std::string(nameOf(child)) + "::", depth + 1);
            } else if (tag == DW_TAG_namespace && nameOf(child) != "std") {
                visit(child, prefix, depth + 1);
            }
        }
    }

  private:
    void add(Dwarf_Die function, const std::string& prefix) {
        const std::uint64_t address = firstAddressOf(function);
        const auto line =
            address != 0 ? static_cast<int>(constantOf(function, DW_AT_decl_line).value_or(0)) : 0;
        if (line <= 0) {
            return;
        }
        const std::string_view written = declaredFileOf(function);
        const auto [path, isNew] = m_paths.try_emplace(written.data());
        if (isNew && !written.empty()) {
            path->second = sourcePath(&m_root, std::string(written).c_str());
        }
        if (path->second.empty() || isLibrarySource(path->second)) {
            return;
        }
        const std::string name =
            m_fortran ? prefix + std::string(nameOf(function)) : nameInC(function, address);
        std::multimap<std::string, int>& functions = m_list.files[path->second];
        const auto [first, last] = functions.equal_range(name);
        if (!name.empty() &&
            std::none_of(first, last, [line](const auto& one) { return one.second == line; })) {
            functions.emplace(name, line);
        }
    }

    /// A static function of C++ has its parameters only in its symbol.
    [[nodiscard]] std::string nameInC(Dwarf_Die function, std::uint64_t address) const {
        auto attribute = attributeOf(function, DW_AT_linkage_name);
        const char* linkage = attribute ? dwarf_formstring(&*attribute) : nullptr;
        const auto symbol = std::ranges::lower_bound(m_symbols, address, {}, &FunctionSymbol::begin);
        if (linkage == nullptr && symbol != m_symbols.end() && symbol->begin == address) {
            linkage = symbol->name.c_str();
        }
        const std::string signature = linkage != nullptr ? functionSignature(linkage) : "";
        return signature.empty() && !nameOf(function).empty()
                   ? std::string(nameOf(function)) + (m_cxx ? parameterListOf(function) : "")
                   : signature;
    }

    const std::vector<FunctionSymbol>& m_symbols;
    Dwarf_Die m_root;
    FunctionList& m_list;
    bool m_fortran;
    bool m_cxx;
    std::map<const char*, std::string> m_paths;
};

} // namespace

FunctionList listFunctions(const std::string& path, const std::atomic<bool>& cancelled) {
    constexpr int kUnitsPerOpening = 32; // libdw keeps their line tables
    DwarfFile file(path);
    const std::vector<FunctionSymbol> symbols =
        file.dwarf() != nullptr ? file.functions() : std::vector<FunctionSymbol>();
    FunctionList list;
    std::size_t header = 0;
    Dwarf_Off next = 0;
    for (Dwarf_Off unit = 0, count = 1;
         !cancelled && !file.isOverwritten() &&
         dwarf_nextcu(file.dwarf(), unit, &next, &header, nullptr, nullptr, nullptr) == 0;
         unit = next, ++count) {
        if (Dwarf_Die root; dwarf_offdie(file.dwarf(), unit + header, &root) != nullptr) {
            if (const auto content = contentOf(root)) {
                FunctionLister(symbols, root, *content, list).visit(*content);
            } else {
                list.lacksUnits = true;
            }
        }
        if (count % kUnitsPerOpening == 0) {
            file.reopen();
        }
    }
    return list;
}

} // namespace stopline::debuginfo
