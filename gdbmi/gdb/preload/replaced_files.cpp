// Lets gdb read the build of a library that the process has loaded, after a rebuild has replaced its file.
// See gdbmi/gdb/environment/replaced_libraries.h.
#undef _FORTIFY_SOURCE // it defines open() in the header

#include <array>
#include <cerrno>
#include <climits>
#include <cstdarg>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <dlfcn.h>
#include <fcntl.h>

namespace {

using LoadedPath = std::array<char, 64>; // /proc/PID/fd/N

/// Returns `path`, or the path to the loaded build in `loaded`.
const char* pathToRead(const char* path, LoadedPath& loaded) {
    static const char* const list = std::getenv("STOPLINE_REPLACED_LIBRARIES");
    if (list == nullptr || *list == '\0') {
        return path;
    }
    // The loader's name of a library is often a symbolic link.
    const int savedErrno = errno;
    std::array<char, PATH_MAX> resolved{};
    const bool exists = ::realpath(path, resolved.data()) != nullptr;
    const char* const real = exists ? resolved.data() : path;
    errno = savedErrno;
    // The link to a deleted library cannot be followed, but its target only adds to the version.
    const bool mayBeLink = !exists && std::strstr(path, ".so") != nullptr;
    const std::size_t length = std::strlen(real);
    for (const char* name = list; *name != '\0';) {
        const char* const nameEnd = std::strchr(name, '\n');
        const char* const end = nameEnd != nullptr ? std::strchr(nameEnd + 1, '\n') : nullptr;
        if (end == nullptr) {
            break;
        }
        if (std::strncmp(name, real, length) == 0 &&
            (name + length == nameEnd || (mayBeLink && name[length] == '.'))) {
            std::snprintf(loaded.data(), loaded.size(), "%.*s", int(end - nameEnd - 1), nameEnd + 1);
            return loaded.data();
        }
        name = end + 1;
    }
    return path;
}

std::FILE* openStream(const char* path, const char* mode) {
    using Open = std::FILE*(const char*, const char*);
    static const auto next = reinterpret_cast<Open*>(::dlsym(RTLD_NEXT, "fopen"));
    LoadedPath loaded{};
    const bool onlyReads = mode[0] == 'r' && std::strchr(mode, '+') == nullptr;
    return next(onlyReads ? pathToRead(path, loaded) : path, mode);
}

} // namespace

extern "C" [[gnu::visibility("default")]] int open(const char* path, int flags, ...) {
    using Open = int(const char*, int, ...);
    static const auto next = reinterpret_cast<Open*>(::dlsym(RTLD_NEXT, "open"));
    std::va_list rest;
    va_start(rest, flags);
    const bool creates = (flags & O_CREAT) != 0 || (flags & O_TMPFILE) == O_TMPFILE;
    const mode_t mode = creates ? va_arg(rest, mode_t) : 0;
    va_end(rest);
    LoadedPath loaded{};
    const bool onlyReads = (flags & (O_ACCMODE | O_CREAT | O_TRUNC)) == O_RDONLY;
    return next(onlyReads ? pathToRead(path, loaded) : path, flags, mode);
}

// gdb's ELF reader closes files when it has many, and opens them again with these.
extern "C" [[gnu::visibility("default")]] std::FILE* fopen(const char* path, const char* mode) {
    return openStream(path, mode);
}

extern "C" [[gnu::visibility("default")]] std::FILE* fopen64(const char* path, const char* mode) {
    return openStream(path, mode);
}
