#include "app/cli/rescued_runs.h"

#include "replay/debugger/job/recorder/recording_evidence.h"
#include "replay/debugger/job/recorder/recording_files.h"
#include "replay/model/describe/words.h"

#include <QCoreApplication>
#include <QDateTime>
#include <QDir>
#include <QSettings>

namespace stopline::app {

using namespace Qt::StringLiterals;

namespace {

constexpr auto kRescuedGroup = "rescued"_L1;

QDir rescueRoot() {
    const QString state = qEnvironmentVariable("XDG_STATE_HOME");
    return {(state.startsWith(u'/') ? state : QDir::homePath() + u"/.local/state"_s) +
            u"/stopline/rescued"_s};
}

bool hasEvidence(const QDir& folder) {
    return std::ranges::any_of(folder.entryInfoList({u"*.stopline"_s}, QDir::Files),
                               [](const QFileInfo& file) { return replay::holdsEvidence(file.filePath()); });
}

/// One lost connection can end many sessions, and some may still be saving. So recent folders all stay.
/// Returns a sentence about the older ones that stay for their failures, or an empty text.
QString removeOldRescues() {
    constexpr int kKeptRuns = 3;
    const QDateTime recent = QDateTime::currentDateTime().addSecs(-600);
    int kept = 0;
    quint64 evidenceBytes = 0;
    for (const QFileInfo& entry : rescueRoot().entryInfoList({u"20*-*-*"_s}, QDir::Dirs | QDir::NoSymLinks,
                                                             QDir::Name | QDir::Reversed)) {
        QDir folder(entry.filePath());
        const bool hasRun = !folder.entryList({u"*.stopline"_s}).isEmpty();
        if ((hasRun && ++kept <= kKeptRuns) || entry.lastModified() >= recent) {
            continue;
        }
        if (hasEvidence(folder)) {
            evidenceBytes += replay::diskBytesOf(folder.path());
        } else {
            folder.removeRecursively();
        }
    }
    return evidenceBytes == 0 ? QString()
                              : u" Older runs with failures keep %1 in %2 until you delete them."_s.arg(
                                    bytesText(evidenceBytes), rescueRoot().path());
}

} // namespace

QString createRescueFolder() {
    const QDir root = rescueRoot();
    const QString name = QDateTime::currentDateTime().toString(u"yyyyMMdd-HHmmss-") +
                         QString::number(QCoreApplication::applicationPid());
    if (root.mkpath(u"."_s)) {
        root.mkdir(name, QFile::ReadOwner | QFile::WriteOwner | QFile::ExeOwner);
    }
    return root.filePath(name);
}

void noteRescuedRun(const QString& folder, const RescuedRun& run) {
    QSettings settings;
    settings.beginGroup(kRescuedGroup);
    const QString key = QFileInfo(folder).fileName();
    settings.setValue(key, QStringList{run.file, run.text});
    settings.sync();
    if (const QString older = run.file.isEmpty() ? QString() : removeOldRescues(); !older.isEmpty()) {
        settings.setValue(key, QStringList{run.file, run.text + older});
        settings.sync();
    }
}

QList<RescuedRun> takeRescuedRuns() {
    QSettings settings;
    settings.beginGroup(kRescuedGroup);
    QList<RescuedRun> runs;
    for (const QString& key : settings.childKeys()) {
        const QStringList note = settings.value(key).toStringList();
        if (note.size() == 2 && (note.first().isEmpty() || QFile::exists(note.first()))) {
            runs << RescuedRun{note.first(), note.last()};
        }
        settings.remove(key);
    }
    return runs;
}

} // namespace stopline::app
