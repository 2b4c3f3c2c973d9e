#include "replay/debugger/job/history/history_keeper.h"

#include "gdbmi/base/native/native_text.h"
#include "replay/debugger/job/history/replay_wait.h"
#include "replay/debugger/launcher/launcher.h"
#include "replay/model/describe/words.h"
#include "replay/model/recording/recording_reader.h"
#include "replay/protocol/history/handovers.h"
#include "replay/protocol/wire.h"

namespace stopline::replay {

using namespace std::chrono_literals;
using history::Order;

namespace {

/// Pauses take at most this share of the run time.
constexpr int kRunTimePerPause = 34;
constexpr std::chrono::milliseconds kShortestSetPeriod = 60s;

/// This is CLOCK_MONOTONIC, for which the agents have measured their offsets. The times of day can differ.
std::int64_t steadyNs() {
    return std::chrono::nanoseconds(std::chrono::steady_clock::now().time_since_epoch()).count();
}

} // namespace

HistoryKeeper::HistoryKeeper(const HistoryOptions& options) : m_options(options) {
    m_period = options.period.count() != 0 ? options.period : kShortestSetPeriod;
    m_nextSet.setSingleShot(true);
    m_nextSet.callOnTimeout(this, &HistoryKeeper::askRanks);
    m_tick.callOnTimeout(this, &HistoryKeeper::onTick);
}

QString HistoryKeeper::start(const QString& recording, std::int64_t started) {
    m_recording = recording;
    m_started = started;
    m_originNs = steadyNs();
    if (const QString why = m_store.create(recording, started, m_options.budgetBytes); !why.isEmpty()) {
        return tr("No history can be kept, because %1.").arg(why);
    }
    m_holdsDisk.emplace(files::DiskFlag::Meaning::HoldsLog, m_store.device());
    if (m_store.isLimitedByDisk()) {
        emit said(tr("The history takes at most %1, which is half of the free space.")
                      .arg(bytesText(m_store.budget())));
    }
    m_openSet = m_store.beginSet();
    m_store.save();
    m_tick.start(1s);
    return {};
}

void HistoryKeeper::add(RankId rank, agent::AgentLink* link, agent::RankConfig& config) {
    const agent::Hello& hello = link->hello();
    if (m_hasEnded || (!m_ranks.empty() && std::size_t(rank.value()) >= m_jobSize)) { // a spawned rank
        return;
    }
    m_jobSize = std::size_t(std::max(hello.size, hello.rank + 1));
    m_ranks[rank].link = link;
    config.data.history = wire::encode(history::RankSettings{
        .folder = m_store.stored().folder,
        .rank = rank.value(),
        .ranks = std::int32_t(m_jobSize),
        .host = m_store.addRank(rank.value(), hello.host),
        .startedNs = m_started,
        .originNs = m_originNs - hello.clockOffsetNs,
        .longestPauseNs = std::chrono::nanoseconds(m_options.longestPause).count(),
        .mostImageBytes = m_store.roomForImages() / m_jobSize,
        .hashesAll = qEnvironmentVariableIsSet("STOPLINE_HISTORY_HASH_ALL"),
        .ignoresTimers = qEnvironmentVariableIntValue("STOPLINE_HISTORY_IGNORE_TIMERS") != 0});
    connect(
        link, &agent::AgentLink::dataReceived, this,
        [this, rank](agent::DataHeader header, const QByteArray& bytes) {
            if (header.kind == agent::DataHeader::Kind::RankSize) {
                m_ranks[rank].memoryBytes = header.value;
            } else if (header.kind == agent::DataHeader::Kind::History) {
                onReport(
                    rank,
                    wire::decode<history::RankReport>(bytes.toStdString()).value_or(m_ranks[rank].report));
            }
        });
}

std::int64_t HistoryKeeper::now() const {
    return steadyNs() - m_originNs;
}

bool HistoryKeeper::pausesJob() const {
    return m_openSet != 0 && std::ranges::any_of(m_ranks, [this](const auto& one) {
               return one.second.report.set == m_openSet && one.second.report.cut == Cut::Writing;
           });
}

void HistoryKeeper::onReport(RankId number, const history::RankReport& report) {
    Rank& rank = m_ranks[number];
    const history::RankReport before = std::exchange(rank.report, report);
    m_store.addLogBytes(report.logSet, report.logBytes - std::min(before.logBytes, report.logBytes));
    if (report.roomRequests != before.roomRequests) {
        giveRoom();
    }
    if (m_hasEnded) {
        return;
    }
    m_store.noteActivity(report.activeNs);
    if (report.lacksAtomicOrder) {
        sayOnce(tr("A rank has an atomic operation that runs too often for its order to be logged. If its "
                   "result depends "
                   "on that order, a replay will differ from the job. The images stay true snapshots."));
    }
    if (m_openSet != 0 && report.countsSet == m_openSet && before.countsSet != m_openSet &&
        ++m_ranksWithCounts == m_jobSize) {
        if (const QString why = m_store.routeCounts(m_openSet); !why.isEmpty()) {
            abandonSet(why);
            return;
        }
        for (const auto& [other, one] : m_ranks) {
            order(one, {.kind = Order::Kind::ReadCounts, .set = m_openSet});
        }
    }
    if (report.hasEnded && report.why.empty()) {
        // The agent's report of the log's limit follows.
        QTimer::singleShot(100ms, this, [this, number, link = rank.link] {
            const agent::RewindState state = link ? link->rewindState() : agent::RewindState();
            end(tr("rank %1 %2").arg(rankText(number), state.explain(state.limit)));
        });
    } else if (report.hasEnded) {
        end(tr("the log of rank %1 has ended: %2").arg(rankText(number), fromNative(report.why)));
    } else if (report.set == m_openSet && !report.urgency.empty() && !isWritten()) {
        abandonSet(tr("rank %1 %2").arg(rankText(number), fromNative(report.urgency)));
    } else if (report.set == m_openSet && !rank.isCounted &&
               (report.set != before.set || report.cut != before.cut)) {
        if (report.cut != Cut::Awaited && (report.set != before.set || before.cut == Cut::Awaited)) {
            m_lastCutNs = now();
        }
        onCutReport(number, rank);
    }
    if (report.room.question == m_question && before.room.question != m_question &&
        ++m_answers == m_ranks.size()) {
        onAnswers();
    }
}

void HistoryKeeper::onCutReport(RankId number, Rank& rank) {
    const history::RankReport& report = rank.report;
    if (report.cut != Cut::Awaited || m_openSet > 1) { // the first set waits for the start of all ranks
        m_setDeadline.setRemainingTime(m_patience);
    }
    if (report.cut == Cut::Failed) {
        abandonSet(tr("rank %1 has written no image: %2").arg(rankText(number), fromNative(report.why)));
    } else if (report.cut == Cut::TooLarge) {
        abandonSet(tr("the image of rank %1 takes %2, and %3 has no room for that")
                       .arg(rankText(number), bytesText(report.imageBytes),
                            m_store.isLimitedByDisk() ? tr("half of the free space") : tr("--history")));
    } else if (report.cut == Cut::Stored) {
        rank.isCounted = true;
        if (++m_countedRanks == m_jobSize) {
            completeSet();
        }
    }
}

void HistoryKeeper::onTick() {
    if (m_openSet != 0 && pausesJob()) {
        m_setDeadline.setRemainingTime(m_patience);
    } else if (m_openSet != 0 && m_setDeadline.hasExpired()) {
        const auto late = std::ranges::min_element(m_ranks, {}, [this](const auto& one) {
            return one.second.report.set == m_openSet ? one.second.report.cut : Cut::Awaited;
        });
        const bool hasCut = late->second.report.set == m_openSet && late->second.report.cut != Cut::Awaited;
        abandonSet((hasCut ? tr("rank %1 has not seen the counts of all ranks on the disk for %2 s")
                           : tr("rank %1 has made no MPI call for %2 s"))
                       .arg(rankText(late->first))
                       .arg(m_patience.count()));
        m_patience *= 2;
    }
    measureDisk();
    if (!m_hasEnded && !m_store.makeRoom() && m_store.stored().index.bytes() != 0) {
        sayOnce(
            m_store.isLimitedByDisk() || !m_store.hasInodesForSet()
                ? tr("The disk is filling up, so the history is deleted. It starts anew when there is room.")
                : tr("The log has filled the budget of --history, so the history starts anew."));
        abandonSet({});
        m_store.clear();
        m_nextSet.start(0ms);
    }
    if (m_indexDue.hasExpired()) {
        m_indexDue.setRemainingTime(5s);
        m_store.save();
    }
}

/// An image also has Stopline's libraries, and lacks the pages that are zero.
std::uint64_t HistoryKeeper::estimateOf(const Rank& rank) {
    constexpr std::uint64_t kLibraryBytes = std::uint64_t{6} << 20;
    return std::max(rank.report.imageBytes, rank.memoryBytes + kLibraryBytes);
}

void HistoryKeeper::measureDisk() {
    m_holdsDisk->raise();
    m_store.measureDisk(m_fileStore ? &*m_fileStore : nullptr);
}

QString HistoryKeeper::whyNoRoomForSet(std::uint64_t bytes) const {
    if (!m_store.hasInodesForSet()) {
        return tr("the disk has too few free inodes");
    }
    if (m_store.isLimitedByDisk() || m_store.budget() < m_options.budgetBytes) {
        return tr("the job may need the free space of the disk");
    }
    return tr("--history has no room for it beside the newest one. Give it at least %1")
        .arg(bytesText(std::bit_ceil(3 * bytes)));
}

std::uint64_t HistoryKeeper::averageEstimate() const {
    std::uint64_t bytes = 0;
    for (const auto& [number, rank] : m_ranks) {
        bytes += estimateOf(rank);
    }
    return bytes / std::max<std::size_t>(m_ranks.size(), 1);
}

/// A pause of one rank delays all others, so the timers of all ranks limit it.
void HistoryKeeper::askRanks() {
    if (!m_cuts || m_openSet != 0) {
        return;
    }
    ++m_question;
    m_answers = 0;
    for (const auto& [number, rank] : m_ranks) {
        order(rank, {.kind = Order::Kind::Ask, .set = m_question});
    }
    m_nextSet.start(m_patience); // an answer can get lost with its connection
}

void HistoryKeeper::onAnswers() {
    // The timers may leave more room in a moment. An odd time does not stay in step with one of them.
    constexpr std::chrono::milliseconds kNextQuestion = 1370ms;
    if (!m_cuts || m_openSet != 0) {
        return;
    }
    const auto& [number, tightest] = *std::ranges::min_element(
        m_ranks, {}, [](const auto& one) { return one.second.report.room.pauseNs; });
    const history::TimerRoom& room = tightest.report.room;
    const std::int64_t expectedNs = m_forecast.expected(averageEstimate()).count();
    if (expectedNs <= room.pauseNs) {
        m_nextSet.stop();
        beginSet(room.pauseNs);
        return;
    }
    if (!std::exchange(m_hasSaidSkip, true)) {
        emit said(
            tr("A set of images is skipped, because its pause would take about %1 ms, and %2 of rank %3 "
               "allows only %4 ms. The job goes on, and the set is written when it fits. If no timer of the "
               "program can do "
               "harm, record with STOPLINE_HISTORY_IGNORE_TIMERS=1.")
                .arg(expectedNs / 1'000'000)
                .arg(fromNative(room.timer), rankText(number))
                .arg(room.pauseNs / 1'000'000));
    }
    if (m_forecastFades.hasExpired()) {
        m_forecastFades.setRemainingTime(m_period);
        m_forecast.fade();
    }
    m_nextSet.start(std::min(m_period, kNextQuestion));
}

void HistoryKeeper::beginSet(std::int64_t mostPauseNs) {
    std::uint64_t estimate = 0;
    for (const auto& [number, rank] : m_ranks) {
        estimate += estimateOf(rank);
    }
    measureDisk();
    const std::size_t setsBefore = m_store.stored().index.completeSets().size();
    if (!m_store.makeRoomForSet(estimate, now())) {
        sayOnce(tr("No further set of images is written, because %1.").arg(whyNoRoomForSet(estimate)));
        m_nextSet.start(m_period);
        return;
    }
    if (m_store.stored().index.completeSets().size() < setsBefore) {
        adviseOnThinning(estimate);
    }
    const std::uint64_t spare = (m_store.roomForImages() - estimate) / m_ranks.size();
    m_openSet = m_store.beginSet();
    m_store.save();
    m_allowedPauseNs = mostPauseNs;
    m_setDeadline.setRemainingTime(m_patience);
    emit said(tr("Writing set %1 of images (about %2). The job pauses meanwhile.")
                  .arg(m_openSet)
                  .arg(bytesText(estimate)));
    for (const auto& [number, rank] : m_ranks) {
        order(rank, {.kind = Order::Kind::Cut,
                     .set = m_openSet,
                     .mostImageBytes = estimateOf(rank) + spare,
                     .mostPauseNs = mostPauseNs});
    }
}

void HistoryKeeper::adviseOnThinning(std::uint64_t setBytes) {
    if (std::exchange(m_hasThinned, true)) {
        return;
    }
    const std::int64_t periodNs = std::chrono::nanoseconds(m_period).count();
    emit said(
        tr("The history is full, so its sets thin out, and replays take longer. To keep each replay within "
           "%1, --history needs %2 for each hour of the run.")
            .arg(jobTimeText(periodNs),
                 budgetText(budgetForWait(m_store.stored(), {.setBytes = setBytes,
                                                             .runNs = std::chrono::nanoseconds(1h).count(),
                                                             .waitNs = periodNs}))));
}

void HistoryKeeper::completeSet() {
    std::uint64_t bytes = 0;
    std::chrono::nanoseconds pause{0};
    for (const auto& [number, rank] : m_ranks) {
        order(rank, {.kind = Order::Kind::Close, .set = m_openSet});
        bytes += rank.report.storedBytes;
        pause = std::max(pause, std::chrono::nanoseconds(rank.report.pauseNs));
    }
    m_forecast.noteComplete(averageEstimate(), pause);
    m_hasSaidSkip = false;
    m_store.setImageBytes(m_openSet, bytes);
    m_store.completeSet(m_openSet, m_lastCutNs);
    m_hasCompletedSet = true;
    if (const QString why = m_store.save(); !why.isEmpty()) {
        sayOnce(tr("The history's index is not up to date, because %1.").arg(why));
    }
    if (m_options.period.count() == 0 && m_openSet > 1) { // the ranks were still empty for the first set
        m_period = std::max(kShortestSetPeriod,
                            std::chrono::ceil<std::chrono::milliseconds>(kRunTimePerPause * pause));
    }
    emit said(
        tr("Set %1 is complete, after a pause of %2. The history reaches from %3. A replay takes up to %4.")
            .arg(QString::number(m_openSet), jobTimeText(pause.count()), m_store.stored().rangeText(),
                 jobTimeText(longestWaitNs(m_store.stored()))));
    closeSet();
}

/// An empty reason is not worth a line.
void HistoryKeeper::abandonSet(const QString& why) {
    if (m_openSet == 0) {
        return;
    }
    for (const auto& [number, rank] : m_ranks) {
        order(rank, {.kind = Order::Kind::Abandon, .set = m_openSet});
    }
    m_store.abandonSet(m_openSet);
    if (!why.isEmpty()) {
        emit said(tr("Set %1 is given up, because %2. The job goes on.").arg(m_openSet).arg(why));
        const std::int64_t pausedNs = std::min(now() - m_lastCutNs, m_allowedPauseNs);
        m_forecast.noteUnfinished(averageEstimate(), std::chrono::nanoseconds(pausedNs));
        // A cause that lasts must not pause the job again and again.
        m_period = m_options.period.count() != 0 ? m_period : 2 * m_period;
    }
    closeSet();
}

void HistoryKeeper::closeSet() {
    m_openSet = 0;
    m_countedRanks = 0;
    m_ranksWithCounts = 0;
    for (auto& [number, rank] : m_ranks) {
        rank.isCounted = false;
    }
    m_nextSet.start(std::min<std::chrono::milliseconds>(m_period, 24h));
}

void HistoryKeeper::giveRoomOn(dev_t device) {
    if (device == m_store.device()) {
        giveRoom();
    }
}

/// The program's write waits for 5 s.
void HistoryKeeper::giveRoom() {
    if (!m_roomGiven.hasExpired() || m_store.stored().index.bytes() == 0) {
        abandonSet({});
        return;
    }
    const bool didNotSuffice = !m_roomShort.hasExpired();
    m_roomGiven.setRemainingTime(1s);
    m_roomShort.setRemainingTime(5s);
    const bool hadOpenSet = m_openSet != 0;
    abandonSet({});
    if (hadOpenSet && !didNotSuffice) {
        emit said(tr("The disk is full, so the unfinished set of images is deleted."));
        m_store.freezeBudget();
        return;
    }
    m_store.halveBudget();
    if (!didNotSuffice && m_store.makeRoom()) {
        emit said(
            tr("The disk is full, so the history is cut down to %1.").arg(m_store.stored().rangeText()));
        return;
    }
    m_hasEnded = true;
    stopCutting();
    for (const auto& [number, rank] : m_ranks) {
        order(rank, {.kind = Order::Kind::Discard});
    }
    m_store.clear();
    history::removeHandovers(m_store.stored().folder);
    emit said(tr("The disk is full, so the history is deleted. The job goes on."));
}

void HistoryKeeper::end(const QString& why) {
    if (std::exchange(m_hasEnded, true)) {
        return;
    }
    stopCutting();
    for (const auto& [number, rank] : m_ranks) {
        order(rank, {.kind = Order::Kind::End});
    }
    emit said(tr("The history ends at %1, because %2. The job goes on.").arg(jobTimeText(now()), why));
}

bool HistoryKeeper::isWritten() const {
    return std::ranges::all_of(m_ranks, [this](const auto& one) {
        const history::RankReport& report = one.second.report;
        return report.set == m_openSet && (report.cut == Cut::Written || report.cut == Cut::Stored);
    });
}

void HistoryKeeper::stopCutting() {
    m_cuts = false;
    // A set whose images are written needs only a moment more.
    if (m_hasEnded || !isWritten()) {
        abandonSet({});
    }
}

void HistoryKeeper::setJobEnded(bool hasEnded) {
    for (const auto& [number, rank] : m_ranks) {
        order(rank, {.kind = hasEnded ? Order::Kind::JobEnds : Order::Kind::JobGoesOn});
    }
}

void HistoryKeeper::onRecordingFinished() {
    m_tick.stop();
    m_cuts = false;
    abandonSet({});
    for (const history::ImageSet& set : m_store.stored().index.sets) {
        if (!set.isComplete) { // a late writer may have added a file again
            history::removeImages(m_store.stored().folder, m_store.stored().index, set.number);
        }
    }
    history::removeHandovers(m_store.stored().folder);
    m_store.measureLastLog();
    const QString range = m_store.stored().rangeText();
    if (range.isEmpty()) {
        discard();
        emit said(m_hasCompletedSet
                      ? tr("There is no history, because its sets were deleted for lack of room.")
                      : tr("There is no history, because no set of images is complete."));
    } else if (const QString why = m_store.save(); !why.isEmpty()) {
        emit said(tr("The history's index is not up to date, because %1.").arg(why));
    } else {
        emit said(tr("The history reaches from %1. `stopline open %2` debugs it, and "
                     "`stopline replay %2 --at TIME -o FILE` extracts a part of it.")
                      .arg(range, agent::joinWords({m_recording})));
        if (m_hasThinned) {
            emit said(waitAdvice(m_store.stored(), std::chrono::nanoseconds(m_period).count()));
        }
    }
}

void HistoryKeeper::discard() {
    m_tick.stop();
    m_nextSet.stop();
    history::removeHistory(m_store.stored().folder, m_store.stored().index);
}

void HistoryKeeper::order(const Rank& rank, const Order& order) const {
    if (rank.link && rank.link->connected()) {
        rank.link->requestRewind(order);
    }
}

void HistoryKeeper::sayOnce(const QString& text) {
    if (!m_said.contains(text)) {
        m_said << text;
        emit said(text);
    }
}

} // namespace stopline::replay
