#include "tracelib/machine/register_permissions.h"

namespace stopline::machine {

// The kernel lets every process use all registers.

std::uint64_t registerPermissions() {
    return 0;
}

void requestRegisterPermissions(std::uint64_t) {}

} // namespace stopline::machine
