#include "app/libc_border/libc_border.h"

#include "gdbmi/base/native/native_text.h"

#include <algorithm>
#include <alloca.h>
#include <array>
#include <cerrno>
#include <climits>
#include <cstdarg>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <dirent.h>
#include <dlfcn.h>
#include <fcntl.h>
#include <unistd.h>

namespace stopline::app {

namespace {

/// A path argument in bytes. It allocates nothing, because Qt opens files between fork and exec.
class NativePath {
  public:
    explicit NativePath(const char* path) : m_path(path) {
        if (path != nullptr && hasEscapes(path) && std::strlen(path) < m_bytes.size()) {
            m_bytes[unescapeBytes(path, m_bytes.data())] = '\0';
            m_path = m_bytes.data();
        }
    }
    NativePath(const NativePath&) = delete;
    NativePath& operator=(const NativePath&) = delete;
    ~NativePath() = default;
    operator const char*() const { return m_path; }

  private:
    const char* m_path;
    std::array<char, std::size_t{2} * PATH_MAX> m_bytes;
};

/// Every argument of type `const char*` is a path.
template <typename T>
using BorderArgument = std::conditional_t<std::is_same_v<T, const char*>, NativePath, T>;

void* nextDefinition(const char* name) {
    void* found = ::dlsym(RTLD_NEXT, name);
    return found != nullptr ? found : ::dlvsym(RTLD_NEXT, name, "GLIBC_2.2.5"); // __xstat since glibc 2.33
}

template <typename Result, typename... Arguments>
Result callWithPaths(void* function, Arguments... arguments) {
    if (function == nullptr) {
        errno = ENOSYS;
        return std::is_pointer_v<Result> ? Result() : Result(-1);
    }
    return reinterpret_cast<Result (*)(Arguments...)>(function)(BorderArgument<Arguments>(arguments)...);
}

/// Escapes a path that libc has stored in `buffer`, or allocated if there was none.
char* escapeResult(char* path, const char* buffer, std::size_t size) {
    if (path == nullptr) {
        return nullptr;
    }
    const std::string text = escapeBytes(path);
    if (text == path) {
        return path;
    }
    if (buffer == nullptr) {
        std::free(path);
        return ::strdup(text.c_str());
    }
    if (text.size() >= size) {
        errno = ERANGE;
        return nullptr;
    }
    return static_cast<char*>(std::memcpy(path, text.c_str(), text.size() + 1));
}

/// The memory that copyUnescaped() needs.
std::size_t listBytes(char* const* list) {
    std::size_t bytes = sizeof(char*);
    for (; list != nullptr && *list != nullptr; ++list) {
        bytes += sizeof(char*) + (hasEscapes(*list) ? std::strlen(*list) + 1 : 0);
    }
    return bytes;
}

char** copyUnescaped(char* const* list, void* memory) {
    std::size_t count = 0;
    while (list != nullptr && list[count] != nullptr) {
        ++count;
    }
    char** const copy = static_cast<char**>(memory);
    char* free = reinterpret_cast<char*>(copy + count + 1);
    for (std::size_t i = 0; i < count; ++i) {
        copy[i] = hasEscapes(list[i]) ? free : list[i];
        if (copy[i] == free) {
            free += unescapeBytes(list[i], free);
            *free++ = '\0';
        }
    }
    copy[count] = nullptr;
    return copy;
}

bool takesMode(int flags) {
    return (flags & O_CREAT) != 0 || (flags & O_TMPFILE) == O_TMPFILE;
}

} // namespace

// The names in C++ differ from the symbols, so that libc's headers cannot contradict or redirect them.
// NOLINTBEGIN(bugprone-macro-parentheses, misc-use-internal-linkage)
#define BORDER_FUNCTION(Result, name, parameters)                                                            \
    [[gnu::visibility("default")]] Result border_##name parameters __asm__(#name);                           \
    Result border_##name parameters
#define BORDER_CALL(Result, name, ...)                                                                       \
    callWithPaths<Result>(                                                                                   \
        [] {                                                                                                 \
            static void* const next = nextDefinition(#name);                                                 \
            return next;                                                                                     \
        }(),                                                                                                 \
        __VA_ARGS__)
#define BORDER_FORWARD(Result, name, parameters, ...)                                                        \
    BORDER_FUNCTION(Result, name, parameters) {                                                              \
        return BORDER_CALL(Result, name, __VA_ARGS__);                                                       \
    }
#define BORDER_OPEN(name)                                                                                    \
    BORDER_FUNCTION(int, name, (const char* path, int flags, ...)) {                                         \
        std::va_list rest;                                                                                   \
        va_start(rest, flags);                                                                               \
        const unsigned mode = takesMode(flags) ? va_arg(rest, unsigned) : 0;                                 \
        va_end(rest);                                                                                        \
        return BORDER_CALL(int, name, path, flags, mode);                                                    \
    }
// Before glibc 2.33, only the static part of libc has stat() and lstat(), so there is no next definition.
int statAt(int at, const char* path, void* out, int flags) __asm__("fstatat64");
#define BORDER_STAT(name, flags)                                                                             \
    BORDER_FUNCTION(int, name, (const char* path, void* out)) {                                              \
        return statAt(AT_FDCWD, NativePath(path), out, flags);                                               \
    }

BORDER_OPEN(open)
BORDER_OPEN(open64)
BORDER_FORWARD(int, __open_2, (const char* path, int flags), path, flags)
BORDER_FORWARD(int, __open64_2, (const char* path, int flags), path, flags)
BORDER_FORWARD(void*, fopen, (const char* path, const char* mode), path, mode)
BORDER_FORWARD(void*, fopen64, (const char* path, const char* mode), path, mode)
BORDER_FORWARD(void*, opendir, (const char* path), path)
BORDER_FORWARD(int, access, (const char* path, int mode), path, mode)
BORDER_STAT(stat, 0)
BORDER_STAT(stat64, 0)
BORDER_STAT(lstat, AT_SYMLINK_NOFOLLOW)
BORDER_STAT(lstat64, AT_SYMLINK_NOFOLLOW)
BORDER_FORWARD(int, __xstat, (int version, const char* path, void* out), version, path, out)
BORDER_FORWARD(int, __xstat64, (int version, const char* path, void* out), version, path, out)
BORDER_FORWARD(int, __lxstat, (int version, const char* path, void* out), version, path, out)
BORDER_FORWARD(int, __lxstat64, (int version, const char* path, void* out), version, path, out)
BORDER_FORWARD(int, statx, (int at, const char* path, int flags, unsigned mask, void* out), at, path, flags,
               mask, out)
BORDER_FORWARD(int, statvfs, (const char* path, void* out), path, out)
BORDER_FORWARD(int, statvfs64, (const char* path, void* out), path, out)
BORDER_FORWARD(int, statfs, (const char* path, void* out), path, out)
BORDER_FORWARD(int, statfs64, (const char* path, void* out), path, out)
BORDER_FORWARD(int, chdir, (const char* path), path)
BORDER_FORWARD(int, chmod, (const char* path, unsigned mode), path, mode)
BORDER_FORWARD(int, mkdir, (const char* path, unsigned mode), path, mode)
BORDER_FORWARD(int, rmdir, (const char* path), path)
BORDER_FORWARD(int, unlink, (const char* path), path)
BORDER_FORWARD(int, remove, (const char* path), path)
BORDER_FORWARD(int, truncate64, (const char* path, long size), path, size)
BORDER_FORWARD(int, rename, (const char* from, const char* to), from, to)
BORDER_FORWARD(int, renameat2, (int fromAt, const char* from, int toAt, const char* to, unsigned flags),
               fromAt, from, toAt, to, flags)
BORDER_FORWARD(int, link, (const char* from, const char* to), from, to)
BORDER_FORWARD(int, linkat, (int fromAt, const char* from, int toAt, const char* to, int flags), fromAt, from,
               toAt, to, flags)
BORDER_FORWARD(int, symlink, (const char* target, const char* path), target, path)
BORDER_FORWARD(int, inotify_add_watch, (int watcher, const char* path, unsigned mask), watcher, path, mask)

BORDER_FUNCTION(char*, getcwd, (char* buffer, std::size_t size)) {
    return escapeResult(BORDER_CALL(char*, getcwd, buffer, size), buffer, size);
}

BORDER_FUNCTION(char*, realpath, (const char* path, char* buffer)) {
    return escapeResult(BORDER_CALL(char*, realpath, path, buffer), buffer, PATH_MAX);
}

BORDER_FUNCTION(char*, __realpath_chk, (const char* path, char* buffer, std::size_t size)) {
    return escapeResult(BORDER_CALL(char*, __realpath_chk, path, buffer, size), buffer, size);
}

BORDER_FUNCTION(ssize_t, readlink, (const char* path, char* buffer, std::size_t size)) {
    const auto length = BORDER_CALL(ssize_t, readlink, path, buffer, size);
    return length <= 0 ? length : ssize_t(escapeBytes({buffer, std::size_t(length)}).copy(buffer, size));
}

BORDER_FUNCTION(dirent64*, readdir64, (void* directory)) {
    auto* entry = BORDER_CALL(dirent64*, readdir64, directory);
    const std::string name = entry != nullptr ? escapeBytes(entry->d_name) : std::string();
    if (!hasEscapes(name)) {
        return entry;
    }
    alignas(dirent64) thread_local std::array<char, sizeof(dirent64) + std::size_t{4} * NAME_MAX> longer;
    std::memcpy(longer.data(), entry, offsetof(dirent64, d_name));
    std::memcpy(longer.data() + offsetof(dirent64, d_name), name.c_str(), name.size() + 1);
    return reinterpret_cast<dirent64*>(longer.data());
}

BORDER_FUNCTION(int, execve, (const char* path, char* const* arguments, char* const* environment)) {
    void* const forArguments = alloca(listBytes(arguments));
    void* const forEnvironment = alloca(listBytes(environment));
    return BORDER_CALL(int, execve, path, copyUnescaped(arguments, forArguments),
                       copyUnescaped(environment, forEnvironment));
}

BORDER_FUNCTION(int, execv, (const char* path, char* const* arguments)) {
    return border_execve(path, arguments, environ);
}
// NOLINTEND(bugprone-macro-parentheses, misc-use-internal-linkage)

QStringList enterLibcBorder(int argc, char** argv) {
    // These calls fail. They look up the functions that a forked child needs, as it must not wait for a lock.
    border_chdir("");
    border_open64("", O_RDONLY);
    border_execve("", argv, environ);
    for (char** entry = environ; *entry != nullptr; ++entry) {
        if (const std::string text = escapeBytes(*entry); text != *entry) {
            *entry = ::strdup(text.c_str());
        }
    }
    QStringList arguments;
    for (int i = 1; i < argc; ++i) {
        arguments << fromNative(argv[i]);
    }
    return arguments;
}

} // namespace stopline::app
