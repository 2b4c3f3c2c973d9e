// Keeps a past process from changing anything of the live job. Its libc calls are answered from the data log.
// A seccomp filter catches the rest: it discards changes of files, and ends the replay at other calls to the
// outside.
#pragma once

#include "tracelib/preload/base/function_ref.h"

#include <cstdint>
#include <optional>

namespace stopline::preload {

/// Visits the begin and end of each writable shared mapping. Returns false if the mappings cannot be listed,
/// or a visit fails.
bool forEachSharedMapping(Call<std::uint64_t, std::uint64_t> visit);
/// Installs the filter. Files last changed before the time of day `forkedNs` are still as the live rank saw
/// them. Returns false where seccomp filters are unavailable.
bool confineProcess(std::int64_t forkedNs);
/// Sets the limit of core files to zero. The program goes on seeing its own limit.
void forbidCoreDumps();
/// Call it in a restored process, which lacks the filters that its memory remembers.
void forgetFilters();
/// Makes the shared mappings inaccessible that the process could write or that others change, except the two
/// control blocks.
bool dropSharedMemory(const void* control, const void* past);
/// A debugger cannot read such mappings either, but an image makes zeros of them. Call these two before the
/// process becomes an image, and when it has been restored.
void noteUnreadableMemory();
void restoreUnreadableMemory();

/// While it exists in a past process, the loader of this thread gets a given descriptor when it opens a path.
class LoaderInput {
  public:
    /// Takes the descriptor over. A negative one is the error of the opening.
    LoaderInput(const char* path, long descriptor);
    ~LoaderInput();
    LoaderInput(const LoaderInput&) = delete;
    LoaderInput& operator=(const LoaderInput&) = delete;

    /// Returns the result for a trapped open call, if it is the awaited one.
    static std::optional<long> take(const char* path);
    [[nodiscard]] static bool supplies(long descriptor);

  private:
    const char* m_path; ///< It is null once the loader has the descriptor.
    long m_descriptor;
    LoaderInput* m_outer;
};

} // namespace stopline::preload
