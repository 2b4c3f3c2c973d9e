// Finds an allocation that has failed shortly before the end of a rank, and measures the rank's memory.
#include "gdbmi/base/process/process_memory.h"
#include "gdbmi/base/process/process_use.h"
#include "replay/seeker/mechanisms/search/code_map.h"
#include "replay/seeker/questions/experiment/inputs/hooked_replay.h"
#include "replay/seeker/questions/experiment/inputs/input_queries.h"

#include <unistd.h>

namespace stopline::inputs {

namespace {

/// An error handler makes a few calls, such as MPI_Comm_rank.
std::vector<seek::Window> finalWindows(const experiment::Setup& setup) {
    constexpr std::uint64_t kMostCalls = 4;
    const std::uint64_t end = setup.inquiry.context.end.calls;
    const std::uint64_t first = setup.search.replays().roots().front().firstSegment;
    std::vector<seek::Window> windows;
    for (std::uint64_t back = 0; back < kMostCalls && first + back <= end; ++back) {
        windows.push_back({seek::Position::on({end - back}), seek::Mark::endOf(end - back)});
    }
    return windows;
}

/// The last large request to one allocator, if it has failed.
FailedAllocation refusedBy(const seek::HistorySearch& search, const seek::Found& last,
                           const std::string& name) {
    constexpr std::uint64_t kLaterAllocations = 200; // of the error message or the exception
    constexpr std::uint64_t kLargeBytes = 1 << 16;
    const bool returnsError = name == "posix_memalign";
    FailedAllocation found;
    seek::Address caller = 0;
    const auto examine = [&](const seek::Hit& hit, seek::Probe& probe) {
        const seek::Registers& registers = probe.registers();
        const bool multiplies = name == "calloc";
        unsigned index = 1;
        if (name == "malloc" || (multiplies && registers.argument(0) > registers.argument(1))) {
            index = 0;
        } else if (returnsError) {
            index = 2;
        }
        const std::uint64_t bytes =
            registers.argument(index) * (multiplies ? registers.argument(1 - index) : 1);
        if (bytes >= kLargeBytes) {
            const seek::ThreadMachine machine = probe.tracee().machine();
            const flow::Location at = flow::argumentBeforeCall(index, machine);
            found = {FailedAllocation::Kind::Refused,
                     seek::authorsSpot(search.image(), search.describe(hit, probe)),
                     hit.position.at,
                     {at, machine.read(at, sizeof bytes)},
                     bytes};
            caller = probe.memory().word(registers.sp());
        }
        return true;
    };
    search.forEach({seek::Position::on(last.moment().back(kLaterAllocations)),
                    last.moment().then({seek::Trigger::Kind::End})},
                   {{{last.hit.trigger.address}}}, examine);
    if (caller == 0) {
        return {};
    }
    const auto after = search.replays().reach(found.moment.then(seek::Trigger::code(caller)));
    const std::uint64_t result = after->tracee().machine().number(flow::resultRegisters().front().at);
    const bool failed = returnsError ? int(result) != 0 : result == 0;
    return failed ? found : FailedAllocation();
}

/// The C++ library tests a length before it calls the allocator.
FailedAllocation tooLongAt(const seek::HistorySearch& search, const seek::Found& thrown) {
    const seek::Function* thrower = thrown.stack.size() > 1 ? thrown.stack[1].function : nullptr;
    if (thrower == nullptr) {
        return {};
    }
    seek::CodeMap code;
    std::set<seek::Address> jumps;
    const process::ProcessMemory memory(search.replays().roots().back().slot->pid.load());
    for (const seek::Function* part : {thrower, search.image().functionAt(thrower->hotPart)}) {
        for (seek::Address at = part != nullptr ? part->begin : 0; part != nullptr && at < part->end;
             at = code.after(memory, *part, at)) {
            if (const flow::Instruction* one = code.at(memory, at);
                one != nullptr && one->branch == flow::Instruction::Branch::Jump && one->fallsThrough) {
                jumps.insert(at);
            }
        }
    }
    const auto test =
        jumps.empty() ? std::nullopt : search.last(thrown.moment(), {{{jumps.begin(), jumps.end()}}});
    return test ? FailedAllocation{FailedAllocation::Kind::TooLong, seek::authorsSpot(search.image(), *test),
                                   test->moment()}
                : FailedAllocation();
}

} // namespace

FailedAllocation findFailedAllocation(const experiment::Setup& setup) {
    const seek::HistorySearch& search = setup.search;
    const auto throwers = entriesOf(search.image(), "/libstdc++",
                                    "@(_ZSt20__throw_length_errorPKc|_ZSt28__throw_bad_array_new_lengthv|__"
                                    "cxa_throw_bad_array_new_length)");
    auto entries = entriesOf(search.image(), "/libstopline-mpi",
                             "@(malloc|calloc|realloc|posix_memalign|aligned_alloc|memalign)");
    entries.insert(throwers.begin(), throwers.end());
    for (const seek::Window& window : finalWindows(setup)) {
        // Most windows call none of them, which one replay shows.
        for (auto left = entries; !left.empty();) {
            seek::Wanted wanted;
            std::ranges::transform(left, std::back_inserter(wanted.observed.code),
                                   [](const auto& one) { return one.first; });
            const auto last = search.lastIn(window, wanted);
            if (!last) {
                break;
            }
            const seek::Address entry = last->hit.trigger.address;
            FailedAllocation found = throwers.contains(entry) ? tooLongAt(search, *last)
                                                              : refusedBy(search, *last, left.at(entry));
            if (found.kind != FailedAllocation::Kind::None) {
                return found;
            }
            left.erase(entry);
        }
    }
    return {};
}

std::vector<Footprint> measureFootprints(const experiment::Setup& setup) {
    constexpr std::uint64_t kIntervals = 4;
    constexpr std::uint64_t kEndOfInit = 2;
    seek::Replays& replays = setup.search.replays();
    std::uint64_t first = replays.roots().front().firstSegment;
    for (const seek::Root& root : replays.roots()) {
        first = root.info.event <= kEndOfInit ? root.firstSegment : first;
    }
    const std::uint64_t span = std::max(setup.inquiry.context.end.calls, first) - first;
    std::vector<Footprint> footprints;
    std::uint64_t firstData = 0;
    for (std::uint64_t i = 0; i <= kIntervals; ++i) {
        const auto probe = replays.reach({first + span * i / kIntervals});
        const process::MemorySizes sizes = process::MemorySizes::of(probe->tracee().pid());
        firstData = i == 0 ? sizes.data : firstData;
        if (footprints.empty() || footprints.back().event != probe->event()) {
            footprints.push_back({probe->event(), sizes.data - std::min(sizes.data, firstData),
                                  sizes.resident - sizes.shared});
        }
    }
    return footprints;
}

} // namespace stopline::inputs
