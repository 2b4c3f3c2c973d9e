#include "gdbmi/debuginfo/statement_arguments.h"

#include "gdbmi/debuginfo/dies.h"
#include "gdbmi/debuginfo/locations.h"

#include <algorithm>
#include <dwarf.h>
#include <elfutils/libdwfl.h>

namespace stopline::debuginfo {

StatementArguments::StatementArguments(ProcessImage& image, std::uint64_t code) {
    std::optional<Dwarf_Die> scope = image.functionAt(code);
    const auto line = image.lineAt(code);
    if (!scope || !line ||
        dwfl_module_getdwarf(image.withDebugInformation(image.fileAt(code)), &m_bias) == nullptr) {
        return;
    }
    for (std::size_t calls = line->callers.size(); scope;) {
        for (Dwarf_Die child : childrenOf(*std::exchange(scope, std::nullopt))) {
            const int tag = tagOf(child);
            if (tag == DW_TAG_formal_parameter && !nameOf(child).empty()) {
                m_parameters.push_back(child);
            } else if (!scope &&
                       (tag == DW_TAG_lexical_block || (tag == DW_TAG_inlined_subroutine && calls > 0)) &&
                       dwarf_haspc(&child, code - m_bias) > 0) {
                calls -= tag == DW_TAG_inlined_subroutine ? 1 : 0;
                scope = child;
            }
        }
    }
}

bool StatementArguments::occupy(unsigned number, std::uint64_t code) const {
    return std::ranges::any_of(m_parameters, [&](Dwarf_Die parameter) {
        return ownLocationOf(parameter, code - m_bias).direct().isRegister(number);
    });
}

} // namespace stopline::debuginfo
