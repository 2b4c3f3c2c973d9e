// libc functions that take a path. open and fopen are in values_random.cpp, which also handles
// /dev/urandom.
#include "tracelib/preload/base/interpose.h"
#include "tracelib/preload/base/library_heap.h"
#include "tracelib/preload/base/second_wrapper.h"
#include "tracelib/preload/entry/libc/next_stat.h"
#include "tracelib/preload/features/files/past.h"
#include "tracelib/preload/features/inputs/logged_descriptors.h"
#include "tracelib/preload/features/inputs/operations.h"

#include <cstdlib>
#include <spawn.h>
#include <sys/statvfs.h>
#include <sys/time.h>
#include <sys/vfs.h>
#include <sys/xattr.h>
#include <utime.h>

using namespace stopline::preload;
using namespace stopline::preload::files;

namespace {

Follow followOf(int flags) {
    return (flags & AT_SYMLINK_NOFOLLOW) != 0 ? Follow::No : Follow::Yes;
}

/// Returns a path the way getcwd and realpath do: in `buffer`, or in allocated memory if that is null.
char* returnPath(const Path& path, char* buffer, size_t size) {
    if ((buffer != nullptr || size != 0) && path.size() >= size) {
        errno = size == 0 ? EINVAL : ERANGE;
        return nullptr;
    }
    void* to = buffer != nullptr ? buffer : std::malloc(size != 0 ? size : path.size() + 1);
    return to == nullptr ? nullptr : static_cast<char*>(std::memcpy(to, path.c_str(), path.size() + 1));
}

long ask(const char* function, Filled filled, At at, Follow follow, Call<const char*> call) {
    return InputCall(function)
        .named(mayBeNull(at.path))
        .run([&] { return inspect(at, follow, call); }, filled);
}

/// For getcwd and realpath, which `find(buffer, size)` performs.
template <typename Find>
char* findPath(InputCall& input, char* buffer, size_t size, Find find) {
    TemporaryPages found;
    if (!input.active() || !found.map(PATH_MAX)) {
        return find(buffer, size);
    }
    const auto call = [&] {
        const LibraryScope scope;
        return find(found.data(), PATH_MAX) != nullptr ? static_cast<long>(std::strlen(found.data())) + 1
                                                       : -1;
    };
    if (input.run(call, Filled::counted(found.data(), PATH_MAX)) >= 0) {
        return returnPath(Path(found.data()), buffer, size);
    }
    if (errno == ERANGE || errno == ENAMETOOLONG) {
        return find(buffer, size); // the caller may have more room
    }
    // realpath leaves the part that it has resolved, and programs use that for a file which they will create.
    const KeepErrno keep;
    if (const LibraryScope scope; buffer != nullptr) {
        find(buffer, size);
    }
    return nullptr;
}

char* visibleDirectory(char* buffer, size_t size) {
    const View* view = View::redirecting();
    Path path;
    return view != nullptr && view->pathOf(AT_FDCWD, path) ? returnPath(path, buffer, size)
                                                           : STOPLINE_NEXT(getcwd)(buffer, size);
}

char* visibleRealPath(const char* path, char* buffer) {
    const View* view = View::redirecting();
    if (view == nullptr || mayBeNull(path) == nullptr || path[0] == '\0') {
        return STOPLINE_NEXT(realpath)(path, buffer);
    }
    Resolved file;
    view->resolve(AT_FDCWD, path, Follow::Yes, file);
    if (file.exempt) {
        return STOPLINE_NEXT(realpath)(file.path.c_str(), buffer);
    }
    if (file.error != 0 || !file.node.exists()) {
        if (buffer != nullptr) {
            returnPath(file.path, buffer, PATH_MAX);
        }
        errno = file.error != 0 ? file.error : ENOENT;
        return nullptr;
    }
    return returnPath(file.path, buffer, buffer != nullptr ? PATH_MAX : 0);
}

} // namespace

// NOLINTBEGIN(bugprone-reserved-identifier): the names are libc's

// --- Reading attributes ---

STOPLINE_EXPORT int stat(const char* path, struct stat* status) noexcept {
    return static_cast<int>(ask("stat", Filled::object(status), {AT_FDCWD, path}, Follow::Yes,
                                [&](const char* used) { return nextStat(used, status); }));
}
STOPLINE_ALIAS(stat64, stat);

STOPLINE_EXPORT int lstat(const char* path, struct stat* status) noexcept {
    return static_cast<int>(ask("lstat", Filled::object(status), {AT_FDCWD, path}, Follow::No,
                                [&](const char* used) { return nextLstat(used, status); }));
}
STOPLINE_ALIAS(lstat64, lstat);

STOPLINE_EXPORT int fstatat(int directory, const char* path, struct stat* status, int flags) noexcept {
    return static_cast<int>(
        ask("fstatat", Filled::object(status), {directory, path}, followOf(flags),
            [&](const char* used) { return nextFstatat(directory, used, status, flags); }));
}
STOPLINE_ALIAS(fstatat64, fstatat);

STOPLINE_EXPORT int statx(int directory, const char* path, int flags, unsigned mask,
                          struct statx* status) noexcept {
    return static_cast<int>(
        ask("statx", Filled::object(status), {directory, path}, followOf(flags),
            [&](const char* used) { return STOPLINE_NEXT(statx)(directory, used, flags, mask, status); }));
}

STOPLINE_EXPORT int statfs(const char* path, struct statfs* status) noexcept {
    return static_cast<int>(ask("statfs", Filled::object(status), {AT_FDCWD, path}, Follow::Yes,
                                [&](const char* used) { return STOPLINE_NEXT(statfs)(used, status); }));
}
STOPLINE_ALIAS(statfs64, statfs);

STOPLINE_EXPORT int statvfs(const char* path, struct statvfs* status) noexcept {
    return static_cast<int>(ask("statvfs", Filled::object(status), {AT_FDCWD, path}, Follow::Yes,
                                [&](const char* used) { return STOPLINE_NEXT(statvfs)(used, status); }));
}
STOPLINE_ALIAS(statvfs64, statvfs);

STOPLINE_EXPORT int access(const char* path, int mode) noexcept {
    return static_cast<int>(ask("access", {}, {AT_FDCWD, path}, Follow::Yes,
                                [&](const char* used) { return STOPLINE_NEXT(access)(used, mode); }));
}

STOPLINE_EXPORT int euidaccess(const char* path, int mode) noexcept {
    return static_cast<int>(ask("euidaccess", {}, {AT_FDCWD, path}, Follow::Yes,
                                [&](const char* used) { return STOPLINE_NEXT(euidaccess)(used, mode); }));
}
STOPLINE_ALIAS(eaccess, euidaccess);

STOPLINE_EXPORT int faccessat(int directory, const char* path, int mode, int flags) noexcept {
    return static_cast<int>(ask("faccessat", {}, {directory, path}, followOf(flags), [&](const char* used) {
        return STOPLINE_NEXT(faccessat)(directory, used, mode, flags);
    }));
}

STOPLINE_EXPORT ssize_t readlink(const char* path, char* buffer, size_t size) noexcept {
    return ask("readlink", Filled::counted(buffer, size), {AT_FDCWD, path}, Follow::No,
               [&](const char* used) { return STOPLINE_NEXT(readlink)(used, buffer, size); });
}

STOPLINE_EXPORT ssize_t readlinkat(int directory, const char* path, char* buffer, size_t size) noexcept {
    return ask("readlinkat", Filled::counted(buffer, size), {directory, path}, Follow::No,
               [&](const char* used) { return STOPLINE_NEXT(readlinkat)(directory, used, buffer, size); });
}

STOPLINE_EXPORT ssize_t getxattr(const char* path, const char* name, void* value, size_t size) noexcept {
    return ask("getxattr", Filled::counted(value, size), {AT_FDCWD, path}, Follow::Yes,
               [&](const char* used) { return STOPLINE_NEXT(getxattr)(used, name, value, size); });
}

STOPLINE_EXPORT ssize_t lgetxattr(const char* path, const char* name, void* value, size_t size) noexcept {
    return ask("lgetxattr", Filled::counted(value, size), {AT_FDCWD, path}, Follow::No,
               [&](const char* used) { return STOPLINE_NEXT(lgetxattr)(used, name, value, size); });
}

STOPLINE_EXPORT ssize_t listxattr(const char* path, char* list, size_t size) noexcept {
    return ask("listxattr", Filled::counted(list, size), {AT_FDCWD, path}, Follow::Yes,
               [&](const char* used) { return STOPLINE_NEXT(listxattr)(used, list, size); });
}

STOPLINE_EXPORT ssize_t llistxattr(const char* path, char* list, size_t size) noexcept {
    return ask("llistxattr", Filled::counted(list, size), {AT_FDCWD, path}, Follow::No,
               [&](const char* used) { return STOPLINE_NEXT(llistxattr)(used, list, size); });
}

STOPLINE_EXPORT int chdir(const char* path) noexcept {
    // A replay follows if it can, for the sake of libraries and large files with relative paths.
    InputCall input("chdir");
    const long result =
        inspect({AT_FDCWD, path}, Follow::Yes, [&](const char* used) { return STOPLINE_NEXT(chdir)(used); });
    const long logged = input.named(mayBeNull(path)).changes().run([result] { return result; });
    // If a directory is gone by now, a later ".." would lead the replay astray.
    const KeepErrno keep;
    TemporaryPages reached;
    const auto find = [&reached] { return syscall(SYS_getcwd, reached.data(), PATH_MAX); };
    if (logged == 0 && input.active() && reached.map(PATH_MAX) &&
        input.of(0).run(find, Filled::counted(reached.data(), PATH_MAX)) > 0 && isPast()) {
        syscall(SYS_chdir, reached.data());
    }
    return static_cast<int>(logged);
}

// Programs built with glibc before 2.33 call these three.
STOPLINE_EXPORT int __xstat(int, const char* path, struct stat* status) noexcept {
    return stat(path, status);
}
STOPLINE_ALIAS(__xstat64, __xstat);

STOPLINE_EXPORT int __lxstat(int, const char* path, struct stat* status) noexcept {
    return lstat(path, status);
}
STOPLINE_ALIAS(__lxstat64, __lxstat);

STOPLINE_EXPORT int __fxstatat(int, int directory, const char* path, struct stat* status,
                               int flags) noexcept {
    return fstatat(directory, path, status, flags);
}
STOPLINE_ALIAS(__fxstatat64, __fxstatat);

STOPLINE_EXPORT char* getcwd(char* buffer, size_t size) noexcept {
    InputCall input("getcwd");
    return findPath(input, buffer, size, visibleDirectory);
}

STOPLINE_EXPORT char* realpath(const char* path, char* buffer) noexcept {
    return findPath(InputCall("realpath").named(mayBeNull(path)), buffer, buffer != nullptr ? PATH_MAX : 0,
                    [path](char* to, size_t) { return visibleRealPath(path, to); });
}

/// The first version does not allocate.
STOPLINE_SECOND_WRAPPER(oldRealpath, char*, (const char* path, char* buffer), "realpath") {
    return buffer == nullptr ? oldRealpath.next<char*(const char*, char*)>()(path, buffer)
                             : realpath(path, buffer);
}

STOPLINE_EXPORT char* __realpath_chk(const char* path, char* buffer, size_t size) noexcept {
    return size < PATH_MAX ? STOPLINE_NEXT(__realpath_chk)(path, buffer, size) : realpath(path, buffer);
}

// --- Changing files and attributes ---

STOPLINE_EXPORT int truncate(const char* path, off_t length) noexcept {
    return modify({AT_FDCWD, path}, Follow::Yes, length == 0 ? Change::Truncate : Change::Update,
                  [&](const char* used) { return STOPLINE_NEXT(truncate)(used, length); });
}
STOPLINE_ALIAS(truncate64, truncate);

STOPLINE_EXPORT int chmod(const char* path, mode_t mode) noexcept {
    return modify({AT_FDCWD, path}, Follow::Yes, Change::Keep,
                  [&](const char* used) { return STOPLINE_NEXT(chmod)(used, mode); });
}

STOPLINE_EXPORT int fchmodat(int directory, const char* path, mode_t mode, int flags) noexcept {
    return modify({directory, path}, followOf(flags), Change::Keep,
                  [&](const char* used) { return STOPLINE_NEXT(fchmodat)(directory, used, mode, flags); });
}

STOPLINE_EXPORT int chown(const char* path, uid_t user, gid_t group) noexcept {
    return modify({AT_FDCWD, path}, Follow::Yes, Change::Keep,
                  [&](const char* used) { return STOPLINE_NEXT(chown)(used, user, group); });
}

STOPLINE_EXPORT int lchown(const char* path, uid_t user, gid_t group) noexcept {
    return modify({AT_FDCWD, path}, Follow::No, Change::Keep,
                  [&](const char* used) { return STOPLINE_NEXT(lchown)(used, user, group); });
}

STOPLINE_EXPORT int fchownat(int directory, const char* path, uid_t user, gid_t group, int flags) noexcept {
    return modify({directory, path}, followOf(flags), Change::Keep, [&](const char* used) {
        return STOPLINE_NEXT(fchownat)(directory, used, user, group, flags);
    });
}

STOPLINE_EXPORT int utime(const char* path, const utimbuf* times) noexcept {
    return modify({AT_FDCWD, path}, Follow::Yes, Change::Keep,
                  [&](const char* used) { return STOPLINE_NEXT(utime)(used, times); });
}

STOPLINE_EXPORT int utimes(const char* path, const timeval times[2]) noexcept {
    return modify({AT_FDCWD, path}, Follow::Yes, Change::Keep,
                  [&](const char* used) { return STOPLINE_NEXT(utimes)(used, times); });
}

STOPLINE_EXPORT int utimensat(int directory, const char* path, const timespec times[2], int flags) noexcept {
    return modify({directory, path}, followOf(flags), Change::Keep,
                  [&](const char* used) { return STOPLINE_NEXT(utimensat)(directory, used, times, flags); });
}

STOPLINE_EXPORT int setxattr(const char* path, const char* name, const void* value, size_t size,
                             int flags) noexcept {
    return modify({AT_FDCWD, path}, Follow::Yes, Change::Keep,
                  [&](const char* used) { return STOPLINE_NEXT(setxattr)(used, name, value, size, flags); });
}

// --- Changing directories ---

STOPLINE_EXPORT int mkdir(const char* path, mode_t mode) noexcept {
    return createEntry({AT_FDCWD, path}, [&](const char* used) { return STOPLINE_NEXT(mkdir)(used, mode); });
}

STOPLINE_EXPORT int mkdirat(int directory, const char* path, mode_t mode) noexcept {
    return createEntry({directory, path},
                       [&](const char* used) { return STOPLINE_NEXT(mkdirat)(directory, used, mode); });
}

STOPLINE_EXPORT int symlink(const char* target, const char* path) noexcept {
    return createEntry({AT_FDCWD, path},
                       [&](const char* used) { return STOPLINE_NEXT(symlink)(target, used); });
}

STOPLINE_EXPORT int symlinkat(const char* target, int directory, const char* path) noexcept {
    return createEntry({directory, path},
                       [&](const char* used) { return STOPLINE_NEXT(symlinkat)(target, directory, used); });
}

STOPLINE_EXPORT int unlink(const char* path) noexcept {
    return removeEntry({AT_FDCWD, path}, Removes::File,
                       [&](const char* used) { return STOPLINE_NEXT(unlink)(used); });
}

STOPLINE_EXPORT int rmdir(const char* path) noexcept {
    return removeEntry({AT_FDCWD, path}, Removes::Directory,
                       [&](const char* used) { return STOPLINE_NEXT(rmdir)(used); });
}

STOPLINE_EXPORT int remove(const char* path) noexcept {
    return removeEntry({AT_FDCWD, path}, Removes::Either,
                       [&](const char* used) { return STOPLINE_NEXT(remove)(used); });
}

STOPLINE_EXPORT int unlinkat(int directory, const char* path, int flags) noexcept {
    return removeEntry({directory, path}, (flags & AT_REMOVEDIR) != 0 ? Removes::Directory : Removes::File,
                       [&](const char* used) { return STOPLINE_NEXT(unlinkat)(directory, used, flags); });
}

STOPLINE_EXPORT int rename(const char* from, const char* to) noexcept {
    return renameEntry({AT_FDCWD, from}, {AT_FDCWD, to}, 0, [&](const char* source, const char* target) {
        return STOPLINE_NEXT(rename)(source, target);
    });
}

STOPLINE_EXPORT int renameat(int fromDirectory, const char* from, int toDirectory, const char* to) noexcept {
    return renameEntry({fromDirectory, from}, {toDirectory, to}, 0,
                       [&](const char* source, const char* target) {
                           return STOPLINE_NEXT(renameat)(fromDirectory, source, toDirectory, target);
                       });
}

STOPLINE_EXPORT int renameat2(int fromDirectory, const char* from, int toDirectory, const char* to,
                              unsigned flags) noexcept {
    return renameEntry({fromDirectory, from}, {toDirectory, to}, flags,
                       [&](const char* source, const char* target) {
                           return STOPLINE_NEXT(renameat2)(fromDirectory, source, toDirectory, target, flags);
                       });
}

STOPLINE_EXPORT int link(const char* from, const char* to) noexcept {
    return linkEntry(
        {AT_FDCWD, from}, {AT_FDCWD, to}, Follow::No,
        [&](const char* source, const char* target) { return STOPLINE_NEXT(link)(source, target); });
}

STOPLINE_EXPORT int linkat(int fromDirectory, const char* from, int toDirectory, const char* to,
                           int flags) noexcept {
    return linkEntry({fromDirectory, from}, {toDirectory, to},
                     (flags & AT_SYMLINK_FOLLOW) != 0 ? Follow::Yes : Follow::No,
                     [&](const char* source, const char* target) {
                         return STOPLINE_NEXT(linkat)(fromDirectory, source, toDirectory, target, flags);
                     });
}

// --- Functions that open files inside libc ---

STOPLINE_EXPORT int creat(const char* path, mode_t mode) {
    return open(path, O_WRONLY | O_CREAT | O_TRUNC, mode);
}
STOPLINE_ALIAS(creat64, creat);

STOPLINE_EXPORT int __openat_2(int directory, const char* path, int flags) {
    return openat(directory, path, flags, 0);
}
STOPLINE_ALIAS(__openat64_2, __openat_2);

STOPLINE_EXPORT int posix_spawn_file_actions_addopen(posix_spawn_file_actions_t* actions, int fd,
                                                     const char* path, int flags, mode_t mode) noexcept {
    const auto add = [&](const char* used) {
        return STOPLINE_NEXT(posix_spawn_file_actions_addopen)(actions, fd, used, flags, mode);
    };
    const InputCall notOpenedHere("addopen");
    const LibraryScope scope; // libc copies the path, which differs in a replay
    std::optional<int> result;
    openFile({AT_FDCWD, path}, flags, Access::Unseen, [&](const char* used, int) {
        result = add(used);
        return INT_MAX; // success without a descriptor to watch
    });
    return result ? *result : add(""); // the spawn reports the failure
}

STOPLINE_EXPORT int mkostemps(char* pattern, int suffixLength, int flags) {
    InputCall input("mkstemp");
    return loggedDescriptors.add(
        input, createTemporary(
                   input, pattern, suffixLength,
                   [&] { return STOPLINE_NEXT(mkostemps)(pattern, suffixLength, flags); },
                   [&] { return open(pattern, (flags & ~O_ACCMODE) | O_RDWR | O_CREAT | O_EXCL, 0600); }));
}
STOPLINE_ALIAS(mkostemps64, mkostemps);

STOPLINE_EXPORT int mkstemp(char* pattern) {
    return mkostemps(pattern, 0, 0);
}
STOPLINE_ALIAS(mkstemp64, mkstemp);

STOPLINE_EXPORT int mkostemp(char* pattern, int flags) {
    return mkostemps(pattern, 0, flags);
}
STOPLINE_ALIAS(mkostemp64, mkostemp);

STOPLINE_EXPORT int mkstemps(char* pattern, int suffixLength) {
    return mkostemps(pattern, suffixLength, 0);
}
STOPLINE_ALIAS(mkstemps64, mkstemps);

STOPLINE_EXPORT char* mkdtemp(char* pattern) noexcept {
    InputCall input("mkdtemp");
    const int result = createTemporary(
        input, pattern, 0, [&] { return STOPLINE_NEXT(mkdtemp)(pattern) != nullptr ? 0 : -1; },
        [&] { return mkdir(pattern, 0700); });
    return result == 0 ? pattern : nullptr;
}

// NOLINTEND(bugprone-reserved-identifier)
