#pragma once

#include "gdbmi/debuginfo/process_image.h"
#include "replay/protocol/path_protocol.h"
#include "replay/seeker/mechanisms/expression/scope.h"

#include <map>

namespace stopline::seek {

/// Returns the scope of a frame that stands at `code`, which can lie inside a call.
[[nodiscard]] std::optional<expression::Scope> scopeOfCaller(debuginfo::ProcessImage& image, Address code,
                                                             const SourceFrame& line);
/// Returns true if the term needs only registers that an outer frame has.
[[nodiscard]] bool survivesCalls(const expression::Term& term);

/// The integers among `expressions`, and the integer members of the structures among them, for a caller's
/// frame at `code`. `line` chooses among the inlined functions there. A term is left out if it needs a
/// register that calls do not preserve.
[[nodiscard]] std::map<std::string, expression::Term>
integersOfFrame(debuginfo::ProcessImage& image, Address code, const SourceFrame& line,
                const std::vector<std::string>& expressions);

} // namespace stopline::seek
