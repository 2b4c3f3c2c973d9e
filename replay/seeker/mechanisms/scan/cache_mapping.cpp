#include "replay/seeker/mechanisms/scan/cache_mapping.h"

#include "gdbmi/base/process/process_maps.h"
#include "gdbmi/base/processor/restoration.h"
#include "replay/seeker/mechanisms/translation/code_cache.h"

#include <cstring>
#include <sys/mman.h>
#include <sys/syscall.h>

namespace stopline::scan {

namespace {

NoTranslation noAddressSpace(int error) {
    return NoTranslation(std::string("cannot reserve the address space for translated code (") +
                         std::strerror(error) + "); it needs ulimit -v unlimited");
}

/// The library describes itself only right after a fork, so this takes a probe of its own.
trace::MemoryControl askLibrary(seek::Inquiry& inquiry, const seek::Replays& replays) {
    if (const std::string missing = translation::missingFeature(); !missing.empty()) {
        throw NoTranslation("runs on a processor without " + missing);
    }
    seek::Inquiry apart{inquiry.control, inquiry.tick, inquiry.context};
    seek::Probe probe(apart, *replays.roots().front().slot);
    const trace::ProbeControl& library = probe.replay().probe;
    if (!probe.memory().write(library.memoryCheck + offsetof(trace::MemoryControl, wanted), "\1") ||
        probe.run({}).kind != seek::Trap::Kind::Library || library.trap != trace::ProbeTrap::Memory) {
        probe.fail();
    }
    trace::MemoryControl control{};
    probe.memory()
        .read(library.memoryCheck, sizeof control)
        .copy(reinterpret_cast<char*>(&control), sizeof control);
    if (control.error != 0) {
        throw noAddressSpace(control.error);
    }
    return control;
}

} // namespace

const trace::MemoryControl& libraryFacts(seek::Inquiry& inquiry, const seek::Replays& replays) {
    static const trace::MemoryControl facts = askLibrary(inquiry, replays); // a seeker serves one program
    return facts;
}

void mapCodeCache(seek::Probe& probe, const trace::MemoryControl& library) {
    const seek::Registers saved = probe.registers();
    const auto map = [&](seek::Address begin, std::uint64_t bytes, std::uint64_t protection) {
        seek::Registers call = saved;
        processor::prepareSystemCall(
            call, library.exemptCalls[1] - processor::kSystemCall.size(), SYS_mmap,
            {begin, bytes, protection, MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE, UINT64_MAX, 0});
        probe.tracee().setRegisters(call);
        seek::Trap::Kind stop = seek::Trap::Kind::OtherThread;
        while (stop == seek::Trap::Kind::OtherThread) {
            stop = probe.run({.oneInstruction = true, .staysInThread = true}).kind;
        }
        if (stop != seek::Trap::Kind::Arrival) {
            probe.fail();
        }
        if (const auto result = processor::systemCallResult(probe.registers());
            seek::Address(result) != begin) {
            throw noAddressSpace(result < 0 ? int(-result) : EEXIST);
        }
    };
    map(machine::kCodeCacheBegin, machine::kCodeCacheBytes, PROT_READ | PROT_EXEC);
    map(translation::kNextTicket, (translation::kMostStreams + 1) * translation::kStreamBytes,
        PROT_READ | PROT_WRITE);
    probe.tracee().setRegisters(saved);
}

// The fork of a snapshot also has the blocks of earlier probes.
seek::Address pastControlOf(seek::Probe& probe) {
    const int pid = probe.tracee().pid();
    for (const process::Mapping& mapping : process::mapsOf(pid)) {
        const seek::Address begin = mapping.begin;
        if (mapping.path.starts_with("/memfd:stopline-probe") &&
            probe.memory().word(begin + offsetof(trace::PastControl, header.pid), sizeof pid) ==
                std::uint64_t(pid)) {
            return begin;
        }
    }
    throw NoTranslation("has a replay whose control block cannot be found");
}

} // namespace stopline::scan
