#include "app/commands/named_run.h"

#include "app/commands/record_main.h"
#include "replay/model/recording/recording_name.h"

#include <QFileInfo>

namespace stopline::app {

using namespace Qt::StringLiterals;

int runWithOwnName(CommandLine line, int (*run)(const CommandLine&)) {
    if (line.recordFile.isEmpty() || line.check.list) {
        return run(line);
    }
    const QString wanted = line.recordFile;
    const replay::RecordingName name(wanted);
    line.recordFile = name.path();
    // The others name their recording if they keep it.
    const bool silent = line.mode != RunMode::Check && line.untilFail == 0;
    if (silent && name.path() != wanted) {
        say(u"Another run is using the name %1, so this one is recorded in %2."_s.arg(wanted, name.path()));
    }
    const QDateTime earlier = QFileInfo(wanted).lastModified();
    const int code = run(line);
    if (silent && name.path() == wanted && QFileInfo(wanted).lastModified() != earlier && name.shared()) {
        say(u"This run is recorded in %1. Runs at the same time got numbered names."_s.arg(wanted));
    }
    return code;
}

} // namespace stopline::app
