#include "replay/analyses/checks/report/merged_report.h"

#include "replay/analyses/checks/report/html_parts.h"

#include <QJsonDocument>

namespace stopline::replay {

using namespace Qt::StringLiterals;

namespace {

/// A finding without a line stays with its job. Two sides at the same line count once.
QString mergingKey(const Finding& finding, int job, qsizetype index) {
    QStringList places;
    for (const FindingSide& side : finding.sides) {
        places << (side.source.line > 0 ? u"%1:%2"_s.arg(side.source.file).arg(side.source.line) : QString());
    }
    places.sort();
    places.removeDuplicates();
    return u"%1 %2 %3"_s.arg(finding.rule().id, levelText(finding.level),
                             places.value(0).isEmpty() ? u"%1.%2"_s.arg(job).arg(index) : places.join(u' '));
}

QJsonObject sarifRunOf(const QJsonObject& log) {
    return log[u"runs"].toArray().first().toObject();
}

} // namespace

QJsonObject portableReport(const CheckReport& report, int job) {
    constexpr int kAnchorsPerJob = 10'000;
    const QJsonArray results =
        sarifRunOf(QJsonDocument::fromJson(sarifReport(report)).object())[u"results"].toArray();
    QJsonArray findings;
    for (const Finding& finding : report.findings) {
        const qsizetype index = findings.size();
        findings << QJsonObject{
            {u"key"_s, mergingKey(finding, job, index)},
            {u"index"_s, qint64(index)},
            {u"level"_s, int(finding.level)},
            {u"lines"_s, QJsonArray::fromStringList(findingLines({finding}, true))},
            {u"html"_s, findingSection(report, finding, job * kAnchorsPerJob + int(index))},
            {u"sarif"_s, results[index]}};
    }
    return {{u"findings"_s, findings},
            {u"suppressed"_s, qint64(report.suppressed)},
            {u"idleRules"_s, QJsonArray::fromStringList(report.idleRules)},
            {u"usedRules"_s, QJsonArray::fromStringList(report.usedRules)},
            {u"unchecked"_s, QJsonArray::fromStringList(report.unchecked)}};
}

void MergedReport::add(int job, const QString& summary, const QJsonObject& portable) {
    m_jobs[job] = summary;
    m_suppressed += std::size_t(portable[u"suppressed"].toInteger());
    m_rulesIdleInAJob += portable[u"idleRules"].toVariant().toStringList();
    m_rulesIdleInAJob.removeDuplicates();
    m_usedRules += portable[u"usedRules"].toVariant().toStringList();
    m_usedRules.removeDuplicates();
    for (const auto& feature : portable[u"unchecked"].toArray()) {
        addUnchecked(feature.toString());
    }
    std::map<QString, int> repeats; // the job's own analysis has kept these apart
    for (const auto& value : portable[u"findings"].toArray()) {
        const QJsonObject finding = value.toObject();
        const QString key = finding[u"key"].toString();
        Entry& entry = m_entries[u"%1 %2"_s.arg(key).arg(repeats[key]++)];
        if (entry.jobs.isEmpty() || job < entry.jobs.first()) {
            entry.level = FindingLevel(finding[u"level"].toInt());
            entry.first = finding;
        }
        entry.jobs.insert(std::ranges::lower_bound(entry.jobs, job), job);
    }
}

void MergedReport::addUnchecked(const QString& text) {
    if (!m_unchecked.contains(text)) {
        m_unchecked << text;
    }
}

QString MergedReport::Entry::jobsText() const {
    QStringList numbers;
    for (const int job : jobs) {
        numbers << QString::number(job);
    }
    return (jobs.size() == 1 ? u"job "_s : u"jobs "_s) + numbers.join(u", ");
}

std::vector<MergedReport::Entry> MergedReport::sorted() const {
    std::vector<Entry> all;
    std::ranges::transform(m_entries, std::back_inserter(all), [](const auto& one) { return one.second; });
    std::ranges::sort(all, {}, [](const Entry& one) {
        return std::tuple(one.level, one.jobs.first(), one.first[u"index"].toInt());
    });
    return all;
}

QStringList MergedReport::lines() const {
    QStringList lines;
    for (const Entry& entry : sorted()) {
        lines << entry.first[u"lines"].toVariant().toStringList() << u"    in "_s + entry.jobsText();
    }
    return lines;
}

QStringList MergedReport::idleRules() const {
    QStringList idle = m_rulesIdleInAJob;
    idle.removeIf([this](const QString& rule) { return m_usedRules.contains(rule); });
    return idle;
}

QString MergedReport::totals() const {
    std::vector<Finding> levels;
    for (const auto& [key, entry] : m_entries) {
        levels.emplace_back().level = entry.level;
    }
    return findingTotals(levels, m_suppressed);
}

bool MergedReport::hasFailed() const {
    return std::ranges::any_of(m_entries,
                               [](const auto& one) { return one.second.level != FindingLevel::Note; });
}

QByteArray MergedReport::html() const {
    QString html = htmlHead(u"Stopline check: "_s + totals(), m_command);
    for (const Entry& entry : sorted()) {
        QString section = entry.first[u"html"].toString();
        html += section.insert(section.indexOf(u"</h2>"), u" <small>in %1</small>"_s.arg(entry.jobsText()));
    }
    if (!m_unchecked.isEmpty()) {
        html += u"<section><h2>Not checked</h2><pre>%1</pre></section>\n"_s.arg(
            htmlText(m_unchecked.join(u'\n')));
    }
    html += u"<section><h2>Jobs</h2><table>"_s;
    for (const auto& [job, summary] : m_jobs) {
        html += u"<tr><td>%1</td><td>%2</td></tr>"_s.arg(QString::number(job), htmlText(summary));
    }
    return (html + u"</table></section>\n</body></html>\n"_s).toUtf8();
}

QByteArray MergedReport::sarif() const {
    CheckReport frame;
    frame.command = m_command;
    frame.unchecked = m_unchecked;
    QJsonObject log = QJsonDocument::fromJson(sarifReport(frame)).object();
    QJsonArray results;
    for (const Entry& entry : sorted()) {
        QJsonObject result = entry.first[u"sarif"].toObject();
        QJsonObject properties = result[u"properties"].toObject();
        QJsonArray jobs;
        for (const int job : entry.jobs) {
            jobs << QJsonObject{{u"number"_s, job}, {u"summary"_s, m_jobs.at(job)}};
        }
        properties[u"jobs"] = jobs;
        result[u"properties"] = properties;
        results << result;
    }
    QJsonObject run = sarifRunOf(log);
    run[u"results"] = results;
    log[u"runs"] = QJsonArray{run};
    return QJsonDocument(log).toJson();
}

} // namespace stopline::replay
