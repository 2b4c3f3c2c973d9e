#include "replay/seeker/questions/data_races/dependences.h"

#include <stdexcept>
#include <utility>

namespace stopline::races {

namespace {

std::uint64_t checkedItemCount(std::uint64_t count) {
    constexpr std::uint64_t kMostItems = 1 << 20;
    if (count > kMostItems) {
        throw std::runtime_error("a task has a list of dependences in an unknown format");
    }
    return count;
}

Dependence::Kind kindOfGnuObject(std::uint64_t kind) {
    using enum Dependence::Kind;
    switch (kind) {
    case 1:
        return In;
    case 4:
        return Mutex;
    case 5:
        return Set;
    default:
        return Out;
    }
}

Dependence::Kind kindOfLlvmFlags(std::uint64_t flags) {
    using enum Dependence::Kind;
    switch (flags) {
    case 1:
        return In;
    case 4:
        return Mutex;
    case 8:
        return Set;
    default:
        return Out;
    }
}

} // namespace

/// The short list has the number of all items and that of the writers. The long one has 0, all, the writers,
/// the mutually exclusive ones and the readers; its remaining items point to an address and a kind.
std::vector<Dependence> gnuDependences(const process::ProcessMemory& memory, Address list) {
    using enum Dependence::Kind;
    const auto word = [&](std::uint64_t index) { return memory.word(list + index * sizeof(Address)); };
    const bool isLong = word(0) == 0;
    std::vector<Dependence> items(checkedItemCount(word(isLong ? 1 : 0)));
    const std::uint64_t writers = word(isLong ? 2 : 1);
    const std::uint64_t exclusive = writers + (isLong ? word(3) : 0);
    const std::uint64_t plain = isLong ? exclusive + word(4) : items.size();
    for (std::uint64_t i = 0; i < items.size(); ++i) {
        const Address item = word(i + (isLong ? 5 : 2));
        if (i < plain) {
            if (i < writers) {
                items[i] = {item, Out};
            } else {
                items[i] = {item, i < exclusive ? Mutex : In};
            }
        } else {
            const std::uint64_t kind = memory.word(item + sizeof(Address));
            items[i] = {memory.word(item), kindOfGnuObject(kind)};
        }
    }
    return items;
}

/// An item has an address, a size and flags.
std::vector<Dependence> llvmDependences(const process::ProcessMemory& memory, const std::uint64_t* words) {
    constexpr std::uint64_t kAllMemoryFlag = 0x80;
    std::vector<Dependence> items;
    for (const std::uint64_t* list : {words, words + 2}) {
        for (std::uint64_t i = 0; i < checkedItemCount(std::uint32_t(list[0])); ++i) {
            const Address item = list[1] + 3 * sizeof(Address) * i;
            const Address address = memory.word(item);
            const std::uint64_t flags = memory.word(item + 2 * sizeof(Address), 1);
            items.push_back(
                {flags == kAllMemoryFlag || address == UINT64_MAX ? Dependence::kAllMemory : address,
                 kindOfLlvmFlags(flags)});
        }
    }
    return items;
}

void Dependences::addTask(std::vector<Dependence> items, Edges& edges) {
    items.push_back({Dependence::kAllMemory, Dependence::Kind::In});
    for (const Dependence& item : items) {
        Groups& groups = m_groups[item.address];
        if (!groups.admits(item.kind)) {
            groups = {item.kind, groups.current, std::make_shared<VectorClock>()};
        }
        edges.awaited.push_back(groups.previous);
        edges.completed.push_back(groups.current);
        if (item.kind == Dependence::Kind::Mutex) {
            edges.awaited.push_back(groups.current);
        }
    }
}

std::vector<SharedClock> Dependences::awaitedBy(std::vector<Dependence> items) const {
    items.push_back({Dependence::kAllMemory, Dependence::Kind::In});
    std::vector<SharedClock> awaited;
    for (const Dependence& item : items) {
        if (const auto found = m_groups.find(item.address); found != m_groups.end()) {
            const bool isBeside = found->second.admits(item.kind) && item.kind != Dependence::Kind::Mutex;
            awaited.push_back(isBeside ? found->second.previous : found->second.current);
        }
    }
    return awaited;
}

} // namespace stopline::races
