// Some registers, such as the tiles of AMX, raise SIGILL unless the process has asked the kernel for them. A
// fork inherits that permission, but the exec behind a restored image loses it.
#pragma once

#include <cstdint>

namespace stopline::machine {

/// Returns zero on a kernel without such permissions.
[[nodiscard]] std::uint64_t registerPermissions();
/// Asks for those of `wanted` that the process lacks. It asks for no others, because a permission raises the
/// minimum size of a signal stack.
void requestRegisterPermissions(std::uint64_t wanted);

} // namespace stopline::machine
