// A new checkpoint of the live rank copies the blocks that the rank keeps rewriting, while the rank waits.
// The rank is then the only owner of its old pages, and writes to them without a fault.
#pragma once

#include "tracelib/format/control/checkpoint_control.h"
#include "tracelib/preload/features/checkpoint/page_blocks.h"

namespace stopline::preload {

/// The table of those blocks. It is large, so it is mapped only for a process that needs it. A checkpoint
/// inherits the table that choose() has filled.
class HotBlocks {
  public:
    /// Call it before the fork. A page that no checkpoint shares has been written since the last one, or was
    /// copied.
    void choose(std::uint64_t privateBytes);
    /// Call it in the rank after the fork. Returns the number of pages that the checkpoint has copied.
    std::int64_t handOver(trace::CheckpointSlot& checkpoint) const;
    /// Call it in the checkpoint, for a CheckpointSlot::kCopiesBlocks request.
    void copyBatch(std::size_t first);

    [[nodiscard]] bool empty() const { return m_count == 0; }

  private:
    /// One of this many hot blocks stays shared, and tells next time whether the rank still writes there.
    static constexpr std::size_t kPerWitness = 24;
    static constexpr std::size_t kPerBatch = 16;

    struct Hot {
        PageBlock block;
        bool isWhole = false; ///< All its pages are the rank's own.
    };
    /// The blocks from the last group's end up to this one's.
    struct Group {
        std::uint32_t end = 0;
        PageBlock witness;
    };

    void findHot();
    void leaveWitnesses();
    [[nodiscard]] std::span<const Hot> batchAt(std::size_t first) const;

    PageBlocks m_blocks;
    Hot m_hot[PageBlocks::kMost] = {};
    std::size_t m_count = 0;
    Group m_groups[PageBlocks::kMost / kPerWitness + 1] = {};
    std::size_t m_groupCount = 0;
    std::size_t m_round = 0;
};

} // namespace stopline::preload
