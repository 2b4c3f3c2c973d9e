#include "replay/model/recording/recording_name.h"

#include <QDirIterator>
#include <QFile>
#include <QFileInfo>
#include <QRegularExpression>
#include <QSysInfo>

#include <algorithm>
#include <array>
#include <cerrno>
#include <chrono>
#include <fcntl.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

namespace stopline::replay {

using namespace Qt::StringLiterals;

namespace {

constexpr std::chrono::seconds kHeartbeat{30};
/// A run on another host that has been silent for so long has died. Its end may be busy for minutes.
constexpr std::chrono::seconds kAbandonedAfter{3600};

QString lockFileOf(const QString& recording) {
    const qsizetype name = recording.lastIndexOf(u'/') + 1;
    return recording.left(name) + u'.' + recording.mid(name) + u".lock"_s;
}

/// "out/run.stopline" gives "out/run" and ".stopline".
std::pair<QString, QString> splitAtExtension(const QString& path) {
    const qsizetype dot = path.lastIndexOf(u'.');
    return dot > path.lastIndexOf(u'/') + 1 ? std::pair(path.left(dot), path.mid(dot))
                                            : std::pair(path, QString());
}

QByteArray kernelIdentity() {
    return QSysInfo::machineHostName().toUtf8() + ' ' + QSysInfo::bootUniqueId() + '\n';
}

bool isOpenAs(int descriptor, const QString& path) {
    struct stat opened {};
    struct stat named {};
    return ::fstat(descriptor, &opened) == 0 && ::stat(QFile::encodeName(path).constData(), &named) == 0 &&
           opened.st_dev == named.st_dev && opened.st_ino == named.st_ino;
}

/// Only a holder under this kernel is certain to show by its flock(). Leaves the descriptor locked if it can.
bool isAbandoned(int lock, struct stat& status) {
    const bool locked = ::flock(lock, LOCK_EX | LOCK_NB) == 0;
    if ((!locked && errno == EWOULDBLOCK) || ::fstat(lock, &status) != 0) {
        return false;
    }
    std::array<char, 512> holder{};
    const ssize_t length = std::max<ssize_t>(::pread(lock, holder.data(), holder.size(), 0), 0);
    return (locked && QByteArray(holder.data(), length) == kernelIdentity()) ||
           QDateTime::currentSecsSinceEpoch() - status.st_mtime > kAbandonedAfter.count();
}

int openLockFile(const QString& path, int flags) {
    return ::open(QFile::encodeName(path).constData(), flags | O_RDWR | O_CLOEXEC | O_NOFOLLOW | O_NONBLOCK,
                  DEFFILEMODE);
}

bool hasFiles(const QString& recording) {
    return std::ranges::any_of(std::array{u""_s, u".part"_s, u".files"_s, u".history"_s},
                               [&recording](const QString& suffix) {
                                   const QFileInfo file(recording + suffix);
                                   return file.exists() || file.isSymLink();
                               });
}

bool isReserved(const QString& recording) {
    const int lock = openLockFile(lockFileOf(recording), 0);
    if (lock < 0) {
        return errno != ENOENT;
    }
    struct stat status {};
    const bool abandoned = isAbandoned(lock, status);
    ::close(lock);
    return !abandoned;
}

} // namespace

RecordingName::RecordingName(const QString& wanted, Choice choice) : m_wanted(wanted), m_path(wanted) {
    if (choice == Choice::Unused) {
        claimFrom(2);
        return;
    }
    if (const QFileInfo file(wanted); wanted.isEmpty() || (file.exists() && !file.isFile())) {
        return;
    }
    if (choice == Choice::Exact) {
        m_isTaken = claim(wanted) == Claim::Taken;
    } else {
        // The tasks of a job array start one after the other. None may replace the recording of an earlier
        // one.
        m_hadCompany = std::ranges::any_of(siblings(), isReserved);
        claimFrom(1);
    }
    m_began = QFileInfo(lockFileOf(m_path)).lastModified();
    m_heartbeat.callOnTimeout([this] { ::futimens(m_lock, nullptr); });
    m_heartbeat.start(kHeartbeat);
}

void RecordingName::claimFrom(int first) {
    for (int number = first;; ++number) {
        const QString candidate = numbered(number);
        const auto isUsed = [&] { return (number > 1 || m_hadCompany) && hasFiles(candidate); };
        const Claim claimed = isUsed() ? Claim::Taken : claim(candidate);
        if (claimed == Claim::Impossible || (claimed == Claim::Granted && !isUsed())) {
            m_path = candidate;
            return;
        }
        release();
    }
}

RecordingName::~RecordingName() {
    release();
}

bool RecordingName::shared() const {
    return m_hadCompany || m_path != m_wanted ||
           (m_lock >= 0 && std::ranges::any_of(siblings(), [this](const QString& other) {
                return isReserved(other) || QFileInfo(other).lastModified() > m_began;
            }));
}

RecordingName::Claim RecordingName::claim(const QString& path) {
    const QString lock = lockFileOf(path);
    m_lock = openLockFile(lock, O_CREAT | O_EXCL);
    if (m_lock >= 0) {
        ::flock(m_lock, LOCK_EX); // others hold it only for a look
    } else if (errno != EEXIST) {
        return Claim::Impossible;
    } else if (!takeOver(lock)) {
        return Claim::Taken;
    }
    m_path = path;
    // Without the text, as on a full disk, the reservation only takes longer to count as abandoned.
    const QByteArray holder = kernelIdentity();
    if (::ftruncate(m_lock, 0) != 0 || ::pwrite(m_lock, holder.data(), std::size_t(holder.size()), 0) < 0) {
        ::futimens(m_lock, nullptr);
    }
    return Claim::Granted;
}

bool RecordingName::takeOver(const QString& lock) {
    const int found = openLockFile(lock, 0);
    if (found < 0) {
        return false;
    }
    if (struct stat status{}; isAbandoned(found, status) && isOpenAs(found, lock)) {
        // Runs on several hosts may all have come this far. Only one of them can create this file.
        const QString proof = u"%1.%2.%3"_s.arg(lock, QString::number(status.st_mtim.tv_sec),
                                                QString::number(status.st_mtim.tv_nsec));
        if (const int created = openLockFile(proof, O_CREAT | O_EXCL); created >= 0) {
            ::close(created);
            m_takeover = proof;
            m_lock = found;
            return true;
        }
    }
    ::close(found);
    return false;
}

void RecordingName::release() {
    if (m_lock < 0) {
        return;
    }
    if (isOpenAs(m_lock, lockFileOf(m_path))) {
        QFile::remove(lockFileOf(m_path));
    }
    if (!m_takeover.isEmpty()) {
        QFile::remove(std::exchange(m_takeover, {}));
    }
    ::close(std::exchange(m_lock, -1));
}

QString RecordingName::numbered(int number) const {
    const auto [stem, extension] = splitAtExtension(m_wanted);
    return number == 1 ? m_wanted : stem + u'.' + QString::number(number) + extension;
}

std::vector<QString> RecordingName::siblings() const {
    const QFileInfo wanted(m_wanted);
    const auto [stem, extension] = splitAtExtension(wanted.fileName());
    const QRegularExpression form(uR"(^\.?%1\.([1-9]\d{0,8})%2(\.lock)?$)"_s.arg(
        QRegularExpression::escape(stem), QRegularExpression::escape(extension)));
    std::vector<QString> found;
    for (QDirIterator entries(wanted.path(), QDir::Files | QDir::Hidden); entries.hasNext();) {
        entries.next();
        if (const auto match = form.match(entries.fileName());
            match.hasMatch() && numbered(match.captured(1).toInt()) != m_path) {
            found.push_back(numbered(match.captured(1).toInt()));
        }
    }
    return found;
}

} // namespace stopline::replay
