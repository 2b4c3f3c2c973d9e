#include "replay/recording/save_records.h"

#include "gdbmi/debuginfo/elf_file.h"
#include "replay/recording/file_bytes.h"
#include "replay/recording/recording_file.h"

#include <cstddef>
#include <fcntl.h>
#include <unistd.h>
#include <zlib.h>

namespace stopline::replay {

namespace {

bool hasChecksum(const void* bytes, std::size_t size, std::uint32_t sum) {
    return ::crc32(0, static_cast<const Bytef*>(bytes), static_cast<uInt>(size)) == sum;
}

void addSaveRecord(std::vector<SaveRecord>& saves, const ChunkHeader& header, std::string_view stored) {
    std::string raw;
    if (!hasChecksum(stored.data(), stored.size(), header.contentSum) ||
        !unpackChunk(header.codec, header.rawBytes, stored, raw)) {
        return;
    }
    const FileFields fields =
        decodeFileFields(header.codec == std::uint32_t(ChunkCodec::Stored) ? stored : std::string_view(raw));
    if (const std::int64_t number = fileNumber(fields, "number", 0); number > 0) {
        saves.push_back({.number = std::uint64_t(number),
                         .cause = fileField(fields, "cause"),
                         .atNan = fileNumber(fields, "nan", 0) != 0});
    }
}

} // namespace

std::string encodeSaveRecord(const SaveRecord& save) {
    return encodeFileFields(
        {{"number", std::to_string(save.number)}, {"cause", save.cause}, {"nan", save.atNan ? "1" : "0"}});
}

std::vector<SaveRecord> readSaveRecords(const std::string& path) {
    constexpr std::uint32_t kLargestRecord = 1 << 16;
    std::vector<SaveRecord> saves;
    DiskBytes bytes;
    if (!bytes.open(path).empty() || !bytes.isRegular()) {
        return saves;
    }
    // DiskBytes would read a megabyte for each header.
    const debuginfo::FileDescriptor file(::open(path.c_str(), O_RDONLY | O_CLOEXEC));
    ChunkHeader header;
    for (std::uint64_t at = sizeof(FileHeader);
         ::pread(file.get(), &header, sizeof header, off_t(at)) == ssize_t(sizeof header);) {
        if (header.magic != kChunkMagic ||
            !hasChecksum(&header, offsetof(ChunkHeader, headerSum), header.headerSum)) {
            at = bytes.find({reinterpret_cast<const char*>(&kChunkMagic), sizeof kChunkMagic}, at + 1);
            continue;
        }
        at += sizeof header;
        if (header.type == std::uint32_t(ChunkType::Save) && header.storedBytes <= kLargestRecord &&
            header.rawBytes <= kLargestRecord) {
            addSaveRecord(saves, header, bytes.at(at, header.storedBytes));
        }
        at += header.storedBytes;
    }
    return saves;
}

} // namespace stopline::replay
