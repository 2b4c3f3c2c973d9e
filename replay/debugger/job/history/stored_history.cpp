#include "replay/debugger/job/history/stored_history.h"

#include "gdbmi/base/native/native_text.h"
#include "replay/debugger/job/history/replay_wait.h"
#include "replay/debugger/job/recorder/recording_seal.h"
#include "replay/model/describe/words.h"
#include "replay/model/recording/recording_reader.h"
#include "replay/model/recording/save_records.h"
#include "replay/protocol/history/history_error.h"
#include "replay/protocol/history/history_lookup.h"

#include <QDir>
#include <QFileInfo>

namespace stopline::replay {

using namespace Qt::StringLiterals;

namespace {

std::string historyFolderOf(const QString& recording, std::int64_t started) {
    return history::historyPathOf(toNative(QFileInfo(recording).absoluteFilePath()), started);
}

/// A job's recording begins with its start time.
bool isRecordingOfRun(const QString& path, std::int64_t started) {
    constexpr std::uint64_t kBeginningBytes = 1 << 20;
    RecordingFile file;
    return StoredHistory::exists(path, started) &&
           readRecordingFile(toNative(path), file, BlocksIn::Skipped, kBeginningBytes).empty() &&
           file.started == started;
}

std::uint64_t lastRecordedEvent(const RecordedRank& rank) {
    if (rank.image.header.size() < sizeof(trace::MappingHeader)) {
        return 0;
    }
    const auto& header = *reinterpret_cast<const trace::MappingHeader*>(rank.image.header.data());
    return rank.image.staging.empty() ? std::max<std::uint64_t>(header.stagedFirst.load(), 1) - 1
                                      : header.eventCount.load();
}

} // namespace

QString StoredHistory::pathOf(const QString& recording, std::int64_t started) {
    return fromNative(historyFolderOf(recording, started));
}

bool StoredHistory::exists(const QString& recording, std::int64_t started) {
    return QFileInfo::exists(pathOf(recording, started));
}

bool StoredHistory::mayExist(const QString& recording) {
    return QFileInfo(pathOf(recording, 0)).dir().exists();
}

Result<StoredHistory> StoredHistory::open(const QString& recording, std::int64_t started) {
    const auto refused = [](const QString& why) { return Error{ErrorCode::Unavailable, why}; };
    StoredHistory stored;
    stored.folder.path = historyFolderOf(recording, started);
    const QString path = fromNative(stored.folder.path);
    try {
        const std::optional<std::string> keyName = history::readKeyName(stored.folder.path);
        if (!keyName) {
            return refused(u"%1/index does not exist. Record with --history, and keep that folder beside the "
                           u"recording"_s.arg(path));
        }
        stored.folder.key = imageKeyOf(*keyName);
        if (stored.folder.key.empty()) {
            return refused(
                u"%1 is not signed with your key. Only the user who has recorded it can replay it"_s.arg(
                    path));
        }
        stored.index = history::readIndex(stored.folder);
    } catch (const history::HistoryError& error) {
        return refused(fromNative(error.what()));
    }
    return stored;
}

std::int64_t StoredHistory::endNs() const {
    return std::max(index.activeNs, index.completeSets().back().timeNs);
}

std::optional<std::int64_t> StoredHistory::lastTimeWithEvents(const RecordingFile& file,
                                                              std::int32_t rank) const {
    const RecordedRank& recorded = file.ranks[std::size_t(rank)];
    return recorded.waitStatus == -1
               ? history::lastTimeWithin(folder, index, rank, lastRecordedEvent(recorded))
               : std::nullopt;
}

QString StoredHistory::rangeText() const {
    const std::vector<history::ImageSet> sets = index.completeSets();
    if (sets.empty()) {
        return {};
    }
    return u"%1 to %2, from %3 of images (%4)"_s.arg(
        jobTimeText(sets.front().timeNs), jobTimeText(endNs()),
        sets.size() == 1 ? u"1 set"_s : u"%1 sets"_s.arg(sets.size()), bytesText(index.bytes()));
}

std::optional<QString> findRunWithHistory(const QString& recording, std::int64_t started) {
    if (isRecordingOfRun(recording, started)) {
        return recording;
    }
    const QDir folder = QFileInfo(recording).absoluteDir();
    for (const QFileInfo& history : folder.entryInfoList({u"*.history"_s}, QDir::Dirs | QDir::Hidden)) {
        const QString name = folder.filePath(history.completeBaseName());
        // If both are of this run, the finished one is a part that was extracted from the other.
        for (const QString& candidate : QStringList{name + u".part"_s, name}) {
            if (isRecordingOfRun(candidate, started)) {
                return candidate;
            }
        }
    }
    return std::nullopt;
}

std::optional<HistorySource> historySourceOf(const QString& path, const RecordingFile& file) {
    const HistoryPart part = file.saves.empty() ? HistoryPart() : decodeSaveRecord(file.saves.back()).part;
    HistorySource source{.recording = QFileInfo(path).absoluteFilePath(),
                         .started = file.started,
                         .fromNs = part.fromNs,
                         .toNs = part.toNs,
                         .isPart = !part.recording.empty()};
    if (source.isPart) {
        const QString original = fromNative(part.recording);
        const QString moved = QFileInfo(path).absolutePath() + u'/' + QFileInfo(original).fileName();
        const std::optional<QString> beside = findRunWithHistory(moved, file.started);
        source.recording = beside ? *beside : findRunWithHistory(original, file.started).value_or(original);
    } else if (!StoredHistory::exists(path, file.started)) {
        return std::nullopt;
    }
    return source;
}

bool wasSavedAtEnd(const RecordingFile& file) {
    return std::ranges::any_of(file.ranks, [](const RecordedRank& rank) { return rank.waitStatus != 0; });
}

QStringList historyLines(const QString& recording, std::int64_t started) {
    if (!StoredHistory::exists(recording, started)) {
        return {};
    }
    const Result<StoredHistory> stored = StoredHistory::open(recording, started);
    QStringList lines{QString(), u"History (`stopline replay --at TIME -o FILE` extracts a part)"_s};
    if (!stored) {
        return lines << u"  It cannot be opened, because %1."_s.arg(stored.error().text);
    }
    const QString range = stored.value().rangeText();
    lines << u"  "_s + (range.isEmpty() ? u"It has no complete set of images."_s : range);
    std::uint64_t logBytes = 0;
    for (const history::ImageSet& set : stored.value().index.sets) {
        logBytes += set.logBytes;
        if (set.isComplete) {
            lines << u"  Set %1 at %2, %3"_s.arg(QString::number(set.number), jobTimeText(set.timeNs),
                                                 bytesText(set.imageBytes));
        }
    }
    lines << u"  Log, %1"_s.arg(bytesText(logBytes));
    if (!range.isEmpty()) {
        lines << u"  A replay takes up to %1"_s.arg(jobTimeText(longestWaitNs(stored.value())));
    }
    return lines;
}

QString jobTimeText(std::int64_t timeNs) {
    constexpr std::int64_t kTenthNs = 100'000'000;
    const std::int64_t tenths = (std::max<std::int64_t>(timeNs, 0) + kTenthNs - 1) / kTenthNs;
    if (tenths < 600) {
        return u"%1.%2s"_s.arg(tenths / 10).arg(tenths % 10);
    }
    const std::int64_t seconds = (tenths + 9) / 10;
    const auto part = [](std::int64_t count, QChar unit) {
        return count != 0 ? QString::number(count) + unit : QString();
    };
    return part(seconds / 3600, u'h') + part(seconds / 60 % 60, u'm') + part(seconds % 60, u's');
}

} // namespace stopline::replay
