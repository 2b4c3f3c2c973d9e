#pragma once

#include "gdbmi/base/process/process_memory.h"
#include "replay/seeker/mechanisms/translation/code_cache.h"
#include "replay/seeker/questions/bounds/array_judge.h"

namespace stopline::bounds {

/// Answers the alarms of the array checks in one probe, and sets their windows. The checked replay of that
/// probe owns it.
class ArrayGuard {
  public:
    /// `slotOffset` is that of MemoryControl.
    ArrayGuard(seek::ProgramImage& image, const process::ProcessMemory& memory, std::int64_t slotOffset)
        : m_catalog(image, memory), m_slotOffset(slotOffset) {}

    [[nodiscard]] const translation::ArrayChecks* checksAt(Address instruction) {
        return m_catalog.checksAt(instruction);
    }
    /// Completes the alarm. `thread` has the registers without translation.
    [[nodiscard]] Verdict serve(translation::Alarm& alarm, const seek::Registers& thread,
                                translation::CodeCache& cache);

  private:
    [[nodiscard]] Range windowWithoutArray(const Attempt& attempt);
    [[nodiscard]] bool isInFrame(const Attempt& attempt, Address sp);

    SiteCatalog m_catalog;
    ArrayJudge m_judge{m_catalog};
    std::int64_t m_slotOffset;
    std::map<Address, int> m_alarms; ///< by their site
};

} // namespace stopline::bounds
