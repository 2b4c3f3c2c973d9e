#include "replay/seeker/questions/over_time/set_memory.h"

#include "gdbmi/base/processor/processor.h"
#include "replay/protocol/history/history_error.h"
#include "replay/protocol/host/image_needs.h"
#include "tracelib/format/control/image_frame.h"

#include <algorithm>
#include <cstring>
#include <fcntl.h>
#include <filesystem>
#include <set>
#include <sys/mman.h>
#include <unistd.h>

namespace stopline::states {

const std::string& ImageFiles::pathOf(const agent::CheckpointImage& image, const agent::ImageFile& file) {
    const auto [known, isNew] = m_paths.try_emplace({file.path, file.identity});
    if (isNew) {
        known->second = agent::findImageFile(image, file, {});
    }
    if (isNew && known->second.empty() && !m_keptPrograms.empty()) {
        const std::filesystem::path program =
            m_keptPrograms / std::filesystem::path(image.process.program).filename();
        known->second = agent::findImageFile(image, file, {.libraries = {}, .program = program});
    }
    return known->second;
}

SetMemory::SetMemory(const history::HistoryFolder& folder, const history::SetFile& images, std::int32_t rank,
                     ImageFiles& files)
    : m_state(history::StoredState::read(folder, images.set, images.host, rank)),
      m_path(folder.pathOf(images)), m_data(::open(m_path.c_str(), O_RDONLY | O_CLOEXEC)), m_files(files) {
    if (!m_data.valid()) {
        throw history::HistoryError::ofSystem(m_path + " cannot be opened");
    }
    std::uint64_t offset = image().dataBytes(); // the runs come last
    m_runOffsets.resize(image().runs.size());
    for (std::size_t i = m_runOffsets.size(); i-- > 0;) {
        offset -= image().runs[i].bytes();
        m_runOffsets[i] = offset;
    }
    offset = 0;
    for (const agent::ImageRange& piece : m_state.stored.pieces) {
        m_pieceOffsets.push_back(offset);
        offset += piece.bytes();
    }
}

const agent::ImageRegion* SetMemory::regionAt(std::uint64_t address) const {
    const std::vector<agent::ImageRegion>& regions = image().regions;
    const auto found = std::ranges::upper_bound(regions, address, {},
                                                [](const agent::ImageRegion& one) { return one.range.end; });
    return found != regions.end() && found->range.begin <= address && found->protection != PROT_NONE
               ? &*found
               : nullptr;
}

std::optional<std::uint64_t> SetMemory::mappedEnd(std::uint64_t address) {
    const agent::ImageRegion* region = regionAt(address);
    return region != nullptr ? std::optional(region->range.end) : std::nullopt;
}

std::size_t SetMemory::readData(std::uint64_t offset, std::span<char> bytes) const {
    const auto index = std::size_t(std::ranges::upper_bound(m_pieceOffsets, offset) - m_pieceOffsets.begin());
    ssize_t got = 0;
    if (index > 0 && offset - m_pieceOffsets[index - 1] < m_state.stored.pieces[index - 1].bytes()) {
        const agent::ImageRange& piece = m_state.stored.pieces[index - 1];
        const std::uint64_t position = piece.begin + offset - m_pieceOffsets[index - 1];
        got = ::pread(m_data.get(), bytes.data(), std::min(bytes.size(), piece.end - position),
                      off_t(position));
    }
    if (got <= 0) {
        throw history::HistoryError(m_path + " is damaged");
    }
    return std::size_t(got);
}

std::size_t SetMemory::readMappedFile(const agent::ImageRegion& region, std::uint64_t address,
                                      std::span<char> bytes) {
    const FileDescriptor file(
        ::open(m_files.pathOf(image(), image().files.at(region.file)).c_str(), O_RDONLY | O_CLOEXEC));
    const ssize_t got =
        ::pread(file.get(), bytes.data(), bytes.size(), off_t(region.offset + address - region.range.begin));
    return std::size_t(std::max<ssize_t>(got, 0));
}

std::size_t SetMemory::readPart(std::uint64_t address, std::span<char> bytes) {
    const agent::ImageRegion* region = regionAt(address);
    if (region == nullptr) {
        return 0;
    }
    const std::vector<agent::ImageRange>& runs = image().runs;
    const auto run = std::ranges::upper_bound(runs, address, {}, &agent::ImageRange::end);
    if (run != runs.end() && run->begin <= address) {
        return readData(m_runOffsets[std::size_t(run - runs.begin())] + address - run->begin,
                        bytes.first(std::min(bytes.size(), run->end - address)));
    }
    const std::uint64_t end = std::min(region->range.end, run != runs.end() ? run->begin : UINT64_MAX);
    bytes = bytes.first(std::min(bytes.size(), end - address));
    // The buffer already has the zeros of untouched memory.
    return region->file == agent::ImageRegion::kNoFile ? bytes.size()
                                                       : readMappedFile(*region, address, bytes);
}

std::string SetMemory::read(std::uint64_t address, std::uint64_t size) {
    std::string bytes(size, '\0');
    std::size_t done = 0;
    while (done < bytes.size()) {
        const std::size_t got = readPart(address + done, std::span(bytes).subspan(done));
        if (got == 0) {
            break;
        }
        done += got;
    }
    bytes.resize(done);
    return bytes;
}

std::vector<debuginfo::MappedModule> SetMemory::modules() {
    std::map<std::uint64_t, agent::ImageRange> ranges; // by file
    std::set<std::uint64_t> withCode;
    for (const agent::ImageRegion& region : image().regions) {
        if (region.file != agent::ImageRegion::kNoFile) {
            ranges.try_emplace(region.file, region.range).first->second.end = region.range.end;
            if ((region.protection & PROT_EXEC) != 0) {
                withCode.insert(region.file);
            }
        }
    }
    std::vector<debuginfo::MappedModule> modules;
    for (const std::uint64_t file : withCode) {
        if (const std::string& path = m_files.pathOf(image(), image().files.at(file)); !path.empty()) {
            modules.push_back({.path = path, .begin = ranges[file].begin, .end = ranges[file].end});
        }
    }
    std::ranges::sort(modules, {}, &debuginfo::MappedModule::begin);
    return modules;
}

std::optional<std::string> SetMemory::missingModule() {
    const agent::ImageRegion* library = regionAt(image().entry.entry);
    for (const agent::ImageFile& file : image().files) {
        const bool isOurs =
            library != nullptr && library->file == std::uint64_t(&file - image().files.data());
        if ((isOurs || file.path == image().process.program) && m_files.pathOf(image(), file).empty()) {
            return file.path;
        }
    }
    return std::nullopt;
}

std::vector<std::uint64_t> SetMemory::registers() {
    trace::ImageFrame frame;
    const std::string bytes = read(image().entry.stack, sizeof frame);
    std::memcpy(static_cast<void*>(&frame), bytes.data(), bytes.size());
    if (frame.magic != trace::ImageFrame::kMagic) {
        return {};
    }
    std::vector<std::uint64_t> registers(processor::kGeneralCount + 1);
    registers[processor::kSp] = frame.stackPointer;
    registers[processor::kFramePointer] = frame.framePointer;
    registers.back() = frame.pc;
    return registers;
}

} // namespace stopline::states
