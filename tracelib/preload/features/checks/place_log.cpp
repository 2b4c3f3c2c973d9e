#include "tracelib/preload/features/checks/place_log.h"

#include "tracelib/preload/base/memo.h"
#include "tracelib/preload/base/unwinding.h"
#include "tracelib/preload/features/checks/pointer_search.h"
#include "tracelib/preload/features/checks/type_members.h"

#include <algorithm>
#include <cstring>
#include <fcntl.h>
#include <sys/stat.h>

namespace stopline::preload {

using trace::PlaceUse;

namespace {

CheckRecord placeRecord(const CallMark& call, PlaceUse use, Word address, Word bytes) {
    CheckRecord record;
    record.kind = use == PlaceUse::Data ? CheckRecord::Kind::Buffer : CheckRecord::Kind::Place;
    record.call = call;
    record.buffer.use = use;
    record.buffer.address = std::uint64_t(address);
    record.buffer.bytes = std::uint64_t(bytes);
    return record;
}

/// Returns the time of the module's file, or 0 if the file is another build than the loaded one. The start of
/// a file has its layout and its build id.
std::uint64_t timeOfLoadedFile(const LoadedModule& module, const char* path) {
    char start[1024];
    struct stat status {};
    const long file = kernel(SYS_openat, AT_FDCWD, path, O_RDONLY | O_CLOEXEC | O_NONBLOCK);
    if (file < 0) {
        return 0;
    }
    const long bytes = kernel(SYS_pread64, file, &start, sizeof start, 0);
    const bool isRead = bytes > 0 && kernel(SYS_fstat, file, &status) == 0;
    kernel(SYS_close, file);
    const auto first = std::ranges::find(module.segments, ElfW(Word){PT_LOAD}, &ElfW(Phdr)::p_type);
    if (!isRead || first == module.segments.end()) {
        return 0;
    }
    // Only the headers and the notes are sure to stay unchanged in memory.
    std::uint64_t length = sizeof(ElfW(Ehdr)) + module.segments.size_bytes();
    for (const ElfW(Phdr) & segment : module.segments) {
        if (segment.p_type == PT_NOTE && segment.p_offset + segment.p_filesz <= sizeof start) {
            length = std::max(length, segment.p_offset + segment.p_filesz);
        }
    }
    length = std::min({length, std::uint64_t(bytes), first->p_offset == 0 ? first->p_filesz : 0});
    const bool isSame =
        std::memcmp(start, fromWord<const char*>(module.base + Word(first->p_vaddr)), length) == 0;
    return isSame ? std::uint64_t(status.st_mtim.tv_sec * 1'000'000'000 + status.st_mtim.tv_nsec) : 0;
}

} // namespace

void writePlace(CheckRecord record) {
    trace::BufferPlace& place = record.buffer;
    std::uint64_t& anchor = place.code != 0 ? place.code : place.address;
    const LoadedModule module = moduleAt(Word(anchor));
    if (module.path == nullptr) {
        return;
    }
    anchor -= std::uint64_t(module.base);
    char program[512] = {};
    if (module.path[0] == '\0') {
        kernel(SYS_readlinkat, AT_FDCWD, "/proc/self/exe", &program, sizeof program - 1);
    }
    const char* const path = module.path[0] == '\0' ? program : module.path;
    constexpr std::string_view kDeleted = " (deleted)";
    record.text = path;
    const bool isReplaced = record.text.ends_with(kDeleted);
    record.text.remove_suffix(isReplaced ? kDeleted.size() : 0);
    place.modified = timeOfLoadedFile(module, path);
    if (struct stat status{}; isReplaced || kernel(SYS_newfstatat, AT_FDCWD, path, &status, 0) == 0) {
        Reporter::write(record);
    }
}

bool PlaceLog::isNew(std::initializer_list<Word> identity) {
    std::uint64_t hash = 1;
    for (const Word word : identity) {
        hash = mixKey(hash, word);
    }
    return !std::exchange(m_seen[hash], true);
}

void PlaceLog::logVariable(CheckRecord& record) const {
    trace::BufferPlace& place = record.buffer;
    if (m_memory.onMainStack(Word(place.address))) {
        forEachFrame([&place](const NativeFrame& frame) {
            if (std::uint64_t(frame.stackPointer) > place.address) {
                place.frameAddress = std::uint64_t(frame.stackPointer);
            } else {
                describeFrame(frame, place);
            }
            return place.frameAddress == 0;
        });
    }
    if ((place.code == 0) == (place.frameAddress == 0)) {
        writePlace(record);
    }
}

void PlaceLog::logBuffer(const CheckedCall& call, Word begin, Word bytes, const trace::TypeSignature& type,
                         bool output) {
    // Per call site the debugger examines the first buffers, then those that reach further than all before.
    constexpr std::uint32_t kFirstPlaces = 32;
    constexpr std::uint32_t kMostPlaces = 1024;
    const std::uint64_t argument = call.mark.site * 2 + (output ? 1 : 0);
    LoggedPlaces& logged = m_logged[argument];
    if (logged.count < (begin + bytes > logged.highestEnd ? kMostPlaces : kFirstPlaces) &&
        isNew({Word(argument), begin, bytes, type.runs[0].type})) {
        logged = {logged.count + 1, std::max(logged.highestEnd, begin + bytes)};
        CheckRecord record = placeRecord(call.mark, PlaceUse::Data, begin, bytes);
        record.sent = type;
        record.buffer.output = output;
        logVariable(record);
    }
}

void PlaceLog::logPointers(const CheckedCall& call, Word begin, HeapBlock block,
                           const trace::TypeSignature& type, bool output) {
    constexpr std::uint32_t kMostSearches = 1024;
    const bool canContradict = !trace::canHold(trace::ValueClass::Real, 0, type);
    if (canContradict && m_pointerSearches < kMostSearches &&
        isNew({Word(call.mark.site), call.mark.stack, output ? 1 : 0, type.runs[0].type})) {
        ++m_pointerSearches;
        CheckRecord record = placeRecord(call.mark, PlaceUse::Pointer, 0, sizeof(Word));
        record.sent = type;
        record.buffer.output = output;
        logPointersTo(begin, block, record, call.stackPointer, m_memory);
    }
}

void PlaceLog::checkArray(const CheckedCall& call, PlaceUse use, Word begin, Word bytes) {
    constexpr std::uint32_t kMostArrays = 4096;
    if (begin == 0 || bytes <= 0 || !isNew({Word(call.mark.site), Word(use), begin, bytes})) {
        return;
    }
    const HeapBlock block = m_memory.blockAt(begin);
    if (block.begin == 0 && m_arrays < kMostArrays) {
        ++m_arrays;
        CheckRecord record = placeRecord(call.mark, use, begin, bytes);
        logVariable(record);
    } else if (block.begin != 0 && begin + bytes > block.end) {
        m_reporter.report(RankProblem::BufferTooSmall, call.mark, {},
                          "%s needs %ld bytes for its %s, but the allocation ends after %ld.",
                          call.spec->name, bytes, trace::arrayName(use), block.end - begin);
    }
}

void PlaceLog::logHandle(const CheckedCall& call, Word address) {
    if (isNew({Word(call.mark.site), Word(PlaceUse::Handle)})) {
        CheckRecord record = placeRecord(call.mark, PlaceUse::Handle, address, 1);
        logVariable(record);
    }
}

void PlaceLog::logRequest(const CallMark& call, Word address) {
    CheckRecord record = placeRecord(call, PlaceUse::Request, address, 1);
    logVariable(record);
}

void PlaceLog::logMembers(const CheckedCall& call, Word origin, MPI_Datatype type,
                          const trace::TypeSignature& signature, bool output) {
    constexpr std::uint32_t kMostStructs = 512;
    if (m_structs == kMostStructs ||
        !isNew({Word(call.mark.site), call.mark.stack, Word(PlaceUse::Members), output ? 1 : 0,
                signature.length, signature.runs[0].type, Word(keyOf(type))})) {
        return;
    }
    ++m_structs;
    const TypeMembers members(type);
    if (members.blocks().empty()) {
        return;
    }
    const Word first = origin + members.blocks().front().offset;
    const HeapBlock block = m_memory.blockAt(first);
    if (block.begin != 0 && (origin < block.begin || origin > first)) {
        return;
    }
    const Word anchor = block.begin != 0 ? origin : first;
    NumberList& list = m_reporter.numbers();
    for (const TypeMembers::Block& one : members.blocks()) {
        list.add({origin + one.offset - anchor, one.run.type, one.run.bytes, one.run.count});
    }
    m_reporter.writeBulk(CheckRecord::Kind::Members, call.mark, output ? 1 : 0, list.text());
    CheckRecord record = block.begin != 0 ? placeRecord(call.mark, PlaceUse::Pointer, 0, sizeof(Word))
                                          : placeRecord(call.mark, PlaceUse::Members, anchor, 1);
    record.buffer.output = output;
    if (block.begin != 0) {
        // A pointer to the start of the allocation says nothing about a struct further on.
        logPointersTo(origin, {origin, block.end}, record, call.stackPointer, m_memory);
    } else {
        logVariable(record);
    }
}

void PlaceLog::logArgumentList(const CallMark& call, std::size_t arguments, const char* function) {
    // Only the C forms of MPI_Init and MPI_Init_thread take the command line.
    arguments -=
        std::strcmp(function, "MPI_Init") == 0 || std::strcmp(function, "MPI_Init_thread") == 0 ? 2 : 0;
    if (isNew({Word(call.site), Word(PlaceUse::ArgumentList), toWord(function)})) {
        CheckRecord record = placeRecord(call, PlaceUse::ArgumentList, 0, Word(arguments));
        record.buffer.code = call.site - 1;
        record.count = trace::nameHash(function);
        writePlace(record);
    }
}

} // namespace stopline::preload
