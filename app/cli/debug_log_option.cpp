#include "app/cli/debug_log_option.h"

#include "gdbmi/base/diagnostics/debug_log.h"
#include "replay/model/output/output_file.h"

#include <QLoggingCategory>
#include <QSysInfo>

#include <stopline_version.h>

namespace stopline::app {

namespace {

QtMessageHandler handlerBeforeLog = nullptr;

/// Warnings go to standard error as well, as they do without a log.
void logQtMessage(QtMsgType type, const QMessageLogContext& context, const QString& text) {
    constexpr std::string_view kOwn = "stopline.";
    const std::string_view category = context.category != nullptr ? context.category : "";
    const bool own = category.starts_with(kOwn);
    diagnostics::writeLog(diagnostics::joinText("debugger ", own ? category.substr(kOwn.size()) : "qt"),
                          text.toStdString());
    if (!own || (type != QtDebugMsg && type != QtInfoMsg)) {
        handlerBeforeLog(type, context, text);
    }
}

} // namespace

QCommandLineOption debugLogOption() {
    return {QStringLiteral("debug-log"),
            QStringLiteral("Log the work of the debugger, gdb, agents and seekers, for a bug report."),
            QStringLiteral("file")};
}

QString startDebugLog(const QString& path, const QStringList& arguments) {
    if (path.isEmpty()) {
        return {};
    }
    const Result<int> file = replay::openGrowingOutput(path, replay::kDebugLogOutput);
    if (!file) {
        return QStringLiteral("The debug log %1 cannot be written: %2. Give --debug-log another name.")
            .arg(path, file.error().text);
    }
    diagnostics::logToFile(file.value());
    STOPLINE_LOG("Stopline " STOPLINE_VERSION ", Qt ", qVersion(), ", Linux ",
                 QSysInfo::kernelVersion().toStdString());
    STOPLINE_LOG("stopline ", arguments.join(u' ').toStdString());
    QLoggingCategory::setFilterRules(QStringLiteral("stopline.*=true\nstopline.viewer.*=false"));
    handlerBeforeLog = qInstallMessageHandler(logQtMessage);
    return {};
}

} // namespace stopline::app
