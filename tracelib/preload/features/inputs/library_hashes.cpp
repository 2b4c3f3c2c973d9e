#include "tracelib/preload/features/inputs/library_hashes.h"

#include "tracelib/preload/features/files/past.h"
#include "tracelib/preload/features/inputs/input_call.h"
#include "tracelib/preload/logs/data/data_log.h"
#include "tracelib/preload/logs/data/log_reading.h"
#include "tracelib/preload/logs/values/values.h"

namespace stopline::preload {

constinit LibraryHashes libraryHashes{};

namespace {

/// Hashing reads the whole file, perhaps from a network.
constexpr std::int64_t kMostHashedFileBytes = std::int64_t{64} << 20;
constexpr std::int64_t kMostHashedBytes = std::int64_t{256} << 20;

/// The records of threads have small keys.
std::uint64_t keyOfLibrary(int descriptor) {
    const files::Path path = files::pathOfDescriptor(descriptor);
    return trace::contentHash(path.c_str(), path.size()) | std::uint64_t{1} << 63;
}

std::optional<std::uint64_t> hashOfLibrary(int descriptor) {
    constexpr std::size_t kBufferBytes = 64 << 10;
    void* buffer = mapAside(-1, kBufferBytes, PROT_READ | PROT_WRITE);
    if (buffer == nullptr) {
        return std::nullopt;
    }
    const long file =
        kernel(SYS_openat, AT_FDCWD, files::sys::descriptorLink(descriptor).c_str(), O_RDONLY | O_CLOEXEC);
    std::uint64_t hash = 0;
    long bytes = 0;
    while ((bytes = kernel(SYS_read, file, buffer, kBufferBytes)) > 0) {
        hash = trace::chainHash(hash, buffer, static_cast<std::size_t>(bytes));
    }
    kernel(SYS_close, file);
    kernel(SYS_munmap, buffer, kBufferBytes);
    return bytes == 0 ? std::optional(hash) : std::nullopt;
}

/// As a query of the main thread, the search ends at the next event.
std::optional<std::uint64_t> findHashOfLibrary(std::uint64_t key, std::uint64_t& cursor) {
    const LogReading reading;
    const trace::InputRecord* record = dataLog.replayer.findInput({.key = key, .mainThread = true}, cursor);
    return record != nullptr ? std::optional(static_cast<std::uint64_t>(record->result)) : std::nullopt;
}

} // namespace

void LibraryHashes::add(const char* path) {
    const InputCall input("the hash of a library"); // no checkpoint interrupts it
    if (!input.active() || (rank.replays() ? !files::isPast() : rank.dataControl->interval == 0)) {
        return;
    }
    const LibraryScope scope;
    const auto file = static_cast<int>(kernel(SYS_openat, AT_FDCWD, path, O_PATH | O_CLOEXEC));
    if (file < 0) {
        return;
    }
    const std::uint64_t key = keyOfLibrary(file);
    const auto hash = rank.replays() ? findHashOfLibrary(key, m_cursor) : log(key, file);
    kernel(SYS_close, file);
    if (hash && m_loaded.reserve(m_count + 1)) {
        m_loaded[m_count++] = {key, *hash};
    }
}

std::optional<std::uint64_t> LibraryHashes::log(std::uint64_t key, int descriptor) {
    struct stat status {};
    if (kernel(SYS_fstat, descriptor, &status) != 0 || status.st_size > kMostHashedFileBytes ||
        m_hashedBytes > kMostHashedBytes) {
        return std::nullopt;
    }
    m_hashedBytes += status.st_size;
    const std::optional<std::uint64_t> hash = hashOfLibrary(descriptor);
    if (hash) {
        // A signal handler that logged a clock reading now would wait for this thread's lock on the log.
        const bool wasBusy = isMainThread() && std::exchange(valueLog.busy, true);
        // Searches for other inputs do not count a record of this kind.
        dataLog.logger.threadInput(key, static_cast<std::int64_t>(*hash), {});
        if (isMainThread()) {
            valueLog.busy = wasBusy;
        }
    }
    return hash;
}

bool LibraryHashes::isUnchanged(int descriptor) {
    const std::uint64_t key = keyOfLibrary(descriptor);
    std::uint64_t cursor = m_cursor;
    std::optional<std::uint64_t> live = findHashOfLibrary(key, cursor);
    for (std::size_t i = m_count; !live && i-- > 0;) {
        live = m_loaded[i].key == key ? std::optional(m_loaded[i].hash) : std::nullopt;
    }
    return live && live == hashOfLibrary(descriptor);
}

} // namespace stopline::preload
