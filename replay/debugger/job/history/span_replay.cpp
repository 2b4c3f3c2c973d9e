#include "replay/debugger/job/history/span_replay.h"

#include "gdbmi/base/native/native_text.h"
#include "replay/debugger/job/recorder/recording_seal.h"
#include "replay/protocol/history/history_error.h"
#include "replay/protocol/history/history_lookup.h"
#include "replay/protocol/history/stored_state.h"
#include "replay/protocol/host/agent_mpi.h"

namespace stopline::replay {

using namespace Qt::StringLiterals;

namespace {

const SavedRank* finalStateOf(const SpanOrder& order, std::int32_t rank) {
    const auto found = std::ranges::find_if(order.recorded, [rank](const SavedRank& one) {
        return one.events.rank.value() == rank && one.images.front().isFinalState();
    });
    const SpanExtent& extent = order.extent;
    const bool reachesEnd =
        extent.toNs == INT64_MAX && !extent.isSnapshot && extent.endSet == 0 && extent.frontier.empty();
    return found != order.recorded.end() && reachesEnd ? &*found : nullptr;
}

agent::CheckpointImage imageOf(const SpanOrder& order, std::int32_t rank) {
    const std::uint64_t host = order.history.index.hostOfRank[std::size_t(rank)];
    return history::StoredState::read(order.history.folder, order.extent.set.number, host, rank).image;
}

/// It reads one image for each program of the job.
std::vector<std::string> keptProgramsOf(const SpanOrder& order) {
    std::vector<std::string> programs;
    std::map<std::string, std::string> places;
    for (std::size_t rank = 0; rank < order.history.index.hostOfRank.size(); ++rank) {
        const std::vector<CodeModule>& modules = order.file->ranks[rank].modules;
        const auto [place, isNew] =
            places.try_emplace(modules.empty() ? std::to_string(rank) : modules[0].path);
        if (isNew) {
            place->second = order.kept->placeOf(imageOf(order, std::int32_t(rank)).process.program);
        }
        programs.push_back(place->second);
    }
    return programs;
}

/// The path comes from a signed image, because the relays will load it.
std::string mpiLibraryOf(const SpanOrder& order) {
    const agent::CheckpointImage image = imageOf(order, order.extent.ranks.front());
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
std::int64_t endTimeOf(const SpanOrder& order, std::int32_t rank) {
    const std::int64_t toNs = order.extent.toNs;
    if (order.extent.isSnapshot || toNs == INT64_MAX) {
        return toNs;
    }
    return history::endTimeOfPart(order.history.folder, order.history.index, rank, toNs).value_or(INT64_MAX);
}

} // namespace

PlannedSpan PlannedSpan::of(SpanOrder order) {
    const history::HistoryIndex& index = order.history.index;
    const SpanExtent& extent = order.extent;
    history::JointPlan plan{.common = {.folder = order.history.folder,
                                       .hosts = index.hosts,
                                       .fromNs = extent.fromNs,
                                       .toNs = extent.toNs,
                                       .isSnapshot = extent.isSnapshot,
                                       .endSet = extent.endSet,
                                       .libraries = toNative(order.installation.libraryDirectory),
                                       .logDirectory = toNative(order.logDirectory),
                                       .focusNs = extent.focusNs},
                            .hostOfRank = index.hostOfRank,
                            .imageBytes = extent.set.imageBytes / index.hostOfRank.size(),
                            .agent = toNative(order.installation.agent)};
    for (const history::ImageSet& set : index.sets) {
        if (set.number >= extent.set.number) {
            plan.common.sets.push_back(set.number);
        }
    }
    std::map<std::int32_t, std::vector<std::string>> keyNames;
    for (const std::int32_t rank : extent.ranks) {
        history::SavedRankPlan saved{.rank = rank};
        keyNames[rank] = {newImageKeyName(), newImageKeyName()};
        std::ranges::transform(keyNames[rank], std::back_inserter(saved.keys), imageKeyOf);
        if (const SavedRank* recorded = finalStateOf(order, rank)) {
            const agent::CheckpointImage& end = recorded->images.front();
            saved.hasFinalState = true;
            saved.end = {.event = end.lastEvent, .position = end.logEnd};
        } else if (rank < std::ssize(extent.frontier) && !extent.isSnapshot) {
            saved.end.event = extent.frontier[std::size_t(rank)];
        }
        plan.saved.push_back(std::move(saved));
        plan.common.unpackNs = std::max(plan.common.unpackNs, endTimeOf(order, rank));
    }
    if (order.kept) {
        plan.programs = keptProgramsOf(order);
    }
    if (!order.launcher.isEmpty()) {
        plan.mpiLibrary = mpiLibraryOf(order);
    }
    return {.order = std::move(order), .plan = std::move(plan), .keyNames = std::move(keyNames)};
}

SpanReplay::SpanReplay(PlannedSpan planned)
    : m_planned(std::move(planned)),
      m_run(std::make_unique<JointRun>(m_planned.order.folder->path(), m_planned.order.launcher)) {
    m_progress.callOnTimeout(this, [this] { showProgress(); });
    connect(m_run.get(), &JointRun::finished, this, [this] {
        m_progress.stop();
        onReplayed();
        emit finished();
    });
}

QString SpanReplay::start() {
    m_progress.start(std::chrono::seconds(1));
    return m_run->start(m_planned.plan);
}

void SpanReplay::discard() {
    m_progress.stop();
    m_run->disconnect(this);
    connect(m_run.get(), &JointRun::finished, this, &QObject::deleteLater);
    if (!m_run->terminate()) {
        deleteLater();
    }
}

void SpanReplay::showProgress() {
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

std::optional<SpanReplay::Failure> SpanReplay::whyIncomplete() const {
    const SpanExtent& extent = m_planned.order.extent;
    const std::vector<history::ReplayResult>& results = m_run->results();
    for (std::size_t rank = 0; rank < results.size(); ++rank) {
        if (!results[rank].error.empty()) {
            return Failure{.text = u"rank %1 cannot be replayed, because %2"_s.arg(
                               QString::number(rank), fromNative(results[rank].error))};
        }
    }
    const auto lacksImages = [&](std::int32_t rank) { return results[std::size_t(rank)].images.empty(); };
    const bool isCutShort = std::ranges::any_of(extent.ranks, lacksImages);
    for (std::size_t rank = 0; rank < results.size(); ++rank) {
        const history::ReplayResult& result = results[rank];
        const bool isNeeded = isCutShort || std::ranges::count(extent.ranks, std::int32_t(rank)) != 0;
        if (isNeeded && !result.logDamage.empty() && result.logEndNs < extent.toNs) {
            return Failure{.text = u"the log of rank %1 ends at %2, because %3"_s.arg(
                               QString::number(rank),
                               jobTimeText(std::max(result.logEndNs, extent.set.timeNs)),
                               fromNative(result.logDamage))};
        }
    }
    if (!isCutShort) {
        return std::nullopt;
    }
    if (m_verdict && m_verdict->kind == ReplayVerdict::Kind::Diverged) {
        return Failure{
            .text = u"the replay cannot reach that time"_s,
            .advice = u"Start from a later set with a shorter --last, or take a snapshot with --last 0"_s};
    }
    const auto shortest = std::ranges::min_element(results, {}, &history::ReplayResult::logEndNs);
    QString text = u"a replay has ended early"_s;
    if (const auto& starved = m_run->starvation()) {
        const trace::MessageChannel& channel = starved->channel;
        const QString what = channel.tag == trace::MessageChannel::kCollectiveTag
                                 ? u"the data of a collective"_s
                                 : u"a message with tag %1"_s.arg(channel.tag);
        text = u"rank %1 waits for %2 from member %3 of its communicator, which no replay sends"_s.arg(
            QString::number(starved->rank), what, QString::number(channel.source));
    }
    return Failure{.text = u"%1. The shortest log is that of rank %2, which ends at %3"_s.arg(
                       text, QString::number(shortest - results.begin()),
                       jobTimeText(std::max(shortest->logEndNs, extent.set.timeNs))),
                   .advice = u"Choose an earlier --at"_s};
}

void SpanReplay::onReplayed() {
    if (!m_run->failure().isEmpty()) {
        m_failure = {.text = m_run->failure()};
        return;
    }
    const SpanOrder& order = m_planned.order;
    const std::vector<history::ReplayResult>& results = m_run->results();
    const bool hasRun = std::ranges::all_of(results, &std::string::empty, &history::ReplayResult::error);
    if (!order.extent.isSnapshot && hasRun) {
        m_verdict = ReplayVerdict::of(results, *order.file);
    }
    m_failure = whyIncomplete();
    for (auto rank = order.extent.ranks.begin(); !m_failure && rank != order.extent.ranks.end(); ++rank) {
        m_failure = addImagesOf(*rank);
    }
}

std::optional<SpanReplay::Failure> SpanReplay::addImagesOf(std::int32_t rank) {
    const SpanOrder& order = m_planned.order;
    const history::ReplayResult& result = m_run->results()[std::size_t(rank)];
    const std::size_t first = m_images.size();
    std::uint64_t offset = 0;
    for (std::size_t i = 0; i < result.images.size(); ++i) {
        std::string problem;
        std::optional<agent::CheckpointImage> image = agent::decodeImage(result.images[i], problem);
        if (!image) {
            return Failure{.text =
                               u"an image of rank %1 %2"_s.arg(QString::number(rank), fromNative(problem))};
        }
        image->keyName = m_planned.keyNames[rank].at(i);
        const agent::ImageRange piece{.begin = offset, .end = offset + image->dataBytes()};
        offset = piece.end;
        m_images.push_back({.rank = rank,
                            .description = *image,
                            .source = order.folder->filePath(QString::number(rank)),
                            .pieces = {piece}});
    }
    if (const SavedRank* recorded = finalStateOf(order, rank);
        recorded != nullptr && result.reachesFinalState) {
        ExtractedFile::Image end{.rank = rank,
                                 .description = recorded->images.front(),
                                 .source = order.recording,
                                 .pieces = recorded->stored.front().pieces};
        end.description.checkpoint.position = end.description.logEnd = m_images[first].description.logEnd;
        m_images.insert(m_images.begin() + std::ptrdiff_t(first), end);
    } else if (recorded != nullptr) {
        m_notes << u"The log of rank %1 ends at %2, before its final state."_s.arg(
            QString::number(rank), jobTimeText(result.logEndNs));
    }
    const std::vector<std::int32_t>& ranks = order.extent.ranks;
    for (ExtractedFile::Image& image : std::span(m_images).subspan(first)) {
        image.description.save = 1;
        image.description.order = std::uint64_t(std::ranges::find(ranks, rank) - ranks.begin());
    }
    return std::nullopt;
}

} // namespace stopline::replay
