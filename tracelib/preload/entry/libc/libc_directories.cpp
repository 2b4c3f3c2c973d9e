// libc functions that list directories. They hide the store, and show a replay the entries of its view.
#include "tracelib/preload/base/interpose.h"
#include "tracelib/preload/base/second_wrapper.h"
#include "tracelib/preload/features/files/listing.h"
#include "tracelib/preload/features/inputs/logged_descriptors.h"
#include "tracelib/preload/features/inputs/operations.h"

#include <algorithm>
#include <cstdlib>
#include <glob.h>
#include <new>

using namespace stopline::preload;
using namespace stopline::preload::files;

namespace {

/// An open directory stream that is served from a Listing.
struct ListedStream {
    std::atomic<DIR*> stream;
    alignas(Listing) std::byte memory[sizeof(Listing)];

    Listing& listing() { return *std::launder(reinterpret_cast<Listing*>(memory)); }
};
constinit ListedStream listedStreams[128] = {};

ListedStream* findListed(DIR* stream) {
    if (View::redirecting() != nullptr && stopline::preload::mayBeNull(stream) != nullptr) {
        for (ListedStream& listed : listedStreams) {
            if (listed.stream == stream) {
                return &listed;
            }
        }
    }
    return nullptr;
}

DIR* attachListing(DIR* stream) {
    const KeepErrno keep;
    const View* view = View::redirecting();
    Path path;
    if (view == nullptr || stream == nullptr || !view->pathOf(dirfd(stream), path) || view->isExempt(path) ||
        (!Listing::differsFromReal(*view, path) && view->find(path).place == Node::Place::Real)) {
        return stream;
    }
    for (ListedStream& listed : listedStreams) {
        if (DIR* unused = nullptr; listed.stream.compare_exchange_strong(unused, stream)) {
            new (listed.memory) Listing(*view, path);
            break;
        }
    }
    return stream;
}

void detachListing(DIR* stream) {
    if (ListedStream* listed = findListed(stream)) {
        listed->listing().~Listing();
        listed->stream = nullptr;
    }
}

/// Appends a copy of `entry` to the result of scandir.
bool appendEntry(dirent**& list, std::size_t& count, const dirent& entry) {
    void* larger = reallocarray(static_cast<void*>(list), count + 1, sizeof(dirent*));
    if (larger == nullptr) {
        return false;
    }
    list = static_cast<dirent**>(larger);
    void* copy = std::calloc(1, sizeof entry);
    if (copy != nullptr) {
        list[count++] = static_cast<dirent*>(
            std::memcpy(copy, &entry, offsetof(dirent, d_name) + std::strlen(entry.d_name) + 1));
    }
    return copy != nullptr;
}

dirent* nextVisibleEntry(DIR* stream) {
    if (ListedStream* listed = findListed(stream)) {
        return listed->listing().next();
    }
    dirent* entry = nullptr;
    do {
        entry = STOPLINE_NEXT(readdir)(stream);
    } while (entry != nullptr && std::string_view(entry->d_name).starts_with(kStorePrefix));
    return entry;
}

/// A replay puts an entry into the stream's unused buffer, if possible where the live rank had it.
dirent* entryInBuffer(DIR* stream, std::uintptr_t liveOffset) {
    constexpr std::uintptr_t kLastOffset = (32 << 10) - sizeof(dirent); // libc allocates at least that much
    return reinterpret_cast<dirent*>(reinterpret_cast<char*>(stream) + std::min(liveOffset, kLastOffset));
}

} // namespace

STOPLINE_EXPORT DIR* opendir(const char* path) {
    DIR* stream = nullptr;
    InputCall input("opendir");
    const auto open = [&] {
        return inspect({AT_FDCWD, path}, Follow::Yes, [&](const char* used) {
            stream = STOPLINE_NEXT(opendir)(used);
            return stream != nullptr ? dirfd(stream) : -1;
        });
    };
    const int fd = loggedDescriptors.open(input.named(mayBeNull(path)), open, {AT_FDCWD, path});
    return input.replayed() && fd >= 0 ? STOPLINE_NEXT(fdopendir)(fd) : attachListing(stream);
}

STOPLINE_EXPORT DIR* fdopendir(int fd) {
    return attachListing(STOPLINE_NEXT(fdopendir)(fd));
}

STOPLINE_EXPORT int closedir(DIR* stream) {
    detachListing(stream);
    loggedDescriptors.close(mayBeNull(stream) != nullptr ? dirfd(stream) : -1);
    return STOPLINE_NEXT(closedir)(stream);
}

STOPLINE_EXPORT dirent* readdir(DIR* stream) {
    dirent* entry = nullptr;
    std::uintptr_t offset = 0;
    const auto next = [&] {
        entry = nextVisibleEntry(stream);
        offset = reinterpret_cast<std::uintptr_t>(entry) - reinterpret_cast<std::uintptr_t>(stream);
        return entry != nullptr ? static_cast<long>(offsetof(dirent, d_name) + std::strlen(entry->d_name) + 1)
                                : -1;
    };
    InputCall input("readdir");
    const long bytes = loggedDescriptors.concern(input, dirfd(stream), true)
                           .needs(dirfd(stream))
                           .run(next, Filled::object(&offset));
    if (bytes > 0) {
        entry = input.replayed() ? entryInBuffer(stream, offset) : entry;
        input.exchange(entry, std::min(static_cast<std::size_t>(bytes), sizeof(dirent)));
    }
    return entry;
}
STOPLINE_ALIAS(readdir64, readdir);

STOPLINE_EXPORT void rewinddir(DIR* stream) noexcept {
    detachListing(stream);
    STOPLINE_NEXT(rewinddir)(stream);
    attachListing(stream);
}

STOPLINE_EXPORT long telldir(DIR* stream) noexcept {
    return loggedDescriptors.ask("telldir", dirfd(stream), 0, [&] {
        ListedStream* listed = findListed(stream);
        return listed != nullptr ? static_cast<long>(listed->listing().position())
                                 : STOPLINE_NEXT(telldir)(stream);
    });
}

STOPLINE_EXPORT void seekdir(DIR* stream, long position) noexcept {
    if (ListedStream* listed = findListed(stream)) {
        listed->listing().seek(static_cast<std::size_t>(position));
    } else {
        STOPLINE_NEXT(seekdir)(stream, position);
    }
}

// libc's scandir and glob call its own readdir directly.

STOPLINE_EXPORT int scandir(const char* path, dirent*** result, int (*select)(const dirent*),
                            int (*compare)(const dirent**, const dirent**)) {
    if (View::instance() == nullptr) {
        return STOPLINE_NEXT(scandir)(path, result, select, compare);
    }
    DIR* stream = opendir(path);
    if (stream == nullptr) {
        return -1;
    }
    dirent** list = nullptr;
    std::size_t count = 0;
    bool complete = true;
    for (const dirent* entry = readdir(stream); entry != nullptr && complete; entry = readdir(stream)) {
        complete = (select != nullptr && select(entry) == 0) || appendEntry(list, count, *entry);
    }
    closedir(stream);
    if (!complete) {
        while (count > 0) {
            std::free(list[--count]);
        }
        std::free(static_cast<void*>(list));
        errno = ENOMEM;
        return -1;
    }
    if (compare != nullptr && count > 1) {
        std::qsort(static_cast<void*>(list), count, sizeof(dirent*),
                   reinterpret_cast<int (*)(const void*, const void*)>(compare));
    }
    *result = list;
    return static_cast<int>(count);
}
STOPLINE_ALIAS(scandir64, scandir);

using OnGlobError = int(const char*, int);
using GlobFunction = int(const char*, int, OnGlobError*, glob_t*);

static int globInView(GlobFunction* next, const char* pattern, int flags, OnGlobError* onError,
                      glob_t* result) {
    if (View::instance() == nullptr || mayBeNull(result) == nullptr || (flags & GLOB_ALTDIRFUNC) != 0) {
        return next(pattern, flags, onError, result);
    }
    result->gl_opendir = [](const char* path) -> void* { return opendir(path); };
    result->gl_readdir = [](void* stream) { return readdir(static_cast<DIR*>(stream)); };
    result->gl_closedir = [](void* stream) { closedir(static_cast<DIR*>(stream)); };
    result->gl_stat = stat;
    result->gl_lstat = lstat;
    // The old version would use gl_stat in place of gl_lstat.
    const int error = STOPLINE_NEXT(glob)(pattern, flags | GLOB_ALTDIRFUNC, onError, result);
    result->gl_flags &= ~GLOB_ALTDIRFUNC;
    return error;
}

STOPLINE_EXPORT int glob(const char* pattern, int flags, OnGlobError* onError, glob_t* result) noexcept {
    return globInView(STOPLINE_NEXT(glob), pattern, flags, onError, result);
}
STOPLINE_ALIAS(glob64, glob);

// Callers of the version before glibc 2.27 need not set gl_lstat.
STOPLINE_SECOND_WRAPPER(oldGlob, int, (const char* pattern, int flags, OnGlobError* onError, glob_t* result),
                        "glob") {
    return globInView(oldGlob.next<GlobFunction>(), pattern, flags, onError, result);
}

STOPLINE_SECOND_WRAPPER(oldGlob64, int,
                        (const char* pattern, int flags, OnGlobError* onError, glob_t* result), "glob64") {
    return globInView(oldGlob64.next<GlobFunction>(), pattern, flags, onError, result);
}
