#include "app/script/good_run.h"

#include "app/script/program_path.h"
#include "gdbmi/base/native/native_text.h"
#include "gdbmi/base/tasks/task.h"
#include "replay/analyses/session/api/finding_api.h"
#include "replay/model/describe/words.h"
#include "replay/model/timeline/waits/rank_end.h"

#include <QCryptographicHash>
#include <QDir>
#include <QFileInfo>
#include <filesystem>

namespace stopline::app {

using namespace Qt::StringLiterals;

QString goodRunPath(const replay::LaunchSpec& launch) {
    const QString state = qEnvironmentVariable("XDG_STATE_HOME");
    const QString program = programPath(launch);
    const QByteArray hash = QCryptographicHash::hash(program.toUtf8(), QCryptographicHash::Sha256).toHex();
    return u"%1/stopline/good/%2-%3.stopline"_s.arg(
        state.startsWith(u'/') ? state : QDir::homePath() + u"/.local/state"_s, QFileInfo(program).fileName(),
        QString::fromLatin1(hash.left(8)));
}

QString whyRunIsNotGood(replay::Uses<replay::RankApi, replay::FindingApi, replay::RecordingApi> session) {
    const replay::Timeline& timeline = session.recording().timeline();
    for (int number = 0; number < session.ranks().rankCount(); ++number) {
        const RankId rank(number);
        const replay::RankView view = session.ranks().rank(rank);
        const replay::RankEnd* end = number < timeline.rankCount() ? timeline.endOf(rank) : nullptr;
        const bool hasFailed = stoppedByFailure(view) || view.exitCode > 0 || view.exitSignal != 0;
        if (hasFailed || (end != nullptr && end->isFailure())) {
            return u"Rank %1 of this run has failed."_s.arg(rankText(rank));
        }
    }
    return session.findings().deadlock() != nullptr ? u"This run is deadlocked."_s : QString();
}

Result<QString> keepFormerGoodRun(const QString& path) {
    namespace fs = std::filesystem;
    const QFileInfo file(path);
    QString former;
    for (int number = 1; former.isEmpty() || QFileInfo::exists(former); ++number) {
        former =
            u"%1/%2-former-%3.stopline"_s.arg(file.path(), file.completeBaseName(), QString::number(number));
    }
    std::error_code error;
    fs::create_hard_link(toNative(file.canonicalFilePath()), toNative(former), error);
    if (const QString suffix = u".files"_s; !error && QFileInfo::exists(path + suffix)) {
        fs::copy(toNative(path + suffix), toNative(former + suffix),
                 fs::copy_options::recursive | fs::copy_options::create_hard_links, error);
    }
    if (error) {
        return failure(
            u"this run has failed, and %1 cannot be kept beside it (%2); move that file first"_s.arg(
                path, QString::fromStdString(error.message())));
    }
    return QDir::cleanPath(former);
}

} // namespace stopline::app
