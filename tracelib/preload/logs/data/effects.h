// State that logging and replay keep alike, so that a fork of a logging process can replay.
#pragma once

#include "tracelib/format/logs/values.h"
#include "tracelib/preload/base/pool.h"
#include "tracelib/preload/rank/mpi/call.h"

#include <optional>

namespace stopline::preload {

using trace::Effect;
using trace::EffectKind;

/// A growing sequence of effects. It can be moved with memcpy.
class EffectList {
  public:
    struct Iterator {
        const std::byte* at;

        const Effect& operator*() const { return *reinterpret_cast<const Effect*>(at); }
        [[gnu::always_inline]] void operator++() { at += trace::effectBytes(**this); }
        friend bool operator==(Iterator, Iterator) = default;
    };
    [[nodiscard]] Iterator begin() { return {bytes().data()}; }
    [[nodiscard]] Iterator end() { return {bytes().data() + m_size}; }

    void clear() { m_size = 0; }
    /// `size` is an earlier size of bytes().
    void truncate(std::size_t size) { m_size = size; }
    /// Returns the offset of m_size in the object, which starts with its pool.
    static std::size_t sizeOffset() { return offsetof(EffectList, m_size); }
    /// Returns true once an allocation has failed.
    [[nodiscard]] bool failed() const { return m_failed; }
    [[nodiscard]] std::span<std::byte> bytes() {
        return {reinterpret_cast<std::byte*>(m_words.data()), m_size};
    }

    [[gnu::always_inline]] void add(EffectKind kind, std::uint32_t base = 0, std::int64_t offset = 0,
                                    std::uint64_t value = 0, std::uint32_t runs = 0) {
        const Effect effect{kind, base & 0xffffffU, runs, offset, value};
        append(&effect, sizeof effect);
    }
    /// It is inlined, so that most copies have a constant size.
    [[gnu::always_inline]] void append(const void* data, std::size_t size) {
        const std::size_t padded = trace::paddedTo8(size);
        if (std::byte* const room = size != 0 ? extend(padded) : nullptr) {
            std::memset(room + padded - 8, 0, 8);
            std::memcpy(room, data, size);
        }
    }
    /// Returns the room for so many further bytes, a multiple of 8. Returns null without memory.
    [[gnu::always_inline]] std::byte* extend(std::size_t size) {
        const std::size_t begin = m_size;
        if (!m_words.reserve((begin + size) / 8)) [[unlikely]] {
            m_failed = true;
            return nullptr;
        }
        std::byte* const room = reinterpret_cast<std::byte*>(m_words.data()) + begin;
        m_size = begin + size;
        return room;
    }

  private:
    Pool<std::uint64_t, 8> m_words;
    std::size_t m_size = 0;
    bool m_failed = false;
};

/// The last effects of recent calls that made no event. A call that repeats them needs no record. LogState
/// owns it.
class RepeatedCalls {
  public:
    struct Entry {
        std::uint64_t key;
        std::uint64_t size;
        std::byte effects[112];
    };

    /// Returns true for readings of the precise clocks. A replay can thus tell them from repeated local
    /// calls.
    static bool alwaysHasRecord(std::uint32_t function) {
        constexpr auto kFirst = static_cast<std::uint32_t>(trace::ValueKind::Clock);
        return function >= kFirst && function <= kFirst + CLOCK_MONOTONIC_RAW;
    }

    [[nodiscard]] const Entry* find(std::uint64_t key) const {
        const Entry& entry = m_entries[key % kEntries];
        return entry.key == key ? &entry : nullptr;
    }
    void store(std::uint64_t key, std::span<const std::byte> effects) {
        Entry& entry = m_entries[key % kEntries];
        if (effects.size() <= sizeof entry.effects) {
            entry.key = key;
            entry.size = effects.size();
            std::memcpy(entry.effects, effects.data(), effects.size());
        }
    }

  private:
    static constexpr std::size_t kEntries = 256;
    Entry m_entries[kEntries] = {};
};

/// The position in the log, and the pointers and effects that later records refer to. It is part of
/// `dataLog`, where the logger and the replayer share it.
class LogState {
  public:
    trace::LogPosition position;
    std::uint64_t event = 0;
    bool pollOpen = false;
    RepeatedCalls repeated;
    unsigned caller = 0; ///< This is the slot of the thread that makes the calls.

    void setCaller(unsigned slot) {
        caller = slot;
        m_shared.store(true, std::memory_order_relaxed);
    }
    /// Returns true once another thread than the main one has made a call.
    [[nodiscard]] bool isShared() const { return m_shared.load(std::memory_order_relaxed); }

    [[nodiscard, gnu::always_inline]] Word base(CallView call, std::uint64_t number) {
        if (number < trace::kArgumentBases) {
            return call.words[number];
        }
        return number < m_bases.capacity() ? m_bases[number] : 0;
    }
    [[nodiscard]] const Word* bases() { return m_bases.data(); }
    [[nodiscard]] const void* basePool() const { return &m_bases; }
    /// Returns false without memory.
    bool remember(std::uint64_t number, Word pointer);
    /// Returns the bytes of an effect with a payload as one block, which is valid until the next call.
    /// Returns null without memory.
    const std::byte* packed(const Effect& effect, Word start);

  private:
    std::atomic<bool> m_shared{false};
    Pool<Word, 512> m_bases;
    Pool<std::byte, 64> m_packed;
};

/// Returns the key of the call, if the record is the first part of a suspended one.
[[nodiscard]] std::optional<std::uint64_t> suspendedKeyOf(const trace::CallRecord& record);

/// Open MPI's predefined handles are addresses in its library or in the program. The encoding does not
/// depend on where these are loaded.
std::uint64_t encodeHandle(Word handle);
[[nodiscard]] std::uint64_t encodeHandleInProgram(std::uint64_t offset);
Word decodeHandle(std::uint64_t encoded);
[[nodiscard]] bool isPredefinedHandle(std::uint64_t encoded);
[[nodiscard]] bool isPredefinedType(Word type);

} // namespace stopline::preload
