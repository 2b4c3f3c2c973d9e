#include "replay/seeker/verify/memory_names.h"

#include "gdbmi/agent/protocol/untyped_names.h"
#include "replay/seeker/verify/variable_names.h"

#include <cstring>
#include <dwarf.h>
#include <unordered_set>

namespace stopline::verify {

namespace {

std::string declaringFileOf(Dwarf_Die variable) {
    return std::string(debuginfo::declaredFileOf(variable));
}

/// It is no variable of an inlined library function, and no temporary of the compiler.
bool isUsersVariable(const Root& root) {
    return root.kind == Root::Kind::Variable && !root.name.starts_with("__") &&
           root.name.find('.') == std::string::npos &&
           declaringFileOf(*root.variable).find("/include/c++/") == std::string::npos;
}

bool isPointer(const TypedPath& path) {
    const int tag = path.type && !path.ignored ? debuginfo::tagOf(*path.type) : 0;
    return tag == DW_TAG_pointer_type || tag == DW_TAG_reference_type ||
           tag == DW_TAG_rvalue_reference_type || (tag != 0 && isDescriptor(*path.type));
}

/// Searches breadth first for the pointers to a block. Only words that are declared as pointers count,
/// because padding and unset memory hold stale addresses.
class MemoryNamer {
  public:
    MemoryNamer(int pid, const RegisterSet& registers, Address address, const std::function<void()>& tick)
        : m_process(pid, {registers}), m_address(address), m_tick(tick) {
        m_image.map(pid);
        m_roots = findRoots(m_process, m_image);
        for (std::size_t i = 0; i < m_roots.size(); ++i) {
            m_objects.push_back({m_roots[i].live, m_roots[i].live, m_roots[i].size, i});
        }
    }

    MemoryName nameVariable() {
        MemoryName name;
        for (std::size_t i = 0; i < m_roots.size(); ++i) {
            const Root& root = m_roots[i];
            if (m_address - root.live >= root.size) {
                continue;
            }
            if (root.kind == Root::Kind::Frame && name.function.empty()) {
                name.function = root.function;
            } else if (root.kind == Root::Kind::Data && name.element.empty()) {
                name.element = typedName(i, m_address);
            } else if (isUsersVariable(root)) {
                // A dummy argument yields to the caller's variable, whose declaration reserves the memory.
                Dwarf_Die variable = *root.variable;
                name = {{}, typedName(i, m_address), declaringFileOf(variable), 0, root.function};
                dwarf_decl_line(&variable, &name.line);
                if (!root.elsewhere && debuginfo::tagOf(variable) == DW_TAG_variable) {
                    break;
                }
            }
        }
        return name;
    }

    MemoryName nameBlock(Range block) {
        constexpr std::uint64_t kMostBytes = 128 << 20;
        constexpr std::size_t kMostPointers = 20'000;
        m_block = block;
        m_chunk = m_process.space.blockAt(block.begin).value_or(block);
        for (std::size_t i = 0; i < m_roots.size() && m_flaws != 0; ++i) {
            const Root& root = m_roots[i];
            if (root.kind == Root::Kind::Data || isUsersVariable(root)) {
                considerArgument(i);
                scan({i, 0});
            }
        }
        for (; !m_queue.empty() && m_flaws != 0 && m_scanned < kMostBytes && m_pointers < kMostPointers;
             m_queue.pop_front()) {
            scan(m_queue.front());
        }
        return m_best;
    }

  private:
    /// The rest of an object, from an offset on.
    struct Part {
        std::size_t object;
        std::uint64_t offset;
    };

    std::string typedName(std::size_t object, Address target) {
        std::string name = m_names.name(object, target).variable.name;
        return isUntyped(name) ? std::string() : name;
    }

    /// A large object goes to the end of the queue after each piece, so arrays of numbers delay nothing.
    void scan(Part part) {
        constexpr std::uint64_t kPiece = 64 << 10;
        m_tick();
        const Object object = m_objects[part.object];
        const Root& root = m_roots[object.root];
        const Address begin = object.live + part.offset;
        const std::uint64_t size = std::min(kPiece, object.size - part.offset);
        const bool inMemory = object.parent != Object::kNone || root.liveBytes.empty();
        const std::string bytes = inMemory ? m_process.space.read(begin, size) : root.liveBytes;
        m_scanned += size;
        for (std::uint64_t at = -begin % sizeof begin; at + sizeof begin <= bytes.size() && m_flaws != 0;
             at += sizeof begin) {
            Address value = 0;
            std::memcpy(&value, bytes.data() + at, sizeof value);
            follow(part.object, begin + at, value);
        }
        if (bytes.size() == kPiece && part.offset + size < object.size) {
            m_queue.push_back({part.object, part.offset + size});
        }
    }

    void follow(std::size_t parent, Address slot, Address value) {
        const bool arrives = m_chunk.holds(value) || value - m_block.begin <= m_block.size();
        const auto block = arrives ? m_block : m_process.space.blockAt(value);
        if (!block || (!arrives && m_reached.contains(block->begin))) {
            return;
        }
        ++m_pointers;
        const VariableNames::Named pointer = m_names.name(parent, slot);
        if (!isPointer(pointer.path)) {
            return;
        }
        const std::size_t number = m_objects.size();
        m_objects.push_back(
            {block->begin, block->begin, block->size(), m_objects[parent].root, parent, slot, value});
        if (arrives) {
            consider({pointer.variable.name, typedName(number, m_address), {}, 0, pointer.variable.function},
                     value);
        } else if (m_names.name(number, value).variable.name.starts_with(kReachedPrefix)) {
            m_objects.pop_back(); // another pointer may know its type
        } else {
            m_reached.insert(block->begin);
            m_queue.push_back({number, 0});
        }
    }

    /// A dummy argument without a descriptor is the block itself, or a part of it.
    void considerArgument(std::size_t number) {
        const Root& root = m_roots[number];
        if (!root.elsewhere || !m_block.holds(root.live)) {
            return;
        }
        const Dwarf_Die type = *debuginfo::plainTypeOf(*root.variable);
        const bool isArray = debuginfo::tagOf(type) == DW_TAG_array_type && !isDescriptor(type);
        if (isArray || (m_address - root.live < root.size && !isDescriptor(type))) {
            consider({root.name, typedName(number, m_address), {}, 0, root.function}, root.live,
                     !isArray && root.size < m_block.size());
        }
    }

    void consider(MemoryName name, Address start, bool isPart = false) {
        const unsigned flaws = (start != m_block.begin || isPart ? 4U : 0U) +
                               (name.element.empty() ? 2U : 0U) + (name.block == "this" ? 1U : 0U);
        if (flaws < m_flaws) {
            m_flaws = flaws;
            m_best = std::move(name);
            if (start != m_block.begin || isPart) { // offsets in the block would seem to count from there
                m_best.block.clear();
            }
        }
    }

    ProcessView m_process;
    Address m_address;
    const std::function<void()>& m_tick;
    debuginfo::ProcessImage m_image;
    std::vector<Root> m_roots;
    std::deque<Object> m_objects; ///< the first ones are the roots
    VariableNames m_names{m_process, m_image, m_roots, m_objects};
    Range m_block;
    Range m_chunk; ///< of malloc, around the block
    std::deque<Part> m_queue;
    std::unordered_set<Address> m_reached;
    std::uint64_t m_scanned = 0;
    std::size_t m_pointers = 0; ///< that have been named, which is slow
    MemoryName m_best;
    unsigned m_flaws = UINT32_MAX; ///< of m_best; the search ends at 0
};

} // namespace

MemoryName nameMemory(int pid, const std::vector<std::uint64_t>& registers, Address address, Range block,
                      const std::function<void()>& tick) {
    MemoryNamer namer(pid, registers, address, tick);
    return block.end == 0 ? namer.nameVariable() : namer.nameBlock(block);
}

} // namespace stopline::verify
