#ifdef __aarch64__ // the linter reads this file on other processors too

#include "gdbmi/base/processor/float_flags.h"

#include <elf.h>
#include <sys/ptrace.h>
#include <sys/uio.h>
#include <sys/user.h>

namespace stopline::processor {

bool hasRaisedFloatException(int thread) {
    constexpr unsigned kInvalidOrInfinite = 0b111;
    user_fpsimd_struct registers{};
    iovec buffer{&registers, sizeof registers};
    return ::ptrace(PTRACE_GETREGSET, thread, long{NT_PRFPREG}, &buffer) == 0 &&
           (registers.fpsr & kInvalidOrInfinite) != 0;
}

} // namespace stopline::processor

#endif
