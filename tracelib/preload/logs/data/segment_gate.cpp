#include "tracelib/preload/logs/data/segment_gate.h"

#include "tracelib/preload/base/keep_errno.h"
#include "tracelib/preload/base/kernel.h"
#include "tracelib/preload/base/thread_state.h"

namespace stopline::preload {

constinit SegmentGate segmentGate{};

namespace {

__thread bool runsTasks __attribute__((tls_model("initial-exec")));

} // namespace

// The live rank notes its waits too, because a probe inherits them.
SegmentGate::Rest::Rest(const std::atomic<std::uint32_t>& word, std::uint32_t value) {
    if (runsTasks) {
        ++segmentGate.m_rests;
        segmentGate.m_waits[thread.slot].value = value;
        segmentGate.m_waits[thread.slot].word = &word;
    }
}

SegmentGate::Rest::~Rest() {
    segmentGate.m_waits[thread.slot].word.store(nullptr, std::memory_order_release);
}

void SegmentGate::beginTurn(std::uint64_t calls) {
    m_closer.store(thread.slot, std::memory_order_relaxed);
    m_closed.store(calls + 1, std::memory_order_release);
}

void SegmentGate::endTurn(std::uint64_t calls) {
    if (!isInProbe() || calls != m_closed || calls != m_probe->afterCalls) {
        open();
    }
}

void SegmentGate::open() {
    if (m_closer != thread.slot) {
        return;
    }
    m_closer.store(0, std::memory_order_relaxed);
    m_closed.store(0, std::memory_order_release);
    if (isInProbe()) {
        ++m_openings;
        futexWake(m_openings);
    }
}

bool SegmentGate::isClosed(std::uint64_t calls) const {
    return isInProbe() && calls != 0 && calls == m_closed && m_closer != thread.slot;
}

void SegmentGate::pass(std::uint64_t calls) {
    constexpr std::int64_t kRoundNs = 20'000'000; // a fork of the probe gets no wake-up
    const KeepErrno keep;
    for (std::uint32_t seen = m_openings; isClosed(calls); seen = m_openings) {
        const Rest rest(m_openings, seen);
        futexWait(m_openings, seen, kRoundNs);
    }
}

void SegmentGate::joinTeam() {
    runsTasks = true;
}

bool SegmentGate::isSettled() const {
    if (!isInProbe() || m_taskThreads <= 0 || m_neverSettles) {
        return true;
    }
    const std::uint32_t rests = m_rests;
    int resting = runsTasks ? 1 : 0;
    for (const Wait& wait : m_waits) {
        const std::atomic<std::uint32_t>* word = wait.word;
        resting += word != nullptr && word->load() == wait.value ? 1 : 0;
    }
    return resting >= m_taskThreads && rests == m_rests;
}

/// A thread that spins for this one never rests.
void SegmentGate::settle() {
    constexpr int kMostRounds = 10'000;
    constexpr timespec kRound{0, 250'000};
    for (int round = 0; !isSettled(); ++round) {
        m_neverSettles = round == kMostRounds;
        kernel(SYS_nanosleep, &kRound, 0);
    }
}

} // namespace stopline::preload
