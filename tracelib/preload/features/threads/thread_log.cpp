#include "tracelib/preload/features/threads/thread_log.h"

#include "tracelib/preload/base/spin_lock.h"
#include "tracelib/preload/logs/data/data_log.h"
#include "tracelib/preload/logs/data/log_reading.h"

#include <algorithm>
#include <bit>

extern "C" {
/// For the seeker: the distance from a thread's pointer to its position in its stream.
__attribute__((used)) std::intptr_t stopline_step_offset; // NOLINT(readability-identifier-naming)
}

namespace stopline::preload {

using trace::InputRecord;
using trace::ThreadRing;

constinit ThreadLog threadLog{};
__thread StepCursor stepCursor __attribute__((tls_model("initial-exec")));

namespace {

/// A reader may still copy the oldest word that the call stream lacks.
constexpr std::uint64_t kMostUnflushedWords = ThreadRing::kWords - 2;

/// A restored replay can have a shorter log than the one in which the block was found.
std::optional<std::uint64_t> wordInBlock(const StepBlock& block, std::uint64_t word) {
    const LogReading reading;
    const std::span<const std::byte> stream = dataLog.replayer.callStream();
    std::uint64_t value = 0;
    const std::uint64_t at = block.position + sizeof(InputRecord) + (word - block.firstWord) * sizeof value;
    if (at + sizeof value > stream.size()) {
        return std::nullopt;
    }
    std::memcpy(&value, stream.data() + at, sizeof value);
    return value;
}

} // namespace

void ThreadLog::open(trace::DataControl& control) {
    m_control = &control;
    stopline_step_offset = toWord(&stepCursor.word) - toWord(__builtin_thread_pointer());
    thread.slot = thread.slot != 0 ? thread.slot : 1;
}

[[gnu::flatten]] void ThreadLog::put(ThreadStep step, std::uint64_t calls) {
    if (std::exchange(stepCursor.calls, calls) != calls) {
        put(std::bit_cast<std::uint64_t>(ThreadStep{ThreadStep::Kind::Calls}));
        put(calls);
    }
    if (step.isTurn() || step.kind == ThreadStep::Kind::Atomic) {
        ThreadRing& ring = m_control->threads[thread.slot - 1];
        std::atomic<std::uint32_t>& turns = step.isTurn() ? ring.turns : ring.atomics;
        turns.store(turns.load(std::memory_order_relaxed) + 1, std::memory_order_relaxed);
    }
    put(std::bit_cast<std::uint64_t>(step));
}

void ThreadLog::put(std::uint64_t word) {
    const unsigned slot = thread.slot - 1U;
    ThreadRing& ring = m_control->threads[slot];
    if (stepCursor.word - m_flushed[slot].load(std::memory_order_acquire) >= kMostUnflushedWords)
        [[unlikely]] {
        flush(slot);
    }
    ring.words[stepCursor.word % ThreadRing::kWords].store(word, std::memory_order_relaxed);
    ring.length.store(++stepCursor.word, std::memory_order_release);
    if (const std::uint64_t bit = std::uint64_t{1} << slot % 64;
        (m_changed[slot / 64].load(std::memory_order_relaxed) & bit) == 0) {
        m_changed[slot / 64] |= bit;
    }
}

void ThreadLog::put(std::span<const std::byte> bytes) {
    for (std::size_t at = 0; at < bytes.size(); at += 8) {
        std::uint64_t word = 0;
        std::memcpy(&word, bytes.data() + at, std::min<std::size_t>(8, bytes.size() - at));
        put(word);
    }
}

// put() has no fence, so it can see a bit that is being cleared while its word is not visible here yet. That
// word is concurrent with this flush, and stays in the ring until the next one looks at the slot again.
void ThreadLog::flush() {
    for (unsigned part = 0; part < std::size(m_changed); ++part) {
        const std::uint64_t changed = m_changed[part].load() != 0 ? m_changed[part].exchange(0) : 0;
        const std::uint64_t before =
            changed != 0 || m_changedBefore[part].load() != 0 ? m_changedBefore[part].exchange(changed) : 0;
        for (std::uint64_t rest = changed | before; rest != 0; rest &= rest - 1) {
            flush(64 * part + static_cast<unsigned>(std::countr_zero(rest)));
        }
    }
}

[[gnu::noinline]] void ThreadLog::flush(unsigned slot) {
    const ThreadRing& ring = m_control->threads[slot];
    const SpinGuard guard(m_flushing);
    for (std::uint64_t from = m_flushed[slot].load(), end = ring.length.load(); from < end;) {
        const std::uint64_t count = std::min(end - from, ThreadRing::kWords - from % ThreadRing::kWords);
        dataLog.logger.threadInput(trace::kStepsKey + slot, toWord(from),
                                   std::as_bytes(std::span(ring.words + from % ThreadRing::kWords, count)));
        m_flushed[slot].store(from += count, std::memory_order_release);
    }
}

/// Passes over the other records without checking them.
bool ThreadLog::findBlock(unsigned slot, StepCursor& cursor) const {
    cursor.block = {};
    while (true) {
        const LogReading reading; // A checkpoint need not wait for the end of a long search.
        const std::span<const std::byte> stream = dataLog.replayer.callStream();
        const std::uint64_t position = cursor.scanned = std::max(cursor.scanned, m_start);
        if (position + sizeof(InputRecord) > stream.size()) {
            return false;
        }
        const auto& record = *reinterpret_cast<const InputRecord*>(stream.data() + position);
        if (record.header.bytes < sizeof record.header || record.header.bytes % 8 != 0) {
            return false;
        }
        cursor.scanned += record.header.bytes;
        if (trace::asThreadInput(record.header) == nullptr || record.key != trace::kStepsKey + slot ||
            dataLog.replayer.inputAt(position) == nullptr) {
            continue;
        }
        const std::span<const std::byte> data = record.data();
        const StepBlock block{.position = position,
                              .firstWord = static_cast<std::uint64_t>(record.result),
                              .words = data.size() / sizeof(std::uint64_t)};
        if (block.has(cursor.word)) {
            const bool isIntact = trace::contentHash(data.data(), data.size()) == record.hash;
            cursor.block = isIntact ? block : StepBlock{};
            return isIntact;
        }
    }
}

std::optional<std::uint64_t> ThreadLog::readOf(unsigned slot, StepCursor& cursor) const {
    if (!cursor.block.has(cursor.word) && (m_control->alone == 0 || cursor.word < lengthOf(slot))) {
        const ThreadRing& ring = m_control->threads[slot];
        if (cursor.word >= ring.length.load()) {
            return std::nullopt;
        }
        const std::uint64_t word = ring.words[cursor.word % ThreadRing::kWords].load();
        if (ring.length.load() - cursor.word < ThreadRing::kWords) { // the live thread may be running
            ++cursor.word;
            return word;
        }
    }
    if (!cursor.block.has(cursor.word) && !findBlock(slot, cursor)) {
        if (slot + 1 == thread.slot && cursor.word == stepCursor.word) {
            stepCursor.scanned = cursor.scanned;
        }
        return std::nullopt;
    }
    const std::optional<std::uint64_t> word = wordInBlock(cursor.block, cursor.word);
    if (word) {
        ++cursor.word;
    }
    return word;
}

std::optional<ThreadStep> ThreadLog::nextOf(unsigned slot, StepCursor& cursor, bool withAtomics) const {
    while (const std::optional<std::uint64_t> word = readOf(slot, cursor)) {
        const auto step = std::bit_cast<ThreadStep>(*word);
        if (step.kind == ThreadStep::Kind::Calls) {
            cursor.calls = readOf(slot, cursor).value_or(cursor.calls);
            continue;
        }
        if (step.kind == ThreadStep::Kind::Atomic && !withAtomics) {
            cursor.word += step.operands();
            continue;
        }
        cursor.stepEnd = cursor.word + step.operands();
        StepCursor last = cursor;
        last.word = cursor.stepEnd - 1;
        return step.operands() == 0 || readOf(slot, last) ? std::optional(step) : std::nullopt;
    }
    return std::nullopt;
}

// An input precedes its step, and the steps of a new thread can precede that of its start.
std::uint64_t ThreadLog::firstUnreadRecord(unsigned slot, StepCursor cursor, std::uint64_t calls) const {
    std::uint64_t first = UINT64_MAX;
    if (StepCursor next = cursor; next.block.has(next.word) || findBlock(slot, next)) {
        first = next.block.position;
    }
    cursor.word = std::max(cursor.word, cursor.stepEnd);
    while (const std::optional<ThreadStep> step = nextOf(slot, cursor, true)) {
        if (step->kind == ThreadStep::Kind::Input || step->kind == ThreadStep::Kind::Spawned) {
            StepCursor position = cursor;
            position.word = cursor.stepEnd - 1;
            first = std::min(first, std::max(readOf(slot, position).value_or(first), m_start));
        }
        if (cursor.calls > calls) {
            break;
        }
        cursor.word = cursor.stepEnd;
    }
    return first;
}

bool ThreadLog::hasOtherThreads() const {
    for (unsigned slot = 0; slot < trace::kThreadSlots; ++slot) {
        if (slot + 1 != thread.slot && lengthOf(slot) != 0) {
            return true;
        }
    }
    return m_control->alone != 0;
}

std::optional<std::uint32_t> ThreadLog::total(std::atomic<std::uint32_t> ThreadRing::*count) const {
    std::uint32_t sum = 0;
    for (const ThreadRing& ring : m_control->threads) {
        sum += (ring.*count).load();
    }
    return m_control->alone == 0 ? std::optional(sum) : std::nullopt;
}

} // namespace stopline::preload
