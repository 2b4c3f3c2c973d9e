#include "replay/debugger/job/history/history_store.h"

#include "gdbmi/base/native/native_text.h"
#include "replay/debugger/job/recorder/recording_seal.h"
#include "replay/protocol/history/handovers.h"
#include "replay/protocol/history/history_error.h"
#include "replay/protocol/history/incoming_counts.h"
#include "tracelib/files/disk_space.h"

#include <QFileInfo>

#include <filesystem>
#include <sys/stat.h>

namespace stopline::replay {

using namespace Qt::StringLiterals;
using history::ImageSet;

namespace {

constexpr std::uint64_t kPartsForLog = 16;
/// Each set has a few files for each host.
constexpr std::size_t kMostCompleteSets = 200;

/// A host has a log for each set. A complete one also has its images, states and counts.
constexpr std::uint64_t kFilesOfCompleteSet = 4;

std::uint64_t fileCount(const history::HistoryIndex& index) {
    const auto complete = std::uint64_t(std::ranges::count_if(index.sets, &ImageSet::isComplete));
    return index.hosts * (index.sets.size() - complete + kFilesOfCompleteSet * complete);
}

/// As the store does it, without the files.
void applySacrifice(history::HistoryIndex& index, const history::Sacrifice& victim) {
    std::erase_if(index.sets,
                  [&](const ImageSet& set) { return victim.withLog && set.number <= victim.set; });
    for (ImageSet& set : index.sets) {
        if (set.number == victim.set) {
            set.isComplete = false;
            set.imageBytes = 0;
        }
    }
}

/// The set that is about to be written counts as a neighbour of the newest one.
std::optional<history::Sacrifice> nextSacrificeBeside(history::HistoryIndex index,
                                                      const std::optional<ImageSet>& coming) {
    constexpr std::size_t kSetsThatStay = 2;
    if (coming && index.completeSets().size() > kSetsThatStay) {
        index.sets.push_back(*coming);
    }
    return index.nextSacrifice();
}

} // namespace

QString HistoryStore::create(const QString& recording, std::int64_t started, std::uint64_t budgetBytes) {
    m_keyName = newImageKeyName();
    m_stored.folder = {.path =
                           history::historyPathOf(toNative(QFileInfo(recording).absoluteFilePath()), started),
                       .key = imageKeyOf(m_keyName)};
    if (m_stored.folder.key.empty()) {
        return u"the key that signs it cannot be created in your configuration directory"_s;
    }
    const std::filesystem::path path = m_stored.folder.path;
    for (const std::filesystem::path& folder : {path.parent_path(), path}) {
        if (::mkdir(folder.c_str(), S_IRWXU) != 0 && (errno != EEXIST || folder == path)) {
            return u"%1 cannot be created (%2)"_s.arg(fromNative(folder.string()), qt_error_string(errno));
        }
    }
    history::createHandoverFolder(m_stored.folder);
    m_budget = budgetBytes;
    measureDisk(nullptr);
    return save();
}

void HistoryStore::measureDisk(const files::Store* fileStore) {
    const history::HistoryIndex& index = m_stored.index;
    const files::DiskSpace space = files::DiskSpace::of(m_stored.folder.path.c_str());
    const std::uint64_t unclaimed = space.unclaimedBytes(fileStore);
    std::uint64_t takenBytes = index.bytes();
    std::uint64_t takenInodes = fileCount(index);
    // The index learns the size of the images only when their set is complete.
    if (!index.sets.empty() && !index.sets.back().isComplete) {
        const std::uint64_t images = bytesOfFiles(index.sets.back().number, history::FileKind::Images);
        takenBytes += images;
        takenInodes += images != 0 ? index.hosts * (kFilesOfCompleteSet - 1) : 0;
    }
    m_device = space.device;
    m_diskShare = files::fairShare(unclaimed, takenBytes);
    m_inodeShare = files::fairShare(space.freeInodes, takenInodes);
}

bool HistoryStore::hasInodesForSet() const {
    return m_inodeShare >= 2 * kFilesOfCompleteSet * m_stored.index.hosts;
}

std::uint64_t HistoryStore::bytesOfFiles(std::uint64_t set, history::FileKind kind) const {
    std::uint64_t bytes = 0;
    for (std::uint64_t host = 0; host < m_stored.index.hosts; ++host) {
        const std::string path = m_stored.folder.pathOf({.set = set, .host = host, .kind = kind});
        // A file of images has holes where places are reserved.
        if (struct stat status{}; ::stat(path.c_str(), &status) == 0) {
            bytes += std::uint64_t(kind == history::FileKind::Images
                                       ? std::min<off_t>(status.st_size, status.st_blocks * S_BLKSIZE)
                                       : status.st_size);
        }
    }
    return bytes;
}

std::uint64_t HistoryStore::roomForImages() const {
    const std::uint64_t taken = m_stored.index.bytes() + budget() / kPartsForLog;
    return budget() - std::min(budget(), taken);
}

std::uint64_t HistoryStore::addRank(std::int32_t rank, const QString& host) {
    history::HistoryIndex& index = m_stored.index;
    if (!m_hosts.contains(host)) {
        m_hosts << host;
        index.hosts = std::uint64_t(m_hosts.size());
    }
    index.hostOfRank.resize(std::max(index.hostOfRank.size(), std::size_t(rank) + 1));
    return index.hostOfRank[std::size_t(rank)] = std::uint32_t(m_hosts.indexOf(host));
}

ImageSet* HistoryStore::find(std::uint64_t number) {
    const auto found = std::ranges::lower_bound(m_stored.index.sets, number, {}, &ImageSet::number);
    return found != m_stored.index.sets.end() && found->number == number ? &*found : nullptr;
}

std::uint64_t HistoryStore::beginSet() {
    m_stored.index.sets.push_back({.number = ++m_lastSet});
    return m_lastSet;
}

QString HistoryStore::routeCounts(std::uint64_t number) try {
    addLogBytes(number, history::routeCounts(m_stored.folder, number, m_stored.index.hostOfRank));
    return {};
} catch (const history::HistoryError& error) {
    return fromNative(error.what());
}

void HistoryStore::completeSet(std::uint64_t number, std::int64_t timeNs) {
    history::HistoryIndex& index = m_stored.index;
    if (ImageSet* set = find(number)) {
        set->isComplete = true;
        set->timeNs = timeNs;
    }
    const std::vector<ImageSet> complete = index.completeSets();
    if (complete.size() == 1 && index.sets.front().number < number) { // no replay reaches the log before it
        sacrifice({.set = number - 1, .withLog = true});
    } else if (const auto victim = index.nextSacrifice(); victim && complete.size() > kMostCompleteSets) {
        sacrifice(*victim);
    }
    history::removeHandovers(m_stored.folder, number);
    for (const ImageSet& set : index.sets) {
        if (!set.isComplete && set.number + 1 == number) { // a late writer may have added a file again
            history::removeImages(m_stored.folder, index, set.number);
        }
    }
}

void HistoryStore::abandonSet(std::uint64_t number) {
    sacrifice({.set = number});
}

void HistoryStore::setImageBytes(std::uint64_t number, std::uint64_t bytes) {
    if (ImageSet* set = find(number)) {
        set->imageBytes = bytes;
    }
}

void HistoryStore::addLogBytes(std::uint64_t number, std::uint64_t bytes) {
    if (ImageSet* set = find(number)) {
        set->logBytes += bytes;
    }
}

void HistoryStore::measureLastLog() {
    constexpr std::size_t kSetsInUse =
        2; // the last one may have been given up before all ranks made their cuts
    std::vector<ImageSet>& sets = m_stored.index.sets;
    for (ImageSet& set : std::span(sets).last(std::min(sets.size(), kSetsInUse))) {
        set.logBytes = bytesOfFiles(set.number, history::FileKind::Log);
    }
}

void HistoryStore::noteActivity(std::int64_t timeNs) {
    m_stored.index.activeNs = std::max(m_stored.index.activeNs, timeNs);
}

/// The index goes first, so that it never names a complete set without files. A full disk delays it.
void HistoryStore::sacrifice(const history::Sacrifice& victim) {
    const history::HistoryIndex before = m_stored.index;
    applySacrifice(m_stored.index, victim);
    const bool isSaved = save().isEmpty();
    for (const ImageSet& set : before.sets) {
        if (victim.withLog && set.number <= victim.set) {
            history::removeSet(m_stored.folder, before, set.number);
        } else if (set.number == victim.set) {
            history::removeImages(m_stored.folder, before, set.number);
        }
    }
    if (!isSaved) {
        save();
    }
}

bool HistoryStore::makeRoom() {
    return makeRoomBeside(std::nullopt);
}

bool HistoryStore::makeRoomForSet(std::uint64_t bytes, std::int64_t timeNs) {
    return makeRoomBeside(
        ImageSet{.number = m_lastSet + 1, .timeNs = timeNs, .isComplete = true, .imageBytes = bytes});
}

bool HistoryStore::makeRoomBeside(const std::optional<ImageSet>& coming) {
    const std::uint64_t bytes = coming ? coming->imageBytes : 0;
    const std::uint64_t newFiles = coming ? kFilesOfCompleteSet * m_stored.index.hosts : 0;
    const auto fits = [&](const history::HistoryIndex& index) {
        return index.bytes() + bytes <= budget() - budget() / kPartsForLog &&
               fileCount(index) + newFiles <= m_inodeShare;
    };
    std::vector<history::Sacrifice> victims;
    for (history::HistoryIndex trial = m_stored.index; !fits(trial);) {
        const std::optional<history::Sacrifice> victim = nextSacrificeBeside(trial, coming);
        if (!victim) {
            return false;
        }
        applySacrifice(trial, victims.emplace_back(*victim));
    }
    for (const history::Sacrifice& victim : victims) {
        sacrifice(victim);
    }
    return true;
}

void HistoryStore::freezeBudget() {
    const std::uint64_t bytes = m_stored.index.bytes();
    m_budget = std::min(m_budget, bytes + 2 * bytes / kPartsForLog);
}

void HistoryStore::halveBudget() {
    m_budget = m_stored.index.bytes() / 2;
}

void HistoryStore::clear() {
    sacrifice({.set = m_lastSet, .withLog = true});
    // The ranks still append to the log of the last set.
    m_stored.index.sets.push_back({.number = m_lastSet});
}

QString HistoryStore::save() {
    try {
        history::writeIndex(m_stored.folder, m_keyName, m_stored.index);
    } catch (const history::HistoryError& error) {
        return fromNative(error.what());
    }
    return {};
}

} // namespace stopline::replay
