// dlopen of a path. It finds the execution's version of the file, and in a replay the logged one.
#include "tracelib/preload/base/interpose.h"
#include "tracelib/preload/entry/libc/programs.h"
#include "tracelib/preload/features/checkpoint/confinement.h"
#include "tracelib/preload/features/checks/bypass_watch.h"
#include "tracelib/preload/features/files/past.h"
#include "tracelib/preload/features/inputs/input_call.h"
#include "tracelib/preload/features/inputs/logged_library.h"
#include "tracelib/preload/features/loader/quiet_load.h"
#include "tracelib/preload/logs/data/data_log.h"
#include "tracelib/preload/rank/python/frame_reader.h"

namespace stopline::preload::files {

namespace {

/// The loader keeps the library's name, so its allocations and messages are those of the live rank.
void* loadInPast(const LoggedLibrary& logged, const char* path, int flags) {
    long file = -logged.error();
    if (logged.isUnchanged()) {
        file = kernel(SYS_openat, AT_FDCWD, path, O_RDONLY | O_CLOEXEC);
    } else if (logged.error() == 0) {
        file = kernel(SYS_memfd_create, "stopline-library", MFD_CLOEXEC);
        file = logged.writeTo(file) == 0 ? file : -EIO;
    }
    const LoaderInput input(path, file);
    return STOPLINE_NEXT(dlopen)(path, flags);
}

/// A rank that runs alone has no seccomp filter, so it loads a file in its store. That file's name stands for
/// the program's path, by which the loader recognises a library that it has loaded.
__attribute__((noinline)) void* loadAlone(const LoggedLibrary& logged, const View& view, const char* name,
                                          const char* path, int flags) {
    const StorePath copy = view.store().at(Name("library-").hex(hashOf(name)));
    if (!logged.wasLoaded()) {
        sys::erase(copy.c_str());
    }
    if (logged.isKnown() && logged.error() == 0 && !logged.isUnchanged()) {
        const long file = kernel(SYS_openat, AT_FDCWD, copy.c_str(), O_WRONLY | O_CREAT | O_CLOEXEC, S_IRWXU);
        if (logged.writeTo(file) != 0) {
            dataLog.replayer.end(trace::PastEnd::Failed, "cannot write the library %s to %s", name,
                                 copy.c_str());
        }
        kernel(SYS_close, file);
    }
    return STOPLINE_NEXT(dlopen)(logged.error() != 0 || sys::exists(copy.c_str()) ? copy.c_str() : path,
                                 flags);
}

void* loadLogged(const char* name, const char* path, int flags) {
    const LoggedLibrary logged(name, path);
    const View* view = View::instance();
    void* library = nullptr;
    if (logged.isKnown() && isPast()) {
        library = loadInPast(logged, path, flags);
    } else if ((logged.isKnown() || logged.wasLoaded()) && !rank.dataControl->descendsFromLive() &&
               view != nullptr) {
        library = loadAlone(logged, *view, name, path, flags);
    } else {
        library = STOPLINE_NEXT(dlopen)(path, flags);
    }
    logged.finish(library);
    return library;
}

void* openLibraryAt(const char* name, int flags) {
    const QuietLoad quiet(isInstalledPath(name));
    void* library = nullptr;
    const auto open = [&](const char* path) {
        library = loadLogged(name, path, flags);
        return 0;
    };
    if (withProgram(name, Search::Yes, open) != 0) {
        open(View::instance()->store().at("absent").descend(nameOf(name)).c_str()); // for dlerror
    }
    return library;
}

} // namespace

/// Returns the function to which dlopen jumps. The loader needs the caller for a name that it has to search
/// or to expand.
extern "C" __attribute__((used)) decltype(&openLibraryAt) stoplineChooseDlopen(const char* name, int flags) {
    if ((flags & RTLD_DEEPBIND) != 0) {
        bypassWatch.expectDeepBinding();
    }
    const bool isPath =
        name != nullptr && std::strchr(name, '/') != nullptr && std::strchr(name, '$') == nullptr;
    return isPath ? openLibraryAt : STOPLINE_NEXT(dlopen);
}

} // namespace stopline::preload::files
