#include "tracelib/preload/features/files/descriptors.h"

#include "tracelib/preload/features/files/view.h"

namespace stopline::preload::files {

constinit std::atomic<Watch> watches[kWatchedDescriptors] = {};

namespace {

/// The original length of each file that is watched as Appending.
constinit std::atomic<off_t> originalLengths[kWatchedDescriptors] = {};

/// False for a descriptor of anything but a protected regular file that still has a name.
bool protectedPathOf(const View& view, int fd, Path& path) {
    sys::Status status;
    return sys::status(fd, status) && S_ISREG(status.st_mode) && status.st_nlink != 0 &&
           view.pathOf(fd, path) && !view.isExempt(path);
}

/// Journals a change of everything from `offset` on. Returns the original length if that part survives, else
/// 0.
off_t journalWrite(View& view, int fd, off_t offset, Change change) {
    Path path;
    if (!protectedPathOf(view, fd, path)) {
        return 0;
    }
    const Node node = view.find(path);
    const auto length = static_cast<off_t>(view.store().get(kOriginals, path).value_or(node.state).size);
    const bool readable = (fcntl(fd, F_GETFL) & (O_ACCMODE | O_DIRECT)) == O_RDWR;
    view.beforeChange(path, node, offset >= length ? Change::Keep : change, readable ? fd : -1);
    return offset >= length ? length : 0;
}

/// Moves a deferred descriptor to the private copy. If that fails, it stays read-only and the write fails.
void endDeferral(View& view, int fd, bool writes) {
    Path path;
    if (!view.pathOf(fd, path)) {
        return;
    }
    // Another rank may have made the copy, and the debugger may have published it.
    constexpr std::string_view kDeleted = " (deleted)";
    path.shorten(path.size() - (path.view().ends_with(kDeleted) ? kDeleted.size() : 0));
    const Node node = view.find(path);
    if ((writes || node.place == Node::Place::Private) &&
        view.beforeChange(path, node, Change::Update) == 0 &&
        reopen(fd, view.privatePath(path).c_str(), (fcntl(fd, F_GETFL) & ~O_ACCMODE) | O_RDWR,
               lseek(fd, 0, SEEK_CUR))) {
        setWatch(fd, Watch::None);
    }
}

} // namespace

void setWatch(int fd, Watch watch) {
    if (fd < kWatchedDescriptors) {
        if (fd >= 0 && watchOf(fd) != watch) {
            watches[fd].store(watch, std::memory_order_release);
        }
    } else if (watch == Watch::Unchanged) {
        journalWrite(*View::instance(), fd, 0, Change::Update);
    } else if (watch == Watch::Deferred) {
        endDeferral(*View::instance(), fd, true);
    }
}

void handleRead(int fd) {
    const KeepErrno keep;
    if (watchOf(fd) == Watch::Deferred) {
        endDeferral(*View::instance(), fd, false);
    }
}

void handleWrite(int fd, off_t offset) {
    const KeepErrno keep;
    const Watch watch = watchOf(fd);
    if (watch == Watch::Deferred) {
        endDeferral(*View::instance(), fd, true);
    } else if (watch == Watch::Unchanged || watch == Watch::Appending) {
        offset = offset == kCurrentOffset ? lseek(fd, 0, SEEK_CUR) : offset;
        if (watch == Watch::Unchanged || offset < originalLengths[fd]) {
            originalLengths[fd] = journalWrite(*View::instance(), fd, offset, Change::Update);
            setWatch(fd, originalLengths[fd] != 0 ? Watch::Appending : Watch::None);
        }
    }
}

void beforeTruncate(int fd, off_t length) {
    const KeepErrno keep;
    View* view = View::current();
    // The program may have read another program's change since it opened the file, and write it back now.
    if (Path path; view != nullptr && (fcntl(fd, F_GETFL) & O_ACCMODE) == O_RDWR && length == 0 &&
                   protectedPathOf(*view, fd, path)) {
        view->noteRead(path, view->find(path));
    }
    if (view != nullptr && !view->redirects()) {
        journalWrite(*view, fd, length, length == 0 ? Change::Truncate : Change::Update);
    } else {
        beforeWrite(fd, length);
    }
}

void afterTruncate(int fd, off_t length) {
    const KeepErrno keep;
    const View* view = View::redirecting();
    if (Path path; view != nullptr && length == 0 && protectedPathOf(*view, fd, path)) {
        view->afterDiscard(path);
    }
}

bool reopen(int fd, const char* path, int flags, off_t offset) {
    const sys::File file(path, flags & (O_ACCMODE | O_APPEND | O_NONBLOCK | O_PATH));
    lseek(file.fd(), offset, SEEK_SET);
    return file &&
           syscall(SYS_dup3, file.fd(), fd, (fcntl(fd, F_GETFD) & FD_CLOEXEC) != 0 ? O_CLOEXEC : 0) == fd;
}

} // namespace stopline::preload::files
