#include "replay/seeker/questions/process_state/memory_differences.h"

#include "gdbmi/base/process/process_maps.h"

#include <algorithm>
#include <set>
#include <span>
#include <stdexcept>

namespace stopline::verify {

namespace {

constexpr std::uint64_t kHalf = 4; // the halves of a word can belong to different threads

std::uint8_t byteOf(std::uint64_t word, unsigned number) {
    return std::uint8_t(word >> 8 * number);
}

/// Small variables can share a word, so the size tells roots apart.
std::pair<Address, std::uint64_t> keyOfObject(const Object& object) {
    return {object.live, object.parent == Object::kNone ? object.size : 0};
}

} // namespace

MemoryDifferences::MemoryDifferences(ProcessView& live, ProcessView& replayed, std::vector<Root> roots,
                                     UnstableMemory& unstable, std::function<void()> tick)
    : m_live(live), m_roots(std::move(roots)), m_tick(std::move(tick)) {
    constexpr std::size_t kMostSamples = 4096;
    Entry current;
    RangeSet locks = usedLocksOf(replayed);
    const auto differs = [&](const Object& object, std::uint64_t offset, std::uint64_t one,
                             std::uint64_t other) {
        unsigned mask = 0;
        for (unsigned i = 0; i < 8; ++i) {
            if (byteOf(one, i) != byteOf(other, i) && !unstable.holds(object.live + offset + i) &&
                !locks.holds(object.replayed + offset + i)) {
                mask |= 1U << i;
                ++m_byteCounts[byteOf(other, i)];
            }
        }
        if (mask != 0) {
            current.masks.resize((object.size + 7) / 8);
            current.masks[offset / 8] = std::uint8_t(mask);
            if (++current.words <= kMostSamples) {
                current.samples[offset / 8] = other;
            }
        }
    };
    const auto completed = [&](std::size_t number, const Object& object) {
        current.object = number;
        const auto key = keyOfObject(object);
        if (const auto before = m_entries.find(key); current.words == 0 && object.parent != Object::kNone) {
            m_entries.erase(key);
        } else if (current.words != 0 &&
                   (before == m_entries.end() || current.words < before->second.words)) {
            m_entries[key] = std::move(current);
        }
        current = {};
    };
    PairedWalk walk(live, replayed, m_roots, {differs, completed, m_tick});
    m_objects = walk.run();
    m_comparedBytes = walk.comparedBytes();
}

std::uint8_t MemoryDifferences::rarestByte() const {
    constexpr std::ptrdiff_t kFirst = 0xa1; // as numbers of any type, these are unusual but finite
    constexpr std::ptrdiff_t kEnd = 0xbf;
    return std::uint8_t(std::min_element(m_byteCounts.begin() + kFirst, m_byteCounts.begin() + kEnd) -
                        m_byteCounts.begin());
}

void MemoryDifferences::excuseUnset(ProcessView& filled, const std::vector<Root>& roots, std::uint8_t fill) {
    std::set<std::pair<Address, std::uint64_t>> reached;
    const auto differs = [&](const Object& object, std::uint64_t offset, std::uint64_t, std::uint64_t value) {
        const auto found = m_entries.find(keyOfObject(object));
        if (found == m_entries.end() || offset / 8 >= found->second.masks.size()) {
            return;
        }
        std::uint8_t& mask = found->second.masks[offset / 8];
        const bool differed = mask != 0;
        for (unsigned i = 0; i < 8; ++i) {
            mask &= std::uint8_t(byteOf(value, i) == fill ? ~(1U << i) : ~0U);
        }
        found->second.words -= differed && mask == 0 ? 1 : 0;
    };
    const auto completed = [&](std::size_t, const Object& object) {
        if (m_entries.contains(keyOfObject(object))) {
            reached.insert(keyOfObject(object));
        }
    };
    PairedWalk walk(m_live, filled, roots, {differs, completed, m_tick});
    std::unordered_map<Address, Address> counterparts;
    for (const Object& object : walk.run()) {
        counterparts.emplace(object.live, object.replayed);
    }
    // A block does not count if only an unset pointer has led to it.
    const auto hangsOnUnset = [&](std::size_t number) {
        for (; m_objects[number].parent != Object::kNone; number = m_objects[number].parent) {
            const Object& parent = m_objects[m_objects[number].parent];
            if (const auto found = counterparts.find(parent.live); found != counterparts.end()) {
                return filled.space.read(found->second + m_objects[number].slot - parent.live, 8) ==
                       std::string(8, char(fill));
            }
        }
        return false;
    };
    std::erase_if(m_entries, [&](const auto& one) {
        return one.second.words == 0 || (!reached.contains(one.first) && hangsOnUnset(one.second.object));
    });
}

void MemoryDifferences::excuseEqual(const process::ProcessMemory& later) {
    constexpr std::uint64_t kPiece = 256 << 10;
    for (auto& [key, entry] : m_entries) {
        const Object& object = m_objects[entry.object];
        for (std::uint64_t start = 0; start < 8 * entry.masks.size(); start += kPiece) {
            m_tick();
            const std::uint64_t size = std::min(kPiece, 8 * entry.masks.size() - start);
            if (std::ranges::none_of(std::span(entry.masks).subspan(start / 8, size / 8), std::identity())) {
                continue;
            }
            const std::string live = m_live.space.read(object.live + start, size);
            const std::string replayed = later.read(object.replayed + start, size);
            for (std::uint64_t at = 0; at + kHalf <= std::min(live.size(), replayed.size()); at += kHalf) {
                std::uint8_t& mask = entry.masks[(start + at) / 8];
                if (mask != 0 && live.compare(at, kHalf, replayed, at, kHalf) == 0) {
                    mask &= std::uint8_t(~(0xfU << at % 8));
                    entry.words -= mask == 0 ? 1 : 0;
                }
            }
        }
    }
    std::erase_if(m_entries, [](const auto& one) { return one.second.words == 0; });
}

std::uint64_t MemoryDifferences::words() const {
    std::uint64_t sum = 0;
    for (const auto& [key, entry] : m_entries) {
        sum += entry.words;
    }
    return sum;
}

seek::Cell MemoryDifferences::liveCell(std::uint64_t number) const {
    for (const auto& [key, entry] : m_entries) {
        for (std::size_t word = 0; word < entry.masks.size(); ++word) {
            if (entry.masks[word] != 0 && number-- == 0) {
                const Object& object = m_objects[entry.object];
                const std::uint64_t offset = 8 * word + ((entry.masks[word] & 0xfU) != 0 ? 0 : kHalf);
                return {object.replayed + offset, m_live.space.read(object.live + offset, kHalf)};
            }
        }
    }
    throw std::logic_error("the count of differing words is wrong");
}

bool MemoryDifferences::allWords(const std::function<bool(std::uint64_t, std::uint64_t)>& holds) const {
    for (const auto& [key, entry] : m_entries) {
        for (std::size_t word = 0; word < entry.masks.size(); ++word) {
            if (entry.masks[word] == 0) {
                continue;
            }
            const auto sample = entry.samples.find(word);
            if (sample == entry.samples.end() ||
                !holds(m_live.space.word(key.first + 8 * word), sample->second)) {
                return false;
            }
        }
    }
    return true;
}

bool MemoryDifferences::areCounters(bool orAddresses) const {
    constexpr std::uint64_t kHighBytes = 0xff00'0000'ff00'0000; // of each half; most real numbers use them
    const auto isAddress = [&](std::uint64_t value) {
        return orAddresses && m_live.space.mappingAt(value) != nullptr;
    };
    return allWords([&](std::uint64_t live, std::uint64_t replayed) {
        return ((replayed | live) & kHighBytes) == 0 || isAddress(live) || isAddress(replayed);
    });
}

bool MemoryDifferences::areRemainsOfAddresses() const {
    std::set<std::uint64_t> uppers;
    for (const process::Mapping& one : m_live.space.mappings()) {
        uppers.insert(one.begin >> 8 * kHalf);
    }
    uppers.erase(0);
    uppers.erase(UINT32_MAX); // the kernel's page; negative numbers begin like it
    return allWords([&](std::uint64_t live, std::uint64_t replayed) {
        const std::uint64_t differing = live ^ replayed;
        const auto isRemains = [&](std::uint64_t word) {
            if (uppers.contains(word >> 8 * kHalf)) {
                return std::uint32_t(differing) == 0 || m_live.space.mappingAt(word) != nullptr;
            }
            return differing >> 8 * kHalf == 0 && uppers.contains(std::uint32_t(word));
        };
        return isRemains(live) || isRemains(replayed);
    });
}

std::vector<const MemoryDifferences::Entry*> MemoryDifferences::entries() const {
    std::vector<const Entry*> all;
    all.reserve(m_entries.size());
    for (const auto& [key, entry] : m_entries) {
        all.push_back(&entry);
    }
    std::ranges::sort(all, {}, &Entry::object);
    return all;
}

} // namespace stopline::verify
