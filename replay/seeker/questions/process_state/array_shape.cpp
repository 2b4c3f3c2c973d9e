#include "replay/seeker/questions/process_state/array_shape.h"

#include <algorithm>
#include <dwarf.h>
#include <numeric>

namespace stopline::verify {

namespace {

std::optional<std::int64_t> boundOf(Dwarf_Die range, unsigned attribute, std::uint64_t address,
                                    const Surroundings& around) {
    try {
        using expression::Term;
        const auto property =
            expression::propertyOf(range, attribute, around.point,
                                   address != 0 ? Term::word(std::int64_t(address)) : Term::optimisedOut());
        return property ? std::optional((*property)(around.thread).integer) : std::nullopt;
    } catch (const std::runtime_error&) { // it is optimised out, or not supported
        return std::nullopt;
    }
}

/// In optimised code gfortran drops the bounds of a local descriptor, but keeps its second word. For one
/// dimension that is minus the lower bound.
std::int64_t lostLowerBound(Dwarf_Die type, std::uint64_t address, const Surroundings& around) {
    std::int64_t offset = around.fortran ? -1 : 0;
    if (isDescriptor(type) && debuginfo::childrenOf(type).size() == 1 && around.thread.read) {
        if (const std::string word = around.thread.read(address + sizeof offset, sizeof offset);
            word.size() == sizeof offset) {
            word.copy(reinterpret_cast<char*>(&offset), sizeof offset);
        }
    }
    return -offset;
}

} // namespace

bool isDescriptor(Dwarf_Die type) {
    return dwarf_hasattr(&type, DW_AT_data_location) != 0;
}

std::vector<Axis> axesOf(Dwarf_Die type, std::uint64_t address, const Surroundings& around) {
    std::vector<Axis> axes;
    for (const Dwarf_Die range : debuginfo::childrenOf(type)) {
        if (debuginfo::tagOf(range) != DW_TAG_subrange_type) {
            return {};
        }
        const auto bound = [&](unsigned attribute) { return boundOf(range, attribute, address, around); };
        const std::optional<std::int64_t> lower = bound(DW_AT_lower_bound);
        std::int64_t first = around.fortran ? 1 : 0;
        if (lower) {
            first = *lower;
        } else if (debuginfo::attributeOf(range, DW_AT_lower_bound)) {
            first = lostLowerBound(type, address, around);
        }
        const std::int64_t length =
            bound(DW_AT_count).value_or(bound(DW_AT_upper_bound).value_or(first - 1) - first + 1);
        axes.push_back({first, std::max<std::int64_t>(length, 0), bound(DW_AT_byte_stride).value_or(0)});
    }
    const auto element = debuginfo::plainTypeOf(type);
    std::uint64_t stride = element ? debuginfo::sizeOf(*element).value_or(0) : 0;
    for (std::size_t i = 0; i < axes.size(); ++i) {
        Axis& axis = axes[around.fortran ? i : axes.size() - 1 - i];
        axis.stride = axis.stride != 0 ? axis.stride : std::int64_t(stride);
        stride = std::uint64_t(axis.stride) * std::uint64_t(axis.length);
    }
    return std::ranges::all_of(axes, [](const Axis& axis) { return axis.stride != 0; }) ? axes
                                                                                        : std::vector<Axis>();
}

std::uint64_t bytesOf(Dwarf_Die type, std::uint64_t address, const Surroundings& around) {
    if (isDescriptor(type)) {
        return sizeof address;
    }
    if (const auto size = debuginfo::sizeOf(type); size || debuginfo::tagOf(type) != DW_TAG_array_type) {
        return size.value_or(0);
    }
    const std::vector<Axis> axes = axesOf(type, address, around);
    Axis outer{};
    if (!axes.empty()) {
        outer = around.fortran ? axes.back() : axes.front();
    }
    return std::uint64_t(outer.stride) * std::uint64_t(outer.length);
}

std::uint64_t bytesBeforeFirst(const std::vector<Axis>& axes) {
    std::uint64_t bytes = 0;
    for (const Axis& axis : axes) {
        bytes -= axis.stride < 0 && axis.length > 0
                     ? std::uint64_t(axis.stride) * std::uint64_t(axis.length - 1)
                     : 0;
    }
    return bytes;
}

std::string subscriptsAt(const std::vector<Axis>& axes, std::int64_t& offset, bool fortran) {
    std::vector<std::size_t> outerFirst(axes.size());
    fortran ? std::iota(outerFirst.rbegin(), outerFirst.rend(), 0)
            : std::iota(outerFirst.begin(), outerFirst.end(), 0);
    std::ranges::stable_sort(outerFirst, std::greater(),
                             [&axes](std::size_t i) { return std::abs(axes[i].stride); });
    offset += std::int64_t(bytesBeforeFirst(axes));
    std::vector<std::int64_t> indices(axes.size());
    for (const std::size_t number : outerFirst) {
        const Axis& axis = axes[number];
        const std::int64_t stride = std::abs(axis.stride);
        const std::int64_t position = offset / stride - (offset % stride < 0 ? 1 : 0);
        indices[number] =
            axis.first + (axis.stride > 0 ? position : std::max<std::int64_t>(axis.length, 1) - 1 - position);
        offset -= position * stride;
    }
    std::string text;
    for (const std::int64_t index : indices) {
        const char* const opening = fortran ? "(" : "[";
        const char* const separator = fortran ? "," : "][";
        text += (text.empty() ? opening : separator) + std::to_string(index);
    }
    return text + (fortran ? ")" : "]");
}

} // namespace stopline::verify
