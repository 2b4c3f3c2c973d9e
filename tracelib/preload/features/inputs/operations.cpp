#include "tracelib/preload/features/inputs/operations.h"

#include "tracelib/preload/base/interpose.h"
#include "tracelib/preload/features/files/descriptors.h"
#include "tracelib/preload/features/files/disk_room.h"
#include "tracelib/preload/features/files/listing.h"
#include "tracelib/preload/features/files/own_writes.h"
#include "tracelib/preload/features/files/past.h"
#include "tracelib/preload/features/inputs/file_copies.h"
#include "tracelib/preload/features/inputs/logged_descriptors.h"
#include "tracelib/preload/logs/values/process_id.h"
#include "tracelib/preload/rank/process/rank.h"

#include <utility>

namespace stopline::preload::files {

namespace {

/// A replay copies a larger read-write file only when it is written.
constexpr std::uint64_t kDeferFromBytes = std::uint64_t{1} << 20U;

int failWith(int error) {
    errno = error;
    return -1;
}

/// Null if the operation passes through.
View* viewFor(At at) {
    const char* path = mayBeNull(at.path);
    return path == nullptr || path[0] == '\0' || std::strncmp(path, "/proc/", 6) == 0 ? nullptr
                                                                                      : View::current();
}

/// One path argument of an operation. In the first run the call always gets the program's own argument, and
/// the kernel reports errors. Other executions fail early, so that they never reach a real file by mistake.
class Operand : public Resolved {
  public:
    Operand(View& view, At at, Follow follow) : m_view(view), m_given(at.path) {
        const KeepErrno keep;
        view.resolve(at.directory, at.path, follow, *this);
    }

    [[nodiscard]] bool isProtected() const { return error == 0 && !exempt && !node.isSpecial(); }
    void failIf(bool condition, int code) { error = isProtected() && condition ? code : error; }
    void requireExisting() { failIf(!node.exists(), ENOENT); }
    void prepareRead() {
        const KeepErrno keep;
        if (isProtected() && m_view.redirects()) {
            error = m_view.locate(path, node);
        }
    }
    void prepareChange(Change change) {
        const KeepErrno keep;
        if (isProtected()) {
            error = m_view.beforeChange(path, node, change);
            m_private = m_view.privatePath(path);
            m_discards = change == Change::Truncate || change == Change::Remove;
        }
    }
    [[nodiscard]] bool fails() const { return error != 0 && m_view.redirects(); }
    [[nodiscard]] const char* argument() const {
        if (!m_view.redirects()) {
            return m_given;
        }
        return m_private.view().empty() ? path.c_str() : m_private.c_str();
    }
    long perform(Call<const char*> call) const {
        const long result = fails() ? failWith(error) : call(argument());
        const KeepErrno keep;
        if (result < 0) {
            m_view.noteWriteError(errno);
        } else if (m_discards) {
            m_view.afterDiscard(path);
        }
        return result;
    }
    /// For a call that changes the file without a descriptor.
    long performLogged(Call<const char*> call) const {
        if (!isProtected()) {
            return perform(call);
        }
        const char* changed = m_view.redirects() ? argument() : path.c_str();
        const std::int64_t beginNs = realTimeNs();
        const FileState before = node.exists() ? FileState::of(changed) : FileState{};
        const long result = perform(call);
        if (result >= 0) {
            logOwnChange(path, changed, before, beginNs);
        }
        return result;
    }

  private:
    View& m_view;
    const char* m_given;
    StorePath m_private;
    bool m_discards = false;
};

bool hasEntries(const View& view, const Operand& directory) {
    const KeepErrno keep;
    return directory.isProtected() && directory.node.isDirectory() &&
           !Listing(view, directory.path).isEmpty();
}

/// The store knows files by path, so renaming a directory renames everything below it.
int renameChildren(View& view, Path& from, Path& to) {
    Listing listing(view, from);
    const std::size_t fromSize = from.size();
    const std::size_t toSize = to.size();
    int error = 0;
    for (const dirent* entry = listing.next(); entry != nullptr && error == 0; entry = listing.next()) {
        if (sys::isDots(entry->d_name)) {
            continue;
        }
        if (from.descend(entry->d_name).overflowed() || to.descend(entry->d_name).overflowed()) {
            return ENAMETOOLONG;
        }
        if (const Node node = view.find(from); !node.isSpecial()) {
            error = node.isDirectory() ? renameChildren(view, from, to) : 0;
            error = error != 0 ? error : view.beforeChange(from, node, Change::Update);
            error = error != 0 ? error : view.beforeChange(to, view.find(to), Change::Remove);
            if (error == 0 && view.redirects()) {
                error = sys::move(view.privatePath(from).c_str(), view.privatePath(to).c_str()) ? 0 : errno;
                view.afterRename(from, to);
            }
        }
        from.shorten(fromSize);
        to.shorten(toSize);
    }
    return error;
}

int performOnBoth(const Operand& source, const Operand& target, Call<const char*, const char*> call) {
    if (source.fails() || target.fails()) {
        return failWith(source.fails() ? source.error : target.error);
    }
    return checkedForLateError(static_cast<int>(call(source.argument(), target.argument())));
}

int flagsOfMode(std::string_view mode) {
    mode = takeField(mode, ',');
    const auto has = [mode](char letter) { return mode.find(letter) != std::string_view::npos; };
    int creation = 0;
    if (mode.starts_with('w')) {
        creation = O_CREAT | O_TRUNC;
    } else if (mode.starts_with('a')) {
        creation = O_CREAT | O_APPEND;
    }
    const int oneWay = creation != 0 ? O_WRONLY : O_RDONLY;
    return creation | (has('+') ? O_RDWR : oneWay) | (has('x') ? O_EXCL : 0);
}

/// libstdc++ opens with fopen, but reads and writes the descriptor.
bool isCxxStream(const void* caller) {
    Dl_info info{};
    return dladdr(caller, &info) != 0 && info.dli_fname != nullptr &&
           nameOf(info.dli_fname).starts_with("libstdc++");
}

/// Journals or redirects a protected file that is about to be opened. Returns how to watch the descriptor.
Watch prepareOpen(View& view, Operand& file, int flags, Access access) {
    const Node& node = file.node;
    const bool creates = !node.exists() && (flags & O_CREAT) != 0;
    const bool truncates = S_ISREG(node.state.mode) && (flags & O_TRUNC) != 0;
    const bool writes = S_ISREG(node.state.mode) && (flags & O_ACCMODE) != O_RDONLY;
    const bool reads = (flags & O_ACCMODE) != O_WRONLY;
    if (reads && !creates && !truncates) {
        view.noteRead(file.path, node);
    }
    if (!creates && !truncates && !writes) {
        file.prepareRead();
        return Watch::None;
    }
    if (view.redirects() && node.exists() && node.place == Node::Place::Real &&
        syscall(SYS_faccessat, AT_FDCWD, file.path.c_str(), W_OK) != 0) {
        file.error = errno;
        return Watch::None;
    }
    const bool updates = !creates && !truncates && (flags & O_APPEND) == 0;
    if (updates && !view.redirects() && access != Access::Unseen) {
        return Watch::Unchanged;
    }
    // MPI-IO takes write locks, which need a writable descriptor.
    if (updates && reads && access == Access::Seen && thread.depth == 0 && node.place == Node::Place::Real &&
        node.state.size >= kDeferFromBytes) {
        return Watch::Deferred;
    }
    Change change = Change::Keep;
    if (truncates) {
        change = Change::Truncate;
    } else if (updates) {
        change = Change::Update;
    }
    file.prepareChange(change);
    return Watch::None;
}

/// Not inlined, so that calls which pass through do not need its stack space.
__attribute__((noinline)) int openInView(View& view, At at, int flags, Access access,
                                         Call<const char*, int> call) {
    const bool exclusive = (flags & O_CREAT) != 0 && (flags & O_EXCL) != 0;
    Operand file(view, at, exclusive || (flags & O_NOFOLLOW) != 0 ? Follow::No : Follow::Yes);
    Watch watch = Watch::None;
    {
        const KeepErrno keep;
        file.failIf(exclusive && file.node.exists(), EEXIST);
        if ((flags & (O_PATH | O_DIRECTORY)) != 0) {
            file.prepareRead();
        } else if (file.isProtected()) {
            watch = prepareOpen(view, file, flags, access);
        } else if (file.error == 0 && (!file.exempt || (file.path.view().starts_with("/dev/") &&
                                                        (flags & O_ACCMODE) != O_RDONLY))) {
            view.noteDevice(file.path);
        }
    }
    const int used = watch == Watch::Deferred ? flags & ~(O_ACCMODE | O_CREAT) : flags;
    const auto fd = static_cast<int>(file.perform([&](const char* path) { return call(path, used); }));
    const KeepErrno keep;
    setWatch(fd, watch);
    endOwnWrites(fd);
    return fd;
}

__attribute__((noinline)) long inspectInView(View& view, At at, Follow follow, Call<const char*> call) {
    Operand file(view, at, follow);
    file.prepareRead();
    return file.perform(call);
}

int modifyInView(At at, Follow follow, Change change, Call<const char*> call) {
    View* view = viewFor(at);
    if (view == nullptr) {
        return static_cast<int>(call(at.path));
    }
    Operand file(*view, at, follow);
    file.requireExisting();
    file.prepareChange(change);
    return static_cast<int>(file.performLogged(call));
}

int createInView(At at, Call<const char*> call) {
    View* view = viewFor(at);
    if (view == nullptr) {
        return static_cast<int>(call(at.path));
    }
    Operand file(*view, at, Follow::No);
    file.failIf(file.node.exists(), EEXIST);
    file.prepareChange(Change::Keep);
    return static_cast<int>(file.performLogged(call));
}

int removeInView(At at, Removes removes, Call<const char*> call) {
    View* view = viewFor(at);
    if (view == nullptr) {
        return static_cast<int>(call(at.path));
    }
    Operand file(*view, at, Follow::No);
    file.requireExisting();
    file.failIf(removes == Removes::File && file.node.isDirectory(), EISDIR);
    file.failIf(removes == Removes::Directory && !file.node.isDirectory(), ENOTDIR);
    file.failIf(hasEntries(*view, file), ENOTEMPTY);
    file.prepareChange(Change::Remove);
    return static_cast<int>(file.perform(call));
}

int renameInView(At from, At to, unsigned flags, Call<const char*, const char*> call) {
    View* view = viewFor(from);
    if (view == nullptr || viewFor(to) == nullptr) {
        return static_cast<int>(call(from.path, to.path));
    }
    Operand source(*view, from, Follow::No);
    Operand target(*view, to, Follow::No);
    const bool exchanges = (flags & RENAME_EXCHANGE) != 0;
    const bool tree = source.isProtected() && source.node.isDirectory();
    source.requireExisting();
    target.failIf(target.node.exists() && (flags & RENAME_NOREPLACE) != 0, EEXIST);
    if (source.error == 0 && target.error == 0 && source.path.view() == target.path.view()) {
        return view->redirects() ? 0 : performOnBoth(source, target, call);
    }
    target.failIf(tree && (exchanges || isWithin(target.path, source.path)), EINVAL);
    target.failIf(target.node.exists() && target.node.isDirectory() != tree, tree ? ENOTDIR : EISDIR);
    target.failIf(hasEntries(*view, target), ENOTEMPTY);
    if (target.error == 0) {
        source.prepareChange(Change::Update);
    }
    if (source.error == 0) {
        target.prepareChange(exchanges ? Change::Update : Change::Remove);
    }
    if (tree && source.isProtected() && target.isProtected()) {
        const KeepErrno keep;
        source.error = renameChildren(*view, source.path, target.path);
    }
    const int result = performOnBoth(source, target, call);
    if (result == 0 && view->redirects() && !exchanges) {
        const KeepErrno keep;
        view->afterRename(source.path, target.path);
    }
    return result;
}

int linkInView(At from, At to, Follow follow, Call<const char*, const char*> call) {
    View* view = viewFor(from);
    if (view == nullptr || viewFor(to) == nullptr) { // such as an O_TMPFILE descriptor that gets a name
        return createInView(to, [&](const char* path) { return call(from.path, path); });
    }
    Operand source(*view, from, follow);
    Operand target(*view, to, Follow::No);
    source.requireExisting();
    target.failIf(target.node.exists(), EEXIST);
    if (source.error == 0 && target.error == 0) {
        source.prepareChange(Change::Update);
        target.prepareChange(Change::Keep);
    }
    return performOnBoth(source, target, call);
}

int openDescriptor(At at, int flags, Access access, Call<const char*, int> open) {
    if (isPast()) {
        return static_cast<int>(withLivePath(at, [&](const char* path) { return open(path, flags); }));
    }
    const auto call = [&](const char* path, int used) {
        return createdWithRoom({at.directory, path}, [&] { return open(path, used); });
    };
    View* view = viewFor(at);
    const bool onlyReads = (flags & (O_ACCMODE | O_CREAT | O_TRUNC)) == O_RDONLY;
    if (view != nullptr && (view->redirects() || !onlyReads || !isSystemFile(at.path))) {
        return openInView(*view, at, flags, access, call);
    }
    const auto fd = static_cast<int>(
        withRealProcPath(mayBeNull(at.path), [&](const char* path) { return call(path, flags); }));
    setWatch(fd, Watch::None);
    return fd;
}

int createTemporaryInView(char* pattern, int suffixLength, Call<> viaLibc, Call<> createExclusively) {
    constexpr std::string_view kBlanks = "XXXXXX";
    const long start = static_cast<long>(std::strlen(pattern)) - suffixLength - std::ssize(kBlanks);
    View* view = viewFor({AT_FDCWD, pattern});
    if (view == nullptr || !view->redirects()) {
        bool isRepeated = false;
        const auto result = static_cast<int>(createdWithRoom({AT_FDCWD, pattern}, [&] {
            if (std::exchange(isRepeated, true)) { // libc has accepted the pattern, and filled its blanks
                kBlanks.copy(pattern + start, kBlanks.size());
            }
            return viaLibc();
        }));
        if (view != nullptr && result >= 0) {
            const KeepErrno keep;
            endOwnWrites(result);
            if (const Operand file(*view, {AT_FDCWD, pattern}, Follow::No); file.isProtected()) {
                view->noteCreated(file.path);
            }
        }
        return result;
    }
    if (suffixLength < 0 || start < 0 || !std::string_view(pattern + start).starts_with(kBlanks)) {
        return failWith(EINVAL);
    }
    long result = -1;
    do {
        const Name letters = Name().hex(hashOf(view->store().temporary()) & 0xffffffU, kBlanks.size());
        std::memcpy(pattern + start, letters.c_str(), kBlanks.size());
        result = createExclusively();
    } while (result < 0 && errno == EEXIST);
    return static_cast<int>(result);
}

int loggedChange(const char* function, At at, Call<> change) {
    return static_cast<int>(InputCall(function).named(mayBeNull(at.path)).changes().run(change));
}

bool readsContents(int flags) {
    return (flags & O_ACCMODE) != O_WRONLY && (flags & (O_TRUNC | O_EXCL)) == 0;
}

} // namespace

long inspect(At at, Follow follow, Call<const char*> call) {
    if (isPast()) {
        return withLivePath(at, call);
    }
    View* view = viewFor(at);
    return view == nullptr || !view->redirects() ? withRealProcPath(mayBeNull(at.path), call)
                                                 : inspectInView(*view, at, follow, call);
}

int modify(At at, Follow follow, Change change, Call<const char*> call) {
    return loggedChange("a function that changes a file", at,
                        [&] { return modifyInView(at, follow, change, call); });
}

int createEntry(At at, Call<const char*> call) {
    const auto create = [&](const char* path) {
        return createdWithRoom({at.directory, path}, [&] { return call(path); });
    };
    return loggedChange("mkdir or symlink", at, [&] { return createInView(at, create); });
}

int removeEntry(At at, Removes removes, Call<const char*> call) {
    return loggedChange("remove", at, [&] { return removeInView(at, removes, call); });
}

int renameEntry(At from, At to, unsigned flags, Call<const char*, const char*> call) {
    const auto rename = [&](const char* source, const char* target) {
        return createdWithRoom({to.directory, target}, [&] { return call(source, target); });
    };
    const int result = loggedChange("rename", from, [&] { return renameInView(from, to, flags, rename); });
    if (result == 0) {
        copies::renamed(from, to);
    }
    return result;
}

int linkEntry(At from, At to, Follow follow, Call<const char*, const char*> call) {
    const auto link = [&](const char* source, const char* target) {
        return createdWithRoom({to.directory, target}, [&] { return call(source, target); });
    };
    return loggedChange("link", to, [&] { return linkInView(from, to, follow, link); });
}

int openFile(At at, int flags, Access access, Call<const char*, int> call) {
    const int fd = loggedDescriptors.open(
        InputCall("open").named(mayBeNull(at.path)).of(flags).changes(!readsContents(flags)),
        [&] { return openDescriptor(at, flags, access, call); }, at);
    copies::opened(fd, at, flags);
    return fd;
}

FILE* openStream(InputCall& input, const char* path, const char* mode, const void* caller,
                 Call<const char*, const char*, FILE*&> call) {
    const int flags = flagsOfMode(mode);
    FILE* stream = nullptr;
    const auto open = [&] {
        const Access access = (flags & O_ACCMODE) == O_RDWR && isCxxStream(caller)
                                  ? Access::SeenWithFixedFlags
                                  : Access::Unseen;
        return openDescriptor({AT_FDCWD, path}, flags, access,
                              [&](const char* used, int) { return call(used, mode, stream); });
    };
    const auto substitute = [&](const char* used) {
        const char plainMode[] = {mode[0], (flags & O_ACCMODE) == O_RDWR ? '+' : '\0', '\0'};
        // The call is to fail, but a past process lets every creation succeed.
        return call(used, used[0] == '\0' ? "r" : plainMode, stream);
    };
    loggedDescriptors.openStream(input.of(flags).changes(!readsContents(flags)), path, stream, open,
                                 substitute);
    copies::opened(stream != nullptr ? stream->_fileno : -1, {AT_FDCWD, path}, flags);
    return stream;
}

int createTemporary(InputCall& input, char* pattern, int suffixLength, Call<> viaLibc,
                    Call<> createExclusively) {
    return static_cast<int>(input.named(pattern).run(
        [&] { return createTemporaryInView(pattern, suffixLength, viaLibc, createExclusively); },
        {pattern, std::strlen(pattern)}));
}

} // namespace stopline::preload::files
