#include "replay/seeker/questions/process_state/memory_digest.h"

#include "gdbmi/base/process/process_facts.h"
#include "gdbmi/base/process/process_use.h"
#include "gdbmi/base/process/traced_thread.h"
#include "gdbmi/base/processor/registers.h"
#include "gdbmi/debuginfo/data_layout.h"
#include "replay/protocol/digest_protocol.h"
#include "replay/protocol/wire.h"
#include "replay/seeker/mechanisms/probe/python_memory.h"
#include "replay/seeker/mechanisms/probe/trace_errors.h"
#include "replay/seeker/questions/process_state/variable_names.h"

#include <bit>
#include <cstring>
#include <ctime>
#include <elf.h>
#include <set>
#include <unordered_set>

namespace stopline::verify {

namespace {

/// The thread waits in a system call, and does so again afterwards.
RegisterSet registersOfWaiting(int thread) {
    const process::TracedThread traced(thread);
    seek::require(traced.seize());
    seek::require(traced.interrupt());
    const process::WaitStatus stop = traced.awaitStatus();
    processor::Registers registers;
    seek::require(traced.readRegisters(registers));
    seek::require(traced.detach(stop.undeliveredSignal()));
    return registers.inDwarfOrder();
}

std::uint64_t keyWith(std::uint64_t key, std::initializer_list<std::uint64_t> numbers) {
    return trace::chainHash(key, numbers.begin(), numbers.size() * sizeof key);
}

/// The kernel gives each process two random words. libc guards stacks with the first, and pointers with the
/// second.
std::uint64_t randomWordOf(ProcessView& process, unsigned number) {
    const Address words = process::auxiliaryValue(process::auxiliaryVectorOf(process.pid), AT_RANDOM);
    return words != 0 ? process.space.word(words + number * sizeof(Address)) : 0;
}

/// A live rank waits for its hashes, so their processor time is limited by the rank's size.
class TimeLimit {
  public:
    explicit TimeLimit(int pid) {
        constexpr double kLeastSeconds = 5;
        constexpr double kBytesPerSecond = 100e6;
        const double seconds =
            kLeastSeconds + double(process::MemorySizes::of(pid).resident) / kBytesPerSecond;
        m_end = std::clock() + std::clock_t(seconds * CLOCKS_PER_SEC);
    }

    void tick() {
        constexpr unsigned kTicksPerLook = 256;
        if (++m_ticks % kTicksPerLook == 0 && std::clock() > m_end) {
            throw std::runtime_error("it would have delayed the job for too long");
        }
    }

  private:
    std::clock_t m_end = 0;
    unsigned m_ticks = 0;
};

/// Stack variables only lead to blocks. Their unset bytes depend on how the process was started.
class DigestMaker {
  public:
    DigestMaker(ProcessView& process, const trace::TransferTables& tables, const DigestOrder& order)
        : m_process(process), m_unstable(process, tables, 0), m_order(order), m_limit(process.pid) {
        m_image.map(process.pid);
        m_locks = usedLocksOf(process);
        m_roots = findRoots(process, process, m_image);
        const auto nothing = [](const auto&...) {};
        m_objects =
            PairedWalk(process, process, m_roots, {nothing, nothing, [this] { m_limit.tick(); }}).run();
    }

    Digest run() {
        constexpr std::size_t kMostPieces = 1 << 18;
        constexpr std::uint64_t kPiecesOfBlock = 8;
        m_digest.gap = m_process.files.blindSpot();
        std::vector<std::uint64_t> keys;
        std::unordered_set<std::uint64_t> used;
        for (const Object& object : m_objects) {
            std::uint64_t key = keyOf(object, keys);
            while (!used.insert(key).second) { // in recursive calls
                key = keyWith(key, {1});
            }
            keys.push_back(key);
            if (m_digest.pieces.size() > kMostPieces) {
                m_digest.gap = "has too many heap blocks for all to have hashes";
                break;
            }
            if (object.parent != Object::kNone) {
                addPieces(keys.size() - 1, key, {object.live, object.live + object.size}, kPiecesOfBlock);
            } else if (m_roots[object.root].kind == Root::Kind::Data) {
                addVariables(keys.size() - 1, key);
            }
        }
        return std::move(m_digest);
    }

  private:
    [[nodiscard]] std::uint64_t keyOf(const Object& object, const std::vector<std::uint64_t>& keys) const {
        const Root& root = m_roots[object.root];
        if (object.parent != Object::kNone) {
            return keyWith(keys[object.parent],
                           {object.slot - m_objects[object.parent].live, object.entry - object.live,
                            std::uint64_t(std::bit_width(object.size))});
        }
        // The program may have moved or have another name, so its layout stands for it.
        const LoadedFile* file = root.kind == Root::Kind::Data ? m_process.files.at(root.live) : nullptr;
        const std::string name =
            root.kind == Root::Kind::Variable ? root.function + ' ' + root.name : root.function;
        return keyWith(trace::contentHash(name.data(), name.size()),
                       {file != nullptr ? root.live - file->extent.begin : 0,
                        file != nullptr ? file->extent.size() : 0, root.size});
    }

    /// No piece has parts of two symbols.
    void addVariables(std::size_t object, std::uint64_t key) {
        constexpr std::uint64_t kPiecesOfVariable = 32;
        constexpr std::uint64_t kPiecesOfSection = 1024;
        const Root& root = m_roots[m_objects[object].root];
        const Range section{root.live, root.live + root.size};
        std::set<Address> cuts{section.begin, section.end};
        const debuginfo::ElfFile file(root.name);
        const Address bias =
            m_process.files.at(root.live)->extent.begin - debuginfo::DataLayout::of(file).begin;
        for (const debuginfo::DataLayout::Part& variable : debuginfo::variablesOf(file)) {
            if (section.holds(variable.begin + bias)) {
                cuts.insert(
                    {variable.begin + bias, std::min(section.end, variable.begin + bias + variable.size)});
            }
        }
        for (auto cut = cuts.begin(); *cut != section.end; ++cut) {
            addPieces(object, key, {*cut, *std::next(cut)},
                      cuts.size() > 2 ? kPiecesOfVariable : kPiecesOfSection);
        }
    }

    void addPieces(std::size_t object, std::uint64_t key, Range range, std::uint64_t count) {
        const std::uint64_t step = std::bit_ceil(std::max<std::uint64_t>(range.size() / count, 8));
        for (Address begin = range.begin; begin < range.end; begin += step) {
            const Range piece{begin, std::min(begin + step, range.end)};
            const std::uint64_t own = keyWith(key, {begin - m_objects[object].live, piece.size()});
            m_digest.pieces.push_back({own, hashOf(piece)});
            if (std::ranges::binary_search(m_order.wanted, own)) {
                addName(object, own, piece);
            }
        }
    }

    /// Other processes have other addresses, so all that may be one counts as 0. Two 32-bit numbers can look
    /// alike, so the ranges are narrow. A rank that runs alone lacks MPI's heap and libraries, but has
    /// pointers to them.
    [[nodiscard]] bool mayBePointer(std::uint64_t value) const {
        constexpr std::uint64_t kUsedBytes = std::uint64_t{1} << 36;
        constexpr Address kTop = Address{1} << machine::kAddressBits;
        // The numbers just below the replay's heap are near a mapping in only one of the processes.
        if (value >= machine::kReplayHeapBegin - kUsedBytes &&
            value < machine::kLiveHeapBegin + machine::kHeapBytes) {
            return value % machine::kHeapBytes < kUsedBytes;
        }
        return value < kTop && (value >= kTop - kUsedBytes || m_process.space.mappingAt(value) != nullptr ||
                                m_process.space.looksLikePointer(value));
    }

    /// setjmp stores its pointers encrypted with a key that is new in each process.
    [[nodiscard]] bool isGuarded(std::uint64_t value) const {
        const Address pointer = processor::unguardedPointer(value, m_pointerGuard);
        constexpr Address kLargestNumber = 1 << 24; // optimised code keeps those in its frame pointer
        return pointer <= kLargestNumber ||
               (pointer >> machine::kAddressBits == 0 && m_process.space.mappingAt(pointer) != nullptr);
    }

    std::uint64_t hashOf(Range piece) {
        constexpr std::uint64_t kChunk = 256 << 10;
        std::uint64_t hash = 0;
        for (Address begin = piece.begin; begin < piece.end; begin += kChunk) {
            const std::uint64_t skew = begin % 8;
            const std::uint64_t size = std::min(kChunk, piece.end - begin);
            m_limit.tick();
            if (m_process.space.isUntouched({begin, begin + size})) {
                continue;
            }
            std::string bytes = m_process.space.read(begin - skew, trace::paddedTo8(skew + size));
            bytes.resize(trace::paddedTo8(skew + size));
            for (std::size_t at = 0; at < bytes.size(); at += 8) {
                std::uint64_t word = 0;
                std::memcpy(&word, &bytes[at], 8);
                if (word != 0 && (mayBePointer(word) || isGuarded(word) || word == m_stackGuard ||
                                  m_unstable.holds(begin - skew + at))) {
                    std::memset(&bytes[at], 0, 8);
                }
            }
            if (bytes.find_first_not_of('\0', skew) < skew + size) {
                hash = trace::chainHash(keyWith(hash, {begin - piece.begin}), bytes.data() + skew, size);
            }
        }
        return hash;
    }

    void addName(std::size_t object, std::uint64_t key, Range piece) {
        constexpr std::size_t kMostNames = 4096;
        if (m_digest.names.size() == kMostNames) {
            return;
        }
        MemoryDifferences::Entry entry{object, {}, 0, {}};
        const Address start = m_objects[object].live;
        entry.masks.resize((piece.end - start + 7) / 8);
        for (Address byte = piece.begin; byte < piece.end; ++byte) {
            entry.masks[(byte - start) / 8] |= std::uint8_t(m_locks.holds(byte) ? 0 : 1U << byte % 8);
        }
        std::vector<Variable> variables = m_names.of({&entry}, [] {});
        for (Variable& variable : variables) { // any element of the piece may be the one that differs
            if (const std::size_t subscript = variable.name.find_last_of("[(");
                subscript != std::string::npos &&
                (variable.name.ends_with(']') || variable.name.ends_with(')'))) {
                variable.name.resize(subscript);
            }
        }
        m_digest.names.push_back({key, std::move(variables)});
    }

    ProcessView& m_process;
    UnstableMemory m_unstable;
    RangeSet m_locks;
    const DigestOrder& m_order;
    TimeLimit m_limit;
    std::uint64_t m_stackGuard =
        randomWordOf(m_process, 0) >> 8U << 8U; ///< unset copies of the stack have it
    std::uint64_t m_pointerGuard = randomWordOf(m_process, 1);
    debuginfo::ProcessImage m_image;
    std::vector<Root> m_roots;
    std::deque<Object> m_objects;
    VariableNames m_names{m_process, m_image, m_roots, m_objects};
    Digest m_digest;
};

} // namespace

Digest takeDigest(const seek::Inquiry& inquiry, const DigestOrder& order) {
    Digest digest;
    try {
        const int pid = inquiry.context.live;
        ProcessView process(pid, {registersOfWaiting(pid)});
        if (seek::runsPython(process.space.memory())) {
            digest.gap = "runs Python, whose variables get no hashes";
        } else if (const std::string collector = process.files.collector(); !collector.empty()) {
            digest.gap = "runs the interpreter of " + collector + ", whose variables get no hashes";
        } else {
            digest = DigestMaker(process, inquiry.control.digest.tables, order).run();
        }
    } catch (const std::exception& error) {
        digest.gap = std::string("could not be hashed: ") + error.what();
    }
    return digest;
}

} // namespace stopline::verify
