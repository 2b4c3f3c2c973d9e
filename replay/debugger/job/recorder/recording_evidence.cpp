#include "replay/debugger/job/recorder/recording_evidence.h"

#include "gdbmi/base/native/native_text.h"
#include "replay/debugger/job/history/stored_history.h"
#include "replay/debugger/job/stored/saved_ranks.h"
#include "replay/model/recording/recording_reader.h"
#include "replay/model/recording/save_records.h"

#include <QFileInfo>

#include <algorithm>

namespace stopline::replay {

namespace {

bool hasCalledMpi(const RecordedRank& rank) {
    const std::vector<std::byte>& bytes = rank.image.header;
    return bytes.size() >= sizeof(trace::MappingHeader) &&
           reinterpret_cast<const trace::MappingHeader*>(bytes.data())->eventCount.load() != 0;
}

bool hasRecordedFailure(const RecordingFile& file) {
    // The status is -1 for a rank that had not ended when a debugging run was saved.
    const auto hasFailed = [](const RecordedRank& rank) { return rank.waitStatus > 0; };
    return file.exitCode > 0 || file.firstFailed >= 0 || file.savedAtFailure ||
           std::ranges::any_of(file.ranks, hasFailed);
}

/// A part of a history can be extracted again, unless the user has added bookmarks. The history of an
/// unfinished recording may still lose its old sets.
bool isRepeatablePart(const QString& path, const RecordingFile& file) {
    if (file.saves.empty() || decodeSaveRecord(file.saves.back()).part.recording.empty() ||
        !file.places.empty() || !file.lost.empty()) {
        return false;
    }
    const std::optional<HistorySource> source = historySourceOf(path, file);
    return source && QFileInfo(source->recording) != QFileInfo(path) &&
           StoredHistory::exists(source->recording, file.started);
}

} // namespace

bool holdsEvidence(const QString& path) {
    if (QFileInfo(path).size() <= qint64(sizeof(FileHeader))) {
        return false;
    }
    RecordingFile file;
    if (!readRecordingFile(toNative(path), file, BlocksIn::Skipped).empty()) {
        return true;
    }
    if (!file.finished) {
        return !file.ranks.empty() || StoredHistory::exists(path, file.started);
    }
    if (isRepeatablePart(path, file)) {
        return false;
    }
    // A mistyped program fails too, but leaves nothing to look at.
    return !file.saves.empty() || StoredHistory::exists(path, file.started) ||
           (hasRecordedFailure(file) && std::ranges::any_of(file.ranks, hasCalledMpi));
}

} // namespace stopline::replay
