#pragma once

#include "gdbmi/base/process/process_memory.h"
#include "replay/protocol/mark.h"
#include "replay/seeker/questions/process_state/paired_walk.h"
#include "replay/seeker/questions/process_state/unstable_memory.h"

namespace stopline::verify {

/// The bytes in which a replay differs from the live process. The Verifier owns it, and the live view must
/// outlive it.
class MemoryDifferences {
  public:
    struct Entry {
        std::size_t object = 0;
        std::vector<std::uint8_t> masks;                ///< for each word, a bit for each differing byte
        std::uint64_t words = 0;                        ///< The number of words that differ.
        std::map<std::uint64_t, std::uint64_t> samples; ///< the replay's first such words, by number
    };

    MemoryDifferences(ProcessView& live, ProcessView& replayed, std::vector<Root> roots,
                      UnstableMemory& unstable, std::function<void()> tick);

    /// A value for unset bytes that the differing ones have least often.
    [[nodiscard]] std::uint8_t rarestByte() const;
    /// Forgets the bytes that are unset in another replay, which has filled such memory with `fill`.
    void excuseUnset(ProcessView& filled, const std::vector<Root>& roots, std::uint8_t fill);
    /// Forgets the bytes that have their live values at a later moment of the replay.
    void excuseEqual(const process::ProcessMemory& later);

    /// Returns the number of words that differ.
    [[nodiscard]] std::uint64_t words() const;
    /// The address in the replay and the live bytes, of a differing half of one of those words.
    [[nodiscard]] seek::Cell liveCell(std::uint64_t number) const;
    /// All differing words hold small whole numbers on both sides, or else an address on one.
    [[nodiscard]] bool areCounters(bool orAddresses) const;
    /// Each differing word has an address or the upper half of one, on either side.
    [[nodiscard]] bool areRemainsOfAddresses() const;
    /// The entries are in the order of the walk.
    [[nodiscard]] std::vector<const Entry*> entries() const;
    [[nodiscard]] const std::deque<Object>& objects() const { return m_objects; }
    [[nodiscard]] const std::vector<Root>& roots() const { return m_roots; }
    [[nodiscard]] std::uint64_t comparedBytes() const { return m_comparedBytes; }

  private:
    /// False also if more words differ than have been kept.
    [[nodiscard]] bool
    allWords(const std::function<bool(std::uint64_t live, std::uint64_t replayed)>& holds) const;

    ProcessView& m_live;
    std::vector<Root> m_roots;
    std::function<void()> m_tick;
    std::deque<Object> m_objects;
    /// By the live address and size of the object. Of a block with several counterparts, the closest counts.
    std::map<std::pair<Address, std::uint64_t>, Entry> m_entries;
    std::array<std::uint64_t, 256> m_byteCounts{};
    std::uint64_t m_comparedBytes = 0;
};

} // namespace stopline::verify
