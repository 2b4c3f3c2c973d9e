#include "replay/seeker/mechanisms/flow/x86_64/flow_builder.h"

#include <algorithm>
#include <functional>
#include <span>

namespace stopline::flow {

namespace {

/// An element of an argument. An argument that does not exist stands for zero.
struct Pick {
    std::size_t argument;
    std::uint64_t lane;
    Part position = {};
    Part condition = {};
};
const Pick kZeroLane{SIZE_MAX, 0};

/// Fills each element of the destination. It returns true for the convenience of its callers.
bool permute(FlowBuilder& b, std::uint64_t size, const std::function<Pick(std::uint64_t)>& pick) {
    // A mask or a broadcast applies to the numbers in a block.
    const std::uint64_t unit = size >= 8 && b.maskedBytes() >= 4 && (b.instruction().mask != 0 || size > 8)
                                   ? std::min(size, b.maskedBytes())
                                   : size;
    for (std::uint64_t i = 0; size != 0 && i < b.part(0).size / unit; ++i) {
        const std::uint64_t units = size / unit;
        const Pick from = pick(i / units);
        b.addLane(i, {.to = b.lane(0, i, unit),
                      .from = {b.lane(from.argument, from.lane * units + i % units, unit)},
                      .condition = from.condition,
                      .position = from.position});
    }
    return size != 0;
}

std::uint64_t field(std::uint64_t bits, std::uint64_t number, std::uint64_t width) {
    return bits >> (number * width % 64) & ((1U << width) - 1);
}

std::uint64_t laneValue(const FlowBuilder& b, const Part& lane) {
    return b.machine().number(lane.at, lane.size);
}

bool isNegative(const FlowBuilder& b, const Part& lane) {
    return lane.size != 0 && laneValue(b, lane) >> (8 * lane.size - 1) != 0;
}

/// Bytes of the element that ends the name, as in vpbroadcastd, vextractf128 and vinsertf64x2.
std::uint64_t namedBytes(std::string_view name) {
    if (name.ends_with("128") || name.ends_with("32x4") || name.ends_with("64x2")) {
        return 16;
    }
    if (name.ends_with("32x8") || name.ends_with("64x4")) {
        return 32;
    }
    if (name.ends_with("32x2")) {
        return 8;
    }
    return elementBytes(elementBytes(name) != 0 ? name : name.substr(name.size() - 1));
}

bool addWholeMoves(FlowBuilder& b) {
    if (b.startsWith({"mova", "movu", "movdq", "movnt", "lddqu"})) {
        if (b.instruction().mask == 0) {
            b.copy(b.part(0), b.part(1).piece(0, b.part(0).size));
            return true;
        }
        return permute(b, b.maskedBytes(), [](std::uint64_t i) { return Pick{1, i}; });
    }
    if (!b.is({"movss", "movsd", "movd", "movq"})) {
        return false;
    }
    const std::uint64_t size = b.is({"movsd", "movq"}) ? 8 : 4;
    b.addLane(0, {b.lane(0, 0, size), Operation::Copy, {b.lane(b.second(), 0, size)}});
    if (b.is({"movss", "movsd"}) && isVector(b.part(1).at)) {
        b.keepUpperLanes(size);
    } else if (isVector(b.part(0).at)) {
        b.setConstant(b.part(0).piece(size, 16 - size));
    }
    return true;
}

bool addHalfMoves(FlowBuilder& b) {
    if (!b.is({"movlps", "movlpd", "movhps", "movhpd", "movlhps", "movhlps"})) {
        return false;
    }
    const bool high = b.startsWith({"movhp", "movlh"});
    if (!isVector(b.part(0).at)) {
        b.copy(b.part(0), b.lane(1, high ? 1 : 0, 8));
        return true;
    }
    return permute(b, 8, [&](std::uint64_t i) {
        return (i == 1) == high ? Pick{b.second(), b.is({"movhlps"}) ? 1U : 0U} : Pick{b.first(), i};
    });
}

bool addDuplicates(FlowBuilder& b) {
    if (b.is({"movddup", "movsldup", "movshdup"})) {
        const std::uint64_t odd = b.is({"movshdup"}) ? 1 : 0;
        return permute(b, b.is({"movddup"}) ? 8 : 4, [odd](std::uint64_t i) {
            return Pick{1, i / 2 * 2 + odd};
        });
    }
    return b.startsWith({"broadcast", "pbroadcast"}) && !b.startsWith({"pbroadcastm"}) &&
           permute(b, namedBytes(b.name()), [](std::uint64_t) {
               return Pick{1, 0};
           });
}

bool addInterleaves(FlowBuilder& b) {
    if (!b.startsWith({"unpck", "punpck"})) {
        return false;
    }
    const std::string_view rest = b.name().substr(b.name().find("pck") + 3);
    const std::uint64_t size = elementBytes(b.startsWith({"p"}) ? rest.substr(1, 1) : rest);
    return permute(b, size, [&](std::uint64_t i) {
        const std::uint64_t lanes = 16 / size;
        return Pick{b.first() + i % 2, i / lanes * lanes + (rest[0] == 'h' ? lanes / 2 : 0) + i % lanes / 2};
    });
}

bool addShuffles(FlowBuilder& b, std::uint64_t bits) {
    const bool two = b.startsWith({"shuf"});
    if (b.is({"shufpd", "permilpd"})) {
        return permute(b, 8, [&](std::uint64_t i) {
            return Pick{two ? b.first() + i % 2 : 1, i / 2 * 2 + field(bits, i, 1)};
        });
    }
    if (b.is({"shufps", "permilps", "pshufd", "permpd", "permq"})) {
        return permute(b, b.is({"permpd", "permq"}) ? 8 : 4, [&](std::uint64_t i) {
            return Pick{two ? b.first() + i / 2 % 2 : 1, i / 4 * 4 + field(bits, i % 4, 2)};
        });
    }
    if (b.is({"pshuflw", "pshufhw"})) {
        return permute(b, 2, [&](std::uint64_t i) {
            return Pick{1, (i / 4 % 2 == 1) == b.is({"pshufhw"}) ? i / 4 * 4 + field(bits, i % 4, 2) : i};
        });
    }
    if (b.startsWith({"shuff", "shufi"})) {
        const std::uint64_t half = b.part(0).size / 32;
        return permute(b, 16, [&](std::uint64_t i) { return Pick{1 + i / half, field(bits, i, half)}; });
    }
    if (b.startsWith({"perm2"})) {
        return permute(b, 16, [bits](std::uint64_t i) {
            const std::uint64_t choice = field(bits, i, 4);
            return choice >= 8 ? kZeroLane : Pick{1 + choice / 2 % 2, choice % 2};
        });
    }
    if (b.is({"blendpd", "blendps", "pblendd", "pblendw"})) {
        return permute(b, namedBytes(b.name()), [&](std::uint64_t i) {
            return Pick{b.first() + field(bits, i % 8, 1), i};
        });
    }
    return false;
}

bool addByteShifts(FlowBuilder& b, std::uint64_t count) {
    if (b.is({"alignq", "alignd"})) {
        const std::uint64_t lanes = b.part(0).size / namedBytes(b.name());
        return permute(b, namedBytes(b.name()), [&](std::uint64_t i) {
            const std::uint64_t from = i + count % lanes;
            return Pick{from < lanes ? b.second() : b.first(), from % lanes};
        });
    }
    return b.is({"psrldq", "pslldq", "palignr"}) && permute(b, 1, [&](std::uint64_t i) {
               const std::uint64_t from = b.is({"pslldq"}) ? i % 16 - count : i % 16 + count;
               const std::size_t argument = from < 16 ? b.count() - 1 : b.first();
               return from < (b.is({"palignr"}) ? 32U : 16U) ? Pick{argument, i / 16 * 16 + from % 16}
                                                             : kZeroLane;
           });
}

bool addElementMoves(FlowBuilder& b, std::uint64_t bits) {
    const std::uint64_t size = namedBytes(b.name());
    if (size == 0 || b.is({"insertq"})) {
        return false;
    }
    if (b.startsWith({"extract"}) && size >= 16) {
        return permute(b, size, [&](std::uint64_t) { return Pick{1, bits % (b.part(1).size / size)}; });
    }
    if (b.startsWith({"extract", "pextr"}) && b.part(1).size >= size) {
        b.copy(b.lane(0, 0, size), b.lane(1, bits % (b.part(1).size / size), size));
        if (isGeneral(b.part(0).at) && size < 4) {
            b.setConstant(b.part(0).piece(size, 8 - size));
        }
        return true;
    }
    if (b.is({"insertps"})) {
        const std::uint64_t from = isVector(b.part(b.second()).at) ? field(bits, 3, 2) : 0;
        return permute(b, 4, [&](std::uint64_t i) {
            if (field(bits, i, 1) != 0) {
                return kZeroLane;
            }
            return i == field(bits, 2, 2) ? Pick{b.second(), from} : Pick{b.first(), i};
        });
    }
    return b.startsWith({"insert", "pinsr"}) && permute(b, size, [&](std::uint64_t i) {
               return i == bits % (b.part(0).size / size) ? Pick{b.second(), 0} : Pick{b.first(), i};
           });
}

/// The contents of a register choose the elements.
bool addSelections(FlowBuilder& b) {
    const std::uint64_t size = namedBytes(b.name());
    const std::uint64_t lanes = size != 0 ? b.part(0).size / size : 0;
    if (b.startsWith({"blendv", "pblendv"})) {
        const Part mask = b.isAvx() ? b.part(3) : Part{vectorRegister(0), 16};
        return permute(b, size, [&](std::uint64_t i) {
            const Part sign = mask.piece(i * size, size);
            return Pick{b.first() + (isNegative(b, sign) ? 1 : 0), i, {}, sign};
        });
    }
    if (b.startsWith({"blendm", "pblendm"})) {
        for (std::uint64_t i = 0; i < lanes; ++i) {
            const std::uint64_t set = b.isSelected(i) ? 1 : 0;
            b.copy(b.lane(0, i, size),
                   set == 0 && b.instruction().zeroesMasked ? Part() : b.lane(1 + set, i, size));
        }
        return true;
    }
    return b.startsWith({"maskmovp", "pmaskmov"}) && permute(b, size, [&](std::uint64_t i) {
               const Part sign = b.lane(1, i, size);
               if (isNegative(b, sign)) {
                   return Pick{2, i, {}, sign};
               }
               return Pick{isVector(b.part(0).at) ? kZeroLane.argument : 0, i, {}, sign};
           });
}

/// An argument holds the number of each element.
bool addPermutations(FlowBuilder& b) {
    const std::uint64_t size = namedBytes(b.name());
    const auto byIndices = [&](std::size_t argument, const auto& pick) {
        return permute(b, size, [&](std::uint64_t i) {
            Pick from = pick(i, laneValue(b, b.lane(argument, i, size)), b.part(0).size / size);
            from.position = b.lane(argument, i, size);
            return from;
        });
    };
    if (b.is({"pshufb", "permilps", "permilpd"})) {
        return byIndices(b.second(), [&](std::uint64_t i, std::uint64_t index, std::uint64_t) {
            const std::uint64_t block = 16 / size;
            return size == 1 && index >= 0x80
                       ? kZeroLane
                       : Pick{b.first(), i / block * block + (index >> size / 8) % block};
        });
    }
    if (b.is({"permb", "permw", "permd", "permq", "permps", "permpd"})) {
        return byIndices(1, [](std::uint64_t, std::uint64_t index, std::uint64_t lanes) {
            return Pick{2, index % lanes};
        });
    }
    const std::size_t indices = b.startsWith({"permi2"}) ? 0 : 1;
    return b.startsWith({"permi2", "permt2"}) &&
           byIndices(indices, [indices](std::uint64_t, std::uint64_t index, std::uint64_t lanes) {
               return Pick{index / lanes % 2 == 0 ? 1 - indices : 2, index % lanes};
           });
}

bool addPacking(FlowBuilder& b) {
    const bool expands = b.startsWith({"expand", "pexpand"});
    const std::uint64_t size = b.maskedBytes();
    if (size == 0 || (!expands && !b.startsWith({"compress", "pcompress"}))) {
        return false;
    }
    std::uint64_t packed = 0;
    for (std::uint64_t i = 0; i < b.part(0).size / size; packed += b.isSelected(i++) ? 1 : 0) {
        if (expands) {
            b.addLane(i, {b.lane(0, i, size), Operation::Copy, {b.lane(1, packed, size)}});
        } else if (b.isSelected(i)) {
            b.copy(b.lane(0, packed, size), b.lane(1, i, size));
        }
    }
    if (const Part rest = b.part(0).piece(packed * size, b.part(0).size - packed * size); !expands) {
        b.copy(rest, b.instruction().zeroesMasked ? Part() : rest);
    }
    return true;
}

bool addGatherOrScatter(FlowBuilder& b) {
    const Lanes lanes = b.instruction().lanes.value_or(Lanes());
    if (lanes.indexBytes == 0) {
        return false;
    }
    const std::vector<Part> elements = laneAccesses(b.instruction(), b.machine());
    const bool gathers = isVector(b.part(0).at);
    for (std::uint64_t i = 0; i < lanes.count; ++i) {
        const Part lane = b.lane(gathers ? 0 : 1, i, lanes.bytes);
        if (gathers) {
            b.add({.to = lane,
                   .from = {elements[i].size != 0 ? elements[i] : lane},
                   .condition = b.lane(2, i, lanes.bytes)});
        } else if (std::ranges::count(std::span(elements).subspan(i), elements[i].at, &Part::at) ==
                   1) { // the last lane wins
            b.copy(elements[i], lane);
        }
    }
    if (const std::uint64_t used = lanes.count * lanes.bytes; gathers && used < b.part(0).size) {
        b.setConstant(b.part(0).piece(used, b.part(0).size - used));
    }
    b.setConstant({lanes.mask, isVector(lanes.mask) ? kRegisterBytes : 8});
    return true;
}

} // namespace

bool addLaneMoves(FlowBuilder& builder) {
    if (const auto bits = builder.immediate()) {
        const std::uint64_t byte = *bits & 0xff;
        return addShuffles(builder, byte) || addByteShifts(builder, byte) || addElementMoves(builder, byte);
    }
    return addWholeMoves(builder) || addHalfMoves(builder) || addDuplicates(builder) ||
           addInterleaves(builder) || addSelections(builder) || addPermutations(builder) ||
           addPacking(builder) || addGatherOrScatter(builder);
}

} // namespace stopline::flow
