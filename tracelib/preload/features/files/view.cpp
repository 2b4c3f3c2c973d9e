#include "tracelib/preload/features/files/view.h"

#include "tracelib/preload/features/files/own_writes.h"
#include "tracelib/preload/features/files/past.h"
#include "tracelib/preload/rank/process/rank.h"

#include <cstdlib>
#include <new>
#include <pthread.h>

namespace stopline::preload::files {

namespace {

constexpr int kMaxSymlinks = 40;

// Constructors of other libraries open files before ours has run, so the view is built on first use.
alignas(View) std::byte viewMemory[sizeof(View)];
View* theView;
pthread_once_t viewOnce = PTHREAD_ONCE_INIT;
__thread int viewSuspensions __attribute__((tls_model("initial-exec")));

/// Reads `environ` itself, because bash replaces getenv.
std::string_view variable(std::string_view name) {
    for (char** entry = environ; entry != nullptr && *entry != nullptr; ++entry) {
        if (std::string_view text = *entry; takeField(text, '=') == name) {
            return text;
        }
    }
    return "";
}

bool isHarmlessDevice(std::string_view path) {
    for (const std::string_view prefix :
         {"/dev/null", "/dev/zero", "/dev/tty", "/dev/pt", "/dev/std", "/dev/fd/", "/dev/random",
          "/dev/urandom", "/dev/shm/", "/dev/hugepages", "/dev/nvidia", "/dev/dri/", "/dev/kfd",
          "/dev/infiniband/"}) {
        if (path.starts_with(prefix)) {
            return true;
        }
    }
    return false;
}

/// The store is always writable, so the permissions of the real file or directory are checked separately.
int permissionError(const Path& path, const Node& node, Change change) {
    if (node.exists() && change != Change::Remove) {
        return 0;
    }
    const bool denied = syscall(SYS_faccessat, AT_FDCWD, Path(parentOf(path)).c_str(), W_OK) != 0;
    return denied && (errno == EACCES || errno == EROFS) ? errno : 0;
}

} // namespace

ViewSuspension::ViewSuspension() {
    ++viewSuspensions;
}

ViewSuspension::~ViewSuspension() {
    --viewSuspensions;
}

View* View::instance() {
    if (environ == nullptr && theView == nullptr) {
        return nullptr; // a sanitizer's start-up, before libc's
    }
    pthread_once(&viewOnce, [] {
        if (const auto settings = Settings::decode(variable(kFilesVariable))) {
            theView = new (viewMemory) View(*settings);
        }
    });
    return theView;
}

View* View::current() {
    const bool inMpiInit = rank.phase == Phase::Starting && thread.depth != 0;
    return inMpiInit || viewSuspensions != 0 || isPast() ? nullptr : instance();
}

View::View(const Settings& settings)
    : m_store(settings), m_own(Layer::ofRun(settings.run)),
      m_writer(writerOfProcess(settings.host, syscall(SYS_getpid))) {
    for (const std::string_view name : {"OMPI_MCA_orte_top_session_dir", "PMIX_SERVER_TMPDIR"}) {
        const std::string_view directory = variable(name);
        // Some launchers name /tmp itself. A session directory has a job or user number after a dot.
        if (nameOf(directory).find('.') != std::string_view::npos && !isWithin(settings.root, directory)) {
            m_sessionDirectory.assign(directory);
            break;
        }
    }
}

bool View::isExempt(std::string_view path) const {
    if (isWithin(path, m_store.settings().root) || isWithin(path, m_sessionDirectory)) {
        return true;
    }
    if (isWithin(path, "/dev/shm")) { // MPI's segments lie directly in it
        return thread.depth != 0 && parentOf(path) == "/dev/shm" &&
               !S_ISDIR(FileState::of(StorePath(path).c_str()).mode);
    }
    return path.starts_with("/proc/") || path.starts_with("/sys/") || path.starts_with("/dev/") ||
           path.starts_with("/memfd:");
}

bool View::pathOf(int fd, Path& path) const {
    const bool known =
        fd == AT_FDCWD
            ? path.fill([](char* to, std::size_t room) { return syscall(SYS_getcwd, to, room) - 1; })
            : sys::readLink(sys::descriptorLink(fd).c_str(), path);
    m_store.toVisiblePath(path);
    return known && path.view().starts_with('/');
}

void View::resolve(int directory, const char* path, Follow follow, Resolved& result) const {
    Path pending(path);
    std::string_view rest = pending;
    result.path.assign("/");
    if (pending.overflowed() || (path[0] != '/' && !pathOf(directory, result.path))) {
        result.error = pending.overflowed() ? ENAMETOOLONG : ENOENT;
        return;
    }
    const bool wantsDirectory = rest.ends_with('/');
    bool found = false;
    for (int links = 0; !rest.empty() && result.error == 0;) {
        const std::string_view name = takeField(rest, '/');
        if (name.empty() || name == ".") {
            continue;
        }
        const bool inRealDirectory = found && result.node.place == Node::Place::Real;
        found = false;
        if (name == "..") {
            result.path.shorten(parentOf(result.path).size());
            continue;
        }
        if (result.path.descend(name).overflowed() || name.size() > NAME_MAX) {
            result.error = ENAMETOOLONG;
            return;
        }
        const bool last = rest.find_first_not_of('/') == std::string_view::npos;
        if (isExempt(result.path)) {
            result.path << (last ? "" : "/") << rest;
            result.exempt = true;
            return;
        }
        result.node = find(result.path, inRealDirectory);
        if (S_ISLNK(result.node.state.mode) && (!last || wantsDirectory || follow == Follow::Yes)) {
            result.error = ++links > kMaxSymlinks ? ELOOP : followLink(result, rest, pending);
            rest = pending;
        } else if (!result.node.isDirectory() && (!last || (wantsDirectory && result.node.exists()))) {
            result.error = result.node.exists() ? ENOTDIR : ENOENT;
        } else {
            found = true;
        }
    }
    if (!found && result.error == 0) {
        result.exempt = result.path.view() == "/" || isExempt(result.path);
        result.node = result.exempt ? Node{} : find(result.path);
    }
}

/// Sets `pending` to the link's target followed by `rest`, and `link.path` to the directory where that
/// starts.
int View::followLink(Resolved& link, std::string_view rest, Path& pending) const {
    Path target;
    if (!readTarget(link.path, link.node, target)) {
        return ENOENT;
    }
    link.path.shorten(target.view().starts_with('/') ? 1 : parentOf(link.path).size());
    pending.assign(target << "/" << rest);
    return target.overflowed() ? ENAMETOOLONG : 0;
}

bool View::readTarget(const Path& path, const Node& node, Path& target) const {
    if (node.place == Node::Place::Original) {
        return m_journal.readTarget(path, target);
    }
    return sys::readLink(node.place == Node::Place::Real ? path.c_str() : privatePath(path).c_str(), target);
}

std::optional<Node> View::findPrivate(const Path& path) const {
    // Writers create the private file before the change entry, so readers look in the opposite order.
    const bool changed = m_store.has(m_own.changes(), path);
    const FileState state = FileState::of(privatePath(path).c_str());
    return changed || state.exists() ? std::optional(Node{Node::Place::Private, state}) : std::nullopt;
}

Node View::find(const Path& path, bool inRealDirectory) const {
    if (redirects()) {
        if (const auto node = findPrivate(path)) {
            return *node;
        }
        if (const auto original = m_store.get(kOriginals, path)) {
            return {Node::Place::Original, *original};
        }
    }
    return {Node::Place::Real,
            redirects() && !inRealDirectory ? FileState::ofCanonical(path) : FileState::of(path.c_str())};
}

std::optional<FileState> View::liveChange(const Path& path) const {
    return redirects() ? m_store.get(m_own.changes(), path) : m_store.get(kOriginals, path);
}

int View::locate(Path& path, const Node& node) const {
    if (node.place == Node::Place::Real) {
        return 0;
    }
    if (!node.exists()) {
        return ENOENT;
    }
    // A reader gets the private copy too, because it must see later writes of other ranks.
    const int error = node.place == Node::Place::Original ? makePrivate(path, node, true) : 0;
    path.assign(privatePath(path));
    return error;
}

bool View::copyRegular(const Path& path, const Node& node, bool withContents) const {
    Path source(path);
    FileState state = node.state;
    bool exact = withContents;
    bool copies = exact;
    if (exact && node.place == Node::Place::Original && !m_journal.findContents(path, state, source)) {
        // The user has been warned. Today's contents are the best substitute.
        const FileState real = FileState::ofCanonical(path);
        exact = false;
        copies = state.flags != FileState::kDiscarded && S_ISREG(real.mode);
        state = copies ? real : state;
        source.assign(path);
    }
    const StorePath temporary = m_store.temporary();
    return (exact || state.size == 0 || m_store.add(m_own.inexact(), path, state)) &&
           createCopy(copies ? source.c_str() : nullptr, temporary.c_str(), state) &&
           sys::moveUnlessPresent(temporary.c_str(), privatePath(path).c_str());
}

int View::makePrivate(const Path& path, const Node& node, bool withContents) const {
    bool done = m_store.prepare(m_own.files(), path);
    int error = errno;
    if (done && node.exists() && node.place != Node::Place::Private) {
        const StorePath own = privatePath(path);
        const sys::Lock lock(m_store.lockFor(path).c_str());
        if (findPrivate(path)) {
            return 0;
        }
        if (node.isDirectory()) {
            done = sys::makeDirectory(own.c_str()) && sys::setMode(own.c_str(), node.state.mode);
        } else if (S_ISLNK(node.state.mode)) {
            Path target;
            done = readTarget(path, node, target) && sys::makeSymlink(target.c_str(), own.c_str());
        } else {
            done = copyRegular(path, node, withContents);
        }
        error = errno;
    }
    if (done || error == EEXIST) {
        return 0;
    }
    noteWriteError(error);
    return error;
}

/// A published file shares its inode with the private one. Once the user has moved it away, the replay must
/// not change it under its old name.
bool View::detachPublished(const Path& path, std::uint64_t inode, Change change) const {
    const StorePath own = privatePath(path);
    const sys::Lock lock(m_store.lockFor(path).c_str());
    const FileState state = FileState::of(own.c_str());
    if (state.inode != inode || !S_ISREG(state.mode)) {
        return true;
    }
    const StorePath temporary = m_store.temporary();
    FileState unpublished;
    unpublished.writer = m_writer;
    return createCopy(change == Change::Truncate ? nullptr : own.c_str(), temporary.c_str(), state) &&
           sys::move(temporary.c_str(), own.c_str()) && m_store.replace(m_own.changes(), path, unpublished);
}

int View::beforeChange(const Path& path, const Node& node, Change change, int readable) {
    if (!redirects()) {
        m_journal.beforeChange(path, change, m_writer, readable);
        return 0;
    }
    if (const int error = permissionError(path, node, change); error != 0) {
        return error;
    }
    // The entry precedes the copy, so that whatever is written meanwhile counts as another program's.
    Node source = node;
    if (node.place == Node::Place::Real && node.exists()) {
        source.state = m_journal.beforeChange(path, Change::Keep, m_writer);
    } else if (node.place == Node::Place::Real) {
        m_journal.noteCreated(path, m_writer);
    }
    if (const int error = makePrivate(path, source, change == Change::Keep || change == Change::Update);
        error != 0) {
        return error;
    }
    FileState real = FileState::ofCanonical(path);
    real.writer = m_writer;
    const auto first = m_store.add(m_own.changes(), path, real);
    if (!first) {
        noteWriteError(ENOSPC);
        return ENOSPC;
    }
    // `real` may be from just before the file was published, so it cannot tell that the user has moved it.
    if (first->flags == FileState::kLinked && change != Change::Remove &&
        first->inode != FileState::ofCanonical(path).inode && !detachPublished(path, first->inode, change)) {
        noteWriteError(errno);
        return errno;
    }
    return 0;
}

void View::afterDiscard(const Path& path) const {
    if (redirects()) {
        m_store.remove(m_own.inexact(), path);
    }
}

void View::afterRename(const Path& from, const Path& to) const {
    if (m_store.has(m_own.inexact(), from)) {
        m_store.add(m_own.inexact(), to);
        afterDiscard(from);
    } else {
        afterDiscard(to);
    }
}

void View::noteCreated(const Path& path) {
    m_journal.noteCreated(path, m_writer);
}

void View::noteRead(const Path& path, const Node& node) const {
    if (node.isDirectory() || isSystemFile(path)) {
        return;
    }
    if (liveChange(path)) {
        if (!redirects() || liveChange(path).value_or(FileState{}).flags == FileState::kLinked) {
            logOwnRead(path, node.state);
        }
    } else {
        m_journal.noteInput(path, node.state);
    }
}

void View::noteDevice(const Path& path) const {
    if (thread.depth != 0 || isHarmlessDevice(path)) {
        return;
    }
    m_journal.noteProblem(path, Problem::Device);
}

void View::noteWriteError(int error) const {
    if (redirects() && isDataLoss(error)) {
        const KeepErrno keep;
        m_store.clearFlag(m_own.intact());
    }
}

} // namespace stopline::preload::files
