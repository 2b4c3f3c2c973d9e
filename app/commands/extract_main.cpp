#include "app/commands/extract_main.h"

#include "app/batch/exit_codes.h"
#include "app/commands/record_main.h"
#include "replay/debugger/job/history/extraction.h"

#include <QEventLoop>

namespace stopline::app {

using namespace Qt::StringLiterals;

int runExtraction(const CommandLine& line) {
    using replay::Extraction;
    Extraction extraction(line.openFile, line.extraction.value_or(replay::ExtractionOptions()),
                          replay::Installation::find());
    QEventLoop loop;
    std::optional<int> code;
    QElapsedTimer running;
    qint64 nextProgressMs = 2000;
    running.start();
    QObject::connect(&extraction, &Extraction::said, &say);
    QObject::connect(&extraction, &Extraction::progressed, &loop, [&](const QString& text) {
        constexpr qint64 kLongestSilenceMs = 60'000;
        if (running.hasExpired(nextProgressMs)) { // a batch job's log keeps each line
            nextProgressMs = running.elapsed() + std::min(running.elapsed() / 2, kLongestSilenceMs);
            say(text + u'.');
        }
    });
    QObject::connect(&extraction, &Extraction::finished, &loop, [&](const Result<QString>& contents) {
        const auto& verdict = extraction.verdict();
        const bool hasDiverged = verdict && verdict->kind == replay::ReplayVerdict::Kind::Diverged;
        say(contents ? u"Saved %1 %2. To debug it: stopline open %1"_s.arg(line.recordFile, contents.value())
                     : contents.error().text + u'.');
        code = contents && !hasDiverged ? kScriptOk : kScriptFailed;
        loop.quit();
    });
    onInterrupt(&loop, [&](int signal) {
        say(u"The replay is cancelled."_s);
        code = 128 + signal;
        loop.quit();
    });
    extraction.start({.file = line.recordFile, .isReserved = true});
    if (!code) {
        loop.exec();
    }
    return code.value_or(kScriptFailed);
}

} // namespace stopline::app
