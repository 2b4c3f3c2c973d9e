#include "app/script/good_run.h"

#include "app/script/program_path.h"

#include <QCryptographicHash>
#include <QDir>
#include <QFileInfo>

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

} // namespace stopline::app
