#include "tracelib/preload/features/checks/pointer_search.h"

#include "tracelib/preload/base/guarded_access.h"
#include "tracelib/preload/features/checks/place_log.h"
#include "tracelib/preload/features/faults/crash_watch.h"
#include "tracelib/preload/logs/values/values.h"
#include "tracelib/preload/rank/process/rank.h"
#include "tracelib/preload/rank/python/python_stack.h"

#include <cstring>

namespace stopline::preload {

namespace {

using machine::kSavedRegisters;

class PointerSearch {
  public:
    PointerSearch(Word buffer, HeapBlock block, const CheckRecord& record, const ProcessMemory& memory)
        : m_buffer(buffer), m_block(block), m_record(record), m_memory(memory) {}

    void run(Word stackPointer) {
        constexpr int kMostFrames = 12;
        int frames = 0;
        LoadedModule innermost;
        forEachFrame([&](const NativeFrame& frame) {
            if (m_record.buffer.code != 0) {
                searchFrame(frame.stackPointer, frames <= 2);
            }
            m_record.buffer.code = 0;
            if (frame.stackPointer >= stackPointer && mayHaveVariables(frame.returnAddress)) {
                innermost = frames++ == 0 ? moduleAt(frame.returnAddress) : innermost;
                describeFrame(frame, m_record.buffer);
                if (frames <= std::ssize(m_statements)) {
                    m_statements[std::size_t(frames - 1)] = m_record.buffer.code;
                }
                std::ranges::transform(kSavedRegisters, m_registers.begin(),
                                       [&frame](int number) { return frame.savedRegister(number); });
            }
            return frames <= kMostFrames && !isInterpreterCode(frame.returnAddress);
        });
        m_record.buffer.code = m_record.buffer.frameAddress = 0;
        runGuarded([&] { searchStatics(innermost); });
        if (m_logged > 0) {
            logStatements();
        }
    }

  private:
    static bool mayHaveVariables(Word code) {
        const char* path = moduleAt(code).path;
        return path != nullptr && isProgramCode(fromWord<const void*>(code)) && !isInterpreterCode(code) &&
               std::strncmp(path, "/usr/lib", 8) != 0 && std::strncmp(path, "/lib", 4) != 0;
    }

    void searchFrame(Word frameAddress, bool follow) {
        constexpr Word kMostBytes = 32 << 10;
        constexpr Word kFollowedBytes = 2 << 10;
        trace::BufferPlace& place = m_record.buffer;
        place.frameAddress = std::uint64_t(frameAddress);
        for (std::size_t i = 0; i < std::size(kSavedRegisters); ++i) {
            place.inRegister = std::uint64_t(kSavedRegisters[i]) + 1;
            examine(m_registers[i], 0, follow);
        }
        place.inRegister = 0;
        searchEnds(Word(place.stackPointer), frameAddress, kMostBytes, follow ? kFollowedBytes : 0);
    }

    void searchStatics(const LoadedModule& module) {
        constexpr Word kMostBytes = 64 << 10;
        for (const ElfW(Phdr) & segment : module.segments) {
            if (segment.p_type == PT_LOAD && (segment.p_flags & PF_W) != 0) {
                const Word begin = module.base + Word(segment.p_vaddr);
                searchEnds(begin, begin + Word(segment.p_memsz), kMostBytes, 0);
            }
        }
    }

    /// As places without an address. The names in them tell the buffer's pointers from dangling ones.
    void logStatements() {
        m_record.buffer.address = m_record.buffer.inTarget = 0;
        for (const std::uint64_t code : m_statements) {
            if (code != 0) {
                m_record.buffer.code = code;
                writePlace(m_record);
            }
        }
    }

    /// Large arrays lie between the small variables, so only both ends of a range are searched.
    void searchEnds(Word begin, Word end, Word bytes, Word followedBytes) {
        constexpr Word kStep = sizeof(Word);
        for (Word slot = (begin + kStep - 1) & -kStep; slot + kStep <= end; slot += kStep) {
            slot = slot - begin > bytes ? std::max(slot, (end - bytes) & -kStep) : slot;
            examine(*fromWord<const Word*>(slot), slot, std::min(slot - begin, end - slot) < followedBytes);
        }
    }

    void examine(Word value, Word slot, bool follow) {
        constexpr Word kObjectBytes = 1 << 10;
        if (log(value, slot, 0) || !follow || value % Word{sizeof(Word)} != 0 || value <= 0) {
            return;
        }
        const HeapBlock object = m_memory.blockAt(value);
        const Word bytes = object.begin == m_block.begin ? 0 : std::min(object.end - value, kObjectBytes);
        if (bytes <= 0 || !rank.readable.has(value, std::uint64_t(bytes))) {
            return;
        }
        for (Word offset = 0; offset + Word{sizeof(Word)} <= bytes; offset += sizeof(Word)) {
            log(*fromWord<const Word*>(value + offset), slot, offset + 1);
        }
    }

    bool log(Word value, Word slot, Word inTarget) {
        constexpr int kMostPointers = 48;
        const bool points = value == m_buffer || value == m_block.begin;
        if (points && m_logged++ < kMostPointers) {
            m_record.buffer.address = std::uint64_t(slot);
            m_record.buffer.inTarget = std::uint64_t(inTarget);
            writePlace(m_record);
        }
        return points;
    }

    Word m_buffer;
    HeapBlock m_block;
    CheckRecord m_record;
    const ProcessMemory& m_memory;
    std::array<Word, std::size(kSavedRegisters)> m_registers{};
    std::array<std::uint64_t, 3> m_statements{}; ///< the code of the innermost frames
    int m_logged = 0;
};

} // namespace

void describeFrame(const NativeFrame& frame, trace::BufferPlace& place) {
    place.code = std::uint64_t(frame.returnAddress - 1);
    place.stackPointer = std::uint64_t(frame.stackPointer);
    place.framePointer = std::uint64_t(frame.savedRegister(kSavedRegisters[0]));
}

void logPointersTo(Word buffer, HeapBlock block, const CheckRecord& record, Word stackPointer,
                   const ProcessMemory& memory) {
    PointerSearch(buffer, block, record, memory).run(stackPointer);
}

} // namespace stopline::preload
