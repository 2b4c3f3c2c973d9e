#include "replay/job/stored/saved_ranks.h"

#include "gdbmi/agent/host/agent_process.h"
#include "gdbmi/agent/host/checkpoint_policy.h"
#include "gdbmi/agent/host/image_needs.h"
#include "gdbmi/agent/protocol/wire.h"
#include "gdbmi/base/native/native_text.h"
#include "gdbmi/source/kept_sources.h"
#include "replay/history/describe/words.h"
#include "replay/job/launch/replay_launch.h"
#include "replay/job/recorder/recording_seal.h"
#include "replay/job/stored/kept_program.h"
#include "replay/job/stored/stored_rank.h"

#include <QDir>

namespace stopline::replay {

using namespace Qt::StringLiterals;

namespace {

bool continuesLog(const agent::CheckpointImage& older, const agent::CheckpointImage& newer) {
    return older.save == newer.save &&
           std::ranges::equal(older.logEnd.bytes, newer.checkpoint.position.bytes);
}

EventIndex firstEventOf(const agent::CheckpointImage& image) {
    return EventIndex(image.isOfEnd() ? image.lastEvent : agent::firstReachableEvent(image.checkpoint));
}

/// Each save stores its newest image first, and an older one is of no use without that one's log.
SavedRank latestSaveOf(const RecordedRank& rank, RankId number, QStringList& problems) {
    SavedRank saved{{number}, {}, {}};
    for (const StoredImage& stored : rank.images) {
        std::string problem = "is incomplete";
        std::optional<agent::CheckpointImage> image = agent::decodeImage(stored.description, problem);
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

} // namespace

std::vector<SavedRank> savedRanksOf(const RecordingFile& file, QStringList& problems) {
    std::vector<SavedRank> all;
    for (std::int32_t i = 0; i < file.rankCount(); ++i) {
        if (SavedRank saved = latestSaveOf(file.ranks[std::size_t(i)], RankId(i), problems);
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
    std::vector<SavedRank> saved = savedRanksOf(file, problems);
    if (saved.empty()) {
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
    if (saved.size() > kMostAtOnce) {
        problems << u"At most %1 ranks are restored together. Open one of %2 with --rank."_s.arg(kMostAtOnce)
                        .arg(savedRankList(std::span(saved).subspan(kMostAtOnce)));
        saved.resize(kMostAtOnce);
    }
    const auto restored = std::make_shared<RestoredRanks>(path, file);
    restored->m_jobSize = file.jobs().all().front().size;
    restored->m_recording.setFileName(path);
    if (!restored->m_recording.open(QIODevice::ReadOnly)) {
        problems << u"%1 cannot be opened again: %2."_s.arg(path, restored->m_recording.errorString());
        return nullptr;
    }
    restored->m_kept = std::move(kept);
    std::map<QString, QVector<int>> refused;
    for (SavedRank& one : saved) {
        const agent::ImagePlaces places{toNative(libraries),
                                        options.program.isEmpty() && restored->m_kept
                                            ? restored->m_kept->placeOf(one.images.front().process.program)
                                            : toNative(options.program)};
        auto need = agent::findUnmetNeed(one.images.front(), one.images.front().carried, places);
        if (need && agent::canShowFinalState(one.images.front(), places)) {
            problems << u"Rank %1 shows only its final state, because %2"_s.arg(
                rankText(one.events.rank), printable(fromNative(need->text + ". " + need->remedy)));
            one.images.resize(1);
            one.stored.resize(1);
            one.events.first = one.events.last;
            need.reset();
        } else if (!need && !one.images.front().isOfEnd() && file.places.empty()) {
            problems
                << u"Rank %1 shows a replay, because its final state was not saved. Data races can give it other values than the job had."_s
                       .arg(rankText(one.events.rank));
        }
        if (const QString why = need ? printable(fromNative(need->text + ". " + need->remedy))
                                     : restored->add(one, places.program);
            !why.isEmpty()) {
            refused[why] << one.events.rank.value();
        }
    }
    for (const auto& [why, ranks] : refused) {
        problems << u"%1 %2 cannot be restored, because %3"_s.arg(ranks.size() == 1 ? u"Rank"_s : u"Ranks"_s,
                                                                  rankSetText(ranks), why);
    }
    return restored->m_members.empty() ? nullptr : restored;
}

QString RestoredRanks::add(const SavedRank& rank, const std::string& program) {
    Start& start = m_starts[rank.events.rank];
    start.program = fromNative(program.empty() ? rank.images.front().process.program : program);
    const std::string plan = wire::encode(agent::RestorePlan{
        agent::descriptorPath(m_recording.handle()), rank.stored, toNative(start.folder.path()), program});
    if (!start.folder.isValid() || !start.plan.open() ||
        start.plan.write(plan.data(), std::ssize(plan)) != std::ssize(plan) || !start.plan.flush()) {
        return u"no file can be written in %1: %2. Set TMPDIR to another directory."_s.arg(
            QDir::tempPath(), start.folder.isValid() ? start.plan.errorString() : start.folder.errorString());
    }
    m_members.push_back(rank.events);
    return {};
}

QString RestoredRanks::launchLine() const {
    return GuardedRanks::launchLine() + u", with memory and code from the recording"_s;
}

LaunchSpec RestoredRanks::buildLaunch(RankId rank) const {
    LaunchSpec spec;
    spec.alone = shared_from_this();
    spec.command = {m_starts.at(rank).program};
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
    config.data.images = descriptorPath(m_starts.at(rank).plan);
    config.data.neighbours = m_members.size();
}

} // namespace stopline::replay
