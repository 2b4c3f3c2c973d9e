#include "replay/seeker/questions/process_state/address_namer.h"

#include "gdbmi/base/process/process_maps.h"
#include "replay/protocol/untyped_names.h"

#include <algorithm>
#include <cstring>
#include <dwarf.h>

namespace stopline::verify {

namespace {

constexpr std::uint64_t kMostScannedBytes = 128 << 20;
constexpr std::size_t kMostNamedPointers = 20'000;

bool isPointer(const TypedPath& path) {
    const int tag = path.type && !path.ignored ? debuginfo::tagOf(*path.type) : 0;
    return tag == DW_TAG_pointer_type || tag == DW_TAG_reference_type ||
           tag == DW_TAG_rvalue_reference_type || (tag != 0 && isDescriptor(*path.type));
}

} // namespace

bool isUsersVariable(const Root& root) {
    return root.kind == Root::Kind::Variable && !root.name.starts_with("__") &&
           root.name.find('.') == std::string::npos &&
           debuginfo::declaredFileOf(*root.variable).find("/include/c++/") == std::string_view::npos;
}

AddressNamer::AddressNamer(ProcessView& process, debuginfo::ProcessImage& image, std::vector<Root> roots,
                           Reach reach, std::function<void()> tick)
    : m_process(process), m_roots(std::move(roots)), m_reach(std::move(reach)), m_tick(std::move(tick)),
      m_names(process, image, m_roots, m_objects) {
    for (std::size_t i = 0; i < m_roots.size(); ++i) {
        m_objects.push_back({m_roots[i].live, m_roots[i].live, m_roots[i].size, i});
    }
}

AddressNamer::Candidate AddressNamer::inRoot(std::size_t root, Address address) {
    return {0, &m_roots[root], m_names.name(root, address), {}, m_roots[root].live};
}

/// It skips arrays of numbers. The rest of a large object goes to the end of the queue, so that it delays
/// nothing. A table of rows stays whole, because only then is the nearest row known.
std::vector<AddressNamer::Slot> AddressNamer::readSlots(Piece piece) {
    constexpr std::uint64_t kPieceBytes = 64 << 10;
    constexpr std::uint64_t kTableBytes = 32 << 20;
    const Object object = m_objects[piece.object];
    const Root& root = m_roots[object.root];
    const Address begin = object.live + piece.begin;
    std::uint64_t size = piece.end - piece.begin;
    if (size > kPieceBytes) {
        const TypedPath first = m_names.name(piece.object, begin).path;
        const bool skips = first.array.holds(begin) && first.array.end - begin > kPieceBytes;
        const std::uint64_t usualBytes = piece.isTable ? kTableBytes : kPieceBytes - begin % sizeof begin;
        size = std::min(size, skips ? first.array.end - begin : usualBytes);
        if (piece.begin += size; piece.begin < piece.end) {
            skips ? m_queue.push_front(piece) : m_queue.push_back(piece);
        }
        if (skips) {
            return {};
        }
    }
    const bool inMemory = object.parent != Object::kNone || root.liveBytes.empty();
    const std::string bytes = inMemory ? m_process.space.read(begin, size) : root.liveBytes;
    m_scannedBytes += size;
    std::vector<Slot> slots;
    for (std::uint64_t at = -begin % sizeof begin; at + sizeof begin <= bytes.size(); at += sizeof begin) {
        Address value = 0;
        std::memcpy(&value, bytes.data() + at, sizeof value);
        if (value != 0 && m_process.space.mappingAt(value) != nullptr) {
            slots.push_back({begin + at, value});
        }
    }
    return slots;
}

std::optional<std::string> AddressNamer::addPointee(std::size_t parent, Slot slot, Range block) {
    ++m_namedPointers;
    VariableNames::Named pointer = m_names.name(parent, slot.address);
    if (!isPointer(pointer.path)) {
        return std::nullopt;
    }
    m_objects.push_back(
        {block.begin, block.begin, block.size(), m_objects[parent].root, parent, slot.address, slot.value});
    return std::move(pointer.variable.name);
}

void AddressNamer::arrive(const Piece& piece, std::vector<Slot> slots, const Target& target,
                          const Visitor& visit) {
    constexpr std::size_t kMostAliases = 8;
    std::erase_if(slots, [&target](Slot one) {
        return one.value - target.block.begin > target.block.size() && !target.slack.holds(one.value);
    });
    const auto distance = [&target](Slot one) {
        const bool above = one.value > target.anchor;
        return std::tuple(above, above ? one.value - target.anchor : target.anchor - one.value, one.address);
    };
    const std::size_t count = std::min(kMostAliases, slots.size());
    std::ranges::partial_sort(slots, slots.begin() + std::ptrdiff_t(count), {}, distance);
    for (const Slot slot : std::span(slots).first(count)) {
        if (const auto pointer = addPointee(piece.object, slot, target.block)) {
            m_depth = piece.depth;
            visit({0, &m_roots[m_objects.back().root], m_names.name(m_objects.size() - 1, target.address),
                   *pointer, slot.value, piece.depth + 1});
            m_objects.pop_back();
        }
    }
}

/// The end of the variable if it repeats the element, and otherwise that of the element.
Address AddressNamer::endOfArrayVariable(Address element, std::uint64_t elementBytes) {
    const auto patternAt = [this](std::size_t root, Address address) {
        std::string name = m_names.name(root, address).variable.name;
        std::erase_if(name, [](char c) { return c >= '0' && c <= '9'; });
        return name;
    };
    const Address next = element + elementBytes;
    for (std::size_t i = 0; i < m_roots.size(); ++i) {
        const Range whole =
            element - m_roots[i].live < m_roots[i].size ? m_names.name(i, element).whole : Range();
        if (whole.holds(next) && patternAt(i, element) == patternAt(i, next)) {
            return whole.end;
        }
    }
    return next;
}

AddressNamer::Pointee AddressNamer::follow(const Piece& piece, Slot slot, Address next) {
    const process::Mapping& mapping = *m_process.space.mappingAt(slot.value);
    const std::optional<Range> heap = m_process.space.blockAt(slot.value);
    // Several variables for one object each give their own names to its members.
    const std::pair key(slot.value, piece.depth == 0 ? m_objects[piece.object].root : Object::kNone);
    if ((!heap && (!m_reach.leavesHeap || !mapping.writable)) || m_reached.contains(key)) {
        return Pointee::Skipped;
    }
    const Range block =
        heap && m_reach.inChunk ? m_reach.inChunk(*heap) : heap.value_or(Range{slot.value, mapping.end});
    if (!block.holds(slot.value) || !addPointee(piece.object, slot, block)) {
        return Pointee::Other;
    }
    const std::size_t number = m_objects.size() - 1;
    const VariableNames::Named first = m_names.name(number, slot.value);
    if (isUntyped(first.variable.name) || first.extent == 0) {
        m_objects.pop_back(); // another pointer may know more
        return Pointee::Numbers;
    }
    // What follows an embedded object is no array of its type. Tables that share a block end at the next one.
    const bool isTable =
        first.extent == sizeof(Address) && isPointer(first.path) && first.path.text.ends_with(']');
    const std::uint64_t offset = slot.value - block.begin;
    Address end = slot.value + first.extent;
    if (!heap) {
        end = endOfArrayVariable(slot.value, first.extent);
    } else if (isTable || offset <= kMostAlignment) {
        end = block.end;
    }
    end = std::min({end, block.end, piece.isTable && next > slot.value ? next : end});
    m_reached.insert({key, {slot.value, Object::kNone}});
    m_queue.push_back({number, offset, end - block.begin, piece.depth + 1, isTable});
    return Pointee::Other;
}

bool AddressNamer::advance(std::span<const Target> targets, const Visitor& visit) {
    if (m_queue.empty() || m_scannedBytes >= kMostScannedBytes || m_namedPointers >= kMostNamedPointers) {
        return false;
    }
    const Piece piece = m_queue.front();
    m_queue.pop_front();
    scan(piece, targets, visit);
    return true;
}

void AddressNamer::scan(const Piece& piece, std::span<const Target> targets, const Visitor& visit) {
    m_tick();
    const std::vector<Slot> slots = readSlots(piece);
    for (std::size_t i = 0; i < targets.size(); ++i) {
        arrive(piece, slots, targets[i], [&visit, i](Candidate candidate) {
            candidate.target = i;
            visit(std::move(candidate));
        });
    }
    std::size_t left = piece.depth == 0 ? SIZE_MAX : m_reach.mostPerPiece;
    for (auto slot = slots.begin(); slot != slots.end(); ++slot) {
        const bool wasRead = std::ranges::count(targets, slot->address, &Target::address) != 0;
        if (wasRead || (left != 0 && m_namedPointers < kMostNamedPointers)) {
            const Pointee pointee = follow(piece, *slot, slot + 1 != slots.end() ? slot[1].value : 0);
            if (pointee == Pointee::Numbers && piece.isTable) {
                break;
            }
            left -= wasRead || pointee == Pointee::Skipped ? 0 : 1;
        }
    }
}

} // namespace stopline::verify
