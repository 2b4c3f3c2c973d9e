// One report on the findings of several jobs, each of which another process has checked.
#pragma once

#include "replay/analyses/checks/report/report.h"

#include <QJsonArray>
#include <QJsonObject>

namespace stopline::replay {

/// Returns the findings as text, HTML and SARIF, so that they need their recording no more.
[[nodiscard]] QJsonObject portableReport(const CheckReport& report, int job);

/// Collects the portable reports for `--each-job`. A finding at the same lines in several jobs is one
/// finding.
class MergedReport {
  public:
    explicit MergedReport(QStringList command) : m_command(std::move(command)) {}

    /// `summary` is the job's line in the list of jobs. `portable` may be empty.
    void add(int job, const QString& summary, const QJsonObject& portable);
    /// Adds something that no check has covered.
    void addUnchecked(const QString& text);

    /// Returns lines like those of a compiler, errors first.
    [[nodiscard]] QStringList lines() const;
    [[nodiscard]] const QStringList& unchecked() const { return m_unchecked; }
    /// Returns the suppressions that have matched nothing in any job.
    [[nodiscard]] QStringList idleRules() const;
    [[nodiscard]] QString totals() const;
    [[nodiscard]] bool hasFailed() const;
    [[nodiscard]] QByteArray html() const;
    [[nodiscard]] QByteArray sarif() const;

  private:
    struct Entry {
        FindingLevel level = FindingLevel::Error;
        QJsonObject first;
        QVector<int> jobs;

        [[nodiscard]] QString jobsText() const;
    };
    [[nodiscard]] std::vector<Entry> sorted() const;

    QStringList m_command;
    std::map<QString, Entry> m_entries; ///< It is indexed by kind and places.
    std::map<int, QString> m_jobs;
    QStringList m_unchecked;
    std::size_t m_suppressed = 0;
    /// Each job also reads the rules of its own directory, so their lists can differ.
    QStringList m_rulesIdleInAJob;
    QStringList m_usedRules;
};

} // namespace stopline::replay
