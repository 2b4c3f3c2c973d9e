#include "app/commands/diff_main.h"

#include "app/commands/record_main.h"
#include "replay/analyses/comparison/comparison.h"
#include "replay/analyses/comparison/recorded_run.h"

#include <QElapsedTimer>
#include <QFile>
#include <QJsonDocument>

#include <cstdio>
#include <unistd.h>

namespace stopline::app {

namespace {

constexpr int kRunsAgree = 0;
constexpr int kRunsDiffer = 1;
constexpr int kRunsNotCompared = 2;

/// Shows the progress of a long comparison on a terminal, and erases it at the end.
class DiffProgressLine {
  public:
    DiffProgressLine() { m_timer.start(); }
    ~DiffProgressLine() {
        if (m_shown >= 0) {
            std::fputs("\r\033[K", stderr);
        }
    }
    DiffProgressLine(const DiffProgressLine&) = delete;
    DiffProgressLine& operator=(const DiffProgressLine&) = delete;

    void show(int percent) {
        if (m_terminal && percent != m_shown && m_timer.hasExpired(1000)) {
            std::fprintf(stderr, "\rcomparing: %d%%", m_shown = percent);
        }
    }

  private:
    bool m_terminal = ::isatty(STDERR_FILENO) != 0;
    int m_shown = -1;
    QElapsedTimer m_timer;
};

} // namespace

int runDiff(const CommandLine& line) {
    compare::Report report;
    try {
        DiffProgressLine progress;
        compare::RecordedRun bad(QFile::encodeName(line.openFile).toStdString());
        report = compare::compareWithReference(bad, line.comparison,
                                               [&progress](int percent) { progress.show(percent); });
    } catch (const std::exception& error) {
        std::fprintf(stderr, "stopline: %s.\n", error.what());
        return kRunsNotCompared;
    }
    for (const QString& warning : report.warnings) {
        say(warning);
    }
    const QByteArray text = line.json ? QJsonDocument(report.toJson()).toJson(QJsonDocument::Compact)
                                      : report.lines().mid(report.warnings.size()).join(u'\n').toUtf8();
    std::fprintf(stdout, "%s\n", text.constData());
    if (std::fflush(stdout) != 0 || !report.comparedAnything()) {
        return kRunsNotCompared;
    }
    return report.differences.empty() ? kRunsAgree : kRunsDiffer;
}

} // namespace stopline::app
