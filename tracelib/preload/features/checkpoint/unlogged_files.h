// File calls of a past process that have passed no wrapper, as those inside libc do. The data log lacks their
// results, so the rank is marked unless the answer must be that of the live run.
#pragma once

#include <cstdint>

namespace stopline::preload {

/// Judges those calls. The one instance lies in confinement.cpp, whose handler of trapped system calls uses
/// it.
class UnloggedFiles {
  public:
    /// Files last changed before this time of day are still as the live rank saw them.
    void start(std::int64_t forkedNs) { m_unchangedBeforeNs = forkedNs; }

    void noteRead(int descriptor, const void* code) const;
    /// Notes a call that opens or examines a path. `code` has made it.
    void noteLookUp(int directory, const char* path, const void* code) const;
    /// Notes a call that would change the path, and has no effect.
    static void noteChange(const char* function, const char* path);

  private:
    std::int64_t m_unchangedBeforeNs = 0;
};

} // namespace stopline::preload
