#include "app/commands/job_exchange.h"

#include "gdbmi/base/native/native_text.h"
#include "gdbmi/base/process/proc_files.h"
#include "replay/debugger/job/job.h"
#include "replay/model/output/output_file.h"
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

QByteArrayList variablesStartingWith(std::string_view prefix) {
    QByteArrayList entries;
    for (char** entry = environ; *entry != nullptr; ++entry) {
        if (std::string_view(*entry).starts_with(prefix)) {
            entries << *entry;
        }
    }
    return entries;
}

QByteArray loaderFileContents() {
    std::string bytes;
    for (const QByteArray& entry : variablesStartingWith(jobs::kLoaderPrefix)) {
        bytes += entry.toStdString() + '\0';
    }
    return QByteArray::fromStdString(bytes);
}

void restoreJobsLoaderVariables() {
    for (const QByteArray& entry : variablesStartingWith(jobs::kLoaderPrefix)) {
        qunsetenv(entry.left(entry.indexOf('=')).constData());
    }
    for (const QByteArray& entry : variablesStartingWith(jobs::kHiddenPrefix)) {
        const QByteArray name = entry.left(entry.indexOf('='));
        qunsetenv(name.constData());
        qputenv(name.constData() + jobs::kHiddenPrefix.size(), entry.mid(name.size() + 1));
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
    const auto create = [this](const char* name, const QByteArray& bytes) {
        return replay::writeOutput(m_folder.filePath(QLatin1StringView(name)), replay::kScratchOutput, bytes)
            .ok();
    };
    if (!QFileInfo(installed).isFile()) {
        m_problem = u"%1 is missing. Build or install Stopline again."_s.arg(installed);
    } else if (!m_folder.isValid() || m_library.contains(separators) ||
               (m_library != installed && !QFile::link(installed, m_library)) ||
               !QFile::link(QFile::symLinkTarget(QString::fromLatin1(process::kOwnProgramLink)),
                            m_folder.filePath(QLatin1StringView(jobs::kStoplineLink))) ||
               !create(jobs::kUnhandledFile, {}) || !create(jobs::kAllCountedFile, {}) ||
               !create(jobs::kLoaderFile, loaderFileContents()) || !m_request.open(QIODevice::WriteOnly) ||
               m_request.write(QJsonDocument(request).toJson()) < 0 || !m_request.flush() ||
               ::flock(m_request.handle(), LOCK_EX) != 0) {
        m_problem =
            u"%1 cannot hold the files of the jobs. Set TMPDIR to a local directory without blanks."_s.arg(
                QDir::tempPath());
    }
}

QProcessEnvironment JobExchange::trapping(QProcessEnvironment environment) const {
    prependEntry(environment, u"LD_PRELOAD"_s, m_library);
    prependEntry(environment, u"ASAN_OPTIONS"_s, QLatin1StringView(jobs::kSanitizerOption));
    environment.insert(QLatin1StringView(jobs::kFolderVariable), m_folder.path());
    return environment;
}

int JobExchange::jobCount() const {
    return int(QDir(m_folder.path())
                   .entryList({u"*."_s + QLatin1StringView(jobs::kClaimSuffix)}, QDir::Files, QDir::NoSort)
                   .size());
}

bool JobExchange::isAtWork(int job) const {
    QFile claim(jobFile(m_folder.path(), job, QLatin1StringView(jobs::kClaimSuffix)));
    return claim.open(QIODevice::ReadOnly) && ::flock(claim.handle(), LOCK_SH | LOCK_NB) != 0;
}

QJsonObject JobExchange::postOf(int job) const {
    QFile file(jobFile(m_folder.path(), job, u"json"_s));
    return file.open(QIODevice::ReadOnly) ? QJsonDocument::fromJson(file.readAll()).object() : QJsonObject();
}

QStringList JobExchange::plainCommandOf(int job) const {
    QFile claim(jobFile(m_folder.path(), job, QLatin1StringView(jobs::kClaimSuffix)));
    QStringList words =
        fromNative(claim.open(QIODevice::ReadOnly) ? claim.readAll().toStdString() : std::string())
            .split(QChar::Null);
    words.removeLast();
    return words;
}

bool JobExchange::hasCountedAll() const {
    return QFile::exists(m_folder.filePath(QLatin1StringView(jobs::kAllCountedFile)));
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
    restoreJobsLoaderVariables();
    if (!m_request.isEmpty()) {
        removeEntry("LD_PRELOAD", m_request[u"library"].toString());
        removeEntry("ASAN_OPTIONS", QLatin1StringView(jobs::kSanitizerOption));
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
    for (m_number = 1;
         ::link(claim.c_str(), toNative(pathOf(QLatin1StringView(jobs::kClaimSuffix))).c_str()) != 0;
         ++m_number) {
        if (errno != EEXIST) {
            return 0;
        }
    }
    return m_number;
}

void JobPost::noteUncounted() const {
    if (!m_folder.isEmpty()) {
        QFile::remove(m_folder + u'/' + QLatin1StringView(jobs::kAllCountedFile));
    }
}

QString JobPost::pathOf(const QString& suffix) const {
    return jobFile(m_folder, m_number, suffix);
}

/// A post that is lost shows as a job that has not finished.
void JobPost::post(const QJsonObject& state) const {
    std::ignore = replay::writeOutput(pathOf(u"json"_s), replay::kScratchOutput,
                                      QJsonDocument(state).toJson(QJsonDocument::Compact));
}

void JobPost::awaitEnd() const {
    while (::flock(m_requestFile.handle(), LOCK_SH) != 0 && errno == EINTR) {
    }
}

} // namespace stopline::app
