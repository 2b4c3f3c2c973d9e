#include "tracelib/preload/logs/data/probe.h"

#include "tracelib/preload/base/allocator_watch.h"
#include "tracelib/preload/logs/data/data_log.h"
#include "tracelib/preload/logs/data/datatypes.h"
#include "tracelib/preload/logs/data/segment_gate.h"
#include "tracelib/preload/rank/mpi/mpi_state.h"

#include <cstdio>
#include <cstring>

namespace stopline::preload {

using trace::Movement;

namespace {

Movement movementOf(const LoggedCall& call) {
    const bool nativePacking = call.has(Role::Position) && call.has(Role::Comm);
    switch (call.spec->action) {
    case Action::Message:
        return Movement::Message;
    case Action::Bcast:
        return Movement::Broadcast;
    case Action::Gather:
    case Action::Allgather:
        return Movement::Gather;
    case Action::Scatter:
        return Movement::Scatter;
    case Action::Alltoall:
        return Movement::Alltoall;
    case Action::Reduce:
    case Action::Allreduce:
    case Action::Exscan:
        return Movement::Reduce;
    case Action::ReduceScatter:
        return Movement::ReduceScatter;
    case Action::NeighborGather:
        return Movement::NeighborGather;
    case Action::NeighborAlltoall:
        return Movement::NeighborAlltoall;
    case Action::Pack:
        return nativePacking ? Movement::Pack : Movement::None;
    case Action::Fill:
        return nativePacking ? Movement::Unpack : Movement::None;
    default:
        return Movement::None;
    }
}

} // namespace

void trapProbe(trace::ProbeControl& control, trace::ProbeTrap why) {
    const bool beginsSegment = why == trace::ProbeTrap::AfterCall;
    if (beginsSegment) {
        segmentGate.settle(); // a checkpoint may lie inside this call
    }
    control.trap = why;
    machine::trap();
    if (beginsSegment) {
        segmentGate.open();
    }
}

void makeStdoutLineBuffered() {
    constexpr int kLineBuffered = 0x200; // glibc's _IO_LINE_BUF
    if ((stdout->_flags & kLineBuffered) == 0) {
        stdout->_flags |= kLineBuffered;
        fflush_unlocked(stdout);
        stdout->_IO_write_end = stdout->_IO_write_ptr;
    }
}

void startProbe(trace::ReplayControl& replay) {
    trace::ProbeControl& control = replay.probe;
    const long verifier = replay.verify.order.verifier;
    if (verifier == 0) {
        makeStdoutLineBuffered(); // each line is to reach the kernel from the statement that prints it
        watchAllocator();
    }
    // In glibc, memcpy is memmove. mempcpy has an entry of its own into that code, and stdio uses it.
    control.copyFunctions[0] = reinterpret_cast<std::uint64_t>(&::mempcpy);
    control.copyFunctions[1] = reinterpret_cast<std::uint64_t>(&std::memmove);
    kernel(SYS_setpgid, 0, 0); // the seeker waits for the threads of one probe by their group
    control.waiting.store(1);
    while (control.attached.load() == 0) {
        futexWait(control.attached, 0, 1'000'000'000);
        if (verifier != 0 && kernel(SYS_kill, verifier, 0) == -ESRCH) {
            kernel(SYS_exit_group, 0); // it has been cancelled
        }
    }
    trapProbe(control, trace::ProbeTrap::Ready);
}

trace::CallFacts describeForProbe(const LoggedCall& call, LogState& state, bool mpiIsReady) {
    trace::CallFacts facts{};
    std::strncpy(facts.name, call.spec->name, sizeof facts.name - 1);
    std::memcpy(facts.words, call.words, sizeof facts.words);
    facts.movement = movementOf(call);
    facts.bases = reinterpret_cast<std::uint64_t>(state.bases());
    if (const RepeatedCalls::Entry* entry = state.repeated.find(call.key())) {
        facts.repeated = reinterpret_cast<std::uint64_t>(entry->effects);
        facts.repeatedBytes = entry->size;
    }
    if (facts.movement == Movement::None) {
        return facts;
    }
    facts.inPlace = isInPlace(call.get<const void*>(Role::SendBuffer)) ||
                    (facts.movement == Movement::Message &&
                     call.argument(Role::SendBuffer) == call.argument(Role::RecvBuffer));
    facts.position =
        call.get(Role::Position) != 0 ? static_cast<std::uint64_t>(call.element(Role::Position, 0)) : 0;
    const auto describe = [&](Role buffer, Role count, Role counts, Role type) {
        trace::CallFacts::Buffer found{call.argument(buffer), call.get<std::uint64_t>(counts), 0, {}};
        if (call.has(counts)) {
            facts.countBytes = (call.spec->wide >> call.argument(counts) & 1) != 0 ? 8 : 4;
        }
        const auto handle = call.get<MPI_Datatype>(type);
        // A derived type that was made after the checkpoint has no object in this process.
        const bool askable = mpiIsReady && call.has(buffer) && isPredefinedType(toWord(handle)) &&
                             handle != mpi.predefined.datatypeNull;
        // A thread that was inside MPICH at the checkpoint has left it without releasing its lock.
        const bool mayBeLocked = kMpiFamily != trace::MpiFamily::OpenMpi && state.isShared();
        const TypeLayout* layout = nullptr;
        if (askable) {
            layout = mayBeLocked ? dataLog.layouts.known(handle) : dataLog.layouts.of(handle);
        }
        if (layout != nullptr) {
            found.bytes =
                layout->runs.empty() ? static_cast<std::uint64_t>(call.get(count) * layout->size) : 0;
            found.signature = layout->signature;
        }
        return found;
    };
    facts.send = describe(Role::SendBuffer, Role::SendCount, Role::SendCounts, Role::SendType);
    facts.receive = describe(Role::RecvBuffer, Role::RecvCount, Role::RecvCounts, Role::RecvType);
    return facts;
}

} // namespace stopline::preload
