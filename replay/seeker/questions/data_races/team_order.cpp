#include "replay/seeker/questions/data_races/team_order.h"

namespace stopline::races {

void enterTeamCall(const Thread& thread, KnownFunction function) {
    using enum Meaning;
    const Task& task = thread.task();
    Strand& strand = thread.strand();
    const Meaning meaning = function.meaning;
    if (!task.team) {
        return;
    }
    if (meaning == Barrier || meaning == CopyStart || meaning == Reduce || meaning == EndReduce) {
        Strands::release(strand, task.team->barriers[task.barriers % 2]);
    }
    if (meaning == EndReduce) {
        Strands::release(strand, task.team->reduction);
    } else if (meaning == EndOrdered) {
        Strands::release(strand, task.team->ordered);
    } else if (meaning == Barrier || meaning == CopyStart || meaning == EndShares) {
        strand.share = 0;
    }
}

void leaveTeamCall(Strands& strands, const Thread& thread, KnownFunction function, std::uint64_t result) {
    using enum Meaning;
    constexpr std::uint32_t kIsCombined = 0; // results of __kmpc_reduce
    constexpr std::uint32_t kCombinesUnderLock = 1;
    Task& task = thread.task();
    Strand& strand = thread.strand();
    const Meaning meaning = function.meaning;
    if (!task.team) {
        return;
    }
    const bool endsReduction =
        meaning == EndReduce || (meaning == Reduce && std::uint32_t(result) == kIsCombined);
    if (meaning == Barrier || (meaning == CopyStart && result != 0) || (endsReduction && function.a != 0)) {
        strands.acquire(strand, task.team->barriers[task.barriers++ % 2]);
        task.dependences = {};
    } else if (meaning == Reduce && std::uint32_t(result) == kCombinesUnderLock) {
        strands.acquire(strand, task.team->reduction);
    } else if (meaning == BeginOrdered) {
        strands.acquire(strand, task.team->ordered);
    } else if (meaning == NextShare || meaning == NextSection) {
        strand.sharesSections = meaning == NextSection;
        strands.tick(strand);
        strand.share = result << (64 - 8 * function.a) != 0 ? strand.now : 0;
    }
}

} // namespace stopline::races
