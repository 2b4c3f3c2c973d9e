#include "replay/model/recording/loaded_recording.h"

#include "replay/model/recording/bookmarks.h"
#include "gdbmi/base/native/native_text.h"
#include "replay/model/recording/file_decoder.h"
#include "replay/model/timeline/waits/rank_end.h"
#include "replay/model/recording/load_range.h"
#include "replay/model/recording/history_share.h"
#include "replay/model/describe/signals.h"
#include "replay/model/describe/words.h"

#include <QFile>
#include <QFileInfo>

#include <numeric>
#include <sys/wait.h>

#include <algorithm>
#include <cstring>
#include <utility>
#include <vector>

namespace stopline::replay {

namespace {

template <typename T>
T headerWord(const trace::RankImage& image, std::size_t offset) {
    T value{};
    if (offset + sizeof value <= image.header.size()) {
        std::memcpy(&value, image.header.data() + offset, sizeof value);
    }
    return value;
}

QString buildText(const std::string& build) {
    return build.empty() ? QStringLiteral("without a build id") : QString::fromStdString(build.substr(0, 12));
}

void noteChanged(const CallSites::Changed& changed, LoadedRecording& loaded) {
    const QString path = fromNative(changed.path);
    const QString lines =
        changed.resolved
            ? QStringLiteral("lines are those of the recorded build; a source file may have changed since")
            : QStringLiteral("calls whose lines are not in the recording have none");
    if (changed.now.empty() && !QFileInfo::exists(path)) {
        loaded.notes << QStringLiteral("%1 is not there any more: %2.").arg(path, lines);
        return;
    }
    loaded.notes << QStringLiteral("%1 has been built anew since the recording (build %2, now %3): %4.")
                        .arg(path, buildText(changed.recorded), buildText(changed.now), lines);
}

/// The rank waited for its agent to look at its code: it begins behind that.
void leaveOutGate(trace::RankImage& image) {
    std::uint64_t waited = 0;
    std::vector<std::byte> stops;
    for (std::size_t at = 0; at + sizeof(trace::MappedStop) <= image.stops.size();
         at += sizeof(trace::MappedStop)) {
        std::uint64_t words[4]; // event, begin, end, ready
        static_assert(sizeof words == sizeof(trace::MappedStop));
        std::memcpy(words, image.stops.data() + at, sizeof words);
        if (words[0] == 0 && words[3] == 1) {
            waited += words[2] - words[1];
        } else {
            const auto from = image.stops.begin() + static_cast<std::ptrdiff_t>(at);
            stops.insert(stops.end(), from, from + sizeof(trace::MappedStop));
        }
    }
    image.stops = std::move(stops);
    const auto origin = headerWord<std::uint64_t>(image, offsetof(trace::MappingHeader, originNs)) + waited;
    std::memcpy(image.header.data() + offsetof(trace::MappingHeader, originNs), &origin, sizeof origin);
}

/// What has been found of a rank before its events are decoded.
struct PreparedRank {
    bool leftOut = false; ///< older events
    std::string unread;   ///< why the file cannot be read
    std::optional<std::uint64_t> firstEvent; ///< It is set if the timeline gets only an excerpt.
};

void readHeader(RecordedRank& from, LoadedRecording::Rank& out) {
    trace::RankImage& image = from.image;
    if (image.header.size() >= sizeof(trace::MappingHeader)) {
        leaveOutGate(image);
    }
    out.events = headerWord<std::uint64_t>(image, offsetof(trace::MappingHeader, eventCount));
    out.recordingOff =
        static_cast<int>(headerWord<std::uint32_t>(image, offsetof(trace::MappingHeader, recordingOff)));
    out.insideCall = headerWord<std::uint32_t>(image, offsetof(trace::MappingHeader, insideCall)) != 0;
    out.bytes = from.traceBytes;
}

/// Keeps the latest `most` of a rank's `events`, and some more.
PreparedRank prepareLatest(RecordedRank& from, FileBytes& file, std::uint64_t events, std::uint64_t most) {
    PreparedRank prepared;
    constexpr std::size_t kImagesOfSave = 2;
    for (std::size_t i = from.images.size() - std::min(from.images.size(), kImagesOfSave); i < from.images.size(); ++i) {
        most = std::max(most, events + 1 - std::min(from.images[i].event, events));
    }
    if (events > most) {
        const std::uint64_t wasFrom = from.image.blocksFrom;
        prepared.unread = readLatestBlocks(file, from, most);
        prepared.leftOut = from.image.blocksFrom != wasFrom;
    }
    return prepared;
}

PreparedRank prepareExcerpt(RecordedRank& from, const KeptTrace& kept, std::uint64_t count,
                            const std::function<bool()>& isCancelled) {
    KeptTrace::Events excerpt = kept.last(count, isCancelled);
    const std::string unread = excerpt.error_or(std::string());
    from.image = std::move(excerpt).value_or(trace::RankImage());
    return {.leftOut = false, .unread = unread, .firstEvent = kept.firstEvent()};
}

/// Returns how many events of each rank are loaded at first, or 0 for all. A restored rank needs the events since its
/// image, and the report of a damaged file needs all.
std::uint64_t eventsOfExcerpts(const RecordingFile& file, const std::vector<std::uint64_t>& events, std::uint64_t share) {
    const std::optional<std::uint64_t> limit = mostEventsOfFullLoad(file.rankCount());
    const std::uint64_t recent = recentEventsOfRank(file.rankCount());
    std::uint64_t ofFullLoad = 0;
    for (const std::uint64_t count : events) {
        ofFullLoad += std::min(count, share);
    }
    const bool isLarge = limit && ofFullLoad > *limit && std::min(std::ranges::max(events), share) > recent;
    const auto hasImages = [](const RecordedRank& rank) { return !rank.images.empty(); };
    return isLarge && file.allowsExcerpts && file.problems.empty() && std::ranges::none_of(file.ranks, hasImages) ? recent : 0;
}

/// Notes how a decoded rank ended, and what is missing of it.
void finishRank(std::size_t index, LoadedRecording& loaded, const PreparedRank& prepared, bool leftOut, const QString& error) {
    const RecordedRank& from = loaded.file.ranks[index];
    const RankId rank{static_cast<std::int32_t>(index)};
    LoadedRecording::Rank& out = loaded.ranks[index];
    const auto problem = [&](const QString& text) {
        loaded.problems
            << QStringLiteral("%1: rank %2: %3").arg(QFileInfo(loaded.path).fileName()).arg(rankText(rank)).arg(text);
    };
    if (!from.present) {
        problem(QStringLiteral("the file has nothing of it"));
        loaded.recording->noteEnd(rank, true);
        return;
    }
    const bool isCutOff = !loaded.file.finished && !from.ended;
    if (from.image.header.empty()) {
        const bool isUnrecorded = !from.ended && loaded.file.finished && from.waitStatus == -1;
        if (isUnrecorded) {
            problem(QStringLiteral("nothing was recorded of it"));
        }
        loaded.recording->noteEnd(rank, isCutOff || isUnrecorded);
        return;
    }
    const std::uint64_t last = loaded.recording->timeline().lastEvent(rank).value();
    out.missing = prepared.firstEvent.value_or(loaded.recording->timeline().firstEvent(rank).value()) - 1;
    out.unreceived = out.events > last ? out.events - last : 0;
    if (out.missing != 0 && !leftOut) {
        loaded.notes << QStringLiteral("rank %1: history starts at event %2: older events had been overwritten before they "
                                       "were read (--keep)")
                            .arg(rankText(rank))
                            .arg(out.missing + 1);
    }
    loaded.recording->noteEnd(rank, isCutOff || out.unreceived > 0 || !error.isEmpty() || out.recordingOff != 0);
    if (const auto end = rankEndOf(from.values, from.waitStatus, EventIndex{out.events})) {
        loaded.recording->setEnd(rank, *end);
    }
    if (!error.isEmpty()) {
        problem(QStringLiteral("%1; what it did after event %2 is missing").arg(error).arg(last));
    } else if (out.recordingOff != 0) {
        problem(QStringLiteral("its recording ends with event %1: %2")
                    .arg(last)
                    .arg(QString::fromLocal8Bit(std::strerror(out.recordingOff))));
    } else if (out.unreceived > 0) {
        problem(
            QStringLiteral("its last %1 events are missing, behind event %2").arg(out.unreceived).arg(last));
    }
    if (last < out.events) {
        out.insideCall = last > 0 && loaded.recording->timeline().isBegin(rank, EventIndex{last});
    }
}

/// Of the ranks that start late because all have more events than are to be shown.
void noteLeftOut(const QVector<RankId>& ranks, std::uint64_t mostEvents, LoadedRecording& loaded) {
    if (ranks.empty()) {
        return;
    }
    const std::uint64_t first = loaded.ranks[std::size_t(ranks.front().value())].missing + 1;
    const QString starts = QStringLiteral("the history of rank %1 starts at event %2").arg(rankText(ranks.front())).arg(first);
    const QString others = ranks.size() == 1   ? QString()
                           : ranks.size() == 2 ? QStringLiteral(", and another rank starts late, too")
                                               : QStringLiteral(", and %1 other ranks start late, too").arg(ranks.size() - 1);
    loaded.notes << QStringLiteral("The ranks have more than %1 events together, of which the latest are shown "
                                   "(--history-events): %2%3.")
                        .arg(mostEvents)
                        .arg(starts, others);
}

} // namespace

QString endText(const RecordedRank& rank) {
    if (!rank.endedBy.empty()) {
        return QString::fromStdString(rank.endedBy);
    }
    if (rank.waitStatus == -1) {
        return QStringLiteral("not known how it ended");
    }
    if (WIFSIGNALED(rank.waitStatus)) {
        return killedText(WTERMSIG(rank.waitStatus));
    }
    return QStringLiteral("exited with code %1").arg(WEXITSTATUS(rank.waitStatus));
}

QString loadRecording(const QString& path, LoadedRecording& loaded, const std::atomic<bool>* cancelled,
                      std::uint64_t mostEvents, Tallied tallied, const LoadObserver* observer, std::uint64_t mostBytes,
                      const LoadLimits& limits) {
    loaded.path = path;
    const std::string file = QFile::encodeName(path).toStdString();
    const auto disk = std::make_shared<DiskBytes>();
    const bool isOnDisk = QFileInfo(path).isFile() && disk->open(file).empty(); // A pipe cannot be opened twice.
    const std::string wrong = readRecordingFile(file, loaded.file, BlocksIn::File, limits.fileBytes);
    if (!wrong.empty()) {
        return QStringLiteral("%1 cannot be opened: %2.").arg(path, QString::fromStdString(wrong));
    }
    for (const FileProblem& problem : loaded.file.problems) {
        loaded.problems << QStringLiteral("%1: %2").arg(QFileInfo(path).fileName(),
                                                        QString::fromStdString(problem.text));
    }
    if (!loaded.file.lost.empty()) {
        loaded.problems << QStringLiteral("%1: it could not be written in full: %2")
                               .arg(QFileInfo(path).fileName(), QString::fromStdString(loaded.file.lost));
    }
    if (tallied == Tallied::Yes) {
        std::string unread; // who decodes the ranks below says so
        loaded.tallies = tallyRecording(file, loaded.file, unread);
    }
    rebaseClocks(loaded.file);
    loaded.sites = CallSites(loaded.file);
    for (const CallSites::Changed& changed : loaded.sites.changed()) {
        noteChanged(changed, loaded);
    }
    nameRanks(loaded.file.jobs());
    loaded.ranks.resize(loaded.file.ranks.size());
    std::vector<std::uint64_t> events;
    for (const RecordedRank& rank : loaded.file.ranks) {
        events.push_back(headerWord<std::uint64_t>(rank.image, offsetof(trace::MappingHeader, eventCount)));
    }
    const auto isCancelled = [cancelled] { return cancelled != nullptr && *cancelled; };
    const std::uint64_t total = std::reduce(events.begin(), events.end());
    if (limits.eventsWithImages != 0 &&
        std::ranges::any_of(loaded.file.ranks, [](const RecordedRank& rank) { return !rank.images.empty(); })) {
        mostEvents = limits.eventsWithImages;
    }
    const std::uint64_t share = historyShare(events, mostEvents);
    const bool mayKeep = observer != nullptr && observer->keep && isOnDisk;
    const std::uint64_t recent = mayKeep ? eventsOfExcerpts(loaded.file, events, share) : 0;
    constexpr double kDecodingPercent = 80; // the index takes the rest
    std::vector<PreparedRank> prepared;
    KeptTraces kept;
    for (std::size_t i = 0; i < loaded.file.ranks.size() && !isCancelled(); ++i) {
        RecordedRank& from = loaded.file.ranks[i];
        readHeader(from, loaded.ranks[i]);
        if (recent == 0) {
            prepared.push_back(prepareLatest(from, *disk, events[i], share));
            continue;
        }
        kept.push_back(std::make_shared<KeptTrace>(from, disk, share));
        prepared.push_back(prepareExcerpt(from, *kept.back(), recent, isCancelled));
        if (!prepared.back().unread.empty() && !isCancelled()) {
            return QStringLiteral("%1 cannot be opened: %2.").arg(path, QString::fromStdString(prepared.back().unread));
        }
        observer->progress(int(kDecodingPercent * double(i) / double(events.size())));
    }
    FileDecoder decoder(file, loaded.file);
    if (recent != 0) {
        decoder.setPartial();
        observer->keep(std::move(kept));
    } else if (observer != nullptr && total >= LoadObserver::kPreviewFrom && !isCancelled()) {
        constexpr std::size_t kPreviewEvents = 200'000;
        if (auto start = decoder.decodeStart(kPreviewEvents)) {
            observer->preview(std::move(start));
        }
    }
    loaded.recording = decoder.decodeAll([&](std::uint64_t decoded) {
        if (observer != nullptr && recent == 0 && decoded < total) {
            observer->progress(int(kDecodingPercent * double(decoded) / double(total)));
        }
        return !isCancelled();
    }, mostBytes);
    if (isCancelled()) {
        return QStringLiteral("cancelled");
    }
    QVector<RankId> leftOut;
    for (std::size_t i = 0; i < loaded.file.ranks.size(); ++i) {
        const std::string& unread = prepared[i].unread;
        finishRank(i, loaded, prepared[i], prepared[i].leftOut || decoder.trimmed(), unread.empty() ? decoder.error(i) : QString::fromStdString(unread));
        if (prepared[i].leftOut) {
            leftOut.push_back(RankId{static_cast<std::int32_t>(i)});
            loaded.latest = mostEvents;
        }
        loaded.file.ranks[i].image = {}; // it is in the timeline now
    }
    noteLeftOut(leftOut, mostEvents, loaded);
    if (decoder.trimmed()) {
        loaded.notes << QStringLiteral("The events take more than %1 MiB, so only the latest are shown (--history-size).")
                            .arg(mostBytes >> 20);
    }
    if (observer != nullptr) {
        loaded.recording->buildIndex(cancelled);
    }
    return isCancelled() ? QStringLiteral("cancelled") : QString();
}

} // namespace stopline::replay
