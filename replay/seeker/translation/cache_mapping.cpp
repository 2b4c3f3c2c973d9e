#include "replay/seeker/translation/cache_mapping.h"

#include <cstring>
#include <utility>

namespace stopline::translation {

namespace {

trace::MemoryControl mapCodeCache(seek::Probe& probe) {
    trace::ProbeControl& library = probe.replay().probe;
    const auto setWish = [&](std::uint32_t wanted) {
        if (!probe.memory().write(library.memoryCheck + offsetof(trace::MemoryControl, wanted),
                                  {reinterpret_cast<const char*>(&wanted), sizeof wanted})) {
            probe.fail();
        }
    };
    setWish(1);
    if (probe.run({}).kind != seek::Trap::Kind::Library ||
        std::exchange(library.trap, trace::ProbeTrap::None) != trace::ProbeTrap::Memory) {
        probe.fail();
    }
    trace::MemoryControl control{};
    probe.memory()
        .read(library.memoryCheck, sizeof control)
        .copy(reinterpret_cast<char*>(&control), sizeof control);
    if (control.error != 0) {
        throw seek::SearchError(std::string("cannot reserve the address space for translated code (") +
                                std::strerror(control.error) + "); it needs ulimit -v unlimited");
    }
    setWish(0); // so that the library leaves its allocator alone
    return control;
}

} // namespace

ProbeWithCache reachWithCodeCache(seek::Replays& replays, std::uint64_t segment) {
    trace::MemoryControl control{};
    auto probe =
        replays.reachPrepared(segment, [&control](seek::Probe& fresh) { control = mapCodeCache(fresh); });
    probe->replay().probe.trap = trace::ProbeTrap::None;
    return {std::move(probe), control};
}

} // namespace stopline::translation
