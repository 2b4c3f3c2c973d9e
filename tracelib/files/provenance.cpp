#include "tracelib/files/provenance.h"

#include <algorithm>
#include <fstream>
#include <sstream>
#include <tuple>

namespace stopline::files {

namespace {

using RecordKind = WriteRecord::Kind;

/// Covers the difference between the clocks of two hosts, and file times in whole seconds.
constexpr std::int64_t kClockSlackNs = 1'000'000'000;

bool isEarlier(Version left, Version right) {
    return std::tie(left.modifiedNs, left.size) < std::tie(right.modifiedNs, right.size);
}

bool hasNoResult(const WriteRecord& write) {
    return write.kind == RecordKind::Begun || write.kind == RecordKind::Lapsed;
}

/// Whether the file may have had this version while the writes of a record went on.
bool arisesDuring(const WriteRecord& write, Version version) {
    return isEarlier(write.before, version) && version.modifiedNs > write.beginNs - kClockSlackNs &&
           (hasNoResult(write) ? version.modifiedNs <= write.endNs : isEarlier(version, write.after));
}

/// The most that the writes have added to the file's size. Appends that were not counted give 0.
std::uint64_t growthBy(const WriteRecord& write, std::uint64_t finalSize) {
    if (write.appends != 0) {
        return write.bytes;
    }
    return std::max(hasNoResult(write) ? finalSize : write.after.size, write.before.size) - write.before.size;
}

} // namespace

std::vector<WriteRecord> parseWriteLog(std::string_view bytes) {
    std::vector<WriteRecord> records;
    for (WriteRecord record; bytes.size() >= sizeof record;) {
        std::memcpy(&record, bytes.data(), sizeof record);
        const bool valid = record.check == record.checksum();
        if (valid) {
            records.push_back(record);
        }
        bytes.remove_prefix(valid ? sizeof record : 1);
    }
    return records;
}

Provenance::Provenance(const Store& store) : m_host(hostKey(store.settings().host)) {
    store.forEach(kOriginals, [&](std::string_view host, const Path& path) {
        const auto original =
            host == store.settings().host.view() ? store.get(kOriginals, path) : std::nullopt;
        if (original && original->exists()) {
            History& history = m_histories[{m_host, original->inode}];
            history.original = original;
            history.versions.insert(Version::of(*original));
            history.originalIsLost = history.originalIsLost || store.has(kProblems, path);
        }
    });
    std::ostringstream logs;
    sys::forEachName(store.at(kWriteLogs).c_str(), [&](const char* name) {
        logs << std::ifstream(store.at(kWriteLogs).descend(name).c_str(), std::ios::binary).rdbuf();
        logs.clear(); // an empty log sets the fail bit
    });
    add(parseWriteLog(logs.view()));
}

void Provenance::add(std::vector<WriteRecord> records) {
    std::ranges::sort(records, {}, [](const WriteRecord& record) {
        return std::tuple(record.beginNs, record.writer, record.kind, record.endNs);
    });
    for (const WriteRecord& record : records) {
        if (record.kind == RecordKind::Read) {
            continue;
        }
        History& history = m_histories[{record.host, record.inode}];
        if (!history.writes.empty() && history.writes.back().beginNs == record.beginNs &&
            history.writes.back().writer == record.writer) {
            history.writes.pop_back(); // its beginning, or a forked child's copy of it
        }
        history.writes.push_back(record);
        if (record.kind == RecordKind::Created ||
            (record.kind == RecordKind::Ended && record.after != record.before)) {
            history.versions.insert(record.after);
        }
    }
    findForeignContents(records);
}

void Provenance::findForeignContents(const std::vector<WriteRecord>& records) {
    std::set<std::uint64_t> misledRuns;
    for (const WriteRecord& record : records) {
        History& history = m_histories[{record.host, record.inode}];
        if (record.kind == RecordKind::Created || record.before.size == 0) {
            history.freshStart = record;
            history.mixed = history.derived = history.originalIsLost = false;
        }
        history.mixed = history.mixed || !history.explains(record);
        if (record.kind == RecordKind::Read && history.mixed) {
            misledRuns.insert(record.run);
        } else if (record.kind != RecordKind::Read && misledRuns.contains(record.run)) {
            history.derived = true;
        }
    }
}

bool Provenance::History::isResult(Version version) const {
    return versions.contains(version) || std::ranges::any_of(writes, [version](const WriteRecord& write) {
               return hasNoResult(write) && arisesDuring(write, version);
           });
}

bool Provenance::History::explains(const WriteRecord& observer) const {
    if (observer.before.size == 0 || versions.contains(observer.before)) {
        return true;
    }
    // Another rank was writing, or the last burst has no result. The search starts at the likeliest records.
    const auto matches = [&](const WriteRecord& write) { return arisesDuring(write, observer.before); };
    const auto later = std::ranges::upper_bound(writes, observer.endNs, {}, &WriteRecord::beginNs);
    return std::any_of(std::make_reverse_iterator(later), writes.rend(), matches) ||
           std::any_of(later, writes.end(), matches);
}

Provenance::Author Provenance::authorOf(const FileState& real) const {
    if (real.size == 0) {
        return Author::Job; // creating and truncating are not logged, and there is nothing to lose
    }
    const auto found = m_histories.find({m_host, real.inode});
    if (found == m_histories.end()) {
        return Author::Other;
    }
    const History& history = found->second;
    const std::int64_t startNs = history.freshStart ? history.freshStart->beginNs : 0;
    std::uint64_t largest =
        history.freshStart ? history.freshStart->before.size : history.original.value_or(FileState{}).size;
    bool coarse = false;
    for (const WriteRecord& write : history.writes) {
        if (write.endNs >= startNs) {
            largest += growthBy(write, real.size);
            coarse = coarse || hasNoResult(write);
        }
    }
    if (history.mixed || real.size > largest || !history.isResult(Version::of(real))) {
        return coarse ? Author::Unknown : Author::Other;
    }
    return history.derived || history.originalIsLost ? Author::Unknown : Author::Job;
}

bool Provenance::hasRequestedMode(const FileState& file) const {
    const auto found = m_histories.find({m_host, file.inode});
    return found != m_histories.end() &&
           std::ranges::any_of(found->second.writes, [&](const WriteRecord& write) {
               return write.modeAfter == file.mode && write.modeBefore != file.mode;
           });
}

bool Provenance::hasKnownMode(const FileState& file) const {
    const auto found = m_histories.find({m_host, file.inode});
    return found != m_histories.end() &&
           (hasRequestedMode(file) || found->second.original.value_or(FileState{}).mode == file.mode ||
            std::ranges::any_of(found->second.writes, [&](const WriteRecord& write) {
                return write.kind == RecordKind::Created && write.modeAfter == file.mode;
            }));
}

} // namespace stopline::files
