// Takes the place of syscall(), by which programs that were built for a glibc before 2.25 get random bytes.
// Conda's Python is one of them.
#pragma once

namespace stopline::preload {

/// From here on, all other system calls are passed to libc.
void findSystemCall();

} // namespace stopline::preload
