#include "gdbmi/debuginfo/passed_lines.h"

#include "gdbmi/debuginfo/dies.h"
#include "gdbmi/debuginfo/dwarf_lines.h"
#include "gdbmi/debuginfo/statements.h"

#include <algorithm>
#include <cstdlib>
#include <dwarf.h>
#include <sstream>

namespace stopline::debuginfo {

namespace {

/// Clang's function for the statements of an OpenMP region or task.
bool isRegionBody(Dwarf_Die function) {
    auto linkage = attributeOf(function, DW_AT_linkage_name);
    const char* symbol = linkage ? dwarf_formstring(&*linkage) : nullptr;
    return (symbol != nullptr ? symbol : nameOf(function)).find(".omp_outlined") != std::string_view::npos;
}

/// Each with a slash at both ends.
std::vector<std::string> libraryFoldersOfUser() {
    const char* setting = std::getenv("STOPLINE_LIBRARY_CODE");
    std::istringstream list(setting != nullptr ? setting : "");
    std::vector<std::string> folders;
    for (std::string one; std::getline(list, one, ':');) {
        if (const std::size_t first = one.find_first_not_of('/'); first != std::string::npos) {
            folders.push_back('/' + one.substr(first, one.find_last_not_of('/') + 1 - first) + '/');
        }
    }
    return folders;
}

} // namespace

bool isLibrarySource(std::string_view path) {
    static const std::vector<std::string> marked = libraryFoldersOfUser();
    const auto has = [path](std::string_view part) { return path.find(part) != std::string_view::npos; };
    return path.starts_with("/usr/include/") || path.starts_with("/usr/lib/") || has("/include/c++/") ||
           has("/lib/gcc/") || has("/lib/clang/") || has("/Eigen/src/") || path.starts_with("/rustc/") ||
           std::ranges::any_of(marked, has);
}

std::string definingFile(Dwarf_Die function, Dwarf_Die* root) {
    const std::string name(declaredFileOf(function));
    return name.empty() ? name : sourcePath(root, name.c_str());
}

std::optional<FunctionText> textOf(Dwarf_Die function, Dwarf_Die root, FunctionSources& sources) {
    const auto number = [function](unsigned name) {
        return static_cast<int>(constantOf(function, name).value_or(0));
    };
    return sources.of(definingFile(function, &root))
        .functionAt(number(DW_AT_decl_line), number(DW_AT_decl_column), nameOf(function));
}

PassedLines::PassedLines(Dwarf_Die root, FunctionSources& sources) {
    if (auto content = contentOf(root); content && !isFortranUnit(&*content)) {
        addAccessors(*content, root, sources, 0);
    }
}

void PassedLines::addAccessors(Dwarf_Die scope, Dwarf_Die root, FunctionSources& sources, int depth) {
    constexpr int kDeepestNamespace = 16;
    for (Dwarf_Die child : childrenOf(scope)) {
        if (tagOf(child) == DW_TAG_namespace && depth < kDeepestNamespace && nameOf(child) != "std") {
            addAccessors(child, root, sources, depth + 1);
        } else if (tagOf(child) == DW_TAG_subprogram && dwarf_hasattr(&child, DW_AT_inline) != 0 &&
                   (constantOf(child, DW_AT_inline).value_or(0) & DW_INL_inlined) != 0 &&
                   !isLibrarySource(declaredFileOf(child))) {
            if (isRegionBody(child)) {
                continue;
            }
            if (attributeOf(child, DW_AT_artificial) &&
                nameOf(child) != "operator()") { // the compiler has written it
                const auto line = static_cast<int>(constantOf(child, DW_AT_decl_line).value_or(0));
                m_accessors[definingFile(child, &root)].emplace(line, line);
            } else if (const auto text = textOf(child, root, sources); text && text->isAccessor()) {
                m_accessors[definingFile(child, &root)][text->firstLine] = text->lastLine;
            }
        }
    }
}

bool PassedLines::contains(const std::string& file, int line) const {
    const auto spans = m_accessors.find(file);
    if (spans == m_accessors.end()) {
        return isLibrarySource(file);
    }
    const auto later = spans->second.upper_bound(line);
    return later != spans->second.begin() && line <= std::prev(later)->second;
}

} // namespace stopline::debuginfo
