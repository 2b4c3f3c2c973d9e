// Describes the pause of a checked replay, and finds it again.
#pragma once

#include "replay/seeker/mechanisms/search/history_search.h"
#include "replay/seeker/questions/memory/checked_replay.h"
#include "replay/seeker/questions/process_state/memory_names.h"

namespace stopline::memory {

using Publish = std::function<void(Problem)>;

/// The instruction of the program's author that has led to the pause: the access itself, or a call.
[[nodiscard]] Address authorsInstruction(CheckedReplay& replay, const seek::Stack& stack);
/// The encoded Sighting of the pause; empty outside the program.
[[nodiscard]] std::string sightingOf(CheckedReplay& replay, const seek::Stack& stack,
                                     std::vector<races::Watch> watches = {});
/// Sets the access, its event and its sighting.
void describeAccess(CheckedReplay& replay, const seek::Stack& stack, Problem& problem);
/// Names the memory by the variables of any stopped thread.
[[nodiscard]] verify::MemoryName nameFromThread(CheckedReplay& replay, const seek::Registers& thread,
                                                Address address, const std::optional<HeapBlock>& block);
/// Sets the block, the offset and the names. Without a block, `address` lies on the stack.
void describeMemory(CheckedReplay& replay, Address address, const std::optional<HeapBlock>& block,
                    Problem& problem);

/// What a replay needs to come to the same pause.
struct Sighting {
    std::uint64_t firstSegment = 0;
    translation::Checks checks = translation::Checks::None;
    Selection selection;
    std::vector<Carried> received;
    std::uint64_t calls = 0;
    Address pc = 0;
    Address instruction = 0; ///< as by authorsInstruction()
    std::vector<races::Watch> watches = {};
    bounds::Verdict::Kind verdict = {}; ///< about an array
    auto fields() {
        return std::tie(firstSegment, checks, selection, received, calls, pc, instruction, watches, verdict);
    }
};
/// Counts the visits of the instruction, which names the moment in ordinary replays too.
[[nodiscard]] seek::Mark findMoment(Stretch& stretch, const Sighting& sighting, seek::Replays& replays);

} // namespace stopline::memory
