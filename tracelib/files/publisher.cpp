#include "tracelib/files/publisher.h"

#include <algorithm>
#include <fstream>
#include <set>

namespace stopline::files {

namespace {

/// While the job runs, larger files are not copied to another file system.
constexpr std::uint64_t kInterimCopyBytes = std::uint64_t{16} << 20U;
/// With less free space, a buffered write of the replay may have failed unnoticed.
constexpr std::uint64_t kFullDiskBytes = std::uint64_t{64} << 10U;

bool haveSameBytes(const char* left, const char* right) {
    std::ifstream first(left, std::ios::binary);
    std::ifstream second(right, std::ios::binary);
    std::vector<char> a(1U << 16U);
    std::vector<char> b(a.size());
    while (first && second && a == b) {
        first.read(a.data(), std::ssize(a));
        second.read(b.data(), std::ssize(b));
    }
    return first.eof() && second.eof() && a == b;
}

bool areOneFile(const char* left, const char* right) {
    sys::Status a;
    sys::Status b;
    return sys::status(left, a) && sys::status(right, b) && a.st_dev == b.st_dev && a.st_ino == b.st_ino;
}

/// A new version of a file in that file's directory. Its name hides it from the program's listings.
class StagedFile {
  public:
    StagedFile(const Store& store, const Path& path) : m_path(parentOf(path)) {
        m_path.descend(nameOf(store.settings().root)) << ".new";
        sys::erase(m_path.c_str());
    }
    ~StagedFile() { sys::erase(m_path.c_str()); }
    StagedFile(const StagedFile&) = delete;
    StagedFile& operator=(const StagedFile&) = delete;

    [[nodiscard]] const char* path() const { return m_path.c_str(); }
    bool link(const char* from) const { return sys::makeLink(from, path()); }
    bool copy(const char* from, const FileState& state) const {
        if (Path target; S_ISLNK(state.mode)) {
            return sys::readLink(from, target) && sys::makeSymlink(target.c_str(), path());
        }
        return createCopy(from, path(), state) && fsync(sys::File(path(), O_RDONLY).fd()) == 0;
    }
    bool replace(const char* to) const {
        if (sys::Status old; sys::status(to, old)) {
            // Only root may give a file away, but an owner may keep its group.
            if (syscall(SYS_lchown, path(), old.st_uid, old.st_gid) != 0) {
                syscall(SYS_lchown, path(), -1, old.st_gid);
            }
        }
        return sys::move(path(), to);
    }

  private:
    Path m_path;
};

Name publishedFlag(const Layer& layer, std::string_view host) {
    return Name(layer.name()).descend("published-").hex(hashOf(host));
}

} // namespace

PublishReport Publisher::publish(const Store& store, Pass pass) {
    Publisher publisher(store, pass);
    const sys::Lock lock(store.at("lock-publish").c_str());
    if (store.flag(publisher.m_layer.furthest())) {
        publisher.run();
    }
    return publisher.m_report;
}

Publisher::Publisher(const Store& store, Pass pass)
    : m_store(store), m_journal(store), m_layer(Layer::ofRun(store.settings().run)),
      m_final(pass == Pass::Final) {}

/// Sorted, so that a directory precedes its entries.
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

void Publisher::run() {
    const std::vector<std::string> changed = pathsIn(m_layer.changes());
    if (!changed.empty() && sys::freeBytes(m_store.settings().root.c_str()) < kFullDiskBytes) {
        m_store.clearFlag(m_layer.intact());
    }
    if (!m_store.flag(m_layer.intact())) {
        m_report.complete = false;
        m_report.warnings.push_back(
            "The disk was full during the replay, so its files may be incomplete and have not "
            "replaced yours. They are in " +
            std::string(m_store.at(m_layer.files())) + ".");
        return;
    }
    std::vector<std::string> removed;
    std::vector<std::pair<std::string, FileState>> overDirectories; // these must be emptied first
    for (const std::string& name : changed) {
        const Path path(name);
        const FileState wanted = FileState::of(m_store.entry(m_layer.files(), path).c_str());
        if (S_ISDIR(wanted.mode)) {
            publishDirectory(path, wanted);
        } else if (wanted.exists() && S_ISDIR(FileState::ofCanonical(path).mode)) {
            overDirectories.emplace_back(name, wanted);
        } else if (wanted.exists()) {
            publishFile(path, wanted);
        } else if (errno == ENOENT) {
            removed.push_back(name);
        } else {
            fail(path);
        }
    }
    if (!m_report.complete) {
        return; // the old name of a renamed file stays until the new one exists
    }
    if (m_final && m_store.flag(m_layer.finished())) {
        const std::vector<std::string> earlier = pathsIn(kOriginals);
        std::for_each(earlier.rbegin(), earlier.rend(), [&](const std::string& name) {
            if (!std::ranges::binary_search(changed, name)) {
                revert(Path(name));
            }
        });
    }
    std::for_each(removed.rbegin(), removed.rend(),
                  [&](const std::string& name) { publishRemoval(Path(name)); });
    for (const auto& [name, wanted] : overDirectories) {
        publishFile(Path(name), wanted);
    }
    if (m_final && m_report.complete) {
        m_store.setFlag(publishedFlag(m_layer, m_store.settings().host));
        checkOtherHosts();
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

bool Publisher::changedByOthers(const Path& path) const {
    const FileState real = FileState::ofCanonical(path);
    const FileState known = m_store.get(m_layer.changes(), path).value_or(FileState{});
    if (!real.exists() || S_ISDIR(real.mode)) {
        return false;
    }
    return known.flags == FileState::kLinked ? real.inode != known.inode : !real.sameVersion(known);
}

void Publisher::noteState(const Path& path, FileState state) const {
    state.writer = m_store.get(m_layer.changes(), path).value_or(FileState{}).writer;
    m_store.replace(m_layer.changes(), path, state);
}

void Publisher::fail(const Path& path) {
    const std::string reason = std::strerror(errno);
    const StorePath own = m_store.entry(m_layer.files(), path);
    m_report.complete = false;
    m_report.warnings.push_back(
        std::string(path) + " could not be updated: " + reason + "." +
        (sys::exists(own.c_str()) ? " The replay's version is " + std::string(own) + "." : ""));
}

void Publisher::publishDirectory(const Path& path, const FileState& wanted) {
    const FileState real = FileState::ofCanonical(path);
    if (!S_ISDIR(real.mode)) {
        publishRemoval(path);
        if (!sys::makeDirectory(path.c_str(), (wanted.mode & ALLPERMS) | S_IRWXU)) {
            fail(path);
        }
    } else if ((real.mode & ACCESSPERMS) != (wanted.mode & ACCESSPERMS)) {
        sys::setMode(path.c_str(), wanted.mode);
    }
}

void Publisher::publishFile(const Path& path, const FileState& wanted) {
    const StorePath own = m_store.entry(m_layer.files(), path);
    const FileState real = FileState::ofCanonical(path);
    if (areOneFile(own.c_str(), path.c_str())) {
        return;
    }
    if (const auto start = m_store.get(m_layer.inexact(), path)) {
        if (!start->sameVersion(wanted)) {
            putAside(path, wanted, "its original contents were not available to the replay");
        }
        return;
    }
    if (real.sameVersion(wanted) && real.mode == wanted.mode &&
        (!m_final || haveSameBytes(own.c_str(), path.c_str()))) {
        return;
    }
    if (changedByOthers(path)) {
        if (!wanted.sameVersion(m_store.get(m_layer.changes(), path).value_or(FileState{}))) {
            putAside(path, wanted, "another program changed it during the replay");
        }
        return;
    }
    if (real.exists() && !m_store.flag(kJournalComplete)) {
        putAside(path, wanted, "the disk was full when its original state was to be saved");
        return;
    }
    if (!S_ISDIR(FileState::ofCanonical(Path(parentOf(path))).mode)) {
        errno = ENOTDIR;
        fail(path);
        return;
    }
    const StagedFile staged(m_store, path);
    const bool linked = staged.link(own.c_str());
    if (!linked && !m_final && wanted.size > kInterimCopyBytes) {
        m_report.complete = false;
        return;
    }
    if (!linked && !staged.copy(own.c_str(), wanted)) {
        fail(path);
        return;
    }
    FileState published = FileState::of(staged.path());
    published.flags = linked ? std::uint32_t{FileState::kLinked} : 0;
    m_journal.beforeChange(path, Change::Publish);
    if (S_ISDIR(real.mode)) {
        sys::erase(path.c_str());
    }
    if (staged.replace(path.c_str())) {
        noteState(path, published);
    } else {
        fail(path);
    }
}

void Publisher::putAside(const Path& path, const FileState& wanted, const std::string& reason) {
    if (!m_final) {
        m_report.complete = false;
        return;
    }
    const StorePath own = m_store.entry(m_layer.files(), path);
    const std::string base = std::string(path) + std::string(kReplaySuffix);
    std::string aside = base;
    for (int number = 2; sys::exists(aside.c_str()) && !FileState::of(aside.c_str()).sameVersion(wanted);
         ++number) {
        aside = base + std::to_string(number);
    }
    const StagedFile staged(m_store, path);
    if ((staged.link(own.c_str()) || staged.copy(own.c_str(), wanted)) && staged.replace(aside.c_str())) {
        m_report.warnings.push_back(std::string(path) + " was not replaced, because " + reason +
                                    ". The replay's version is " + aside + ".");
    } else {
        fail(path);
    }
}

void Publisher::publishRemoval(const Path& path) {
    if (!FileState::ofCanonical(path).exists() || changedByOthers(path)) {
        return;
    }
    m_journal.beforeChange(path, Change::Publish);
    if (sys::erase(path.c_str())) {
        noteState(path, {});
    } else if (errno != ENOTEMPTY) { // the directory holds files that are not the job's
        fail(path);
    }
}

/// Undoes a change that only an earlier execution made, such as a file named after its process id.
void Publisher::revert(const Path& path) {
    const std::optional<FileState> original = m_store.get(kOriginals, path);
    const FileState real = FileState::ofCanonical(path);
    const std::int64_t replayStart = FileState::of(m_store.at(m_layer.intact()).c_str()).modifiedNs;
    if (!original || real.sameVersion(*original) || (!S_ISDIR(real.mode) && real.modifiedNs > replayStart)) {
        return;
    }
    if (!original->exists()) {
        sys::erase(path.c_str());
    } else if (Path source; S_ISREG(original->mode) && m_journal.findContents(path, *original, source)) {
        const StagedFile staged(m_store, path);
        if (!staged.copy(source.c_str(), *original) || !staged.replace(path.c_str())) {
            fail(path);
        }
    }
}

} // namespace stopline::files
