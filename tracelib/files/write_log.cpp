#include "tracelib/files/write_log.h"

#include <ctime>

namespace stopline::files {

std::uint32_t WriteRecord::checksum() const {
    return static_cast<std::uint32_t>(
        hashOf({reinterpret_cast<const char*>(this), sizeof *this - sizeof check}));
}

WriteRecord WriteRecord::of(Kind kind, const FileState& state, std::uint16_t host, std::int64_t timeNs) {
    WriteRecord record;
    record.kind = kind;
    record.inode = state.inode;
    record.host = host;
    record.writer = static_cast<std::uint64_t>(syscall(SYS_gettid));
    record.beginNs = record.endNs = timeNs;
    record.before = record.after = Version::of(state);
    record.modeBefore = record.modeAfter = static_cast<std::uint16_t>(state.mode);
    return record;
}

void WriteRecord::end(const FileState& state) {
    kind = Kind::Ended;
    endNs = realTimeNs();
    after = Version::of(state);
    modeAfter = static_cast<std::uint16_t>(state.mode);
}

std::uint16_t hostKey(std::string_view host) {
    return host.empty() ? 0 : static_cast<std::uint16_t>(hashOf(host) % UINT16_MAX + 1);
}

std::int64_t realTimeNs() {
    timespec now{};
    syscall(SYS_clock_gettime, CLOCK_REALTIME, &now);
    return sys::nanoseconds(now);
}

sys::File openWriteLog(const Store& store) {
    return {(store.at(kWriteLogs).descend("host-") << store.settings().host).c_str(),
            O_WRONLY | O_APPEND | O_CREAT};
}

bool appendToWriteLog(const Store& store, const WriteRecord& record) {
    const sys::File log = openWriteLog(store);
    return log && appendToWriteLog(store, log.fd(), record);
}

bool appendToWriteLog(const Store& store, int log, WriteRecord record) {
    constexpr std::uint64_t kLargestLog = std::uint64_t{256} << 20U;
    record.run = static_cast<std::uint32_t>(store.settings().run);
    record.writer |= hashOf(store.settings().host) << 32U;
    record.check = record.checksum();
    // The true size can take a request to a server. The end of the last own record is close enough, except
    // under a size limit.
    const bool limited = !sys::fitsSizeLimit(4 * kLargestLog);
    const long known = limited ? 0 : syscall(SYS_lseek, log, 0L, SEEK_CUR);
    const auto size = static_cast<std::uint64_t>(known > 0 ? known : syscall(SYS_lseek, log, 0L, SEEK_END));
    const bool fits = !limited || sys::fitsSizeLimit(2 * (size + sizeof record)); // other ranks append too
    errno = ENOSPC;
    return size < kLargestLog && fits && syscall(SYS_write, log, &record, sizeof record) == sizeof record;
}

} // namespace stopline::files
