#include "replay/seeker/translation/cache_mapping.h"

#include <cstring>
#include <utility>

namespace stopline::translation {

trace::MemoryControl mapCodeCache(seek::Probe& probe, std::uint64_t firstSegment) {
    trace::ProbeControl& library = probe.replay().probe;
    const auto runToTrap = [&](std::uint32_t wanted, trace::ProbeTrap trap) {
        if (!probe.memory().write(library.memoryCheck + offsetof(trace::MemoryControl, wanted),
                                  {reinterpret_cast<const char*>(&wanted), sizeof wanted}) ||
            probe.run({}).kind != seek::Trap::Kind::Library ||
            std::exchange(library.trap, trace::ProbeTrap::None) != trap) {
            probe.fail();
        }
    };
    runToTrap(1, trace::ProbeTrap::Memory);
    trace::MemoryControl control{};
    probe.memory()
        .read(library.memoryCheck, sizeof control)
        .copy(reinterpret_cast<char*>(&control), sizeof control);
    if (control.error != 0) {
        throw seek::SearchError(std::string("cannot reserve the address space for translated code (") +
                                std::strerror(control.error) + "); it needs ulimit -v unlimited");
    }
    library.afterCalls = firstSegment;
    runToTrap(0, trace::ProbeTrap::AfterCall); // without the wish, the library leaves its allocator alone
    return control;
}

} // namespace stopline::translation
