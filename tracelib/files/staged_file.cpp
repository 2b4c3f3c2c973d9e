#include "tracelib/files/staged_file.h"

#include "tracelib/files/journal.h"

#include <algorithm>
#include <csignal>
#include <cstdio>
#include <fstream>
#include <linux/magic.h>
#include <string>
#include <sys/vfs.h>
#include <sys/xattr.h>

namespace stopline::files {

namespace {

constexpr const char* kAccessAcl = "system.posix_acl_access";

bool isInState(const char* path, const FileState& expected) {
    const FileState now = FileState::of(path);
    errno = EBUSY;
    return now.sameVersion(expected) && now.inode == expected.inode;
}

/// The writers are checked first, because one may write and close in between.
bool isUntouched(const char* path, const FileState& expected) {
    const bool inUse = expected.flags != FileState::kLinked && isOpenForWriting(path);
    return isInState(path, expected) && !inUse;
}

bool moveWithFlags(const char* from, const char* to, unsigned flags) {
    return syscall(SYS_renameat2, AT_FDCWD, from, AT_FDCWD, to, flags) == 0;
}

bool moveToFreeName(const char* from, const char* to) {
    // NFS and Lustre have no rename flags.
    return moveWithFlags(from, to, RENAME_NOREPLACE) || sys::makeLink(from, to) ||
           (isInState(to, {}) && sys::move(from, to));
}

/// Only a lost ACL is a failure: the system assigns security labels and the like by itself.
bool copyExtendedAttributes(const char* from, const char* to) {
    std::string names(XATTR_LIST_MAX, '\0');
    names.resize(
        static_cast<std::size_t>(std::max<ssize_t>(0, llistxattr(from, names.data(), names.size()))));
    std::string value(XATTR_SIZE_MAX, '\0');
    lremovexattr(to, kAccessAcl);
    for (std::string_view rest = names; !rest.empty();) {
        const std::string name(takeField(rest, '\0'));
        const bool isAcl = name.starts_with("system.");
        if (!isAcl && !name.starts_with("user.") && name != "security.selinux") {
            continue;
        }
        const ssize_t size = lgetxattr(from, name.c_str(), value.data(), value.size());
        const int flags = name.starts_with("user.") ? XATTR_CREATE : 0; // the replay's own values stay
        if ((size < 0 ||
             lsetxattr(to, name.c_str(), value.data(), static_cast<std::size_t>(size), flags) != 0) &&
            isAcl) {
            return false;
        }
    }
    return true;
}

} // namespace

bool hasAcl(const char* path) {
    return lgetxattr(path, kAccessAcl, nullptr, 0) > 0;
}

bool isDefaultMode(std::uint32_t mode) {
    std::ifstream status("/proc/self/status"); // umask() would change the mask of all threads for a moment
    mode_t mask = 0;
    for (std::string word; status >> word && word != "Umask:";) {
    }
    status >> std::oct >> mask;
    return (mode & ALLPERMS) == (DEFFILEMODE & ~mask);
}

bool isOpenForWriting(const char* path) {
    const sys::File file(path, O_RDONLY | O_NONBLOCK | O_NOFOLLOW);
    struct statfs system {};
    // These refuse a lease for other reasons too. The last two are CIFS and SMB2.
    if (fstatfs(file.fd(), &system) != 0 || system.f_type == NFS_SUPER_MAGIC || system.f_type == 0xFF534D42 ||
        system.f_type == 0xFE534D42) {
        return false;
    }
    // The kernel grants a read lease only if nobody writes. Breaking it sends a signal; this one is ignored.
    fcntl(file.fd(), F_SETSIG, SIGURG);
    const bool refused = fcntl(file.fd(), F_SETLEASE, F_RDLCK) != 0 && errno == EAGAIN;
    fcntl(file.fd(), F_SETLEASE, F_UNLCK);
    return refused;
}

bool haveSameStart(const char* left, const char* right, std::uint64_t bytes) {
    if (!S_ISREG(FileState::of(left).mode) || !S_ISREG(FileState::of(right).mode)) {
        Path a;
        Path b;
        return sys::readLink(left, a) && sys::readLink(right, b) && a.view() == b.view();
    }
    std::ifstream first(left, std::ios::binary);
    std::ifstream second(right, std::ios::binary);
    for (std::string a, b; bytes != 0; bytes -= a.size()) {
        a.resize(std::min<std::uint64_t>(bytes, 1U << 16U));
        b.resize(a.size());
        if (!first.read(a.data(), std::ssize(a)) || !second.read(b.data(), std::ssize(b)) || a != b) {
            return false;
        }
    }
    return true;
}

StagedFile::StagedFile(const Store& store, const Path& path) : m_path(parentOf(path)) {
    m_path.descend(nameOf(store.settings().root)) << ".new";
    sys::erase(m_path.c_str());
}

StagedFile::~StagedFile() {
    sys::erase(m_path.c_str());
}

bool StagedFile::link(const char* from) const {
    return sys::makeLink(from, m_path.c_str());
}

bool StagedFile::copy(const char* from, const FileState& state) const {
    if (Path target; S_ISLNK(state.mode)) {
        return sys::readLink(from, target) && sys::makeSymlink(target.c_str(), m_path.c_str());
    }
    return createCopy(from, m_path.c_str(), state) && fsync(sys::File(m_path.c_str(), O_RDONLY).fd()) == 0;
}

bool StagedFile::takeAttributesOf(const char* model) const {
    sys::Status wanted;
    sys::Status own;
    return sys::status(model, wanted) && sys::status(m_path.c_str(), own) &&
           ((own.st_uid == wanted.st_uid && own.st_gid == wanted.st_gid) ||
            lchown(m_path.c_str(), wanted.st_uid, wanted.st_gid) == 0) &&
           (own.st_mode == wanted.st_mode || sys::setMode(m_path.c_str(), wanted.st_mode)) &&
           copyExtendedAttributes(model, m_path.c_str());
}

void StagedFile::inheritAttributes() const {
    const Path directory(parentOf(m_path));
    const std::uint32_t mode = state().mode;
    if (sys::Status status; sys::status(directory.c_str(), status)) {
        syscall(SYS_fchownat, AT_FDCWD, m_path.c_str(), -1,
                (status.st_mode & S_ISGID) != 0 ? status.st_gid : getegid(), AT_SYMLINK_NOFOLLOW);
    }
    if (!S_ISREG(mode) || getxattr(directory.c_str(), kDefaultAcl, nullptr, 0) <= 0) {
        return;
    }
    // A default ACL takes the place of the umask. The kernel applies it to a sample file.
    const mode_t requested = isDefaultMode(mode) ? DEFFILEMODE : mode & ALLPERMS;
    const Path sample = Path(m_path) << ".sample";
    if (sys::File(sample.c_str(), O_WRONLY | O_CREAT | O_EXCL, requested)) {
        takeAttributesOf(sample.c_str());
    }
    sys::erase(sample.c_str());
}

bool StagedFile::replace(const char* path, const FileState& expected) const {
    if (!expected.exists()) {
        return moveToFreeName(m_path.c_str(), path);
    }
    // The old version goes only when the new one is on the disk.
    if (const sys::File file(m_path.c_str(), O_RDONLY | O_NOFOLLOW);
        (file && fdatasync(file.fd()) != 0 && errno != EINVAL) || !isUntouched(path, expected)) {
        return false;
    }
    if (!moveWithFlags(m_path.c_str(), path, RENAME_EXCHANGE)) {
        return sys::move(m_path.c_str(), path);
    }
    if (isUntouched(m_path.c_str(), expected)) {
        return true;
    }
    sys::move(m_path.c_str(), path);
    errno = EBUSY;
    return false;
}

bool StagedFile::remove(const char* path, const FileState& expected) const {
    if (!isUntouched(path, expected) || !sys::move(path, m_path.c_str())) {
        return false;
    }
    if (isUntouched(m_path.c_str(), expected)) {
        return true;
    }
    moveToFreeName(m_path.c_str(), path);
    errno = EBUSY;
    return false;
}

} // namespace stopline::files
