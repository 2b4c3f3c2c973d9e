#include "replay/protocol/history/handovers.h"

#include "replay/protocol/history/history_error.h"
#include "replay/protocol/history/log_packer.h"

#include <cinttypes>
#include <filesystem>
#include <sys/stat.h>
#include <unistd.h>

namespace stopline::history {

namespace {

std::filesystem::path handoverFolderOf(const HistoryFolder& folder) {
    return std::filesystem::path(folder.pathOf({.kind = FileKind::Handovers})).parent_path();
}

std::vector<SetFile> handoverFilesIn(const HistoryFolder& folder) {
    std::vector<SetFile> files;
    std::error_code error;
    for (std::filesystem::directory_iterator entry(handoverFolderOf(folder), error), end;
         !error && entry != end; entry.increment(error)) {
        SetFile file{.kind = FileKind::Handovers};
        // NOLINTNEXTLINE(bugprone-unchecked-string-to-number-conversion): the name is made again and compared
        std::sscanf(entry->path().filename().c_str(), "set%" SCNu64 "-host%" SCNu64, &file.set, &file.host);
        if (entry->path() == folder.pathOf(file)) {
            files.push_back(file);
        }
    }
    return files;
}

} // namespace

void createHandoverFolder(const HistoryFolder& folder) {
    ::mkdir(handoverFolderOf(folder).c_str(), S_IRWXU);
}

std::uint64_t writeHandovers(const HistoryFolder& folder, std::uint64_t set, std::uint64_t host,
                             const std::vector<SentCounts>& tables) {
    std::string records;
    for (const SentCounts& table : tables) {
        records +=
            folder.frame(set, RecordKind::Handover, std::int32_t(table.front().receiver), packCounts(table));
    }
    const SetFile file{.set = set, .host = host, .kind = FileKind::Handovers};
    createHandoverFolder(folder);
    appendWhole(folder.openToAppend(file).get(), records, folder.pathOf(file));
    return records.size();
}

void removeHandovers(const HistoryFolder& folder, std::uint64_t belowSet) {
    for (const SetFile& file : handoverFilesIn(folder)) {
        if (file.set < belowSet) {
            ::unlink(folder.pathOf(file).c_str());
        }
    }
    if (belowSet == std::numeric_limits<std::uint64_t>::max()) { // No writer needs the subfolder any more.
        ::rmdir(handoverFolderOf(folder).c_str());
    }
}

void HandoverReader::read(std::uint64_t belowSet, const std::function<bool(const SentCounts&)>& take) {
    const auto visit = [&](RecordKind, std::int32_t, std::string_view payload) {
        ++m_recordsRead;
        return take(unpackCounts(payload));
    };
    for (const SetFile& file : handoverFilesIn(m_folder)) {
        if (file.set >= m_firstSet && file.set < belowSet) {
            std::uint64_t& offset = m_offsets[{file.set, file.host}];
            offset = m_folder.read(file, m_receiver, visit, offset);
        }
    }
}

void HandoverReader::finish(std::uint64_t belowSet) {
    m_firstSet = belowSet;
    m_offsets.erase(m_offsets.begin(), m_offsets.lower_bound({belowSet, 0}));
}

} // namespace stopline::history
