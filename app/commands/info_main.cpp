#include "app/batch/exit_codes.h"
#include "app/commands/flight_report.h"
#include "app/commands/recording_mains.h"

#include "gdbmi/base/native/native_text.h"
#include "app/commands/saved_stacks.h"
#include "replay/analyses/checks/findings/analysis.h"
#include "replay/analyses/checks/findings/suppressions.h"
#include "replay/debugger/job/history/stored_history.h"
#include "replay/debugger/job/recorder/private_contents.h"
#include "replay/debugger/job/stored/save_list.h"
#include "replay/debugger/job/stored/saved_places.h"
#include "replay/model/recording/recording_summary.h"

#include <cstdio>

namespace stopline::app {

int runInfo(const CommandLine& line) {
    replay::LoadedRecording loaded;
    if (const QString wrong = replay::loadRecording(line.openFile, loaded, nullptr, line.historyEvents, replay::Tallied::Yes); !wrong.isEmpty()) {
        std::fprintf(stderr, "stopline: %s\n", qPrintable(wrong));
        return kScriptFailed;
    }
    QStringList lines = replay::summaryLines(loaded);
    if (const replay::SaveList saves(loaded.file); saves.count() > 0) {
        lines << QString() << QStringLiteral("Saves (`stopline open --from-save N` opens one)");
        for (const QString& text : saves.lines()) {
            lines << QStringLiteral("  ") + text;
        }
    }
    lines << savedRankLines(loaded.file) << savedStackLines(loaded.file) << replay::historyLines(line.openFile, loaded.file.started);
    if (const auto places = replay::decodePlaces(loaded.file.places, loaded.file.rankCount()); places && !places->bookmarks.empty()) {
        lines << QString() << QStringLiteral("Bookmarks");
        for (const replay::UserBookmark& one : places->bookmarks) {
            lines << QStringLiteral("  ") + replay::printable(QStringLiteral("%1  %2  %3").arg(one.name, one.where, one.note)).trimmed();
        }
    }
    if (const QStringList contents = replay::privateContents(loaded.file); !contents.isEmpty()) {
        lines << QString() << QStringLiteral("Private contents (`stopline export --format stripped` leaves them out)");
        for (const QString& text : contents) {
            lines << QStringLiteral("  ") + text;
        }
    } else if (loaded.file.stripped) {
        lines << QString() << QStringLiteral("Private contents were removed from this copy");
    }
    std::vector<replay::Finding> findings = replay::findingsOf(loaded);
    replay::Suppressions suppressions;
    if (const QString wrong = suppressions.loadDefault(fromNative(loaded.file.directory)); !wrong.isEmpty()) {
        std::fprintf(stderr, "stopline: %s\n", qPrintable(wrong));
    }
    if (const std::size_t suppressed = suppressions.apply(findings).size(); suppressed + findings.size() > 0) {
        lines << QString() << QStringLiteral("Findings");
        for (const QString& text : replay::findingLines(findings, false) + QStringList(replay::findingTotals(findings, suppressed))) {
            lines << QStringLiteral("  ") + text;
        }
    }
    for (const QString& text : lines) {
        std::fprintf(stdout, "%s\n", text.toUtf8().constData());
    }
    return std::fflush(stdout) == 0 ? kScriptOk : kScriptFailed;
}

} // namespace stopline::app
