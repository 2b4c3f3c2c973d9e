#include "tracelib/preload/features/files/past.h"

#include "tracelib/preload/base/library_heap.h"
#include "tracelib/preload/features/files/descriptors.h"

namespace stopline::preload::files {

namespace {

constinit bool inPast = false;

bool findOriginal(const View& view, const Path& path, Path& source) {
    const LibraryScope scope;
    const auto original = view.store().get(kOriginals, path);
    return original && original->exists() && Journal(view.store()).findContents(path, *original, source);
}

} // namespace

void enterPast() {
    inPast = true;
    for (int fd = 0; fd < kWatchedDescriptors; ++fd) {
        setWatch(fd, Watch::None);
    }
}

bool isPast() {
    return inPast;
}

long withLivePath(At at, Call<const char*> call) {
    const View* view = View::instance();
    if (view == nullptr || !view->redirects() || at.path == nullptr) {
        return call(at.path);
    }
    Resolved file;
    view->resolve(at.directory, at.path, Follow::Yes, file);
    if (Path source; file.node.place == Node::Place::Original && findOriginal(*view, file.path, source)) {
        return call(source.c_str());
    }
    const bool isReal = file.exempt || file.node.place == Node::Place::Real;
    return call(isReal ? at.path : view->privatePath(file.path).c_str());
}

long openOriginal(At at) {
    const View* view = View::instance();
    if (view == nullptr) {
        return -1;
    }
    Resolved file;
    view->resolve(at.directory, at.path, Follow::Yes, file);
    Path source;
    return findOriginal(*view, file.path, source) ? syscall(SYS_openat, AT_FDCWD, source.c_str(), O_RDONLY)
                                                  : -1;
}

Path pathOfDescriptor(int fd) {
    Path path;
    if (!sys::readLink(sys::descriptorLink(fd).c_str(), path) || !path.view().starts_with('/')) {
        path.shorten(0);
    } else if (const View* view = View::instance()) {
        view->store().toVisiblePath(path);
    }
    return path;
}

} // namespace stopline::preload::files
