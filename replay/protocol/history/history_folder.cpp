#include "replay/protocol/history/history_folder.h"

#include "replay/protocol/history/history_error.h"
#include "replay/protocol/history/mapped_file.h"
#include "replay/protocol/positional.h"
#include "replay/protocol/sha256.h"

#include <array>
#include <fcntl.h>
#include <openssl/crypto.h>
#include <openssl/evp.h>
#include <openssl/hmac.h>
#include <sys/resource.h>
#include <unistd.h>

namespace stopline::history {

namespace {

constexpr std::string_view kRecordMagic = "SLHISTRY";
using RecordSignature = std::array<unsigned char, 32>;

struct RecordHeader {
    char magic[8] = {};
    RecordKind kind = RecordKind::Index;
    std::int32_t rank = 0;
    std::uint64_t bytes = 0;
    RecordSignature signature = {};
};
static_assert(sizeof(RecordHeader) == 56, "stored histories have this size");

/// A record ends in the start of its signature.
std::string_view trailerOf(const RecordHeader& header) {
    constexpr std::size_t kTrailerBytes = 8;
    return {reinterpret_cast<const char*>(header.signature.data()), kTrailerBytes};
}

RecordSignature signText(const std::string& key, std::string_view text) {
    RecordSignature signature{};
    HMAC(EVP_sha256(), key.data(), int(key.size()), reinterpret_cast<const unsigned char*>(text.data()),
         text.size(), signature.data(), nullptr);
    return signature;
}

RecordSignature signRecord(const std::string& key, std::uint64_t place, const RecordHeader& header,
                           std::string_view payload) {
    agent::Sha256 digest;
    digest.add(payload);
    return signText(key, "record " + positional::encode(place) + positional::encode(header.kind) +
                             positional::encode(header.rank) + digest.finish());
}

/// A write that crosses the size limit is cut short, as one on a full disk is.
HistoryError writeError(int error, std::uint64_t reached, const std::string& path) {
    if (rlimit limit{}; ::getrlimit(RLIMIT_FSIZE, &limit) == 0 && reached >= limit.rlim_cur) {
        return HistoryError(path + " would exceed the limit on the size of files (raise `ulimit -f`)", EFBIG);
    }
    return HistoryError::ofSystem(path + " cannot be written", error);
}

FileDescriptor createForOwner(const std::string& path, int flags) {
    FileDescriptor opened(
        ::open(path.c_str(), flags | O_WRONLY | O_CREAT | O_NOFOLLOW | O_CLOEXEC, S_IRUSR | S_IWUSR));
    if (!opened.valid()) {
        throw HistoryError::ofSystem(path + " cannot be created");
    }
    return opened;
}

} // namespace

void writeWholeAt(int file, std::string_view bytes, std::uint64_t offset, const std::string& path) {
    while (!bytes.empty()) {
        const ssize_t written = ::pwrite(file, bytes.data(), bytes.size(), off_t(offset));
        if (written <= 0) {
            throw writeError(written < 0 ? errno : ENOSPC, offset, path);
        }
        bytes.remove_prefix(std::size_t(written));
        offset += std::uint64_t(written);
    }
}

void appendWhole(int file, std::string_view bytes, const std::string& path) {
    const ssize_t written = ::write(file, bytes.data(), bytes.size());
    if (written != std::ssize(bytes)) {
        const int error = written < 0 ? errno : ENOSPC;
        throw writeError(error, std::uint64_t(::lseek(file, 0, SEEK_END)), path);
    }
}

std::string HistoryFolder::pathOf(const SetFile& file) const {
    constexpr const char* kEndings[] = {".images", ".states", ".counts", ".log", ".sent"};
    const char* subfolder = file.kind == FileKind::Handovers ? "/handovers" : "";
    return path + subfolder + "/set" + std::to_string(file.set) + "-host" + std::to_string(file.host) +
           kEndings[std::size_t(file.kind)];
}

FileDescriptor HistoryFolder::openToAppend(const SetFile& file) const {
    return createForOwner(pathOf(file), O_APPEND);
}

FileDescriptor HistoryFolder::openToWrite(const SetFile& file) const {
    return createForOwner(pathOf(file), 0);
}

std::string HistoryFolder::frame(std::uint64_t place, RecordKind kind, std::int32_t rank,
                                 std::string_view payload) const {
    RecordHeader header{.kind = kind, .rank = rank, .bytes = payload.size()};
    kRecordMagic.copy(header.magic, sizeof header.magic);
    header.signature = signRecord(key, place, header, payload);
    return std::string(reinterpret_cast<const char*>(&header), sizeof header)
        .append(payload)
        .append(trailerOf(header));
}

std::uint64_t HistoryFolder::append(const SetFile& file, RecordKind kind, std::int32_t rank,
                                    std::string_view payload, bool flushes) const {
    const std::string record = frame(file.set, kind, rank, payload);
    const FileDescriptor opened = openToAppend(file);
    appendWhole(opened.get(), record, pathOf(file));
    // NFS reports a full disk only when a descriptor is closed.
    if ((flushes && ::fdatasync(opened.get()) != 0) || ::close(::dup(opened.get())) != 0) {
        throw HistoryError::ofSystem(pathOf(file) + " cannot be written");
    }
    return record.size();
}

/// A killed writer can leave the start of a record, whose size then leads into the records of other ranks.
std::uint64_t HistoryFolder::scan(std::string_view bytes, std::uint64_t place, std::int32_t rank,
                                  const Visitor& visit, std::uint64_t from) const {
    std::uint64_t end = from;
    for (std::size_t at = bytes.find(kRecordMagic, from);
         at != std::string_view::npos && bytes.size() - at >= sizeof(RecordHeader);
         at = bytes.find(kRecordMagic, at)) {
        RecordHeader header;
        bytes.copy(reinterpret_cast<char*>(&header), sizeof header, at);
        const std::string_view payload = bytes.substr(at + sizeof header, header.bytes);
        const std::size_t trailer = at + sizeof header + payload.size();
        const std::size_t next = trailer + trailerOf(header).size();
        const bool isWhole = bytes.substr(trailer).starts_with(trailerOf(header));
        const bool isWanted = rank == kAllRanks || header.rank == rank;
        if (isWhole && !isWanted) {
            at = next;
        } else if (isWhole && CRYPTO_memcmp(signRecord(key, place, header, payload).data(),
                                            header.signature.data(), header.signature.size()) == 0) {
            end = at = next;
            if (!visit(header.kind, header.rank, payload)) {
                break;
            }
        } else {
            ++at;
        }
    }
    return end;
}

std::uint64_t HistoryFolder::read(const SetFile& file, std::int32_t rank, const Visitor& visit,
                                  std::uint64_t from) const {
    const std::string name = pathOf(file);
    const FileDescriptor opened(::open(name.c_str(), O_RDONLY | O_NONBLOCK | O_CLOEXEC));
    if (!opened.valid() && errno == ENOENT) {
        return from;
    }
    if (!opened.valid()) {
        throw HistoryError::ofSystem(name + " cannot be opened");
    }
    const MappedFile contents(opened.get(), MappedFile::Access::Read, name);
    return scan(contents.text(), file.set, rank, visit, from);
}

std::string HistoryFolder::imageKey(std::uint64_t set, std::int32_t rank) const {
    const RecordSignature derived =
        signText(key, "image " + positional::encode(set) + positional::encode(rank));
    return {derived.begin(), derived.end()};
}

} // namespace stopline::history
