#pragma once

#include "replay/seeker/questions/process_state/process_view.h"

#include <unordered_set>

namespace stopline::verify {

/// The heap blocks of libc and of the languages' runtimes, such as exit handlers and Fortran's units. Their
/// contents differ in a replay, and the program's stack is full of old pointers to them. PairedWalk owns it.
class RuntimeBlocks {
  public:
    explicit RuntimeBlocks(ProcessView& process);

    /// It is a FILE, the handle of a library or a Python object, or libc's data points to it.
    [[nodiscard]] bool isCertain(Range block) const;
    /// It is small, and a runtime's data leads to it through small blocks. An old pointer may be on that way.
    /// Or it is from libomp's allocator, which also serves omp_alloc.
    [[nodiscard]] bool isLikely(Range block) const;
    /// The word is part of a variable that a compiler has put among the program's, for its runtime.
    [[nodiscard]] bool isGenerated(Address word) const { return m_generated.contains(word); }

  private:
    void findGenerated(const LoadedFile& file);
    [[nodiscard]] bool isPythonObject(Range block) const;
    [[nodiscard]] bool isAlignedByLibomp(Range block) const;

    AddressSpace& m_space;
    const LoadedFiles& m_files;
    bool m_runsPython;
    std::unordered_set<Address> m_ofLibc;
    std::unordered_set<Address> m_reached;
    std::unordered_set<Address> m_generated;
};

} // namespace stopline::verify
