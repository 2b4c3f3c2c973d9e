#include "tracelib/files/publisher.h"

#include "tracelib/files/disk_space.h"
#include "tracelib/files/staged_file.h"

#include <algorithm>
#include <set>

namespace stopline::files {

namespace {

/// While the job runs, larger files are not copied to another file system.
constexpr std::uint64_t kInterimCopyBytes = std::uint64_t{16} << 20U;
/// With less free space, a write that bypasses libc may have failed unnoticed.
constexpr std::uint64_t kFullDiskBytes = std::uint64_t{64} << 10U;
constexpr std::string_view kChangedByOthers = "another program has changed it";

bool areOneFile(const char* left, const char* right) {
    sys::Status a;
    sys::Status b;
    return sys::status(left, a) && sys::status(right, b) && a.st_dev == b.st_dev && a.st_ino == b.st_ino;
}

bool haveSameBytes(const char* left, const char* right) {
    const std::uint64_t size = FileState::of(left).size;
    return size == FileState::of(right).size && haveSameStart(left, right, size);
}

Name publishedFlag(const Layer& layer, std::string_view host) {
    return Name(layer.name()).descend("published-").hex(hashOf(host));
}

} // namespace

PublishReport Publisher::publish(const Store& store, Pass pass) {
    const sys::Lock lock(store.at("lock-publish").c_str());
    Publisher publisher(store, pass);
    const auto stands = [&](Standing standing) { return store.flag(publisher.m_layer.standing(standing)); };
    if (stands(Standing::Furthest) && publisher.checkIntact()) {
        publisher.publishAll();
        if (pass == Pass::Final && publisher.m_report.complete) {
            publisher.checkOtherHosts();
        }
    } else if (publisher.m_final && (stands(Standing::Repeats) || stands(Standing::Differs)) &&
               publisher.checkIntact()) {
        publisher.compareAll();
    }
    return publisher.m_report;
}

Publisher::Publisher(const Store& store, Pass pass)
    : m_store(store), m_journal(store), m_layer(Layer::ofRun(store.settings().run)),
      m_final(pass != Pass::Interim), m_changed(pathsIn(m_layer.changes())) {}

std::vector<std::string> Publisher::pathsIn(std::string_view table) const {
    std::vector<std::string> paths;
    m_store.forEach(table, [&](std::string_view host, const Path& path) {
        if (host == m_store.settings().host.view()) {
            paths.emplace_back(path.view());
        }
    });
    std::ranges::sort(paths);
    return paths;
}

/// If there is no private file, errno says why.
Publisher::Item Publisher::itemAt(const std::string& name) const {
    Item item{Path(name), m_store.entry(m_layer.files(), name), {}, {}, {}};
    if (const auto noted = m_store.get(m_layer.changes(), name);
        noted && noted->flags == FileState::kLinked) {
        item.linked = *noted;
    }
    item.real = FileState::ofCanonical(item.path);
    if (item.real.exists() && item.real.inode == item.linked.inode) {
        item.real.flags = FileState::kLinked;
    }
    item.wanted = FileState::of(item.own.c_str());
    return item;
}

const Provenance& Publisher::provenance() {
    return m_provenance ? *m_provenance : m_provenance.emplace(m_store);
}

bool Publisher::checkIntact() {
    if (!m_changed.empty() && !m_store.flag(publishedFlag(m_layer, m_store.settings().host)) &&
        DiskSpace::of(m_store.settings().root.c_str()).freeBytes < kFullDiskBytes) {
        m_store.clearFlag(m_layer.intact());
    }
    if (m_store.flag(m_layer.intact())) {
        return true;
    }
    m_report.complete = m_store.flag(m_layer.standing(Standing::Repeats));
    m_report.warnings.push_back(
        "The disk was full during the replay, or a write failed, so its files may be incomplete and have not "
        "replaced yours." +
        (m_report.complete ? "" : " They are in " + std::string(m_store.at(m_layer.files())) + "."));
    return false;
}

void Publisher::publishAll() {
    std::vector<std::string> removed;
    std::vector<std::string> overDirectories; // these must be emptied first
    std::set<std::string_view> directories;
    for (const std::string& name : m_changed) {
        if (m_final && directories.insert(parentOf(name)).second) {
            const StagedFile leftByAKilledPass(m_store, Path(name));
        }
        const Item item = itemAt(name);
        if (!item.wanted.exists() && errno != ENOENT) {
            fail(item);
        } else if (isSettled(item)) {
            continue;
        } else if (!item.wanted.exists()) {
            removed.push_back(name);
        } else if (S_ISDIR(item.wanted.mode)) {
            publishDirectory(item);
        } else if (S_ISDIR(item.real.mode)) {
            overDirectories.push_back(name);
        } else {
            publishFile(item);
        }
    }
    if (!m_report.complete) {
        return; // the old name of a renamed file stays until the new one exists
    }
    const Name published = publishedFlag(m_layer, m_store.settings().host);
    if (m_final && !m_store.flag(published)) {
        revertEarlierRuns();
    }
    std::for_each(removed.rbegin(), removed.rend(),
                  [&](const std::string& name) { publishRemoval(itemAt(name)); });
    for (const std::string& name : overDirectories) {
        publishFile(itemAt(name));
    }
    if (m_final && m_report.complete) {
        m_store.setFlag(published);
    }
}

/// A missing original always comes back, because this run may have replaced it under its new name.
void Publisher::revertEarlierRuns() {
    std::vector<std::string> earlier;
    std::ranges::set_difference(pathsIn(kOriginals), m_changed, std::back_inserter(earlier));
    for (const std::string& name : earlier) {
        if (const Item item = itemAt(name); !item.real.exists()) {
            revert(item);
        }
    }
    if (m_store.flag(m_layer.finished()) && m_report.complete) {
        std::for_each(earlier.rbegin(), earlier.rend(),
                      [&](const std::string& name) { revert(itemAt(name)); });
    }
}

/// For a run that has repeated another one or differed from it. The real files stay.
void Publisher::compareAll() {
    const Name published = publishedFlag(m_layer, m_store.settings().host);
    if (m_store.flag(published)) {
        return;
    }
    const bool differs = m_store.flag(m_layer.standing(Standing::Differs));
    std::vector<std::string> dropped;
    for (const std::string& name : m_changed) {
        const Item item = itemAt(name);
        if (differs && item.wanted.exists() && !item.real.exists()) {
            S_ISDIR(item.wanted.mode) ? publishDirectory(item) : publishFile(item);
        } else if (differs && S_ISREG(item.wanted.mode)) {
            keepBoth(item, "it is the result of an earlier run, from which the replay differed");
        } else if (S_ISREG(item.wanted.mode) && !holdsNothingNew(item)) {
            dropped.push_back(name);
        }
    }
    if (!dropped.empty()) {
        m_report.warnings.push_back(
            "The replay repeated a finished run, so it changed no files. Its version of " + dropped.front() +
            (dropped.size() > 1 ? " and " + std::to_string(dropped.size() - 1) + " more" : "") +
            " differed from yours. Restart the job to write the files again.");
    }
    if (m_report.complete) {
        m_store.setFlag(published);
    }
}

void Publisher::checkOtherHosts() {
    std::set<std::string> hosts;
    m_store.forEach(m_layer.changes(), [&](std::string_view host, const Path&) { hosts.emplace(host); });
    for (const std::string& host : hosts) {
        if (!m_store.flag(publishedFlag(m_layer, host))) {
            m_report.complete = false;
            m_report.warnings.push_back("The local files of host " + host +
                                        " were not updated. The replay's versions are in " +
                                        std::string(m_store.at(m_layer.files())) + ".");
        }
    }
}

std::string_view Publisher::reasonToKeep(const Item& item) {
    if (!item.real.exists() || S_ISDIR(item.real.mode)) {
        return {}; // only an empty directory can be removed
    }
    if (!m_store.flag(kJournalComplete)) {
        return "the disk was full when the job's changes were to be journaled";
    }
    const Provenance::Author author = provenance().authorOf(item.real);
    if (author == Provenance::Author::Other || (!S_ISREG(item.real.mode) && !S_ISLNK(item.real.mode))) {
        return kChangedByOthers;
    }
    // A replay that repeats `rm *.out` also meets the files that were put there since.
    const FileState original = m_store.get(kOriginals, item.path).value_or(FileState{});
    const bool arrived = original.flags == FileState::kArrived && original.sameVersion(item.real);
    const bool isPublished = item.real.flags == FileState::kLinked;
    const bool doubtful =
        author == Provenance::Author::Unknown || (!isPublished && m_store.flag(m_layer.cutShort()));
    if ((arrived || doubtful) && !haveSameStart(item.path.c_str(), item.own.c_str(), item.real.size)) {
        return arrived ? "another program has put it there since the job first started"
                       : "it may hold contents that the replay has not reproduced";
    }
    // The run's own checkpoints keep its earlier files open.
    if (!isPublished && isOpenForWriting(item.path.c_str())) {
        return "another program has it open for writing";
    }
    return {};
}

bool Publisher::holdsNothingNew(const Item& item) const {
    const std::optional<FileState> original = m_store.get(kOriginals, item.path);
    Path source;
    return haveSameBytes(item.own.c_str(), item.path.c_str()) ||
           (original && original->sameVersion(item.wanted) &&
            (original->size == 0 || (m_journal.findContents(item.path, *original, source) &&
                                     haveSameStart(source.c_str(), item.own.c_str(), original->size))));
}

void Publisher::publishDirectory(const Item& item) {
    if (!S_ISDIR(item.real.mode)) {
        publishRemoval(item);
        if (!sys::makeDirectory(item.path.c_str(), (item.wanted.mode & ALLPERMS) | S_IRWXU)) {
            fail(item);
            return;
        }
        logAsOwn(FileState::of(item.path.c_str()), item);
    } else if (((item.real.mode ^ item.wanted.mode) & ACCESSPERMS) != 0 && takesReplaysMode(item)) {
        sys::setMode(item.path.c_str(),
                     (item.wanted.mode & ACCESSPERMS) | (item.real.mode & ~std::uint32_t{ACCESSPERMS}));
        logAsOwn(FileState::of(item.path.c_str()), item);
    }
    settle(item);
}

void Publisher::publishFile(const Item& item) {
    if (areOneFile(item.own.c_str(), item.path.c_str()) ||
        (item.linked.inode == item.wanted.inode && !item.real.exists())) { // the user has moved or deleted it
        settle(item);
        return;
    }
    if (const auto start = m_store.get(m_layer.inexact(), item.path)) {
        if (!start->sameVersion(item.wanted)) {
            keepBoth(item, "its original contents were not available to the replay");
        }
    } else if (item.real.sameVersion(item.wanted) && item.real.mode == item.wanted.mode &&
               (!m_final || haveSameBytes(item.own.c_str(), item.path.c_str()))) {
        settle(item);
    } else if (const std::string_view reason = reasonToKeep(item); !reason.empty()) {
        keepBoth(item, reason);
    } else {
        replaceFile(item);
    }
}

void Publisher::replaceFile(const Item& item) {
    if (!S_ISDIR(FileState::ofCanonical(Path(parentOf(item.path))).mode)) {
        errno = ENOTDIR;
        fail(item);
        return;
    }
    const bool breaksLink = hasOutsideLinks(item);
    const StagedFile staged(m_store, item.path);
    const bool linked = staged.link(item.own.c_str());
    if (!m_final && (breaksLink || (!linked && item.wanted.size > kInterimCopyBytes))) {
        m_report.complete = false;
        return;
    }
    if (!linked && !staged.copy(item.own.c_str(), item.wanted)) {
        fail(item);
        return;
    }
    if (!giveAttributes(staged, item)) {
        keepBoth(item, "its owner or access control list cannot be given to a new file");
        return;
    }
    const FileState published = staged.state();
    if (commit(staged, item)) {
        noteLink(item, linked ? published : FileState{});
        settle(item);
        if (breaksLink) {
            m_report.warnings.push_back(std::string(item.path) +
                                        " was replaced, but its other hard links keep the earlier contents.");
        }
    } else if (errno == EBUSY) {
        keepBoth(item, kChangedByOthers);
    } else {
        fail(item);
    }
}

bool Publisher::hasOutsideLinks(const Item& item) {
    sys::Status status;
    if (!S_ISREG(item.real.mode) || item.real.flags == FileState::kLinked ||
        !sys::status(item.path.c_str(), status) || status.st_nlink == 1) {
        return false;
    }
    if (m_outsideLinks.empty()) {
        for (const std::string& name : pathsIn(kOriginals)) {
            if (sys::Status own; sys::status(name.c_str(), own)) {
                --m_outsideLinks.try_emplace(own.st_ino, own.st_nlink).first->second;
            }
        }
    }
    return m_outsideLinks[item.real.inode] > 0;
}

bool Publisher::takesReplaysMode(const Item& item) {
    return provenance().hasRequestedMode(item.wanted) ||
           (item.real.exists() && !hasAcl(item.path.c_str()) &&
            (isDefaultMode(item.real.mode) || provenance().hasKnownMode(item.real)));
}

void Publisher::logAsOwn(FileState published, const Item& item) const {
    published.mode =
        published.mode == item.wanted.mode ? published.mode : 0; // otherwise it is the user's choice
    appendToWriteLog(m_store, WriteRecord::of(WriteRecord::Kind::Created, published,
                                              hostKey(m_store.settings().host), realTimeNs()));
}

bool Publisher::giveAttributes(const StagedFile& staged, const Item& item) {
    if (!S_ISREG(item.real.mode) || !S_ISREG(item.wanted.mode)) {
        staged.inheritAttributes();
    } else if (!staged.takeAttributesOf(item.path.c_str())) {
        staged.setMode(item.wanted.mode & item.real.mode & ~std::uint32_t{S_IRWXG});
        return false;
    }
    if (S_ISREG(item.wanted.mode) && staged.state().mode != item.wanted.mode && takesReplaysMode(item)) {
        staged.setMode(item.wanted.mode);
    }
    return true;
}

bool Publisher::commit(const StagedFile& staged, const Item& item) const {
    m_journal.beforeChange(item.path, Change::Publish);
    if (!m_store.flag(m_layer.intact())) { // a write has failed during this pass
        errno = ENOSPC;
        return false;
    }
    // A file that was published under another name keeps its history: others may have written to it.
    if (sys::Status own; !sys::status(item.own.c_str(), own) || own.st_nlink <= 2) {
        logAsOwn(staged.state(), item);
    }
    return S_ISDIR(item.real.mode) ? rmdir(item.path.c_str()) == 0 && staged.replace(item.path.c_str(), {})
                                   : staged.replace(item.path.c_str(), item.real);
}

void Publisher::keepBoth(const Item& item, std::string_view reason) {
    if (!m_final) {
        m_report.complete = false;
        return;
    }
    if (holdsNothingNew(item)) {
        settle(item);
        return;
    }
    const std::string base = std::string(item.path) + std::string(kReplaySuffix);
    std::string aside = base;
    for (int number = 2; sys::exists(aside.c_str()) && !haveSameBytes(aside.c_str(), item.own.c_str());
         ++number) {
        aside = base + std::to_string(number);
    }
    if (!sys::exists(aside.c_str())) {
        const StagedFile staged(m_store, item.path);
        const bool ready = staged.link(item.own.c_str()) || staged.copy(item.own.c_str(), item.wanted);
        if (ready) {
            giveAttributes(staged, item);
        }
        if (!ready || !staged.replace(aside.c_str(), {})) {
            fail(item);
            return;
        }
    }
    m_report.warnings.push_back(std::string(item.path) + " was not replaced, because " + std::string(reason) +
                                ". The replay's version is " + aside + ".");
    settle(item);
}

void Publisher::publishRemoval(const Item& item) {
    if (const std::string_view reason = reasonToKeep(item); !reason.empty()) {
        m_report.warnings.push_back(std::string(item.path) + " was not removed, because " +
                                    std::string(reason) + ".");
    } else if (item.real.exists()) {
        m_journal.beforeChange(item.path, Change::Publish);
        const StagedFile staged(m_store, item.path);
        if (S_ISDIR(item.real.mode) ? rmdir(item.path.c_str()) == 0
                                    : staged.remove(item.path.c_str(), item.real)) {
            noteLink(item, {});
        } else if (errno != ENOTEMPTY) { // the directory holds files that are not the job's
            fail(item);
            return;
        }
    }
    if (!item.wanted.exists()) {
        settle(item);
    }
}

/// Undoes a change that only an earlier execution made, such as a file named after its process id.
void Publisher::revert(const Item& item) {
    const std::optional<FileState> original = m_store.get(kOriginals, item.path);
    if (!original || item.real.sameVersion(*original) || !reasonToKeep(item).empty()) {
        return;
    }
    const StagedFile staged(m_store, item.path);
    if (!original->exists()) {
        S_ISDIR(item.real.mode) ? rmdir(item.path.c_str()) == 0 : staged.remove(item.path.c_str(), item.real);
    } else if (S_ISDIR(original->mode)) {
        sys::makeDirectory(item.path.c_str(), original->mode & ALLPERMS);
    } else if (Path source; S_ISREG(original->mode) && m_journal.findContents(item.path, *original, source)) {
        if (!staged.copy(source.c_str(), *original) ||
            (S_ISREG(item.real.mode) && !staged.takeAttributesOf(item.path.c_str())) ||
            !commit(staged, item)) {
            fail(item);
        }
    }
}

/// After the program's end, each private file is dealt with once. The real file is then the user's again.
bool Publisher::isSettled(const Item& item) const {
    const auto settled = m_final ? m_store.get(m_layer.settled(), item.path) : std::nullopt;
    return settled && settled->sameVersion(item.wanted);
}

void Publisher::settle(const Item& item) const {
    if (m_final) {
        m_store.add(m_layer.settled(), item.path, item.wanted);
    }
}

void Publisher::noteLink(const Item& item, FileState linked) const {
    linked.flags = linked.exists() ? std::uint32_t{FileState::kLinked} : 0;
    linked.writer = m_store.get(m_layer.changes(), item.path).value_or(FileState{}).writer;
    m_store.replace(m_layer.changes(), item.path, linked);
}

void Publisher::fail(const Item& item) {
    const std::string reason = std::strerror(errno);
    m_report.complete = false;
    m_report.warnings.push_back(
        std::string(item.path) + " could not be updated: " + reason + "." +
        (item.wanted.exists() ? " The replay's version is " + std::string(item.own) + "." : ""));
}

} // namespace stopline::files
