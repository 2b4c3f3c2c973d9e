#include "replay/debugger/job/stored/saved_ranks.h"

#include "gdbmi/base/native/native_text.h"
#include "gdbmi/base/process/descriptors.h"
#include "gdbmi/source/kept_sources.h"
#include "replay/debugger/job/history/stored_history.h"
#include "replay/debugger/job/launch/replay_launch.h"
#include "replay/debugger/job/rank_view.h"
#include "replay/debugger/job/recorder/recording_seal.h"
#include "replay/debugger/job/stored/kept_program.h"
#include "replay/debugger/job/stored/selected_ranks.h"
#include "replay/debugger/job/stored/stored_rank.h"
#include "replay/model/describe/words.h"
#include "replay/protocol/host/checkpoint_policy.h"
#include "replay/protocol/host/image_needs.h"
#include "replay/protocol/wire.h"

#include <QDir>

namespace stopline::replay {

using namespace Qt::StringLiterals;

namespace {

bool continuesLog(const agent::CheckpointImage& older, const agent::CheckpointImage& newer) {
    return older.save == newer.save &&
           std::ranges::equal(older.logEnd.bytes, newer.checkpoint.position.bytes);
}

EventIndex firstEventOf(const agent::CheckpointImage& image) {
    const bool staysInPoll = image.lastEvent == image.checkpoint.event && image.lastEvent % 2 == 1;
    return EventIndex(image.isOfEnd() || staysInPoll ? image.lastEvent
                                                     : agent::firstReachableEvent(image.checkpoint));
}

/// Each save stores its newest image first, and an older one is of no use without that one's log.
SavedRank latestSaveOf(const RecordedRank& rank, RankId number, QStringList& problems, std::uint64_t save) {
    SavedRank saved{{number}, {}, {}};
    for (const StoredImage& stored : rank.images) {
        std::string problem = "is incomplete";
        std::optional<agent::CheckpointImage> image = agent::decodeImage(stored.description, problem);
        if (image && save != 0 && image->save != save) {
            continue;
        }
        agent::RestorePlan::Image source{
            stored.description, {}, image ? imageKeyOf(image->keyName) : std::string()};
        std::uint64_t bytes = 0;
        for (const BlockPiece& piece : stored.pieces) {
            source.pieces.push_back({piece.at, piece.at + piece.storedBytes});
            bytes += piece.storedBytes;
        }
        if (!image || image->dataBytes() != bytes) {
            problems << u"An image of rank %1 %2."_s.arg(rankText(number), QString::fromStdString(problem));
            continue;
        }
        if (image->isOfEnd() && image->age != 0) {
            if (!saved.images.empty() && !saved.images.front().isOfEnd() &&
                saved.images.front().save == image->save) {
                saved.events.start = saved.events.last;
                saved.images.insert(saved.images.begin(), std::move(*image));
                saved.stored.insert(saved.stored.begin(), std::move(source));
            }
            continue;
        }
        if (image->age == 0) {
            saved.images.clear();
            saved.stored.clear();
            saved.events.start = firstEventOf(*image);
            saved.events.last = EventIndex(image->lastEvent);
        } else if (saved.images.empty() || !continuesLog(*image, saved.images.back())) {
            continue;
        }
        saved.events.first = firstEventOf(*image);
        saved.images.push_back(std::move(*image));
        saved.stored.push_back(std::move(source));
    }
    return saved;
}

QString savedRankList(std::span<const SavedRank> ranks) {
    QVector<int> numbers;
    for (const SavedRank& one : ranks) {
        numbers << one.events.rank.value();
    }
    return rankSetText(numbers);
}

/// "Rank 2 shows", "Ranks 0-3 show".
QString ranksThatShow(QVector<int> ranks) {
    std::ranges::sort(ranks);
    return (ranks.size() == 1 ? u"Rank %1 shows"_s : u"Ranks %1 show"_s).arg(rankSetText(ranks));
}

} // namespace

LoneRank eventsOfImages(RankId rank, const std::vector<agent::CheckpointImage>& images) {
    return {.rank = rank,
            .first = firstEventOf(images.back()),
            .start = firstEventOf(images.front()),
            .last = EventIndex(images.front().lastEvent)};
}

std::vector<SavedRank> savedRanksOf(const RecordingFile& file, QStringList& problems, std::uint64_t save) {
    std::vector<SavedRank> all;
    for (std::int32_t i = 0; i < file.rankCount(); ++i) {
        if (SavedRank saved = latestSaveOf(file.ranks[std::size_t(i)], RankId(i), problems, save);
            !saved.images.empty()) {
            all.push_back(std::move(saved));
        }
    }
    std::ranges::stable_sort(all, {}, [](const SavedRank& one) {
        return std::pair(~one.images.front().save, one.images.front().order);
    });
    problems.removeDuplicates();
    return all;
}

std::shared_ptr<const RestoredRanks> RestoredRanks::choose(const QString& path, const RecordingFile& file,
                                                           const AloneOptions& options,
                                                           const QString& libraries, QStringList& problems,
                                                           std::shared_ptr<const KeptProgram> kept) {
    std::vector<SavedRank> saved = savedRanksOf(file, problems, std::uint64_t(options.save));
    if (saved.empty()) {
        if (options.save != 0) {
            problems << u"The recording has no images of a save %1. `stopline info` lists its saves."_s.arg(
                options.save);
        }
        return nullptr;
    }
    const QString list = savedRankList(saved);
    std::erase_if(saved, [&](const SavedRank& one) {
        return options.rank >= 0 && one.events.rank.value() != options.rank;
    });
    if (saved.empty()) {
        problems << u"Rank %1 was not saved; the recording has images of %2."_s.arg(options.rank).arg(list);
        return nullptr;
    }
    const auto restored = std::make_shared<RestoredRanks>(path, file);
    restored->m_jobSize = file.jobs().all().front().size;
    const auto data = std::make_shared<QFile>(path); // it stays the same file if a later run takes its name
    if (!data->open(QIODevice::ReadOnly)) {
        problems << u"%1 cannot be opened again: %2."_s.arg(path, data->errorString());
        return nullptr;
    }
    restored->m_kept = std::move(kept);
    const std::optional<HistorySource> run = historySourceOf(path, file);
    restored->m_hasHistory = run.has_value();
    std::map<QString, QVector<int>> refused;
    std::map<QString, QVector<int>> unmovable;
    QVector<int> shortened;
    QVector<int> replayed;
    for (SavedRank& one : saved) {
        const agent::ImagePlaces places{toNative(libraries),
                                        options.program.isEmpty() && restored->m_kept
                                            ? restored->m_kept->placeOf(one.images.front().process.program)
                                            : toNative(options.program)};
        auto need = agent::findUnmetNeed(one.images.front(), one.images.front().carried, places);
        if (need && agent::canShowFinalState(one.images.front(), places)) {
            unmovable[printable(fromNative(need->text + ". " + need->remedy))] << one.events.rank.value();
            one.images.resize(1);
            one.stored.resize(1);
            one.events.first = one.events.last;
            need.reset();
        }
        QString why = need ? printable(fromNative(need->text + ". " + need->remedy))
                           : restored->fitIntoMemory(one, shortened);
        if (why.isEmpty()) {
            why = restored->add(
                std::make_shared<RankImages>(RankImages{
                    .saved = one, .dataFile = process::descriptorPath(data->handle()), .keeper = data}),
                places.program);
        }
        if (!why.isEmpty()) {
            refused[why] << one.events.rank.value();
        } else if (!one.images.front().isOfEnd() &&
                   file.places.empty()) { // a saved session is a replay anyway
            replayed << one.events.rank.value();
        }
    }
    for (const std::string& save : file.saves) {
        const SaveRecord record = decodeSaveRecord(save);
        for (const QString& remark : fromNative(record.remarks).split(u'\n', Qt::SkipEmptyParts)) {
            problems << printable(remark);
        }
        if (run && !record.part.recording.empty() && run->recording != fromNative(record.part.recording)) {
            problems << u"The recording with that history is now %1."_s.arg(printable(run->recording));
        }
    }
    if (!replayed.isEmpty()) {
        problems << u"%1 a replay, because the final state was not saved. Data races can give a replay other "
                    u"values than the job had."_s.arg(ranksThatShow(replayed));
    }
    for (const auto& [why, ranks] : unmovable) {
        problems << u"%1 only the final state, because %2"_s.arg(ranksThatShow(ranks), why);
    }
    for (const auto& [why, ranks] : refused) {
        problems << u"%1 %2 cannot be restored, because %3"_s.arg(ranks.size() == 1 ? u"Rank"_s : u"Ranks"_s,
                                                                  rankSetText(ranks), why);
    }
    if (!shortened.isEmpty()) {
        std::ranges::sort(shortened);
        problems << u"The oldest images of %1 %2 are left out, because %3. To go back further, open the "
                    u"recording on a host or in an allocation with more memory."_s.arg(
                        shortened.size() == 1 ? u"rank"_s : u"ranks"_s, rankSetText(shortened),
                        restored->m_budget.roomText());
    }
    restored->chooseMembers(saved, problems);
    if (const std::vector<std::uint64_t> numbers = saveNumbersOf(file); numbers.size() > 1) {
        restored->m_saves = SaveList(file);
        problems << u"The job was saved %1 times. Save %2 is open, and --from-save N opens another:\n  %3"_s
                        .arg(QString::number(numbers.size()),
                             QString::number(saved.front().images.front().save),
                             restored->m_saves.lines().join(u"\n  "));
    }
    return restored->m_members.empty() ? nullptr : restored;
}

Result<std::shared_ptr<const RestoredRanks>>
RestoredRanks::ofHistory(const Origin& origin, const std::vector<std::shared_ptr<const RankImages>>& ranks) {
    const auto restored = std::make_shared<RestoredRanks>(origin.path, origin.file);
    restored->m_jobSize = origin.file.jobs().all().front().size;
    restored->m_kept = origin.kept;
    restored->m_budget = origin.budget;
    restored->m_hasHistory = true;
    const auto earlier =
        origin.previous != nullptr ? origin.previous->images() : decltype(restored->images())();
    std::vector<RankId> order;
    for (const std::shared_ptr<const RankImages>& images : ranks) {
        const RankId rank = order.emplace_back(images->saved.events.rank);
        if (const auto same = earlier.find(rank); same != earlier.end() && same->second == images) {
            restored->m_starts[rank] = origin.previous->m_starts.at(rank);
            continue;
        }
        const std::string& program = images->saved.images.front().process.program;
        if (const QString why =
                restored->add(images, origin.kept ? origin.kept->placeOf(program) : std::string());
            !why.isEmpty()) {
            return Error{ErrorCode::Unavailable, why};
        }
    }
    const std::uint64_t bytes = restored->m_starts.at(order.front())->need.restingBytes;
    if (bytes > origin.budget.roomBytes()) {
        return Error{ErrorCode::Unavailable,
                     u"restoring rank %1 takes %2, and %3"_s.arg(rankText(order.front()), bytesText(bytes),
                                                                 origin.budget.roomText())};
    }
    restored->m_members = restored->fitting(order, kMostOnDemand);
    std::erase_if(restored->m_starts, [&members = restored->m_members](const auto& start) {
        return std::ranges::count(members, start.first, &LoneRank::rank) == 0;
    });
    return std::shared_ptr<const RestoredRanks>(restored);
}

std::map<RankId, std::shared_ptr<const RankImages>> RestoredRanks::images() const {
    std::map<RankId, std::shared_ptr<const RankImages>> all;
    for (const auto& [rank, start] : m_starts) {
        all[rank] = start->images;
    }
    return all;
}

QString RestoredRanks::fitIntoMemory(SavedRank& rank, QVector<int>& shortened) const {
    const std::size_t count = rank.images.size();
    const auto leaveOutOldest = [&rank] {
        rank.images.pop_back();
        rank.stored.pop_back();
        rank.events.first = firstEventOf(rank.images.back());
    };
    const std::size_t fewestToGoBack = rank.images.front().isOfEnd() ? 2 : 1;
    while (rank.images.size() > fewestToGoBack &&
           m_budget.needOf(rank.images).movingBytes > m_budget.roomBytes()) {
        leaveOutOldest();
    }
    while (rank.images.size() > 1 && m_budget.needOf(rank.images).restingBytes > m_budget.roomBytes()) {
        leaveOutOldest();
    }
    if (const std::uint64_t bytes = m_budget.needOf(rank.images).restingBytes; bytes > m_budget.roomBytes()) {
        return u"that takes %1, and %2. Open the recording on a host or in an allocation with more memory."_s
            .arg(bytesText(bytes), m_budget.roomText());
    }
    if (rank.images.size() < count) {
        shortened << rank.events.rank.value();
    }
    return {};
}

void RestoredRanks::chooseMembers(const std::vector<SavedRank>& saved, QStringList& problems) {
    std::vector<RankId> order;
    std::ranges::transform(saved, std::back_inserter(order),
                           [](const SavedRank& one) { return one.events.rank; });
    m_members = fitting(order, kMostAtOnce);
    if (const QVector<RankId> others = ranksBesides(m_members); !others.isEmpty()) {
        problems
            << u"The recording also has images of %1, but %2. Such a rank is restored when you select it "
               u"(`show %3`), or when a chain reaches it."_s.arg(
                   rankListText(others),
                   m_members.size() == kMostAtOnce
                       ? u"at most %1 ranks are restored at first"_s.arg(kMostAtOnce)
                       : m_budget.roomText(),
                   rankText(others.first()));
    }
}

const RestoredRanks* RestoredRanks::of(const LaunchSpec& launch) {
    return dynamic_cast<const RestoredRanks*>(SelectedRanks::sourceOf(launch.alone).get());
}

std::optional<LoneRank> RestoredRanks::eventsOf(RankId rank) const {
    const auto start = m_starts.find(rank);
    return start != m_starts.end() ? std::optional(start->second->images->saved.events) : std::nullopt;
}

QVector<RankId> RestoredRanks::ranksBesides(const std::vector<LoneRank>& present) const {
    QVector<RankId> others;
    for (const auto& [rank, start] : m_starts) {
        if (std::ranges::count(present, rank, &LoneRank::rank) == 0) {
            others << rank;
        }
    }
    return others;
}

std::vector<LoneRank> RestoredRanks::fitting(const std::vector<RankId>& ranks, std::size_t most) const {
    std::vector<LoneRank> taken;
    std::uint64_t bytes = 0;
    for (const RankId rank : ranks) {
        const auto start = m_starts.find(rank);
        if (start == m_starts.end() || std::ranges::count(taken, rank, &LoneRank::rank) != 0) {
            continue;
        }
        const std::uint64_t need = start->second->need.movingBytes;
        if (taken.empty() || (taken.size() < most && bytes + need <= m_budget.roomBytes())) {
            taken.push_back(start->second->images->saved.events);
            bytes += need;
        }
    }
    return taken;
}

QString RestoredRanks::add(std::shared_ptr<const RankImages> images, const std::string& program) {
    const SavedRank& rank = images->saved;
    const auto start = std::make_shared<Start>();
    start->program = fromNative(program.empty() ? rank.images.front().process.program : program);
    const std::string plan = wire::encode(
        agent::RestorePlan{images->dataFile, rank.stored, toNative(start->folder.path()), program});
    if (!start->folder.isValid() || !start->plan.open() ||
        start->plan.write(plan.data(), std::ssize(plan)) != std::ssize(plan) || !start->plan.flush()) {
        const QString why = start->folder.isValid() ? start->plan.errorString() : start->folder.errorString();
        return u"no file can be written in %1: %2. Set TMPDIR to another directory."_s.arg(QDir::tempPath(),
                                                                                           why);
    }
    start->need = m_budget.needOf(rank.images);
    m_starts[rank.events.rank] = start;
    start->images = std::move(images);
    return {};
}

QString RestoredRanks::launchLine() const {
    return GuardedRanks::launchLine() + u", with memory and code from the recording"_s;
}

LaunchSpec RestoredRanks::buildLaunch(RankId rank) const {
    LaunchSpec spec;
    spec.alone = shared_from_this();
    spec.command = {m_starts.at(rank)->program};
    spec.inputFile = u"/dev/null"_s;
    // Only the agent reads these. The restored process has its own environment.
    spec.environment = {{u"OMPI_COMM_WORLD_RANK"_s, QString::number(rank.value())},
                        {u"OMPI_COMM_WORLD_SIZE"_s, QString::number(m_jobSize)}};
    if (m_kept) {
        spec.environment.append(
            {QString::fromLatin1(source::kKeptSourcesVariable), fromNative(m_kept->sourceFolder())});
    }
    return spec;
}

void RestoredRanks::configureRank(RankId rank, agent::RankConfig& config) const {
    config.order.clear();
    config.values.clear();
    config.data.use = agent::DataUse::Restored;
    config.data.images = descriptorPath(m_starts.at(rank)->plan);
    config.data.neighbours = m_members.size();
    if (config.data.memoryBytes == 0) { // the agent divides it among the neighbours
        config.data.memoryBytes = m_starts.at(rank)->need.checkpointBytes * m_members.size();
    }
}

} // namespace stopline::replay
