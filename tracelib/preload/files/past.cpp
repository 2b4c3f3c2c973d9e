#include "tracelib/preload/files/past.h"

#include "tracelib/preload/files/descriptors.h"
#include "tracelib/preload/files/view.h"

#include <csignal>
#include <cstdlib>
#include <ctime>

namespace stopline::preload::files {

namespace {

struct OpenFile {
    int fd = 0;
    off_t offset = 0;
    FileState state;
    std::size_t name = 0; ///< offset in Snapshot::names; the name is empty for an unlinked file
};

/// The open files at the last checkpoint. The live job may rename them later, so the names are kept too.
struct Snapshot {
    OpenFile files[512];
    char names[48 * 1024] = {};
    std::size_t count = 0;
    std::size_t nameBytes = 0;
    bool complete = false;
    std::int64_t timeNs = 0;
};
constinit Snapshot snapshot;

void noteDescriptor(const View& view, int fd) {
    sys::Status status;
    Path path;
    if (fd <= STDERR_FILENO || !sys::status(fd, status) || !S_ISREG(status.st_mode) ||
        !view.pathOf(fd, path) || (view.isExempt(path) && !isWithin(path, view.store().settings().root))) {
        return;
    }
    path.shorten(status.st_nlink == 0 || view.isExempt(path) ? 0 : path.size());
    if (snapshot.count == std::size(snapshot.files) ||
        path.size() >= sizeof snapshot.names - snapshot.nameBytes) {
        snapshot.complete = false;
        return;
    }
    snapshot.files[snapshot.count++] = {fd, lseek(fd, 0, SEEK_CUR), FileState::of(status),
                                        snapshot.nameBytes};
    std::memcpy(snapshot.names + snapshot.nameBytes, path.c_str(), path.size() + 1);
    snapshot.nameBytes += path.size() + 1;
}

/// Finds the contents that a file had at the checkpoint.
bool findContentsThen(const View& view, const OpenFile& file, const Path& path, Path& source) {
    sys::Status now;
    source.assign(sys::descriptorLink(file.fd));
    if (watchOf(file.fd) == Watch::Unreadable) {
        return false;
    }
    if (sys::status(file.fd, now) && FileState::of(now).sameVersion(file.state)) {
        return true;
    }
    // The past process repeats its own writes, but not those of other ranks.
    if ((fcntl(file.fd, F_GETFL) & O_ACCMODE) == O_RDONLY ||
        view.store().has(view.liveLayer().shared(), path)) {
        return false;
    }
    const auto original = view.store().get(kOriginals, path);
    return file.state.size == 0 || (original && original->sameVersion(file.state) &&
                                    Journal(view.store()).findContents(path, *original, source));
}

bool detach(View& view, const OpenFile& file) {
    constexpr std::uint64_t kCopyBytes = std::uint64_t{16} << 20U;
    const Path path(snapshot.names + file.name);
    const bool named = !path.view().empty();
    const int flags = fcntl(file.fd, F_GETFL);
    const Watch watch = watchOf(file.fd);
    Path source;
    bool exact = findContentsThen(view, file, path, source);
    if ((flags & O_ACCMODE) == O_RDONLY) {
        if (!exact) {
            view.reportUnavailable(path.c_str());
        }
        return reopen(file.fd, source.c_str(), flags, file.offset);
    }
    if (watch == Watch::Unchanged && exact && named && !view.store().has(kOriginals, path)) {
        setWatch(file.fd, Watch::Deferred); // an input that Fortran has opened for writing too
        return reopen(file.fd, source.c_str(), O_RDONLY, file.offset);
    }
    exact = exact && (file.state.size <= kCopyBytes || watch == Watch::Stream);
    const StorePath own = named ? view.privatePath(path) : view.store().temporary();
    FileState state = file.state;
    state.mode |= S_IRUSR | S_IWUSR;
    if ((named && view.beforeChange(path, {Node::Place::Private, state, exact}, Change::Keep) != 0) ||
        (!createCopy(exact ? source.c_str() : nullptr, own.c_str(), state) && errno != EEXIST) ||
        !reopen(file.fd, own.c_str(), flags, file.offset)) {
        return false;
    }
    if (!named) {
        sys::erase(own.c_str());
    } else if (!exact) {
        view.store().add(view.layer().inexact(), path);
    }
    if (watch != Watch::Stream) {
        setWatch(file.fd, exact ? Watch::None : Watch::Unreadable);
    } else if (!exact) {
        view.reportUnavailable(path.c_str());
    }
    return true;
}

/// The id of a past process consists of a hash of its host and its process id.
std::uint64_t pastId(const Store& store, std::uint32_t pid) {
    return hashOf(store.settings().host) << 32U | pid;
}

void removeEndedLayers(const Store& store) {
    sys::forEachName(store.settings().root.c_str(), [&](std::string_view name) {
        if (takeField(name, '-') != "past") {
            return;
        }
        const std::uint64_t id = takeHex(name, '-');
        const auto pid = static_cast<std::uint32_t>(id);
        if (id == pastId(store, pid) && syscall(SYS_kill, pid, 0) != 0 && errno == ESRCH) {
            sys::eraseTree(store.at(Layer::ofPast(id).name()));
        }
    });
}

} // namespace

void noteCheckpoint() {
    const KeepErrno keep;
    const View* view = View::instance();
    if (view == nullptr) {
        return;
    }
    if (!view->isPast()) {
        timespec now{};
        syscall(SYS_clock_gettime, CLOCK_REALTIME_COARSE, &now); // the clock of file times
        snapshot.timeNs = sys::nanoseconds(now);
    }
    snapshot.count = 0;
    snapshot.nameBytes = 0;
    snapshot.complete = true;
    sys::forEachName("/proc/self/fd", [view](const char* name) {
        noteDescriptor(*view, static_cast<int>(std::strtol(name, nullptr, 10)));
    });
}

const char* storeRoot() {
    const View* view = View::instance();
    return view != nullptr ? view->store().settings().root.c_str() : nullptr;
}

bool enterPast(void (*unavailable)(const char* path)) {
    const KeepErrno keep;
    View* view = View::instance();
    if (view == nullptr || !snapshot.complete) {
        return false;
    }
    removeEndedLayers(view->store());
    bool done = view->enterPast(pastId(view->store(), static_cast<std::uint32_t>(syscall(SYS_getpid))),
                                snapshot.timeNs, unavailable);
    for (std::size_t i = 0; done && i < snapshot.count; ++i) {
        // The caller may have closed or replaced descriptors of its own.
        const OpenFile& file = snapshot.files[i];
        if (sys::Status now; sys::status(file.fd, now) && now.st_ino == file.state.inode) {
            done = detach(*view, file);
        }
    }
    return done;
}

} // namespace stopline::preload::files
