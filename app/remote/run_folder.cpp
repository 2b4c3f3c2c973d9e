#include "app/remote/run_folder.h"

#include <QDir>
#include <QRegularExpression>

#include <cerrno>
#include <fcntl.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <unistd.h>

namespace stopline::app {

using namespace Qt::StringLiterals;

namespace {

Error folderError(const QString& problem) {
    return {ErrorCode::Unavailable,
            problem + u". Set STOPLINE_RUNS to a short path of a private folder on a local disk."_s};
}

/// Creates it if it is missing.
Result<QString> privateFolder(const QString& folder) {
    const QByteArray path = QFile::encodeName(folder);
    struct stat found {};
    if ((::mkdir(path.constData(), S_IRWXU) != 0 && errno != EEXIST) ||
        ::lstat(path.constData(), &found) != 0) {
        return folderError(u"cannot create %1: %2"_s.arg(folder, qt_error_string()));
    }
    if (!S_ISDIR(found.st_mode) || found.st_uid != ::geteuid() ||
        (found.st_mode & (S_IRWXG | S_IRWXO)) != 0) {
        return folderError(u"%1 is not a folder that belongs to you and has mode 700"_s.arg(folder));
    }
    return folder;
}

/// Neither XDG_RUNTIME_DIR, which goes at the last logout, nor TMPDIR, which differs between a user's shells.
Result<QString> privateFolder() {
    QString folder = qEnvironmentVariable("STOPLINE_RUNS");
    if (folder.isEmpty()) {
        folder = u"/tmp/stopline-runs-%1"_s.arg(::geteuid());
    }
    return privateFolder(QDir(folder).absolutePath());
}

struct flock wholeFileLock() {
    struct flock lock {};
    lock.l_type = F_WRLCK;
    return lock;
}

/// A server that was killed leaves its socket behind, but not its lock.
bool isServed(const RunAddress& address) {
    QFile file(address.lock());
    struct flock lock = wholeFileLock();
    return file.open(QIODevice::ReadOnly) && ::fcntl(file.handle(), F_OFD_GETLK, &lock) == 0 &&
           lock.l_type != F_UNLCK;
}

} // namespace

Result<QList<RunAddress>> servedRuns() {
    const Result<QString> folder = privateFolder();
    if (!folder) {
        return folder.error();
    }
    QList<RunAddress> runs;
    for (const QString& file : QDir(folder.value()).entryList(QDir::System, QDir::NoSort)) {
        if (const RunAddress address{folder.value(), file.section(u'.', 0, -2)}; isServed(address)) {
            runs << address;
        }
    }
    std::ranges::sort(runs, {}, &RunAddress::name);
    return runs;
}

Result<RunAddress> findRun(const QString& name) {
    const Result<QList<RunAddress>> runs = servedRuns();
    if (!runs) {
        return runs.error();
    }
    QStringList names;
    for (const RunAddress& run : runs.value()) {
        if (run.name == name || (name.isEmpty() && runs.value().size() == 1)) {
            return run;
        }
        names << run.name;
    }
    if (names.isEmpty()) {
        return Error{ErrorCode::Unavailable,
                     u"no run is served on this host. `stopline serve` starts one."_s};
    }
    const QString problem =
        name.isEmpty() ? u"several runs are served"_s : u"no run is named `%1`"_s.arg(name);
    return Error{ErrorCode::Unavailable, problem + u". Give one of these names: "_s + names.join(u", ")};
}

QString unusedRunName(const QString& path) {
    constexpr qsizetype kMostLetters = 32;
    static const QRegularExpression unfit(uR"(^\W+|[^\w-])"_s);
    QString stem = QFileInfo(path).baseName().remove(unfit).left(kMostLetters);
    if (stem.isEmpty()) {
        stem = u"run"_s;
    }
    QString name = stem;
    for (int number = 2; findRun(name); ++number) {
        name = u"%1-%2"_s.arg(stem).arg(number);
    }
    return name;
}

bool peerIsSameUser(qintptr socket) {
    ucred peer{};
    socklen_t size = sizeof peer;
    return ::getsockopt(int(socket), SOL_SOCKET, SO_PEERCRED, &peer, &size) == 0 && peer.uid == ::geteuid();
}

Result<std::shared_ptr<RunClaim>> RunClaim::take(const QString& name) {
    static const QRegularExpression valid(uR"(\A\w[\w.-]{0,39}\z)"_s);
    if (!name.contains(valid)) {
        return Error{ErrorCode::Unavailable,
                     u"`%1` cannot name a run. Use up to 40 letters, digits, dots, hyphens and underscores, "
                     u"and begin with a letter or digit."_s.arg(name)};
    }
    const Result<QString> folder = privateFolder();
    if (!folder) {
        return folder.error();
    }
    auto claim = std::make_shared<RunClaim>(RunAddress{folder.value(), name});
    if (const Status locked = claim->lock(); !locked) {
        return locked.error();
    }
    if (const Status listening = claim->listen(); !listening) {
        return listening.error();
    }
    return claim;
}

bool RunClaim::holdsLock() const {
    struct stat named {};
    struct stat held {};
    return ::stat(QFile::encodeName(m_address.lock()).constData(), &named) == 0 &&
           ::fstat(m_lock, &held) == 0 && named.st_dev == held.st_dev && named.st_ino == held.st_ino;
}

bool RunClaim::renew() {
    const bool isLocked = holdsLock();
    if (m_lock < 0 || (isLocked && QFileInfo::exists(m_address.socket())) ||
        !privateFolder(m_address.folder)) {
        return false;
    }
    // It closes the descriptors of a failed attempt, or else the old ones.
    RunClaim next(m_address);
    if ((!isLocked && !next.lock()) || !next.listen()) {
        return false;
    }
    if (!isLocked) {
        std::swap(m_lock, next.m_lock);
    }
    std::swap(m_listener, next.m_listener);
    return true;
}

Status RunClaim::lock() {
    // The sticky bit protects the file from systemd-tmpfiles. It is never removed, since two servers could
    // then lock two files of one name.
    m_lock = ::open(QFile::encodeName(m_address.lock()).constData(), O_RDWR | O_CREAT | O_CLOEXEC,
                    S_ISVTX | S_IRUSR | S_IWUSR);
    struct flock lock = wholeFileLock();
    if (m_lock < 0 || ::fcntl(m_lock, F_OFD_SETLK, &lock) != 0) {
        if (errno != EAGAIN) {
            return folderError(u"cannot lock %1: %2"_s.arg(m_address.lock(), qt_error_string()));
        }
        return Error{ErrorCode::Unavailable,
                     u"a run named `%1` is already served. Choose another name, or end "
                     u"it with `stopline do --name %1 quit`."_s.arg(m_address.name)};
    }
    return Unit{};
}

Status RunClaim::listen() {
    const QByteArray path = QFile::encodeName(m_address.socket());
    sockaddr_un address{AF_UNIX, {}};
    if (path.size() >= std::ssize(address.sun_path)) {
        return folderError(u"%1 is too long for a socket"_s.arg(m_address.socket()));
    }
    std::ranges::copy(path, address.sun_path);
    ::unlink(path.constData());
    m_listener = ::socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
    if (m_listener < 0 ||
        ::bind(m_listener, reinterpret_cast<const sockaddr*>(&address), sizeof address) != 0 ||
        ::listen(m_listener, SOMAXCONN) != 0) {
        return folderError(u"cannot listen on %1: %2"_s.arg(m_address.socket(), qt_error_string()));
    }
    return Unit{};
}

void RunClaim::release() {
    if (holdsLock()) { // otherwise the socket may be another run's
        QFile::remove(m_address.socket());
    }
    if (m_lock >= 0) {
        ::close(std::exchange(m_lock, -1));
    }
}

RunClaim::~RunClaim() {
    for (const int descriptor : {m_lock, m_listener}) {
        if (descriptor >= 0) {
            ::close(descriptor);
        }
    }
}

} // namespace stopline::app
