#include "tracelib/preload/logs/data/effects.h"

#include "tracelib/preload/logs/data/data_log.h"
#include "tracelib/preload/logs/data/other_build.h"
#include "tracelib/preload/rank/mpi/mpi_state.h"

#include <algorithm>
#include <link.h>

namespace stopline::preload {

constinit DataLog dataLog{};

namespace {

constexpr unsigned kImageShift = 56;

struct LoadedImage {
    Word begin = 0;
    Word end = 0;
};
/// The program and the MPI library.
LoadedImage handleImages[2];

int noteHandleImage(dl_phdr_info* info, std::size_t, void*) {
    LoadedImage image{INTPTR_MAX, 0};
    for (const ElfW(Phdr) & part : std::span(info->dlpi_phdr, info->dlpi_phnum)) {
        if (part.p_type == PT_LOAD) {
            image.begin = std::min(image.begin, toWord(info->dlpi_addr + part.p_vaddr));
            image.end = std::max(image.end, toWord(info->dlpi_addr + part.p_vaddr + part.p_memsz));
        }
    }
    if (handleImages[0].end == 0) {
        handleImages[0] = image;
    } else if (toWord(mpi.real.Init) >= image.begin && toWord(mpi.real.Init) < image.end) {
        handleImages[1] = image;
    }
    return 0;
}

void findHandleImages() {
    if (handleImages[0].end == 0) [[unlikely]] {
        findReal();
        dl_iterate_phdr(noteHandleImage, nullptr);
    }
}

[[gnu::noinline]] const std::byte* gatherBlocks(const Effect& effect, Word start, auto& room) {
    if (effect.value >= std::uint64_t{1} << machine::kAddressBits || !room.reserve(effect.value)) {
        return nullptr;
    }
    std::byte* out = room.data();
    trace::forEachBlock(effect, [&](std::int64_t offset, std::uint64_t bytes) {
        std::memcpy(out, fromWord<const void*>(dataLog.addresses.locate(start, offset)), bytes);
        out += bytes;
    });
    return room.data();
}

} // namespace

std::optional<std::uint64_t> suspendedKeyOf(const trace::CallRecord& record) {
    const std::span<const std::byte> effects = trace::effectsOf(record);
    return record.function == trace::kCallbackRecord && effects.size() == sizeof(Effect)
               ? std::optional(reinterpret_cast<const Effect*>(effects.data())->value)
               : std::nullopt;
}

std::uint64_t encodeHandle(Word handle) {
    findHandleImages();
    for (std::uint64_t i = 0; i < std::size(handleImages); ++i) {
        if (handle >= handleImages[i].begin && handle < handleImages[i].end) {
            return (i + 1) << kImageShift | static_cast<std::uint64_t>(handle - handleImages[i].begin);
        }
    }
    return static_cast<std::uint64_t>(handle);
}

std::uint64_t encodeHandleInProgram(std::uint64_t offset) {
    return std::uint64_t{1} << kImageShift | offset;
}

bool isPredefinedHandle(std::uint64_t encoded) {
    return (encoded >> kImageShift) - 1 < std::size(handleImages);
}

Word decodeHandle(std::uint64_t encoded) {
    if (!isPredefinedHandle(encoded)) {
        return toWord(encoded);
    }
    if (const std::optional<Word> own = otherBuild.handleFor(encoded)) {
        return *own;
    }
    findHandleImages();
    return handleImages[(encoded >> kImageShift) - 1].begin +
           toWord(encoded % (std::uint64_t{1} << kImageShift));
}

bool LogState::remember(std::uint64_t number, Word pointer) {
    if (number >= std::uint64_t{1} << 24 || !m_bases.reserve(number + 1)) {
        return false;
    }
    m_bases[number] = pointer;
    return true;
}

const std::byte* LogState::packed(const Effect& effect, Word start) {
    if (effect.runs != 0) {
        return gatherBlocks(effect, start, m_packed);
    }
    return fromWord<const std::byte*>(dataLog.addresses.locate(start, effect.offset));
}

bool isPredefinedType(Word type) {
#ifdef STOPLINE_DIALECT_ABI
    return HandleKey(type) < kFirstUserHandle;
#else
    constexpr Word kMpichBuiltin = 0x4c;
    return sizeof(MPI_Datatype) == sizeof(Word) ? isPredefinedHandle(encodeHandle(type))
                                                : type >> 24 == kMpichBuiltin;
#endif
}

} // namespace stopline::preload
