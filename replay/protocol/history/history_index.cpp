#include "replay/protocol/history/history_index.h"

#include "replay/protocol/history/handovers.h"
#include "replay/protocol/history/history_error.h"
#include "replay/protocol/history/mapped_file.h"
#include "replay/protocol/positional.h"

#include <algorithm>
#include <fcntl.h>
#include <filesystem>
#include <unistd.h>

namespace stopline::history {

namespace {

struct IndexFile {
    std::uint64_t version = kHistoryVersion;
    std::string keyName = {};
    std::string record = {}; ///< signed

    auto fields() { return std::tie(version, keyName, record); }
};

std::string indexPathIn(const std::string& folder) {
    return folder + "/index";
}

std::optional<IndexFile> readIndexFile(const std::string& folder) {
    const std::string path = indexPathIn(folder);
    const FileDescriptor opened(::open(path.c_str(), O_RDONLY | O_NONBLOCK | O_CLOEXEC));
    if (!opened.valid() && (errno == ENOENT || errno == ENOTDIR)) {
        return std::nullopt;
    }
    if (!opened.valid()) {
        throw HistoryError::ofSystem(path + " cannot be opened");
    }
    const MappedFile contents(opened.get(), MappedFile::Access::Read, path);
    std::uint64_t version = 0;
    if (std::string_view start = contents.text();
        positional::take(start, version) && version > kHistoryVersion) {
        throw HistoryError(path + " has version " + std::to_string(version) +
                           ", and this Stopline reads up to version " + std::to_string(kHistoryVersion));
    }
    std::optional<IndexFile> file = positional::decode<IndexFile>(contents.text());
    if (!file) {
        throw HistoryError(path + " is damaged");
    }
    return file;
}

void removeFiles(const HistoryFolder& folder, const HistoryIndex& index, std::uint64_t set, FileKind kind) {
    for (std::uint64_t host = 0; host < index.hosts; ++host) {
        ::unlink(folder.pathOf({.set = set, .host = host, .kind = kind}).c_str());
    }
}

} // namespace

std::uint64_t HistoryIndex::bytes() const {
    std::uint64_t sum = 0;
    for (const ImageSet& set : sets) {
        sum += set.imageBytes + set.logBytes;
    }
    return sum;
}

std::vector<ImageSet> HistoryIndex::completeSets() const {
    std::vector<ImageSet> complete;
    std::ranges::copy_if(sets, std::back_inserter(complete), &ImageSet::isComplete);
    return complete;
}

std::optional<ImageSet> HistoryIndex::setBefore(std::int64_t timeNs) const {
    std::optional<ImageSet> found;
    for (const ImageSet& set : sets) {
        if (set.isComplete && set.timeNs <= timeNs) {
            found = set;
        }
    }
    return found;
}

std::optional<Sacrifice> HistoryIndex::nextSacrifice() const {
    const std::vector<ImageSet> complete = completeSets();
    if (complete.size() < 2) {
        return std::nullopt;
    }
    if (complete.size() == 2) {
        return Sacrifice{.set = complete[1].number - 1, .withLog = true};
    }
    // Only one set will be left between the ends. The smallest gap would keep an early one there for good, so
    // it gives way once it lies in the first third.
    if (complete.size() == 4) {
        const std::int64_t before = complete[1].timeNs - complete[0].timeNs;
        const std::int64_t after = complete[3].timeNs - complete[1].timeNs;
        return Sacrifice{.set = complete[after >= 2 * before ? 1 : 2].number};
    }
    const auto gapWithout = [&complete](std::size_t i) {
        return complete[i + 1].timeNs - complete[i - 1].timeNs;
    };
    std::size_t best = 1;
    for (std::size_t i = 2; i + 1 < complete.size(); ++i) {
        best = gapWithout(i) < gapWithout(best) ? i : best;
    }
    return Sacrifice{.set = complete[best].number};
}

std::string historyPathOf(std::string recording, std::int64_t started) {
    constexpr std::string_view kUnfinished = ".part";
    constexpr std::int64_t kNsPerMs = 1'000'000;
    if (recording.ends_with(kUnfinished)) {
        recording.resize(recording.size() - kUnfinished.size());
    }
    return recording + ".history/" + std::to_string(started / kNsPerMs);
}

void writeIndex(const HistoryFolder& folder, const std::string& keyName, const HistoryIndex& index) {
    const std::string path = indexPathIn(folder.path);
    const std::string draft = path + ".new";
    const FileDescriptor file(
        ::open(draft.c_str(), O_WRONLY | O_CREAT | O_TRUNC | O_NOFOLLOW | O_CLOEXEC, S_IRUSR | S_IWUSR));
    if (!file.valid()) {
        throw HistoryError::ofSystem(draft + " cannot be created");
    }
    const std::string record = folder.frame(0, RecordKind::Index, 0, positional::encode(index));
    appendWhole(file.get(), positional::encode(IndexFile{.keyName = keyName, .record = record}), draft);
    if (::close(::dup(file.get())) != 0 || ::rename(draft.c_str(), path.c_str()) != 0) {
        throw HistoryError::ofSystem(path + " cannot be written");
    }
}

std::optional<std::string> readKeyName(const std::string& path) {
    const std::optional<IndexFile> file = readIndexFile(path);
    return file ? std::optional(file->keyName) : std::nullopt;
}

HistoryIndex readIndex(const HistoryFolder& folder) {
    const IndexFile file = readIndexFile(folder.path).value_or(IndexFile());
    std::optional<HistoryIndex> index;
    folder.scan(file.record, 0, 0, [&index](RecordKind, std::int32_t, std::string_view payload) {
        index = positional::decode<HistoryIndex>(payload);
        return false;
    });
    if (!index) {
        throw HistoryError(indexPathIn(folder.path) + " is damaged");
    }
    return *index;
}

void removeImages(const HistoryFolder& folder, const HistoryIndex& index, std::uint64_t set) {
    for (const FileKind kind : {FileKind::Images, FileKind::States, FileKind::Counts}) {
        removeFiles(folder, index, set, kind);
    }
}

void removeSet(const HistoryFolder& folder, const HistoryIndex& index, std::uint64_t set) {
    removeImages(folder, index, set);
    removeFiles(folder, index, set, FileKind::Log);
}

void removeHistory(const HistoryFolder& folder, const HistoryIndex& index) {
    for (const ImageSet& set : index.sets) {
        removeSet(folder, index, set.number);
    }
    removeHandovers(folder);
    ::unlink((indexPathIn(folder.path) + ".new").c_str());
    ::unlink(indexPathIn(folder.path).c_str());
    ::rmdir(folder.path.c_str());
    ::rmdir(std::filesystem::path(folder.path).parent_path().c_str());
}

} // namespace stopline::history
