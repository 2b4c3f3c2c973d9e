#include "app/script/program_path.h"

#include <QDir>
#include <QFileInfo>
#include <QStandardPaths>

namespace stopline::app {

QString programPath(const replay::LaunchSpec& launch) {
    const QDir base(launch.workingDirectory);
    const QStringList words =
        launch.command.isEmpty() ? QStringList{launch.program} + launch.arguments : launch.command.mid(1);
    for (const QString& word : words) {
        const QFileInfo file(base.filePath(word));
        if (file.isFile() &&
            (word.endsWith(u".py") || (file.isExecutable() && !file.fileName().startsWith(u"python")))) {
            return file.canonicalFilePath();
        }
    }
    return QStandardPaths::findExecutable(launch.program);
}

} // namespace stopline::app
