#include "tracelib/preload/entry/libc/programs.h"

#include "tracelib/preload/base/interpose.h"
#include "tracelib/preload/features/files/past.h"
#include "tracelib/preload/logs/values/process_id.h"

#include <alloca.h>
#include <cstdarg>
#include <unistd.h>

namespace stopline::preload::files {

namespace {

/// Not inlined, so that calls which pass through do not need its stack space.
__attribute__((noinline)) bool differsFromRealFile(const View& view, const char* path) {
    const KeepErrno keep;
    Resolved file;
    view.resolve(AT_FDCWD, path, Follow::Yes, file);
    sys::Status real;
    const bool exists = syscall(SYS_newfstatat, AT_FDCWD, path, &real, 0) == 0;
    return !file.exempt &&
           (file.node.place != Node::Place::Real ||
            (file.error == 0 && file.node.exists() && (!exists || real.st_ino != file.node.state.inode)));
}

bool isRedirected(const char* path, Search search) {
    const View* view = isPast() ? View::instance() : View::current();
    return view != nullptr && view->redirects() && mayBeNull(path) != nullptr && path[0] != '\0' &&
           (search == Search::No || std::strchr(path, '/') != nullptr) && differsFromRealFile(*view, path);
}

int replaceProgram(const char* path, Search search, char* const* arguments, Call<const char*> call) {
    return mayStartCommand(mayBeNull(arguments)) ? static_cast<int>(withProgram(path, search, call)) : -1;
}

/// Turns the list of execl and its relatives into an array. `call` may go on reading `rest`.
int withArguments(const char* first, std::va_list& rest, Call<char**> call) {
    std::va_list copy;
    va_copy(copy, rest);
    std::size_t count = 0;
    for (const char* word = mayBeNull(first); word != nullptr; word = va_arg(copy, const char*)) {
        ++count;
    }
    va_end(copy);
    auto* const arguments = static_cast<const char**>(alloca((count + 1) * sizeof first));
    arguments[0] = first;
    for (std::size_t i = 1; i <= count; ++i) {
        arguments[i] = va_arg(rest, const char*);
    }
    return static_cast<int>(call(const_cast<char**>(arguments)));
}

} // namespace

long withProgram(const char* path, Search search, Call<const char*> call) {
    return isRedirected(path, search) ? inspect({AT_FDCWD, path}, Follow::Yes, call) : call(path);
}

STOPLINE_EXPORT int execve(const char* path, char* const* arguments, char* const* environment) noexcept {
    return replaceProgram(path, Search::No, arguments, [&](const char* used) {
        return STOPLINE_NEXT(execve)(used, arguments, environment);
    });
}

STOPLINE_EXPORT int execv(const char* path, char* const* arguments) noexcept {
    return replaceProgram(path, Search::No, arguments,
                          [&](const char* used) { return STOPLINE_NEXT(execv)(used, arguments); });
}

STOPLINE_EXPORT int execvpe(const char* file, char* const* arguments, char* const* environment) noexcept {
    return replaceProgram(file, Search::Yes, arguments, [&](const char* used) {
        return STOPLINE_NEXT(execvpe)(used, arguments, environment);
    });
}

STOPLINE_EXPORT int execvp(const char* file, char* const* arguments) noexcept {
    return replaceProgram(file, Search::Yes, arguments,
                          [&](const char* used) { return STOPLINE_NEXT(execvp)(used, arguments); });
}

STOPLINE_EXPORT int execl(const char* path, const char* first, ...) noexcept {
    std::va_list rest;
    va_start(rest, first);
    const int result = withArguments(first, rest, [&](char** arguments) { return execv(path, arguments); });
    va_end(rest);
    return result;
}

STOPLINE_EXPORT int execlp(const char* file, const char* first, ...) noexcept {
    std::va_list rest;
    va_start(rest, first);
    const int result = withArguments(first, rest, [&](char** arguments) { return execvp(file, arguments); });
    va_end(rest);
    return result;
}

STOPLINE_EXPORT int execle(const char* path, const char* first, ...) noexcept {
    std::va_list rest;
    va_start(rest, first);
    const int result = withArguments(
        first, rest, [&](char** arguments) { return execve(path, arguments, va_arg(rest, char* const*)); });
    va_end(rest);
    return result;
}

} // namespace stopline::preload::files
