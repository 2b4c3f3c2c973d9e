// Finds the allocation whose blocks pile up at the end of a rank. Unlike the memory search, this needs no
// spare address space and no living job.
#include "replay/seeker/mechanisms/flow/flow.h"
#include "replay/seeker/questions/experiment/inputs/hooked_replay.h"
#include "replay/seeker/questions/experiment/inputs/input_queries.h"

namespace stopline::inputs {

namespace {

class BlockTracker {
  public:
    BlockTracker(const experiment::Setup& setup, std::uint64_t segment)
        : m_image(setup.search.image()), m_replay(setup, {segment}),
          m_entries(entriesOf(m_image, "/libstopline-mpi", "@(malloc|calloc|realloc|free)")) {
        std::vector<seek::Address> code;
        std::ranges::transform(m_entries, std::back_inserter(code),
                               [](const auto& one) { return one.first; });
        m_replay.probe().tracee().patches().insert(code);
    }

    /// False if the replay has ended before that segment.
    bool runTo(std::uint64_t segment, bool addsBlocks) {
        using experiment::FreeReplay;
        while (m_replay.segment() < segment) {
            seek::Resumption how;
            how.hardware.assign(m_return != 0 ? 1 : 0, seek::Trigger::code(m_return));
            const FreeReplay::Stop stop = m_replay.advance(how, segment);
            if (FreeReplay::isOver(stop)) {
                return false;
            }
            if (stop == FreeReplay::Stop::Hit) {
                onHit(addsBlocks);
            }
        }
        // A breakpoint is removed when another thread hits it, and releases would be missed.
        return m_replay.probe().tracee().sharedCode().empty();
    }

    [[nodiscard]] KeptBlocks largest() const {
        std::map<Callers, KeptBlocks> sums;
        for (const auto& [address, block] : m_blocks) {
            sums[block.callers].bytes += block.bytes;
            ++sums[block.callers].count;
        }
        const auto most =
            std::ranges::max_element(sums, {}, [](const auto& one) { return one.second.bytes; });
        if (most == sums.end()) {
            return {};
        }
        for (const seek::Address code : most->first) {
            const seek::Stack frame{{0, code, 0, m_image.functionAt(code)}};
            most->second.stack.push_back(
                seek::authorsSpot(m_image, {seek::Hit(), frame, m_replay.probe().event()}));
        }
        return most->second;
    }

  private:
    using Callers = std::vector<seek::Address>;
    struct Block {
        std::uint64_t bytes = 0;
        Callers callers = {};
    };

    void onHit(bool addsBlocks) {
        constexpr std::size_t kMostFrames = 16;
        seek::Probe& probe = m_replay.probe();
        const seek::Registers& registers = probe.registers();
        const auto entry = m_entries.find(registers.pc());
        if (registers.pc() == m_return) {
            m_blocks[probe.tracee().machine().number(flow::resultRegisters().front().at)] = m_pending;
            m_return = 0;
        }
        if (entry == m_entries.end() || m_return != 0) {
            return;
        }
        const std::string& name = entry->second;
        if (name == "free" || name == "realloc") {
            m_blocks.erase(registers.argument(0));
        }
        if (name != "free" && addsBlocks) {
            m_return = probe.memory().word(registers.sp());
            m_pending = {(name == "realloc" ? 1 : registers.argument(0)) *
                         (name == "malloc" ? 1 : registers.argument(1))};
            for (const seek::StackFrame& frame : m_image.unwind(probe.tracee(), kMostFrames)) {
                if (frame.function != nullptr && frame.function->isAuthors()) {
                    m_pending.callers.push_back(frame.code);
                }
            }
        }
    }

    seek::ProgramImage& m_image;
    experiment::FreeReplay m_replay;
    std::map<seek::Address, std::string> m_entries;
    std::map<seek::Address, Block> m_blocks;
    Block m_pending;
    seek::Address m_return = 0; ///< of its allocation
};

} // namespace

KeptBlocks findKeptBlocks(const experiment::Setup& setup) {
    constexpr std::uint64_t kMostCalls = 1000;
    const std::uint64_t first = setup.search.replays().roots().front().firstSegment;
    const std::uint64_t end = std::max(setup.inquiry.context.end.calls, first);
    const std::uint64_t calls = std::min((end - first) / 4, kMostCalls);
    // A second interval of the same length gives temporary blocks the time to be freed.
    BlockTracker tracker(setup, end - 2 * calls);
    KeptBlocks kept =
        tracker.runTo(end - calls, true) && tracker.runTo(end, false) ? tracker.largest() : KeptBlocks();
    kept.share = calls != 0 ? double(calls) / double(end - first) : 1;
    return kept;
}

} // namespace stopline::inputs
