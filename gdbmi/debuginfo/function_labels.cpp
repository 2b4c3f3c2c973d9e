#include "gdbmi/debuginfo/function_labels.h"

#include "gdbmi/debuginfo/function_names.h"
#include "gdbmi/source/brackets.h"

#include <algorithm>

namespace stopline::debuginfo {

namespace {

/// gfortran names a region after the symbol of its procedure, and gdb puts the procedure and any outer
/// regions before that. Empty for another name. The regions of C and C++ already begin with the user's name.
std::string procedureOfRegion(std::string_view name) {
    const std::size_t region = name.find("._omp_fn.");
    if (region == std::string_view::npos) {
        return {};
    }
    const std::size_t colons = name.rfind("::", region);
    const std::size_t start = colons == std::string_view::npos ? 0 : colons + 2;
    const std::string_view scope = name.substr(0, start == 0 ? 0 : colons);
    const std::string_view symbol = name.substr(start, region - start);
    if (isFortranMain(symbol) || symbol.find("_MOD_") != std::string_view::npos) {
        if (!scope.empty()) {
            return std::string(scope);
        }
        return isFortranMain(symbol) ? "main program" : readableFunctionName(symbol);
    }
    // An external procedure is "name_", and a contained one "name.1".
    const std::string_view own =
        symbol.substr(0, symbol.ends_with('_') ? symbol.size() - 1 : symbol.find('.'));
    return own != symbol && scope.ends_with(own) ? std::string(scope) : std::string();
}

/// 1 or -1 if a list opens or closes at this position. The signs of operator<< and operator-> do neither.
int nestingAt(std::string_view name, std::size_t at) {
    const std::string_view before = name.substr(0, at);
    const bool isOperator = before.ends_with("operator") || before.ends_with("operator-") ||
                            before.ends_with("operator<=") ||
                            before.ends_with(std::string("operator") + name[at]);
    return source::depthChange(name[at], isOperator ? "()" : "()<>");
}

std::string withoutLongLists(std::string_view name) {
    constexpr std::size_t kLongestList = 20; // "anonymous namespace" stays
    std::string label;
    std::size_t opening = 0;
    int depth = 0;
    for (std::size_t at = 0; at < name.size(); ++at) {
        const int change = nestingAt(name, at);
        opening = depth == 0 ? label.size() : opening;
        depth = std::max(depth + change, 0);
        if (depth == 0 && label.size() > opening + kLongestList + 1) {
            label.erase(opening + 1).append("...");
        }
        label += name[at];
    }
    return label;
}

} // namespace

std::string functionLabel(std::string_view name) {
    constexpr std::size_t kLongestName = 60;
    if (const std::string procedure = procedureOfRegion(name); !procedure.empty()) {
        return procedure + " [OpenMP]";
    }
    return name.size() > kLongestName && !name.starts_with('<') ? withoutLongLists(name) : std::string(name);
}

} // namespace stopline::debuginfo
