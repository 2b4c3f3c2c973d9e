// Compares the blocks of a datatype with the members of a struct.
#pragma once

#include "gdbmi/debuginfo/variables.h"
#include "replay/analyses/checks/findings/evidence/check_results.h"

namespace stopline::replay {

/// A member whose type contradicts that of a block.
struct MemberMismatch {
    trace::TypeSignature::Run run;
    debuginfo::ProgramVariable member; ///< Its name begins with that of the variable.
};

/// Compares a Buffer or Place record with the variables at its place. Returns nothing if one of the structs
/// fits.
[[nodiscard]] std::optional<MemberMismatch>
findMemberMismatch(const CheckResults& rank, const trace::CheckRecord& record,
                   std::span<const debuginfo::ProgramVariable> variables);

} // namespace stopline::replay
