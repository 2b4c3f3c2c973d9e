#include "app/cli/output_options.h"

#include "app/batch/transcript_kind.h"
#include "replay/model/output/output_file.h"

#include <QDir>
#include <QFileInfo>

#include <array>

namespace stopline::app {

using namespace Qt::StringLiterals;

namespace {

struct OutputOption {
    QStringView option;
    QString path;
    const replay::OutputKind& kind;
    Status (*check)(const QString&, const replay::OutputKind&) = replay::checkOutput;
};

QString comparableOutputName(const QString& path) {
    const QFileInfo file(path);
    return file.exists() ? file.canonicalFilePath()
                         : QDir(file.dir().canonicalPath()).filePath(file.fileName());
}

} // namespace

QString whyNoOutputs(const CommandLine& line) {
    using namespace replay;
    const std::array<OutputOption, 6> outputs{
        {{u"--html", line.check.html, kHtmlOutput},
         {u"--html", line.flight ? line.flight->html : QString(), kHtmlOutput},
         {u"--sarif", line.check.sarif, kSarifOutput},
         {u"--screenshot", line.screenshotFile, kPictureOutput},
         {u"--transcript", line.transcript, kTranscriptOutput, checkReplaceable},
         {u"--debug-log", line.debugLog, kDebugLogOutput, checkReplaceable}}};
    QHash<QString, QStringView> writers;
    if (!line.recordFile.isEmpty()) {
        writers.insert(comparableOutputName(line.recordFile), u"-o");
    }
    for (const OutputOption& output : outputs) {
        if (output.path.isEmpty() || isOutputStream(output.path)) {
            continue;
        }
        if (const Status usable = output.check(output.path, output.kind); !usable) {
            return u"%1 cannot be written: %2. Give %3 another name."_s.arg(output.path, usable.error().text,
                                                                            output.option);
        }
        const QString name = comparableOutputName(output.path);
        if (writers.contains(name)) {
            return u"%1 needs a file name of its own, but %2 names %3 too."_s.arg(
                output.option, writers.value(name), output.path);
        }
        writers.insert(name, output.option);
    }
    if (const QFileInfo folder(line.screenshotDirectory); folder.exists() && !folder.isDir()) {
        return u"%1 is no directory. Give --screenshots another name."_s.arg(folder.filePath());
    }
    return {};
}

} // namespace stopline::app
