// Keeps a past process from changing anything of the live job. files/past.h redirects its file calls.
// A seccomp filter ends the replay at changes that bypass it, and at any other call to the outside.
#pragma once

namespace stopline::preload {

/// Files can be changed below `directory` only. False where seccomp filters are unavailable.
bool confineProcess(const char* directory);
/// Makes the writable shared mappings inaccessible, except the two control blocks.
bool dropSharedMemory(const void* control, const void* past);

} // namespace stopline::preload
