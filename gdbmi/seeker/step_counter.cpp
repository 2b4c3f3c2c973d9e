#include "gdbmi/seeker/step_counter.h"

#include "gdbmi/image/data_layout.h"
#include "gdbmi/image/process_maps.h"

#include <algorithm>

namespace stopline::seek {

Address stepCounterOf(Probe& probe) {
    const std::vector<image::Mapping> maps = image::mapsOf(probe.tracee().pid());
    const auto library = std::ranges::find_if(maps, [](const image::Mapping& one) {
        return !one.deleted && one.path.find("/libstopline-mpi-") != std::string::npos;
    });
    if (library == maps.end()) {
        return 0;
    }
    const auto variables = image::variablesOf(image::ElfFile(library->path));
    const auto offset = std::ranges::find(variables, "stopline_step_offset", &image::DataLayout::Part::name);
    return offset == variables.end()
               ? 0
               : probe.registers().threadPointer() +
                     probe.memory().word(library->begin + offset->begin, sizeof(Address));
}

} // namespace stopline::seek
