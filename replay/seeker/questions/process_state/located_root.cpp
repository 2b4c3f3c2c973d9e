#include "replay/seeker/questions/process_state/located_root.h"

#include "gdbmi/base/processor/processor.h"
#include "gdbmi/debuginfo/dwarf_lines.h"
#include "replay/seeker/mechanisms/names/entries.h"

#include <dwarf.h>
#include <elfutils/libdwfl.h>

namespace stopline::verify {

namespace {

/// The innermost one around the code, or without code any one in the scope's blocks.
std::optional<Dwarf_Die> declarationIn(Dwarf_Die scope, const std::string& name,
                                       std::optional<Address> code) {
    std::optional<Dwarf_Die> own;
    for (Dwarf_Die child : debuginfo::childrenOf(scope)) {
        const int tag = debuginfo::tagOf(child);
        const bool isBlock = tag == DW_TAG_lexical_block || (code && tag == DW_TAG_inlined_subroutine);
        if (tag == DW_TAG_common_block || (isBlock && (!code || dwarf_haspc(&child, *code) > 0))) {
            if (const auto inner = declarationIn(child, name, code)) {
                return inner;
            }
        } else if ((tag == DW_TAG_variable || tag == DW_TAG_formal_parameter) &&
                   debuginfo::nameOf(child) == name &&
                   debuginfo::declaredFileOf(child).find("/include/c++/") == std::string_view::npos) {
            own = child;
        }
    }
    return own;
}

std::optional<Dwarf_Die> declarationOf(Dwarf_Die function, const std::string& name, Address code) {
    std::optional<Dwarf_Die> found = declarationIn(function, name, code);
    for (const Dwarf_Die scope : found ? names::Entries() : names::scopesAround(function)) {
        found = found ? found : declarationIn(scope, name, std::nullopt);
    }
    return found ? found : declarationIn(names::unitOf(function), name, std::nullopt);
}

/// The entry whose type is that of the located memory. References have been followed, and so have Fortran's
/// pointers.
Dwarf_Die withoutIndirection(Dwarf_Die entry, bool fortran, bool toElement) {
    for (auto type = debuginfo::plainTypeOf(entry); type; type = debuginfo::plainTypeOf(entry)) {
        const int tag = debuginfo::tagOf(*type);
        if (tag != DW_TAG_reference_type && tag != DW_TAG_rvalue_reference_type &&
            (!fortran || tag != DW_TAG_pointer_type) && (!toElement || tag != DW_TAG_array_type)) {
            break;
        }
        entry = *type;
    }
    return entry;
}

} // namespace

Root rootOf(const OperandRequest::Variable& variable, ProcessView& process, debuginfo::ProcessImage& image) {
    constexpr Address kOutsideMemory = Address{1} << 63;
    Root root{Root::Kind::Array, variable.address, 0, variable.elementBytes};
    root.name = variable.name;
    root.axes = variable.axes;
    if (variable.address == 0) {
        root.live = kOutsideMemory;
        root.liveBytes.assign(reinterpret_cast<const char*>(&variable.value), sizeof variable.value);
    }
    root.live -= bytesBeforeFirst(root.axes);
    for (const Axis& axis : root.axes) {
        root.size = axis.length == 0
                        ? 0
                        : root.size + std::uint64_t(std::abs(axis.stride)) * std::uint64_t(axis.length - 1);
    }
    expression::CodePoint& point = root.around.point;
    point.module = image.withDebugInformation(image.fileAt(variable.code));
    root.around.thread.read = [&process](Address at, std::uint64_t size) {
        return process.space.read(at, size);
    };
    root.around.thread.registers.resize(processor::kFirstVector);
    root.around.fortran = !root.axes.empty();
    if (auto function = point.module != nullptr ? image.functionAt(variable.code) : std::nullopt) {
        Dwarf_Die unit;
        dwfl_module_getdwarf(point.module, &point.bias);
        root.around.fortran =
            dwarf_diecu(&*function, &unit, nullptr, nullptr) != nullptr && debuginfo::isFortranUnit(&unit);
        if (const auto entry = declarationOf(*function, variable.name, variable.code - point.bias)) {
            root.variable = withoutIndirection(*entry, root.around.fortran, !root.axes.empty());
        }
    }
    return root;
}

} // namespace stopline::verify
