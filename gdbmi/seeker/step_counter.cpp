#include "gdbmi/seeker/step_counter.h"

#include "gdbmi/image/data_layout.h"
#include "gdbmi/image/process_maps.h"

#include <algorithm>

namespace stopline::seek {

std::vector<Address> stepCountersOf(Probe& probe, const ProcessMemory& memory, Address thread) {
    const std::vector<image::Mapping> maps = image::mapsOf(probe.tracee().pid());
    const auto library = std::ranges::find_if(maps, [](const image::Mapping& one) {
        return !one.deleted && one.path.find("/libstopline-mpi-") != std::string::npos;
    });
    if (library == maps.end()) {
        return {};
    }
    const auto variables = image::variablesOf(image::ElfFile(library->path));
    const auto inOwnStorage = [&](std::string_view name) -> Address {
        const auto found = std::ranges::find(variables, name, &image::DataLayout::Part::name);
        const Address offset = found != variables.end() ? memory.word(library->begin + found->begin) : 0;
        return offset != 0 ? thread + offset : 0;
    };
    std::vector<Address> counters;
    if (const Address phase = inOwnStorage("stopline_phase_offset")) {
        using trace::ThreadPhase;
        const Address ofTeam = memory.word(phase + offsetof(ThreadPhase, regionsOfTeam));
        counters = {phase + offsetof(ThreadPhase, birth), phase + offsetof(ThreadPhase, barriers),
                    ofTeam != 0 ? ofTeam : phase + offsetof(ThreadPhase, regions)};
    }
    if (const Address steps = inOwnStorage("stopline_step_offset")) {
        counters.push_back(steps);
    }
    return counters;
}

} // namespace stopline::seek
