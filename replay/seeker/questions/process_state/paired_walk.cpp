#include "replay/seeker/questions/process_state/paired_walk.h"

#include "gdbmi/base/process/process_maps.h"
#include "tracelib/machine/machine.h"

#include <algorithm>
#include <cstring>

namespace stopline::verify {

namespace {

constexpr std::uint64_t kWord = sizeof(Address);

/// malloc may hand out the rest of a chunk, or map a block in one process only.
bool haveSimilarSizes(Range one, Range other) {
    constexpr std::uint64_t kSmallestMapped = 64 << 10;
    constexpr std::uint64_t kLargestRest = 16;
    const auto [smaller, larger] = std::minmax({one.size(), other.size()});
    return larger - smaller <= (smaller >= kSmallestMapped ? 2 * machine::pageBytes() : 2 * kLargestRest);
}

} // namespace

std::deque<Object> PairedWalk::run() {
    for (std::size_t i = 0; i < m_roots.size(); ++i) {
        const Root& root = m_roots[i];
        if (root.kind == Root::Kind::Frame && (i == 0 || m_roots[i - 1].kind != Root::Kind::Frame)) {
            drain(); // a block gets its name and its counterpart from a variable if it can
        }
        const std::uint64_t skew = root.live % kWord;
        m_objects.push_back({root.live - skew, root.replayed - skew, root.size + skew, i});
    }
    drain();
    return std::move(m_objects);
}

void PairedWalk::drain() {
    for (; m_visited < m_objects.size(); ++m_visited) {
        visit(m_visited);
    }
}

void PairedWalk::visit(std::size_t number) {
    constexpr std::uint64_t kPiece = 256 << 10;
    const Object object = m_objects[number];
    const Root& root = m_roots[object.root];
    const bool isRoot = object.parent == Object::kNone;
    if (!isRoot && m_pairings[object.live].equal) {
        return;
    }
    const bool compares = !isRoot || root.kind != Root::Kind::Frame;
    const bool follows = root.kind != Root::Kind::Array;
    const bool inMemory = !isRoot || root.liveBytes.empty();
    const Range mapped{m_live.space.mappings().front().begin, Address{1} << machine::kAddressBits};
    bool equal = true;
    for (std::uint64_t start = 0; start < object.size; start += kPiece) {
        m_observer.tick();
        const std::uint64_t wanted = std::min(kPiece, object.size - start);
        if (inMemory && m_live.space.isUntouched({object.live + start, object.live + start + wanted}) &&
            m_replayed.space.isUntouched({object.replayed + start, object.replayed + start + wanted})) {
            continue;
        }
        std::string live = inMemory ? m_live.space.read(object.live + start, wanted) : root.liveBytes;
        std::string replayed =
            inMemory ? m_replayed.space.read(object.replayed + start, wanted) : root.replayedBytes;
        const std::uint64_t size = std::min(live.size(), replayed.size());
        for (std::string* bytes : {&live, &replayed}) {
            std::fill_n(bytes->begin(), isRoot && start == 0 ? std::min(root.live % kWord, size) : 0, '\0');
            bytes->resize(size);
            bytes->resize(size + kWord);
        }
        m_comparedBytes += compares ? size : 0;
        for (std::uint64_t at = 0; at < size; at += kWord) {
            Address one = 0;
            Address other = 0;
            std::memcpy(&one, live.data() + at, kWord);
            std::memcpy(&other, replayed.data() + at, kWord);
            if (isRoot && (one != other || mapped.holds(one)) &&
                m_runtime.isGenerated(object.live + start + at)) {
                continue;
            }
            const bool pointers =
                follows && mapped.holds(one) && follow(number, object.live + start + at, one, other);
            if (one != other && !pointers && compares) {
                equal = false;
                m_observer.differs(object, start + at, one, other);
            }
        }
    }
    if (!isRoot) {
        m_pairings[object.live].equal = equal;
    }
    m_observer.completed(number, object);
}

bool PairedWalk::follow(std::size_t parent, Address slot, Address live, Address replayed) {
    const auto block = m_live.space.blockAt(live);
    const auto other = block ? m_replayed.space.blockAt(replayed) : std::nullopt;
    if (other && live - block->begin == replayed - other->begin && haveSimilarSizes(*block, *other)) {
        // Without address randomisation, small numbers can equal addresses in the heap.
        if (live != replayed && live != block->begin && !m_live.space.looksLikePointer(live)) {
            return false;
        }
        if (admit(*block, other->begin) && !belongsToRuntime(*block, m_roots[m_objects[parent].root])) {
            if (const std::uint64_t size = claim(*block, *other); size != 0) {
                m_objects.push_back(
                    {block->begin, other->begin, size, m_objects[parent].root, parent, slot, live});
            }
        }
        return true;
    }
    if (live == replayed || (other && *block == *other)) {
        return false;
    }
    const LoadedFile* file = m_live.files.at(live);
    const LoadedFile* otherFile = m_replayed.files.at(replayed);
    if (file != nullptr && otherFile != nullptr && file->own && otherFile->own) {
        return file->path == otherFile->path &&
               live - file->extent.begin == replayed - otherFile->extent.begin;
    }
    const auto isPointer = [this](Address value) {
        return m_live.space.looksLikePointer(value) || m_replayed.space.looksLikePointer(value);
    };
    // A program that is not position-independent has its heap among the small numbers.
    const auto isInHeap = [](const AddressSpace& space, Address value) {
        const process::Mapping* mapping = space.mappingAt(value);
        return value % kWord == 0 && mapping != nullptr && mapping->path == "[heap]";
    };
    return (isPointer(live) && isPointer(replayed)) ||
           (isInHeap(m_live.space, live) && isInHeap(m_replayed.space, replayed));
}

bool PairedWalk::admit(Range block, Address counterpart) {
    constexpr std::uint64_t kSampleBytes = 128;
    Pairings& known = m_pairings[block.begin];
    if (auto* place =
            std::ranges::find_if(known.replayed, [&](Address one) { return one == 0 || one == counterpart; });
        place != known.replayed.end()) {
        return std::exchange(*place, counterpart) == 0;
    }
    const auto differingWords = [&](Address replayed) {
        int count = 0;
        for (std::uint64_t at = 0; !known.equal && at + kWord <= std::min(block.size(), kSampleBytes);
             at += kWord) {
            const Address one = m_live.space.word(block.begin + at);
            const Address other = m_replayed.space.word(replayed + at);
            count += one == other || (m_live.space.blockAt(one) && m_replayed.space.blockAt(other)) ? 0 : 1;
        }
        return count;
    };
    Address& worst = *std::ranges::max_element(known.replayed, {}, differingWords);
    worst = differingWords(counterpart) < differingWords(worst) ? counterpart : worst;
    return worst == counterpart;
}

std::uint64_t PairedWalk::claim(Range live, Range replayed) {
    std::uint64_t size = std::min(live.size(), replayed.size());
    if (live.begin % machine::pageBytes() != 0) {
        return size;
    }
    std::map<Address, Address>& claimed = m_claimed[replayed.begin - live.begin];
    const auto next = claimed.upper_bound(live.begin);
    if (next != claimed.begin() && std::prev(next)->second > live.begin) {
        return 0;
    }
    size = next != claimed.end() ? std::min(size, next->first - live.begin) : size;
    claimed[live.begin] = live.begin + size;
    return size;
}

bool PairedWalk::belongsToRuntime(Range block, const Root& root) const {
    return m_runtime.isCertain(block) || (root.kind == Root::Kind::Frame && m_runtime.isLikely(block));
}

} // namespace stopline::verify
