#include "app/cli/run_rescue.h"

#include "app/cli/launch_options.h"
#include "app/cli/rescued_runs.h"
#include "app/script/good_run.h"
#include "app/script/program_path.h"
#include "app/script/quantities.h"
#include "replay/debugger/job/recorder/recording_files.h"
#include "replay/debugger/session/api/saving_api.h"
#include "replay/model/describe/words.h"

#include <QDateTime>
#include <QDirIterator>
#include <QStorageInfo>

#include <algorithm>
#include <utility>

namespace stopline::app {

using namespace Qt::StringLiterals;

namespace {

constexpr int kRescueLimitMs = 120'000;
constexpr int kRescuePauseMs = 10'000; ///< after which ranks are saved while they run
constexpr int kRescueLookMs = 50;

void removeRescueFile(const QString& file) {
    if (!file.isEmpty()) {
        replay::removeRecording(file);
    }
}

} // namespace

quint64 RunRescue::configuredBytes(replay::Uses<replay::NoticeApi> session) {
    const QString text = qEnvironmentVariable("STOPLINE_RESCUE_SIZE");
    const Result<quint64> bytes = readSize(text);
    if (!bytes && !text.isEmpty()) {
        const QString& cause = bytes.error().text;
        session.notices().say(replay::Severity::Warning,
                              u"STOPLINE_RESCUE_SIZE is `%1`, which is no size%2, so 2G applies."_s.arg(
                                  text, cause.isEmpty() ? cause : u" (%1)"_s.arg(cause)),
                              u"Set it to a size such as 500M, or to 0."_s);
    }
    return bytes ? bytes.value() : quint64(2) << 30;
}

RunRescue::RunRescue(replay::UsesAll session, quint64 mostBytes)
    : QObject(session.events()), m_session(session), m_mostBytes(mostBytes) {
    m_watch.callOnTimeout(this, &RunRescue::look);
}

void RunRescue::start(Cause cause, std::function<void()> done) {
    replay::RankApi& ranks = m_session.ranks();
    // Lone ranks come from a recording, which still exists.
    if (ranks.isExternal() || ranks.alone() || ranks.rankCount() == 0 ||
        (!ranks.anyoneLives() && !ranks.retired())) {
        done();
        return;
    }
    m_cause = cause;
    m_done = std::move(done);
    m_folder = createRescueFolder();
    if (const QStorageInfo disk(m_folder); disk.bytesTotal() > 0) {
        m_mostBytes = std::min(m_mostBytes, quint64(disk.bytesAvailable()) / 2);
    }
    m_clock.start();
    m_watch.start(kRescueLookMs);
    m_session.control().cancel();
    const RankId shown = ranks.shownRank();
    ranks.setFocus({});
    ranks.setShownRank(shown);
    if (m_session.control().whyNot(replay::Verb::Pause).isEmpty()) {
        m_session.control().pause();
    }
}

void RunRescue::look() {
    const replay::RankApi& ranks = m_session.ranks();
    const QString obstacle = m_stage == Stage::Pausing ? m_session.saving().whyNotSave() : QString();
    if (m_clock.hasExpired(kRescueLimitMs)) {
        finish(obstacle.isEmpty() ? u"saving takes more than %1 s"_s.arg(kRescueLimitMs / 1000) : obstacle);
    } else if (const QString why = whyTooLarge(); !why.isEmpty()) {
        finish(why);
    } else if (!obstacle.isEmpty() && !ranks.jobExists() && !ranks.retired()) {
        finish(u"the job has ended meanwhile"_s);
    } else if (m_stage == Stage::Pausing && obstacle.isEmpty() &&
               (ranks.allStopped() || !ranks.anyoneLives() || m_clock.hasExpired(kRescuePauseMs))) {
        save(Stage::Calls);
    }
}

void RunRescue::save(Stage stage) {
    m_stage = stage;
    replay::SavingApi::Request request;
    QString name = u"/run.stopline"_s;
    if (stage == Stage::Calls) {
        name = u"/calls.stopline"_s;
    } else if (stage == Stage::ShownRank) {
        name = u"/rank.stopline"_s;
    }
    request.file = m_folder + name;
    if (stage != Stage::AllRanks) {
        request.imaged =
            stage == Stage::Calls ? QVector<RankId>() : QVector<RankId>{m_session.ranks().shownRank()};
    }
    request.hasFailed = !whyRunIsNotGood(m_session).isEmpty();
    request.progress = [](const QString&) {};
    m_saving.start(m_session.saving().save(request),
                   [this, file = request.file](const Result<QString>& result) {
                       QTimer::singleShot(0, this, [this, file, result] { onSaved(file, result); });
                   });
}

void RunRescue::onSaved(const QString& file, const Result<QString>& result) {
    if (!isActive()) {
        return;
    }
    if (const QString why = result ? whyTooLarge() : result.error().text; !why.isEmpty()) {
        finish(why);
        return;
    }
    const QString smaller = std::exchange(m_savedFile, file);
    m_savedStage = m_stage;
    leaveNote(u"saving has not finished"_s);
    removeRescueFile(smaller);
    if (m_stage == Stage::AllRanks) {
        finish({});
    } else {
        save(m_stage == Stage::Calls && m_session.ranks().rankCount() > 1 ? Stage::ShownRank
                                                                          : Stage::AllRanks);
    }
}

QString RunRescue::whyTooLarge() const {
    quint64 bytes = 0;
    for (QDirIterator files(m_folder, QDir::Files, QDirIterator::Subdirectories); files.hasNext();) {
        bytes += quint64(files.nextFileInfo().size());
    }
    return bytes <= m_mostBytes
               ? QString()
               : u"saving needs more than %1 (STOPLINE_RESCUE_SIZE, or half of the free space)"_s.arg(
                     bytesText(m_mostBytes));
}

void RunRescue::leaveNote(const QString& why) const {
    QString outcome = u"The run is saved"_s;
    if (m_savedStage == Stage::Pausing) {
        outcome = u"The run is not saved: "_s + why;
    } else if (m_savedStage == Stage::Calls) {
        outcome = u"The run is saved without images: "_s + why;
    } else if (m_savedStage == Stage::ShownRank) {
        outcome = u"The run is saved with images of one rank: "_s + why;
    }
    const QString event =
        m_cause == Cause::HangUp ? u"The connection was lost"_s : u"Stopline was terminated"_s;
    noteRescuedRun(m_folder,
                   {m_savedFile, u"%1 on %2 while you debugged %3. %4."_s.arg(
                                     event, QDateTime::currentDateTime().toString(u"yyyy-MM-dd 'at' HH:mm"),
                                     QFileInfo(programPath(m_session.job().launch())).fileName(), outcome)});
}

void RunRescue::finish(const QString& why) {
    m_watch.stop();
    m_saving.cancel();
    m_session.saving().cancelSave();
    for (const QFileInfo& file : QDir(m_folder).entryInfoList({u"*.stopline"_s}, QDir::Files)) {
        if (file != QFileInfo(m_savedFile)) {
            removeRescueFile(file.filePath());
        }
    }
    QDir().rmdir(m_folder); // only if it is empty
    leaveNote(why);
    std::exchange(m_done, {})();
}

} // namespace stopline::app
