#include "gdbmi/base/processor/float_flags.h"

#include <sys/ptrace.h>
#include <sys/user.h>

namespace stopline::processor {

bool hasRaisedFloatException(int thread) {
    constexpr unsigned kInvalidOrInfinite = 0b1101;
    user_fpregs_struct registers{};
    return ::ptrace(PTRACE_GETFPREGS, thread, nullptr, &registers) == 0 &&
           (registers.mxcsr & kInvalidOrInfinite) != 0;
}

} // namespace stopline::processor
