#include "app/commands/job_exchange.h"

#include "gdbmi/base/native/native_text.h"
#include "replay/job/job.h"
#include "replay/output/output_file.h"
#include "tracelib/format/each_job.h"

#include <QCoreApplication>
#include <QJsonArray>
#include <QJsonDocument>
#include <QRegularExpression>

#include <sys/file.h>
#include <unistd.h>

namespace stopline::app {

using namespace Qt::StringLiterals;

namespace {

constexpr QStringView kRequestFile = u"request";
/// AddressSanitizer refuses to start after another preloaded library.
constexpr QStringView kSanitizerOption = u"verify_asan_link_order=0";

QString jobFile(const QString& folder, int job, const QString& suffix) {
    return u"%1/%2.%3"_s.arg(folder, QString::number(job), suffix);
}

void prependEntry(QProcessEnvironment& environment, const QString& name, const QString& entry) {
    environment.insert(name, environment.contains(name) ? entry + u':' + environment.value(name) : entry);
}

/// The command may have added entries of its own.
void removeEntry(const char* name, const QString& entry) {
    QString value = qEnvironmentVariable(name);
    if (value == entry) {
        qunsetenv(name);
    } else if (const qsizetype at = value.indexOf(entry); at >= 0) {
        const bool last = at + entry.size() == value.size();
        qputenv(name, value.remove(last ? at - 1 : at, entry.size() + 1).toUtf8());
    }
}

} // namespace

JobExchange::JobExchange(const QStringList& arguments)
    : m_folder(QDir::temp().absoluteFilePath(u"stopline-jobs-XXXXXX"_s)),
      m_request(m_folder.filePath(kRequestFile.toString())) {
    static const QRegularExpression separators(u"[ :$]"_s);
    const QString installed = QDir(replay::Installation::find().libraryDirectory)
                                  .absoluteFilePath(QLatin1StringView(jobs::kLibrary));
    m_library =
        installed.contains(separators) ? m_folder.filePath(QLatin1StringView(jobs::kLibrary)) : installed;
    const QJsonObject request{{u"arguments"_s, QJsonArray::fromStringList(arguments)},
                              {u"directory"_s, QDir::currentPath()},
                              {u"library"_s, m_library}};
    QFile unhandled(m_folder.filePath(QLatin1StringView(jobs::kUnhandledFile)));
    if (!QFileInfo(installed).isFile()) {
        m_problem = u"%1 is missing. Build or install Stopline again."_s.arg(installed);
    } else if (!m_folder.isValid() || m_library.contains(separators) ||
               (m_library != installed && !QFile::link(installed, m_library)) ||
               !QFile::link(QFile::symLinkTarget(u"/proc/self/exe"_s),
                            m_folder.filePath(QLatin1StringView(jobs::kStoplineLink))) ||
               !unhandled.open(QIODevice::WriteOnly) || !m_request.open(QIODevice::WriteOnly) ||
               m_request.write(QJsonDocument(request).toJson()) < 0 || !m_request.flush() ||
               ::flock(m_request.handle(), LOCK_EX) != 0) {
        m_problem =
            u"%1 cannot hold the files of the jobs. Set TMPDIR to a local directory without blanks."_s.arg(
                QDir::tempPath());
    }
}

QProcessEnvironment JobExchange::trapping(QProcessEnvironment environment) const {
    prependEntry(environment, u"LD_PRELOAD"_s, m_library);
    prependEntry(environment, u"ASAN_OPTIONS"_s, kSanitizerOption.toString());
    environment.insert(QLatin1StringView(jobs::kFolderVariable), m_folder.path());
    return environment;
}

int JobExchange::jobCount() const {
    return int(QDir(m_folder.path()).entryList({u"*.claim"_s}, QDir::Files, QDir::NoSort).size());
}

bool JobExchange::isAtWork(int job) const {
    QFile claim(jobFile(m_folder.path(), job, u"claim"_s));
    return claim.open(QIODevice::ReadOnly) && ::flock(claim.handle(), LOCK_SH | LOCK_NB) != 0;
}

QJsonObject JobExchange::postOf(int job) const {
    QFile file(jobFile(m_folder.path(), job, u"json"_s));
    return file.open(QIODevice::ReadOnly) ? QJsonDocument::fromJson(file.readAll()).object() : QJsonObject();
}

QStringList JobExchange::unhandledPrograms() const {
    QFile file(m_folder.filePath(QLatin1StringView(jobs::kUnhandledFile)));
    QStringList names;
    for (const bool open = file.open(QIODevice::ReadOnly); open && !file.atEnd();) {
        names << fromNative(file.readLine().trimmed().toStdString()).section(u'/', -1);
    }
    names.sort();
    names.removeDuplicates();
    return names;
}

JobPost::JobPost()
    : m_folder(qEnvironmentVariable(jobs::kFolderVariable)),
      m_requestFile(m_folder + u'/' + kRequestFile.toString()) {
    if (!m_folder.isEmpty() && m_requestFile.open(QIODevice::ReadOnly)) {
        m_request = QJsonDocument::fromJson(m_requestFile.readAll()).object();
    }
    qunsetenv(jobs::kFolderVariable);
    if (!m_request.isEmpty()) {
        removeEntry("LD_PRELOAD", m_request[u"library"].toString());
        removeEntry("ASAN_OPTIONS", kSanitizerOption.toString());
    }
}

QStringList JobPost::arguments() const {
    return m_request[u"arguments"].toVariant().toStringList();
}

QString JobPost::directory() const {
    return m_request[u"directory"].toString();
}

/// The claim is locked before it gets its name, so nobody sees it unlocked.
int JobPost::claimNumber() {
    m_claim.setFileName(u"%1/%2.new"_s.arg(m_folder).arg(QCoreApplication::applicationPid()));
    QFile::remove(m_claim.fileName());
    if (!m_claim.open(QIODevice::WriteOnly) || ::flock(m_claim.handle(), LOCK_EX) != 0) {
        return 0;
    }
    const std::string claim = toNative(m_claim.fileName());
    for (m_number = 1; ::link(claim.c_str(), toNative(pathOf(u"claim"_s)).c_str()) != 0; ++m_number) {
        if (errno != EEXIST) {
            return 0;
        }
    }
    return m_number;
}

QString JobPost::pathOf(const QString& suffix) const {
    return jobFile(m_folder, m_number, suffix);
}

/// A post that is lost shows as a job that has not finished.
void JobPost::post(const QJsonObject& state) const {
    std::ignore = replay::writeOutput(pathOf(u"json"_s), QJsonDocument(state).toJson(QJsonDocument::Compact));
}

void JobPost::awaitEnd() const {
    while (::flock(m_requestFile.handle(), LOCK_SH) != 0 && errno == EINTR) {
    }
}

} // namespace stopline::app
