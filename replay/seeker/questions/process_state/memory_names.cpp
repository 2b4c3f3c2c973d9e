#include "replay/seeker/questions/process_state/memory_names.h"

#include "replay/protocol/untyped_names.h"
#include "replay/seeker/questions/process_state/address_namer.h"

#include <dwarf.h>

namespace stopline::verify {

namespace {

std::string typedName(AddressNamer& namer, const AddressNamer::Candidate& candidate) {
    return isUntyped(candidate.element.variable.name) ? std::string() : namer.uniqueName(candidate.element);
}

/// A complex number counts as two real ones.
Range realNumberAt(const TypedPath& path, Address address) {
    if (!path.type || debuginfo::tagOf(*path.type) != DW_TAG_base_type) {
        return {};
    }
    const auto encoding = debuginfo::constantOf(*path.type, DW_AT_encoding).value_or(0);
    const auto parts = std::uint64_t(encoding == DW_ATE_complex_float ? 2 : 1);
    const std::uint64_t bytes = debuginfo::sizeOf(*path.type).value_or(0) / parts;
    const std::uint64_t offset = address - path.address;
    if ((encoding != DW_ATE_float && encoding != DW_ATE_complex_float) ||
        (bytes != sizeof(float) && bytes != sizeof(double)) || offset >= parts * bytes) {
        return {};
    }
    const Address begin = address - offset % bytes;
    return {.begin = begin, .end = begin + bytes};
}

/// Until then, a parallel region's shared variables can have its memory.
bool isDeclaredLater(const Root& root, Address pc, debuginfo::ProcessImage& image) {
    const auto place = root.around.point.address != pc && !root.around.fortran
                           ? image.lineAt(root.around.point.address)
                           : std::nullopt;
    return place && root.variable && image.inlinedCalls(root.around.point.address).empty() &&
           place->line < names::lineOf(*root.variable);
}

MemoryName nameVariable(AddressNamer& namer, debuginfo::ProcessImage& image, Address pc, Address address) {
    MemoryName name;
    for (std::size_t i = 0; i < namer.roots().size(); ++i) {
        const Root& root = namer.roots()[i];
        if (address - root.live >= root.size) {
            continue;
        }
        if (root.kind == Root::Kind::Frame && name.function.empty()) {
            name.function = root.function;
        } else if (root.kind == Root::Kind::Data && name.element.empty()) {
            const AddressNamer::Candidate candidate = namer.inRoot(i, address);
            name.element = typedName(namer, candidate);
            name.real = realNumberAt(candidate.element.path, address);
        } else if (isUsersVariable(root) && !isDeclaredLater(root, pc, image)) {
            // A dummy argument yields to the caller's variable, whose declaration reserves the memory.
            Dwarf_Die variable = *root.variable;
            const AddressNamer::Candidate candidate = namer.inRoot(i, address);
            name = {.block = {},
                    .element = typedName(namer, candidate),
                    .file = std::string(debuginfo::declaredFileOf(variable)),
                    .function = root.function,
                    .real = realNumberAt(candidate.element.path, address)};
            dwarf_decl_line(&variable, &name.line);
            if (!root.elsewhere && debuginfo::tagOf(variable) == DW_TAG_variable) {
                break;
            }
        }
    }
    return name;
}

/// Keeps the best of the names for a heap block.
class BlockName {
  public:
    BlockName(Address address, Range block) : m_address(address), m_block(block) {}

    [[nodiscard]] const MemoryName& best() const { return m_best; }
    [[nodiscard]] bool isFlawless() const { return m_flaws == 0; }

    void consider(AddressNamer& namer, const AddressNamer::Candidate& candidate, bool isPart = false) {
        VariableNames::Named pointer = candidate.element;
        pointer.variable.name = candidate.pointer;
        MemoryName name{.block = namer.uniqueName(pointer),
                        .element = typedName(namer, candidate),
                        .file = {},
                        .function = candidate.element.variable.function,
                        .real = realNumberAt(candidate.element.path, m_address)};
        isPart = isPart || candidate.start != m_block.begin;
        const unsigned flaws =
            (isPart ? 4U : 0U) + (name.element.empty() ? 2U : 0U) + (name.block == "this" ? 1U : 0U);
        if (flaws < m_flaws) {
            m_flaws = flaws;
            m_best = std::move(name);
            if (isPart) { // offsets in the block would seem to count from there
                m_best.block.clear();
            }
        }
    }

    /// A dummy argument without a descriptor is the block itself, or a part of it.
    void considerArgument(AddressNamer& namer, std::size_t number) {
        const Root& root = namer.roots()[number];
        if (!root.elsewhere || !m_block.holds(root.live)) {
            return;
        }
        const Dwarf_Die type = *debuginfo::plainTypeOf(*root.variable);
        const bool isArray = debuginfo::tagOf(type) == DW_TAG_array_type && !isDescriptor(type);
        if (isArray || (m_address - root.live < root.size && !isDescriptor(type))) {
            AddressNamer::Candidate candidate = namer.inRoot(number, m_address);
            candidate.pointer = root.name;
            consider(namer, candidate, !isArray && root.size < m_block.size());
        }
    }

  private:
    Address m_address;
    Range m_block;
    MemoryName m_best;
    unsigned m_flaws = UINT32_MAX;
};

MemoryName nameBlock(AddressNamer& namer, const AddressNamer::Target& target) {
    BlockName name(target.address, target.block);
    const AddressNamer::Visitor visit = [&](const AddressNamer::Candidate& one) {
        name.consider(namer, one);
    };
    for (std::size_t i = 0; i < namer.roots().size() && !name.isFlawless(); ++i) {
        if (namer.roots()[i].kind == Root::Kind::Data || isUsersVariable(namer.roots()[i])) {
            name.considerArgument(namer, i);
            namer.scanRoot(i, {&target, 1}, visit);
        }
    }
    while (!name.isFlawless() && namer.advance({&target, 1}, visit)) {
    }
    return name.best();
}

} // namespace

MemoryName nameMemory(int pid, const std::vector<std::uint64_t>& registers, Address address, Range block,
                      const std::function<void()>& tick, BlockInChunk inChunk) {
    ProcessView process(pid, {registers});
    debuginfo::ProcessImage image;
    image.map(pid);
    AddressNamer namer(process, image, findRoots(process, image), {.inChunk = std::move(inChunk)}, tick);
    return block.end == 0 ? nameVariable(namer, image, registers.back(), address)
                          : nameBlock(namer, {address, block, block.begin,
                                              process.space.blockAt(block.begin).value_or(block)});
}

} // namespace stopline::verify
