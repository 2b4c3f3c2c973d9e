#include "replay/debugger/job/history/extraction.h"

#include "gdbmi/base/native/native_text.h"
#include "replay/debugger/job/history/extracted_file.h"
#include "replay/debugger/job/history/step_time.h"
#include "replay/debugger/job/recorder/recording_seal.h"
#include "replay/model/describe/words.h"
#include "replay/protocol/history/history_error.h"
#include "replay/protocol/history/history_lookup.h"
#include "replay/protocol/history/stored_state.h"
#include "replay/protocol/host/agent_mpi.h"

#include <QDir>

#include <numeric>

namespace stopline::replay {

using namespace Qt::StringLiterals;

namespace {

std::int64_t nanosecondsOf(std::chrono::milliseconds time) {
    return std::chrono::nanoseconds(time).count();
}

constexpr std::int64_t kRoundingNs = 1'000'000'000; // of the times that are printed

std::uint64_t lastRecordedEvent(const RecordedRank& rank) {
    if (rank.image.header.size() < sizeof(trace::MappingHeader)) {
        return 0;
    }
    const auto& header = *reinterpret_cast<const trace::MappingHeader*>(rank.image.header.data());
    return rank.image.staging.empty() ? std::max<std::uint64_t>(header.stagedFirst.load(), 1) - 1
                                      : header.eventCount.load();
}

} // namespace

Extraction::Extraction(QString recording, ExtractionOptions options, Installation installation)
    : m_recording(std::move(recording)), m_options(std::move(options)),
      m_installation(std::move(installation)) {
    m_progress.callOnTimeout(this, [this] { showProgress(); });
}

void Extraction::begin() {
    for (const auto step :
         {&Extraction::openRecording, &Extraction::chooseRanks, &Extraction::findStep, &Extraction::findSet,
          &Extraction::stayWithinEvents, &Extraction::chooseTime, &Extraction::startReplays}) {
        if (const QString why = (this->*step)(); !why.isEmpty()) {
            m_run.reset();
            fail(why);
            return;
        }
    }
}

QString Extraction::openRecording() {
    if (const std::string why = readRecordingFile(toNative(m_recording), *m_file, BlocksIn::File);
        !why.empty()) {
        return u"%1 cannot be opened: %2"_s.arg(m_recording, fromNative(why));
    }
    const Result<StoredHistory> stored = StoredHistory::open(m_recording, m_file->started);
    if (!stored) {
        return u"%1 has no history to replay, because %2"_s.arg(m_recording, stored.error().text);
    }
    m_history = stored.value();
    if (m_history.index.completeSets().empty() || m_history.index.hostOfRank.size() > m_file->ranks.size()) {
        return u"the history of %1 has no complete set of images"_s.arg(m_recording);
    }
    m_images = std::make_shared<QTemporaryDir>(QFileInfo(file()).absoluteFilePath() + u".images-XXXXXX"_s);
    if (!m_images->isValid()) {
        return u"a temporary folder cannot be created (%1)"_s.arg(m_images->errorString());
    }
    QStringList notes;
    m_recorded = savedRanksOf(*m_file, notes);
    if (isOwnRecording(m_recording, *m_file)) { // its copies of programs will run
        m_kept = KeptProgram::unpack(m_recording, *m_file, notes, nullptr,
                                     m_options.launcher.isEmpty() ? QDir::tempPath() : m_images->path());
    }
    for (const QString& note : notes) {
        emit said(note);
    }
    return {};
}

QString Extraction::chooseRanks() {
    const auto count = std::int32_t(m_history.index.hostOfRank.size());
    std::vector<int> wanted = m_options.ranks;
    if (m_options.savesAll) {
        wanted.resize(std::size_t(count));
        std::iota(wanted.begin(), wanted.end(), 0);
    } else if (wanted.empty()) {
        for (const SavedRank& rank : m_recorded) {
            wanted.push_back(rank.events.rank.value());
        }
        wanted.resize(std::min(wanted.size(), RestoredRanks::kMostAtOnce));
    }
    for (const int rank : wanted) {
        if (rank >= count) {
            return u"the job has no rank %1, only 0 to %2"_s.arg(rank).arg(count - 1);
        }
        if (std::ranges::count(m_saved, rank) == 0) {
            m_saved.push_back(rank);
        }
    }
    return m_saved.empty() ? u"the job has not failed, so it has no suspects. Choose ranks with --save"_s
                           : QString();
}

QString Extraction::findStep() {
    if (!m_options.step) {
        return {};
    }
    const Result<StepTime> step =
        timeOfStep(m_history, {.recording = m_recording,
                               .rank = m_saved.front(),
                               .options = m_options,
                               .folder = m_images->path(),
                               .say = [this](const QString& text) { emit said(text); }});
    if (!step) {
        return step.error().text;
    }
    emit said(step.value().text);
    m_options.at = step.value().end;
    return {};
}

QString Extraction::findSet() {
    if (m_options.set == 0) {
        return {};
    }
    const std::vector<history::ImageSet> sets = m_history.index.completeSets();
    const auto found = std::ranges::find(sets, m_options.set, &history::ImageSet::number);
    if (found == sets.end()) {
        return u"the history has no images of set %1. `stopline info` lists the sets"_s.arg(m_options.set);
    }
    if (found == sets.begin() && !isSnapshot()) {
        return u"the history begins with set %1. Take its images with --last 0"_s.arg(m_options.set);
    }
    m_options.at = std::chrono::ceil<std::chrono::milliseconds>(std::chrono::nanoseconds(found->timeNs));
    if (m_options.takesInterval) {
        m_options.last = std::chrono::floor<std::chrono::milliseconds>(
            *m_options.at - std::chrono::nanoseconds(std::prev(found)->timeNs));
    }
    return {};
}

/// The log of a rank can go further than its events, if the recorder was killed or has lost it.
QString Extraction::stayWithinEvents() {
    const bool isTimeGiven = m_options.at.has_value();
    for (const std::int32_t rank : m_saved) {
        const RecordedRank& recorded = m_file->ranks[std::size_t(rank)];
        if (recorded.waitStatus != -1) {
            continue;
        }
        std::optional<std::int64_t> lastNs;
        try {
            lastNs =
                history::lastTimeWithin(m_history.folder, m_history.index, rank, lastRecordedEvent(recorded));
        } catch (const history::HistoryError& error) {
            return fromNative(error.what());
        }
        // The index of a killed recorder can be older than the logs.
        m_history.index.activeNs = std::max(m_history.index.activeNs, lastNs.value_or(0) + 1);
        if (!lastNs || (m_options.at && nanosecondsOf(*m_options.at) <= *lastNs)) {
            continue;
        }
        if (*lastNs < m_history.index.completeSets().front().timeNs) {
            return u"the recording has ended before it got the events of rank %1"_s.arg(rank);
        }
        const QString limit =
            u"the recording has the events of rank %1 only up to %2"_s.arg(rank).arg(jobTimeText(*lastNs));
        if (m_options.set != 0 || (isTimeGiven && nanosecondsOf(*m_options.at) > *lastNs + kRoundingNs)) {
            return limit + u". Choose an earlier --at"_s;
        }
        emit said(u"The part ends early, because %1."_s.arg(limit));
        m_options.at = std::chrono::floor<std::chrono::milliseconds>(std::chrono::nanoseconds(*lastNs));
    }
    return {};
}

QString Extraction::chooseTime() {
    constexpr std::int64_t kNearSetNs = 100'000'000; // such a part begins with the set itself
    const history::HistoryIndex& index = m_history.index;
    const history::ImageSet first = index.completeSets().front();
    const std::int64_t lastNs = m_history.endNs();
    const std::int64_t atNs = m_options.at ? nanosecondsOf(*m_options.at) : lastNs;
    if (atNs < first.timeNs || atNs > lastNs + kRoundingNs) {
        return u"the history does not have the time %1. It reaches from %2"_s.arg(jobTimeText(atNs),
                                                                                  m_history.rangeText());
    }
    m_fromNs = atNs - nanosecondsOf(m_options.last);
    m_toNs = atNs < lastNs ? atNs : INT64_MAX;
    m_set = index.setBefore(m_fromNs).value_or(first);
    if (m_fromNs < m_set.timeNs + kNearSetNs) {
        m_fromNs = INT64_MIN;
    }
    const QString ranks = savedRanksText();
    const QString noun = m_saved.size() == 1 ? u"rank"_s : u"ranks"_s;
    if (isSnapshot()) {
        emit said(u"Taking the images of %1 %2 from set %3, at %4."_s.arg(
            noun, ranks, QString::number(m_set.number), jobTimeText(m_set.timeNs)));
        return {};
    }
    emit said(
        u"Replaying all ranks from set %1, to save %2 %3 from %4 to %5. The job took %6 for that."_s.arg(
            QString::number(m_set.number), noun, ranks, jobTimeText(std::max(m_fromNs, m_set.timeNs)),
            jobTimeText(atNs), jobTimeText(atNs - m_set.timeNs)));
    return {};
}

const SavedRank* Extraction::finalStateOf(std::int32_t rank) const {
    const auto found = std::ranges::find_if(m_recorded, [rank](const SavedRank& one) {
        return one.events.rank.value() == rank && one.images.front().isFinalState();
    });
    return found != m_recorded.end() && m_toNs == INT64_MAX && !isSnapshot() && m_options.set == 0 ? &*found
                                                                                                   : nullptr;
}

history::SavedRankPlan Extraction::planFor(std::int32_t rank) {
    history::SavedRankPlan plan{.rank = rank};
    m_keyNames[rank] = {newImageKeyName(), newImageKeyName()};
    std::ranges::transform(m_keyNames[rank], std::back_inserter(plan.keys), imageKeyOf);
    if (const SavedRank* recorded = finalStateOf(rank)) {
        plan.hasFinalState = true;
        plan.end = {.event = recorded->images.front().lastEvent, .position = recorded->images.front().logEnd};
    }
    return plan;
}

agent::CheckpointImage Extraction::imageOf(std::int32_t rank) const {
    const std::uint64_t host = m_history.index.hostOfRank[std::size_t(rank)];
    return history::StoredState::read(m_history.folder, m_set.number, host, rank).image;
}

/// It reads one image for each program of the job.
std::vector<std::string> Extraction::keptPrograms() const {
    std::vector<std::string> programs;
    std::map<std::string, std::string> places;
    for (std::size_t rank = 0; rank < m_history.index.hostOfRank.size(); ++rank) {
        const std::vector<CodeModule>& modules = m_file->ranks[rank].modules;
        const auto [place, isNew] =
            places.try_emplace(modules.empty() ? std::to_string(rank) : modules[0].path);
        if (isNew) {
            place->second = m_kept->placeOf(imageOf(std::int32_t(rank)).process.program);
        }
        programs.push_back(place->second);
    }
    return programs;
}

/// The path comes from a signed image, because the relays will load it.
std::string Extraction::mpiLibrary() const {
    const agent::CheckpointImage image = imageOf(m_saved.front());
    for (const agent::ImageFile& file : image.files) {
        const bool isOurs = std::ranges::count(image.carried, file.path, &agent::CarriedFile::path) != 0;
        if (!isOurs && agent::mpiOfLibrary(file.path)) {
            return file.path;
        }
    }
    throw history::HistoryError(
        "--launcher needs the job's MPI as a shared library, and this host does not have it");
}

/// A time step can take minutes, and a rank's log has no mark while it computes or waits.
std::int64_t Extraction::endTimeOf(std::int32_t rank) const {
    if (isSnapshot() || m_toNs == INT64_MAX) {
        return m_toNs;
    }
    return history::endTimeOfPart(m_history.folder, m_history.index, rank, m_toNs).value_or(INT64_MAX);
}

history::JointPlan Extraction::jointPlan() {
    const history::HistoryIndex& index = m_history.index;
    history::JointPlan plan{.common = {.folder = m_history.folder,
                                       .hosts = index.hosts,
                                       .fromNs = m_fromNs,
                                       .toNs = m_toNs,
                                       .isSnapshot = isSnapshot(),
                                       .endSet = isSnapshot() ? 0 : m_options.set,
                                       .libraries = toNative(m_installation.libraryDirectory),
                                       .logDirectory = toNative(m_options.logDirectory)},
                            .hostOfRank = index.hostOfRank,
                            .imageBytes = m_set.imageBytes / index.hostOfRank.size(),
                            .agent = toNative(m_installation.agent)};
    for (const history::ImageSet& set : index.sets) {
        if (set.number >= m_set.number) {
            plan.common.sets.push_back(set.number);
        }
    }
    for (const std::int32_t rank : m_saved) {
        plan.saved.push_back(planFor(rank));
        plan.common.unpackNs = std::max(plan.common.unpackNs, endTimeOf(rank));
    }
    if (m_kept) {
        plan.programs = keptPrograms();
    }
    if (!m_options.launcher.isEmpty()) {
        plan.mpiLibrary = mpiLibrary();
    }
    return plan;
}

QString Extraction::startReplays() {
    history::JointPlan plan;
    try {
        plan = jointPlan();
    } catch (const history::HistoryError& error) {
        return fromNative(error.what());
    }
    m_run = std::make_unique<JointRun>(m_images->path(), m_options.launcher);
    connect(m_run.get(), &JointRun::finished, this, [this] { onReplayed(); });
    m_progress.start(std::chrono::seconds(1));
    return m_run->start(plan);
}

void Extraction::showProgress() {
    const std::optional<double> done = m_run->progress();
    if (!done) {
        emit progressed(u"Restoring the ranks"_s);
        return;
    }
    if (!m_replayClock.isValid()) {
        m_replayClock.start();
    }
    QString text = u"Replaying: %1%"_s.arg(int(100 * *done));
    if (*done > 0.01 && *done < 1 && m_replayClock.hasExpired(1000)) {
        text += u", about %1 left"_s.arg(
            jobTimeText(std::int64_t(double(m_replayClock.nsecsElapsed()) * (1 - *done) / *done)));
    }
    emit progressed(text);
}

QString Extraction::whyIncomplete() const {
    const std::vector<history::ReplayResult>& results = m_run->results();
    for (std::size_t rank = 0; rank < results.size(); ++rank) {
        if (!results[rank].error.empty()) {
            return u"rank %1 cannot be replayed, because %2"_s.arg(QString::number(rank),
                                                                   fromNative(results[rank].error));
        }
    }
    const auto lacksImages = [&](std::int32_t rank) { return results[std::size_t(rank)].images.empty(); };
    const bool isCutShort = std::ranges::any_of(m_saved, lacksImages);
    for (std::size_t rank = 0; rank < results.size(); ++rank) {
        const history::ReplayResult& result = results[rank];
        const bool isNeeded = isCutShort || std::ranges::count(m_saved, std::int32_t(rank)) != 0;
        if (isNeeded && !result.logDamage.empty() && result.logEndNs < m_toNs) {
            return u"the log of rank %1 ends at %2, because %3"_s.arg(
                QString::number(rank), jobTimeText(std::max(result.logEndNs, m_set.timeNs)),
                fromNative(result.logDamage));
        }
    }
    if (!isCutShort) {
        return {};
    }
    if (m_verdict && m_verdict->kind == ReplayVerdict::Kind::Diverged) {
        return u"the replay cannot reach that time. Start from a later set with a shorter --last, or take a "
               u"snapshot "
               u"with --last 0"_s;
    }
    const auto shortest = std::ranges::min_element(results, {}, &history::ReplayResult::logEndNs);
    const QString advice =
        u"The shortest log is that of rank %1, which ends at %2. Choose an earlier --at"_s.arg(
            QString::number(shortest - results.begin()),
            jobTimeText(std::max(shortest->logEndNs, m_set.timeNs)));
    if (const auto& starved = m_run->starvation()) {
        const trace::MessageChannel& channel = starved->channel;
        const QString what = channel.tag == trace::MessageChannel::kCollectiveTag
                                 ? u"the data of a collective"_s
                                 : u"a message with tag %1"_s.arg(channel.tag);
        return u"rank %1 waits for %2 from member %3 of its communicator, which no replay sends. %4"_s.arg(
            QString::number(starved->rank), what, QString::number(channel.source), advice);
    }
    return u"a replay has ended early. %1"_s.arg(advice);
}

QStringList Extraction::remarks() const {
    QStringList lines;
    if (m_verdict && m_verdict->kind != ReplayVerdict::Kind::Exact) {
        lines << m_verdict->text;
    }
    lines << u"This is a part of the history of %1, which reaches from %2 to %3."_s.arg(
        QFileInfo(m_recording).absoluteFilePath(), jobTimeText(m_history.index.completeSets().front().timeNs),
        jobTimeText(m_history.endNs()));
    return lines;
}

HistoryPart Extraction::part() const {
    return {.recording = toNative(QFileInfo(m_recording).absoluteFilePath()),
            .fromNs = isSnapshot() ? m_set.timeNs : std::max(m_fromNs, m_set.timeNs),
            .toNs = isSnapshot() ? m_set.timeNs : m_toNs};
}

QString Extraction::savedRanksText() const {
    QVector<int> ranks(m_saved.begin(), m_saved.end());
    std::ranges::sort(ranks);
    return rankSetText(ranks);
}

void Extraction::onReplayed() {
    m_progress.stop();
    if (!m_run->failure().isEmpty()) {
        fail(m_run->failure());
        return;
    }
    const std::vector<history::ReplayResult>& results = m_run->results();
    const bool hasRun = std::ranges::all_of(results, &std::string::empty, &history::ReplayResult::error);
    if (!isSnapshot() && hasRun) {
        m_verdict = ReplayVerdict::of(results, *m_file);
    }
    const QString why = whyIncomplete();
    if (m_verdict && (why.isEmpty() || m_verdict->kind != ReplayVerdict::Kind::Exact)) {
        emit said(m_verdict->text);
    }
    if (!why.isEmpty()) {
        fail(why);
        return;
    }
    const QString cause = isSnapshot() ? u"A snapshot from set %1 of the history"_s.arg(m_set.number)
                                       : u"A replay from set %1 of the history"_s.arg(m_set.number);
    ExtractedFile extracted{
        .recording = m_recording, .save = {.number = 1, .cause = toNative(cause)}, .images = {}};
    extracted.save.remarks = toNative(remarks().join(u'\n'));
    extracted.save.part = part();
    for (const std::int32_t rank : m_saved) {
        const history::ReplayResult& result = results[std::size_t(rank)];
        const std::size_t first = extracted.images.size();
        std::uint64_t offset = 0;
        for (std::size_t i = 0; i < result.images.size(); ++i) {
            std::string problem;
            std::optional<agent::CheckpointImage> image = agent::decodeImage(result.images[i], problem);
            if (!image) {
                fail(u"an image of rank %1 %2"_s.arg(QString::number(rank), fromNative(problem)));
                return;
            }
            image->keyName = m_keyNames[rank].at(i);
            const agent::ImageRange piece{.begin = offset, .end = offset + image->dataBytes()};
            offset = piece.end;
            extracted.images.push_back({.rank = rank,
                                        .description = *image,
                                        .source = m_images->filePath(QString::number(rank)),
                                        .pieces = {piece}});
        }
        if (const SavedRank* recorded = finalStateOf(rank); recorded != nullptr && result.reachesFinalState) {
            ExtractedFile::Image end{.rank = rank,
                                     .description = recorded->images.front(),
                                     .source = m_recording,
                                     .pieces = recorded->stored.front().pieces};
            end.description.checkpoint.position = end.description.logEnd =
                extracted.images[first].description.logEnd;
            extracted.images.insert(extracted.images.begin() + std::ptrdiff_t(first), end);
        } else if (recorded != nullptr) {
            emit said(u"The log of rank %1 ends at %2, before its final state."_s.arg(
                QString::number(rank), jobTimeText(result.logEndNs)));
        }
        for (ExtractedFile::Image& image : std::span(extracted.images).subspan(first)) {
            image.description.save = extracted.save.number;
            image.description.order = std::uint64_t(std::ranges::find(m_saved, rank) - m_saved.begin());
        }
    }
    const auto write = [this, extracted, folder = m_images] {
        return extracted.write([this](ChunkType type, std::int32_t rank, std::string_view bytes,
                                      std::uint64_t position) { return add(type, rank, bytes, position); });
    };
    finishWith(write, isOwnRecording(m_recording, *m_file), {});
}

} // namespace stopline::replay
