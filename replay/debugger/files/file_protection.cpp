#include "replay/debugger/files/file_protection.h"

#include "gdbmi/base/native/native_text.h"
#include "replay/debugger/files/file_check.h"
#include "replay/debugger/files/journal_archive.h"
#include "replay/debugger/files/store_setup.h"

#include <QCoreApplication>
#include <QFile>

namespace stopline::replay {

FileProtection::FileProtection(QString agent, std::function<void(const QString&)> warn)
    : m_agent(std::move(agent)), m_warn(std::move(warn)) {
    m_worker.setMaxThreadCount(1);
    m_worker.setExpiryTimeout(-1); // the job may leave no room for another thread
}

FileProtection::~FileProtection() {
    m_worker.waitForDone();
}

void FileProtection::post(std::function<void()> call) {
    QMetaObject::invokeMethod(this, std::move(call), Qt::QueuedConnection);
}

void FileProtection::open(const QString& directory, bool publishes, const QStringList& launcherFiles) {
    m_worker.start([this, directory, publishes, launcherFiles] {
        endRunNow();
        m_lease.reset();
        CreatedStore created = createFileStore(directory, publishes, m_agent);
        m_lease = std::move(created.lease);
        m_directory = directory;
        m_launcherFiles = launcherFiles;
        m_whyUnprotected = m_lease ? QString() : created.problem;
        m_run = 0;
        m_lacksResult = false;
        if (m_lease && !created.problem.isEmpty()) {
            post([this, text = created.problem] { m_warn(text); });
        }
    });
}

void FileProtection::load(const QByteArray& archive, const QString& recording) {
    m_worker.start([this, archive, recording] {
        if (m_lease) {
            unpackJournal(archive, recording, m_lease->ofRun(0));
        }
    });
}

void FileProtection::beginRun(bool replay, const std::function<void(const QByteArray&)>& then) {
    m_worker.start([this, replay, then] {
        endRunNow();
        m_run += replay ? 1 : 0;
        if (m_lease && !m_lease->beginRun(m_run) && replay) {
            post([this, reason = qt_error_string(errno)] {
                m_warn(QStringLiteral(
                           "The replay cannot write files: %1. Free some disk space and go back again.")
                           .arg(reason));
            });
        }
        post([then, variable = m_lease ? QByteArray(m_lease->ofRun(m_run).settings().encode().c_str())
                                       : QByteArray()] { then(variable); });
    });
}

void FileProtection::publish(const std::function<void()>& then) {
    m_worker.start([this, then] {
        if (m_lease) {
            m_lease->markFurthest(m_run);
            files::Publisher::publish(m_lease->ofRun(m_run), files::Publisher::Pass::Interim);
        }
        post(then);
    });
}

void FileProtection::noteFinished() {
    m_worker.start([this] {
        if (m_lease) {
            m_lease->ofRun(m_run).setFlag(files::Layer::ofRun(m_run).finished());
        }
    });
}

void FileProtection::noteCutShort() {
    m_worker.start([this] {
        const files::Layer layer = files::Layer::ofRun(m_run);
        if (m_lease && !m_lease->ofRun(m_run).setFlag(layer.cutShort())) {
            m_lease->ofRun(m_run).clearFlag(layer.intact());
        }
    });
}

void FileProtection::noteRepetition(bool differs) {
    m_worker.start([this, differs] {
        const files::Standing standing = differs ? files::Standing::Differs : files::Standing::Repeats;
        if (m_lease) {
            m_lease->setStanding(m_run, m_lacksResult && !differs ? files::Standing::Furthest : standing);
        }
    });
}

void FileProtection::endRun() {
    m_worker.start([this] { endRunNow(); });
}

void FileProtection::finishRun() {
    m_worker.start([this] {
        if (m_lease && m_run != 0) {
            postWarnings(m_lease->finishRun(m_run).warnings);
        }
    });
}

void FileProtection::endRunNow() {
    if (m_lease && m_run != 0) {
        const bool furthest =
            m_lease->ofRun(m_run).flag(files::Layer::ofRun(m_run).standing(files::Standing::Furthest));
        const files::PublishReport report = m_lease->endRun(m_run);
        m_lacksResult = furthest ? !report.complete : m_lacksResult;
        postWarnings(report.warnings);
        m_warned.clear();
    }
}

void FileProtection::postWarnings(const std::vector<std::string>& warnings) {
    for (const std::string& warning : warnings) {
        if (m_warned.insert(warning).second) {
            post([this, text = fromNative(warning)] { m_warn(text); });
        }
    }
}

void FileProtection::check(qint64 fromNs, qint64 toNs, const std::function<void(const FileFindings&)>& then) {
    m_worker.start([this, fromNs, toNs, then] {
        FileFindings found;
        if (m_lease) {
            if (fromNs < toNs) {
                findUnseenWrites(m_lease->ofRun(m_run), m_directory, fromNs, toNs, m_launcherFiles);
            }
            found = checkFiles(m_lease->ofRun(m_run));
        } else if (!m_whyUnprotected.isEmpty()) {
            found.unprotected << m_whyUnprotected;
        }
        post([then, found] { then(found); });
    });
}

void FileProtection::flush() {
    m_worker.waitForDone();
    QCoreApplication::sendPostedEvents(this, QEvent::MetaCall);
}

void FileProtection::close() {
    m_worker.waitForDone();
    endRunNow();
    m_lease.reset();
    flush(); // the last warnings
}

} // namespace stopline::replay
