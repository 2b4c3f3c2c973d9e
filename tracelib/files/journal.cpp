#include "tracelib/files/journal.h"

#include "tracelib/files/disk_space.h"
#include "tracelib/files/record_locks.h"

#include <algorithm>
#include <array>

namespace stopline::files {

namespace {

/// A removed file of this size is kept by a hard link. Smaller ones are copied, which is safe even if the
/// program goes on writing to the unlinked file.
constexpr std::uint64_t kLinkFromBytes = std::uint64_t{1} << 20U;

/// Runs `read(fd)` with a descriptor of the file: the given one, or else a new one.
template <typename Read>
bool readFile(const char* path, int given, Read read) {
    return given >= 0 ? read(given)
                      : sparingLocks([&] { return read(sys::File(path, O_RDONLY | O_NONBLOCK).fd()); });
}

std::uint32_t sampleOf(const char* path, int given, std::uint64_t bytes) {
    std::uint32_t sample = 0;
    readFile(path, given, [&](int fd) { return (sample = sys::sampleHash(fd, bytes)) != 0; });
    return sample;
}

bool copyStart(const char* path, int given, int to, std::uint64_t bytes) {
    return readFile(path, given, [&](int fd) { return sys::copyBytes(fd, to, bytes); });
}

bool writeLinkTarget(const Path& link, int to) {
    Path target;
    return sys::readLink(link.c_str(), target) &&
           syscall(SYS_write, to, target.c_str(), target.size()) == static_cast<long>(target.size());
}

/// Whether the file was written or put at its path after the first run had begun. Moving a directory changes
/// its status time only, and so does the job's own chmod.
bool arrivedDuringSession(const Store& store, Path path) {
    const FileState start = FileState::of(store.at(Layer::ofRun(0).intact()).c_str());
    for (sys::Status status; start.exists() && path.size() > 1 && sys::status(path.c_str(), status);
         path.shorten(parentOf(path).size())) {
        const std::int64_t changedNs = sys::nanoseconds(status.st_ctim);
        if (changedNs > start.modifiedNs && !store.has(kOriginals, path) &&
            (!S_ISDIR(status.st_mode) || changedNs > sys::nanoseconds(status.st_mtim))) {
            return true;
        }
    }
    return false;
}

} // namespace

bool isSystemFile(std::string_view path) {
    constexpr std::array<std::string_view, 9> kSystem = {"/usr/lib",
                                                         "/usr/lib64",
                                                         "/usr/share/locale",
                                                         "/usr/share/zoneinfo",
                                                         "/usr/bin",
                                                         "/usr/local/lib",
                                                         "/lib",
                                                         "/lib64",
                                                         "/etc"};
    return std::ranges::any_of(kSystem,
                               [path](std::string_view directory) { return isWithin(path, directory); }) ||
           path.find("/site-packages/") != std::string_view::npos ||
           path.find("/__pycache__/") != std::string_view::npos;
}

void Journal::noteInput(const Path& path, const FileState& state) const {
    // All ranks read the same inputs. A shared file system caches the look-up, but not an attempt to create.
    if (!m_store.has(kInputs, path) && !m_store.add(kInputs, path, state)) {
        m_store.clearFlag(kJournalComplete);
    }
}

void Journal::noteProblem(const Path& path, Problem problem) const {
    FileState state;
    state.flags = static_cast<std::uint32_t>(problem);
    if (!m_store.add(kProblems, path, state)) {
        m_store.clearFlag(kJournalComplete);
    }
}

void Journal::noteCreated(const Path& path, std::uint32_t writer) const {
    FileState absent;
    absent.writer = writer;
    if (!m_store.add(kOriginals, path, absent)) {
        m_store.clearFlag(kJournalComplete);
    }
}

FileState Journal::beforeChange(const Path& path, Change change, std::uint32_t writer, int readable) const {
    // Every process adds the entry before it changes the file, so the state in the winning entry is the
    // original.
    FileState now = FileState::of(path.c_str());
    now.writer = writer;
    if (S_ISREG(now.mode) && now.size != 0) {
        if (change != Change::Truncate && change != Change::Remove) {
            now.sample = m_store.has(kOriginals, path) ? 0 : sampleOf(path.c_str(), readable, now.size);
        } else if (!isSystemFile(path) && !m_store.has(kInputs, path)) {
            now.flags = FileState::kDiscarded;
        }
    }
    if (m_store.settings().run != 0 && now.size != 0 && !S_ISDIR(now.mode) &&
        arrivedDuringSession(m_store, path)) {
        now.flags = FileState::kArrived;
    }
    const std::optional<FileState> original = m_store.add(kOriginals, path, now);
    if (!original) {
        m_store.clearFlag(kJournalComplete);
        return now;
    }
    // An operation that was to discard the contents may have failed, and a later one may need them.
    const bool discarded = original->flags == FileState::kDiscarded &&
                           (now.flags == FileState::kDiscarded || !now.sameVersion(*original));
    const bool hasContents = original->size != 0 && (S_ISREG(original->mode) || S_ISLNK(original->mode));
    const auto settled = [&] { return m_store.has(kSaved, path) || m_store.has(kProblems, path); };
    if (change == Change::Keep || discarded || !hasContents || settled()) {
        return *original;
    }
    const sys::Lock lock(m_store.lockFor(path).c_str());
    if (!settled()) {
        if (const Problem problem = save(path, *original, change, readable);
            problem != Problem::None && !settled()) {
            noteProblem(path, problem);
        }
    }
    return *original;
}

Problem Journal::save(const Path& path, const FileState& original, Change change, int readable) const {
    if (!m_store.prepare(kSaved, path)) {
        return Problem::NoSpace;
    }
    const StorePath saved = m_store.entry(kSaved, path);
    const bool tooLarge = original.size > m_store.settings().copyLimit;
    const bool unlinks = change == Change::Remove || change == Change::Publish;
    if (sys::Status status; unlinks && (tooLarge || original.size >= kLinkFromBytes) &&
                            sys::status(path.c_str(), status) && S_ISREG(status.st_mode) &&
                            status.st_nlink == 1 && sys::makeLink(path.c_str(), saved.c_str())) {
        return Problem::None;
    }
    if (tooLarge || !sys::fitsSizeLimit(original.size)) {
        return Problem::TooLarge;
    }
    if (original.size >
        fairShare(DiskSpace::of(m_store.settings().root.c_str()).unclaimedBytes(&m_store), 0)) {
        return Problem::NoSpace; // the copy must not take the space that the program is about to use
    }
    const StorePath temporary = m_store.temporary();
    const sys::File copy(temporary.c_str(), O_WRONLY | O_CREAT | O_EXCL);
    const bool done =
        copy &&
        (S_ISLNK(original.mode) ? writeLinkTarget(path, copy.fd())
                                : copyStart(path.c_str(), readable, copy.fd(), original.size)) &&
        sys::moveUnlessPresent(temporary.c_str(), saved.c_str());
    Problem problem = Problem::None;
    if (!done) {
        problem = errno == ENOSPC || errno == EDQUOT ? Problem::NoSpace : Problem::Unreadable;
    }
    sys::erase(temporary.c_str());
    return problem;
}

void Journal::discardContents() const {
    m_store.forEach(kSaved, [this](std::string_view host, const Path& path) {
        if (host == m_store.hostOf(parentOf(path)) && sys::erase(m_store.entry(kSaved, path).c_str())) {
            noteProblem(path, Problem::NoSpace);
        }
    });
}

bool Journal::findContents(const Path& path, const FileState& original, Path& source) const {
    const auto holdsContents = [&] {
        const std::uint32_t sample = sampleOf(source.c_str(), -1, original.size);
        return sample != 0 && (original.sample == 0 || sample == original.sample);
    };
    if (original.size == 0) {
        source.assign("/dev/null");
        return true;
    }
    if (m_store.has(kSaved, path)) {
        source.assign(m_store.entry(kSaved, path));
        return holdsContents();
    }
    source.assign(path);
    return FileState::of(path.c_str()).sameVersion(original) ||
           (original.sample != 0 && !m_store.has(kProblems, path) && holdsContents());
}

bool Journal::readTarget(const Path& path, Path& target) const {
    const sys::File saved(m_store.entry(kSaved, path).c_str(), O_RDONLY);
    if (!saved) {
        return sys::readLink(path.c_str(), target);
    }
    return target.fill(
        [&](char* to, std::size_t room) { return syscall(SYS_pread64, saved.fd(), to, room, 0L); });
}

bool createCopy(const char* from, const char* to, const FileState& state) {
    const sys::File copy(to, O_WRONLY | O_CREAT | O_EXCL);
    if (!copy) {
        return false;
    }
    errno = EFBIG;
    const bool filled = sys::fitsSizeLimit(state.size) &&
                        (from == nullptr ? syscall(SYS_ftruncate, copy.fd(), state.size) == 0
                                         : copyStart(from, -1, copy.fd(), state.size));
    if (!filled) {
        const int error = errno;
        sys::erase(to);
        errno = error;
        return false;
    }
    sys::setAttributes(copy.fd(), state.mode, state.modifiedNs);
    return true;
}

} // namespace stopline::files
