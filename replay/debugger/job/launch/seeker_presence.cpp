#include "replay/debugger/job/launch/seeker_presence.h"

#include "gdbmi/base/processor/processor.h"
#include "replay/debugger/job/job.h"
#include "tracelib/machine/machine.h"

#include <QDir>
#include <QFileInfo>

namespace stopline::replay {

using namespace Qt::StringLiterals;

/// The agent looks beside itself. STOPLINE_AGENT can also name a script that starts the installed one.
QString seekerProgram() {
    const Installation installation = Installation::find();
    const QString name = u"stopline-seeker"_s;
    for (const QDir& folder :
         {QDir(QFileInfo(installation.agent).canonicalPath()), QDir(installation.libraryDirectory)}) {
        if (folder.exists(name)) {
            return folder.absoluteFilePath(name);
        }
    }
    return {};
}

QString whyNoSeeker() {
    if (!processor::kHasSeeker) {
        return u"the past cannot be searched on %1. Stoplines, `rollback` and `undo` work there"_s.arg(
            QLatin1StringView(machine::kProcessorName));
    }
    static const bool isInstalled = !seekerProgram().isEmpty();
    return isInstalled
               ? QString()
               : u"the past cannot be searched, because Stopline is installed without stopline-seeker. "
                 u"Stoplines, `rollback` and `undo` work without it"_s;
}

} // namespace stopline::replay
