#pragma once

#include "replay/seeker/mechanisms/condition/stub.h"
#include "replay/seeker/mechanisms/translation/x86_64/source_instruction.h"

namespace stopline::condition {

/// The instructions that make room for the jump to a stub. It is a local object of the code that writes a
/// stub.
class DisplacedCode {
  public:
    /// Throws Unsupported unless it is certain that control enters them only at the site.
    explicit DisplacedCode(const Site& site);

    [[nodiscard]] Address end() const { return m_instructions.back().next(); }
    /// Appends a copy that ends with a jump to the following code. Throws Unsupported.
    void copyTo(translation::Assembler& out, std::vector<Stage>& stages, bool counted) const;

  private:
    [[nodiscard]] bool isInside(Address address) const;
    [[nodiscard]] bool tableLeadsInside(Address table, std::string_view contents) const;
    void checkEntries(const Site& site, const std::vector<translation::SourceInstruction>& all) const;
    void checkDetours(const Site& site);

    Address m_pad = 0; ///< The pad of the last instruction, if the library has given it a detour.
    std::vector<translation::SourceInstruction> m_instructions;
};

/// The operand for a jump or an access whose instruction ends at `from`. Throws Unsupported.
[[nodiscard]] std::string distanceBytes(Address from, Address to);

} // namespace stopline::condition
