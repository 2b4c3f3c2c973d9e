#include "tracelib/machine/register_permissions.h"

#include "tracelib/machine/machine.h"

#include <bit>
#include <sys/syscall.h>

namespace stopline::machine {

namespace {
// ARCH_GET_XCOMP_PERM and ARCH_REQ_XCOMP_PERM, which the headers have only since Linux 5.16.
constexpr long kGetPermittedComponents = 0x1022;
constexpr long kRequestComponent = 0x1023;
} // namespace

std::uint64_t registerPermissions() {
    std::uint64_t components = 0;
    stoplineSystemCall(SYS_arch_prctl, kGetPermittedComponents, reinterpret_cast<long>(&components));
    return components;
}

void requestRegisterPermissions(std::uint64_t wanted) {
    for (std::uint64_t missing = wanted & ~registerPermissions(); missing != 0; missing &= missing - 1) {
        stoplineSystemCall(SYS_arch_prctl, kRequestComponent, std::countr_zero(missing));
    }
}

} // namespace stopline::machine
