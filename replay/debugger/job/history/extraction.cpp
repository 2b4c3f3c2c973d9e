#include "replay/debugger/job/history/extraction.h"

#include "gdbmi/base/native/native_text.h"
#include "replay/debugger/job/history/extracted_file.h"
#include "replay/debugger/job/recorder/recording_seal.h"
#include "replay/model/describe/words.h"
#include "replay/protocol/history/history_error.h"

#include <QDir>

#include <numeric>

namespace stopline::replay {

using namespace Qt::StringLiterals;

namespace {

std::int64_t nanosecondsOf(std::chrono::milliseconds time) {
    return std::chrono::nanoseconds(time).count();
}

constexpr std::int64_t kRoundingNs = 1'000'000'000; // of the times that are printed

} // namespace

Extraction::Extraction(QString recording, ExtractionOptions options, Installation installation)
    : m_recording(std::move(recording)), m_options(std::move(options)),
      m_installation(std::move(installation)) {}

void Extraction::begin() {
    for (const auto step :
         {&Extraction::openRecording, &Extraction::chooseRanks, &Extraction::findStep, &Extraction::findSet,
          &Extraction::stayWithinEvents, &Extraction::chooseTime, &Extraction::startReplays}) {
        if (const QString why = (this->*step)(); !why.isEmpty()) {
            m_replay.reset();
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
    if (wanted.empty()) { // The job has not failed, so it has no suspects.
        wanted.resize(std::size_t(count) <= RestoredRanks::kMostAtOnce ? std::size_t(count) : 1);
        std::iota(wanted.begin(), wanted.end(), 0);
    }
    for (const int rank : wanted) {
        if (rank >= count) {
            return u"the job has no rank %1, only 0 to %2"_s.arg(rank).arg(count - 1);
        }
        if (std::ranges::count(m_saved, rank) == 0) {
            m_saved.push_back(rank);
        }
    }
    return {};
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
    m_step = step.value();
    m_options.at = m_step.end;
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

QString Extraction::stayWithinEvents() {
    const bool isTimeGiven = m_options.at.has_value();
    for (const std::int32_t rank : m_saved) {
        std::optional<std::int64_t> lastNs;
        try {
            lastNs = m_history.lastTimeWithEvents(*m_file, rank);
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
    m_fromNs = std::min(atNs, m_step.earliestEndNs) - nanosecondsOf(m_options.last);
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

QString Extraction::startReplays() {
    try {
        m_replay = std::make_unique<SpanReplay>(
            PlannedSpan::of({.recording = m_recording,
                             .file = m_file,
                             .history = m_history,
                             .recorded = m_recorded,
                             .kept = m_kept,
                             .extent = {.set = m_set,
                                        .fromNs = m_fromNs,
                                        .toNs = m_toNs,
                                        .ranks = m_saved,
                                        .isSnapshot = isSnapshot(),
                                        .endSet = isSnapshot() ? 0 : m_options.set,
                                        .frontier = m_step.frontier},
                             .folder = m_images,
                             .logDirectory = m_options.logDirectory,
                             .launcher = m_options.launcher,
                             .installation = m_installation}));
    } catch (const history::HistoryError& error) {
        return fromNative(error.what());
    }
    connect(m_replay.get(), &SpanReplay::progressed, this, &Extraction::progressed);
    connect(m_replay.get(), &SpanReplay::finished, this, [this] { onReplayed(); });
    return m_replay->start();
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
    m_verdict = m_replay->verdict();
    const std::optional<SpanReplay::Failure>& failed = m_replay->failure();
    if (m_verdict && (!failed || m_verdict->kind != ReplayVerdict::Kind::Exact)) {
        emit said(m_verdict->text);
    }
    if (failed) {
        fail(failed->advice.isEmpty() ? failed->text : failed->text + u". "_s + failed->advice);
        return;
    }
    for (const QString& note : m_replay->notes()) {
        emit said(note);
    }
    const QString cause = isSnapshot() ? u"A snapshot from set %1 of the history"_s.arg(m_set.number)
                                       : u"A replay from set %1 of the history"_s.arg(m_set.number);
    ExtractedFile extracted{.recording = m_recording,
                            .save = {.number = 1, .cause = toNative(cause)},
                            .images = m_replay->images()};
    extracted.save.remarks = toNative(remarks().join(u'\n'));
    extracted.save.part = part();
    const auto write = [this, extracted, folder = m_images] {
        return extracted.write([this](ChunkType type, std::int32_t rank, std::string_view bytes,
                                      std::uint64_t position) { return add(type, rank, bytes, position); });
    };
    finishWith(write, isOwnRecording(m_recording, *m_file), {});
}

} // namespace stopline::replay
