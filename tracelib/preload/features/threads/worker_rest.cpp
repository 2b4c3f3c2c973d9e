#include "tracelib/preload/features/threads/worker_rest.h"

#include "tracelib/preload/base/dynamic_module.h"
#include "tracelib/preload/features/threads/ordered_code.h"
#include "tracelib/preload/logs/data/segment_gate.h"

#include <algorithm>
#include <csignal>

extern "C" {
__attribute__((used)) std::intptr_t stopline_phase_offset; // NOLINT(readability-identifier-naming)
}

namespace stopline::preload {

constinit WorkerRest workerRest{};
__thread trace::ThreadPhase threadPhase __attribute__((tls_model("initial-exec")));

namespace {

/// A checkpoint can turn a probe into another past process at any time.
trace::RestControl* restControl() {
    return segmentGate.isInProbe() ? &reinterpret_cast<trace::PastControl*>(rank.header)->rest : nullptr;
}

bool isLastCallUnderGdb() {
    const auto& past = *reinterpret_cast<const trace::PastControl*>(rank.header);
    return past.rest.lastCallWaitsMs != 0 && past.replay.probe.beforeCall == past.replay.calls + 1;
}

} // namespace

trace::ThreadPhase WorkerRest::noteThread(const void* caller) {
    stopline_phase_offset = toWord(&threadPhase) - toWord(__builtin_thread_pointer());
    if (kindOfCode(caller) == CodeKind::Interpreter) {
        return {}; // its threads take turns by time
    }
    const LoadedModule module = moduleAt(toWord(caller));
    const DynamicModule dynamic = module.path != nullptr ? DynamicModule(module) : DynamicModule();
    const Symbol* symbol = module.path != nullptr ? dynamic.find({"omp_in_parallel"}) : nullptr;
    const auto inParallel = symbol != nullptr ? fromWord<InParallel>(dynamic.addressOf(*symbol)) : nullptr;
    if (InParallel before = nullptr;
        inParallel == nullptr ||
        (!m_inParallel.compare_exchange_strong(before, inParallel) && before != inParallel)) {
        m_hasOtherThreads = true;
    }
    return {static_cast<std::uint32_t>(stepCursor.word), 0, 0,
            inParallel != nullptr ? &threadPhase.regions : nullptr};
}

bool WorkerRest::othersMayWork() const {
    const InParallel inParallel = m_inParallel;
    return m_hasOtherThreads || (inParallel != nullptr && (thread.slot != 1 || inParallel() != 0));
}

void WorkerRest::noteCall(std::uint64_t calls) {
    if (trace::RestControl* control = restControl()) {
        m_lastCallAlone = othersMayWork() ? m_lastCallAlone : calls;
        control->callsBesideThreads.store(calls - m_lastCallAlone, std::memory_order_relaxed);
    }
}

void WorkerRest::beginSleep(std::uint64_t calls) {
    if (trace::RestControl* control = restControl()) {
        control->wakesBefore[thread.slot - 1] = calls + 1;
    }
}

void WorkerRest::endSleep() {
    if (trace::RestControl* control = restControl()) {
        control->wakesBefore[thread.slot - 1] = 0;
    }
}

bool WorkerRest::isAwaited() const {
    const trace::RestControl* control = restControl();
    return control != nullptr && (control->wanted != 0 || isLastCallUnderGdb()) && othersMayWork();
}

void WorkerRest::await() {
    constexpr long kShortestPauseNs = 100'000;
    constexpr long kLongestPauseNs = 2'000'000;
    // These come first, so that no other process than the probe can get the signal.
    const long process = kernel(SYS_getpid);
    const auto own = static_cast<std::int32_t>(kernel(SYS_gettid));
    m_holdsCall = true;
    for (timespec pause{0, kShortestPauseNs}; isAwaited();
         pause.tv_nsec = std::min(pause.tv_nsec + pause.tv_nsec / 16, kLongestPauseNs)) {
        trace::RestControl* control = restControl();
        if (control != nullptr && control->wanted == 0) {
            const timespec wait{static_cast<time_t>(control->lastCallWaitsMs / 1000), 0};
            kernel(SYS_nanosleep, &wait, 0);
            break;
        }
        if (control != nullptr) {
            control->asker = own;
            kernel(SYS_tgkill, process, own, SIGSTOP);
            control = restControl();
        }
        if (control == nullptr || control->asker == 0) {
            break;
        }
        kernel(SYS_nanosleep, &pause, 0);
    }
    if (trace::RestControl* control = restControl()) {
        control->asker = 0;
    }
    m_holdsCall = false;
}

} // namespace stopline::preload
