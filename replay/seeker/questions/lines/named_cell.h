#pragma once

#include "gdbmi/source/source_file.h"
#include "replay/seeker/mechanisms/probe/probe.h"
#include "replay/seeker/mechanisms/probe/program_image.h"

namespace stopline::seek {

struct BitField {
    std::uint64_t offset = 0; ///< from the lowest bit of its cell
    std::uint64_t bits = 0;
    bool isSigned = false;
    std::set<std::string> names = {}; ///< all in its expression

    /// The field's value, with the size of the cell.
    [[nodiscard]] std::string valueIn(const std::string& cell) const;
    /// The statement assigns other members only.
    [[nodiscard]] bool isSparedBy(const source::Statement& statement) const;
};

/// How an expression leads to its cell.
struct NamedCell {
    std::optional<BitField> field = {};
    /// The memory of the pointer, container or descriptor that leads there, or zero if there is none.
    Address pointer = 0;

    /// Empty unless the expression has this address in one of the probe's frames.
    [[nodiscard]] static NamedCell find(ProgramImage& image, Probe& probe, const std::string& expression,
                                        Address address, std::uint64_t size);
};

} // namespace stopline::seek
