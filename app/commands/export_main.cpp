#include "app/batch/exit_codes.h"
#include "app/commands/record_main.h"
#include "app/commands/recording_mains.h"

#include "gdbmi/base/native/native_text.h"
#include "replay/model/recording/export/export_chrome.h"
#include "replay/model/recording/export/export_otf2.h"
#include "replay/debugger/job/recorder/private_contents.h"
#include "replay/model/output/output_file.h"

#include <cstdio>

namespace stopline::app {

namespace {

QString writeChrome(const replay::LoadedRecording& loaded, const QString& path) {
    QString wrong;
    const Status written = replay::writeOutput(path, replay::kChromeOutput, [&](QIODevice& file) {
        wrong = replay::exportChrome(loaded, file);
        return wrong.isEmpty();
    });
    return wrong.isEmpty() ? written.error().text : wrong;
}

QString writeStripped(const QString& from, const QString& path) {
    const Result<QString> notice = replay::writeStrippedCopy(from, path);
    if (notice && !notice.value().isEmpty()) {
        say(notice.value());
    }
    return notice.error().text;
}

} // namespace

int runExport(const CommandLine& line) {
    const bool otf2 = line.exportFormat == QLatin1StringView("otf2");
    const bool strips = line.exportFormat == QLatin1StringView("stripped");
    constexpr std::uint64_t kFewEvents = 1000; // enough to find the file's problems
    replay::LoadedRecording loaded;
    if (const QString wrong = replay::loadRecording(line.openFile, loaded, nullptr, strips ? kFewEvents : 0); !wrong.isEmpty()) {
        std::fprintf(stderr, "stopline: %s\n", qPrintable(wrong));
        return kScriptFailed;
    }
    for (const QString& text : loaded.problems + loaded.notes) {
        std::fprintf(stderr, "stopline: %s\n", qPrintable(text));
    }
    const QStringList command = replay::publicCommand(loaded.file);
    loaded.file.command.clear();
    for (const QString& word : command) {
        loaded.file.command.push_back(toNative(word));
    }
    const QString wrong = strips ? writeStripped(line.openFile, line.exportTo)
                          : otf2 ? replay::exportOtf2(loaded, line.exportTo)
                                 : writeChrome(loaded, line.exportTo);
    if (!wrong.isEmpty()) {
        std::fprintf(stderr, "stopline: %s cannot be exported to %s: %s.\n", qPrintable(line.openFile),
                     qPrintable(line.exportTo), qPrintable(wrong));
        return kScriptFailed;
    }
    return kScriptOk;
}

} // namespace stopline::app
