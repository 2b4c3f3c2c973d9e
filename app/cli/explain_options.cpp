#include "app/cli/explain_options.h"

#include "app/cli/debug_log_option.h"
#include "app/cli/diff_options.h"
#include "app/cli/quantity_options.h"
#include "app/cli/rewind_options.h"
#include "replay/model/recording/recording_file.h"

#include <QFile>
#include <QFileInfo>
#include <QProcess>

namespace stopline::app {

using namespace Qt::StringLiterals;

bool namesRecording(const QString& path) {
    QFile file(path);
    std::uint64_t magic = 0;
    return path.endsWith(u".stopline") ||
           (QFileInfo(path).isFile() && file.open(QIODevice::ReadOnly) &&
            file.read(reinterpret_cast<char*>(&magic), sizeof magic) > 0 && magic == replay::kFileMagic);
}

QList<QCommandLineOption> ExplainOptions::ofSearch() {
    return {
        {u"number"_s,
         u"Explain the printed number at or after the end of this text, also in a log file, or an element such as out.nc:temp[3,10,7]."_s,
         u"text"_s},
        {u"timeout"_s, u"Stop the job after this time, and explain why it still runs."_s, u"seconds"_s},
        {u"budget"_s, u"Time limit of the searches (default 40 times the job's time, at least 120)."_s,
         u"seconds"_s},
        {u"json"_s, u"Print one JSON object. The job's output goes to standard error."_s},
        {u"html"_s, u"Write a self-contained report."_s, u"file"_s},
    };
}

QList<QCommandLineOption> ExplainOptions::ofReference() {
    return {
        referenceOption(),
        noSecondJobsOption(),
        {u"section"_s, u"With --reference, compare this array section."_s, u"section at file:line"_s},
    };
}

QString ExplainOptions::read(const QCommandLineParser& parser, CommandLine& line) const {
    const QStringList words = parser.positionalArguments();
    line.openFile = namesRecording(words.value(0)) ? words.first() : QString();
    line.debugLog = parser.value(debugLogOption());
    line.json = parser.isSet(u"json"_s);
    line.check.html = parser.value(u"html"_s);
    line.explain.budget = {}; // the default depends on the run
    line.explain.output = parser.value(u"number"_s);
    line.explain.values = parser.value(u"section"_s);
    line.secondJobs = !parser.isSet(noSecondJobsOption());
    line.launch.alsoNoted = trace::kNoteChecks;
    line.replayLauncher = {parser.value(m_launch.launcher),
                           QProcess::splitCommand(parser.value(m_launch.launcherArgs))};
    QStringList problems{line.openFile.isEmpty() ? m_launch.read(parser, line.launch) : QString(),
                         readSecondsOption(parser, u"timeout"_s, line.check.timeout),
                         readSecondsOption(parser, u"budget"_s, line.explain.budget),
                         readReferenceOptions(parser, line.comparison),
                         readBudgetOptions(parser, line.rewind)};
    line.rewind.mode = replay::RewindMode::Checkpoint;
    if (words.isEmpty()) {
        problems << u"explain needs a program or a recording: stopline explain -n 4 ./app"_s;
    }
    if (!line.openFile.isEmpty() && words.size() > 1) {
        problems << u"Options go before the recording, but `%1` follows it."_s.arg(words[1]);
    }
    if (!line.explain.values.isEmpty() && line.comparison.reference.isEmpty()) {
        problems << u"--section needs --reference."_s;
    }
    if (parser.isSet(u"number"_s) && line.explain.output.isEmpty()) {
        problems << u"--number needs a text from the job's output, such as 'energy ='."_s;
    }
    if (parser.isSet(u"number"_s) && !line.comparison.reference.isEmpty()) {
        problems << u"--number and --reference are separate searches. Give only one of them."_s;
    }
    problems.removeAll(QString());
    return problems.value(0);
}

} // namespace stopline::app
