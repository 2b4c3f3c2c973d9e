#include "replay/analyses/checks/report/report.h"

#include <QDir>
#include <QJsonArray>
#include <QJsonDocument>
#include <QJsonObject>
#include <QUrl>

#include <stopline_version.h>

namespace stopline::replay {

using namespace Qt::StringLiterals;

namespace {

/// Brackets would make a link, and braces a placeholder.
QJsonObject sarifMessage(QString text) {
    text.replace(u'\\', uR"(\\)"_s)
        .replace(u'[', uR"(\[)"_s)
        .replace(u']', uR"(\])"_s)
        .replace(u'{', u"{{"_s)
        .replace(u'}', u"}}"_s);
    return {{u"text"_s, text}};
}

QString fileUri(const QString& path) {
    return (path.startsWith(u'/') ? u"file://"_s : QString()) +
           QString::fromLatin1(QUrl::toPercentEncoding(path, "/"));
}

QJsonObject physicalLocation(const QString& file, int line) {
    const QString path = displayPath(file);
    QJsonObject artifact{{u"uri"_s, fileUri(path)}};
    if (!path.startsWith(u'/')) {
        artifact[u"uriBaseId"] = u"SRCROOT"_s;
    }
    return {{u"artifactLocation"_s, artifact}, {u"region"_s, QJsonObject{{u"startLine"_s, line}}}};
}

/// GitHub rejects a result without a physical location, so code without a line gets the start of its binary.
QJsonObject sarifLocation(const FindingSource& source, const QString& program) {
    QJsonObject location{{u"physicalLocation"_s,
                          source.line > 0
                              ? physicalLocation(source.file, source.line)
                              : physicalLocation(source.module.isEmpty() ? program : source.module, 1)}};
    if (!source.function.isEmpty()) {
        location[u"logicalLocations"] =
            QJsonArray{QJsonObject{{u"fullyQualifiedName"_s, source.function}, {u"kind"_s, u"function"_s}}};
    }
    return location;
}

QJsonObject sarifResult(const Finding& finding, const QString& program) {
    QJsonArray main;
    QJsonArray related;
    QJsonArray stacks;
    for (const FindingSide& side : finding.sides) {
        const QJsonObject message =
            sarifMessage(u"%1: %2%3"_s.arg(ranksPhrase(side.ranks), side.action,
                                           side.source.approximate ? u" (approximate line)"_s : QString()));
        QJsonObject location = sarifLocation(side.source, program);
        location[u"id"] = main.size() + related.size();
        location[u"message"] = message;
        (main.isEmpty() ? main : related).append(location);
        QJsonArray frames;
        for (const FindingSource& frame : side.stack) {
            frames.append(QJsonObject{{u"location"_s, sarifLocation(frame, program)}});
        }
        // SARIF wants the stacks of a result to be distinct.
        if (const QJsonObject stack{{u"message"_s, message}, {u"frames"_s, frames}};
            !stacks.contains(stack)) {
            stacks.append(stack);
        }
    }
    if (main.isEmpty()) {
        main.append(sarifLocation({}, program));
    }
    QJsonArray ranks;
    for (const RankId rank : finding.ranks) {
        ranks.append(rank.value());
    }
    return {{u"ruleId"_s, finding.rule().id.toString()},
            {u"ruleIndex"_s, int(finding.kind)},
            {u"level"_s, levelText(finding.level)},
            {u"message"_s, sarifMessage(finding.text)},
            {u"locations"_s, main},
            {u"relatedLocations"_s, related},
            {u"stacks"_s, stacks},
            {u"occurrenceCount"_s, qint64(finding.count)},
            {u"properties"_s, QJsonObject{{u"ranks"_s, ranks}}}};
}

} // namespace

QByteArray sarifReport(const CheckReport& report) {
    QJsonArray rules;
    for (const FindingRule& rule : findingRules()) {
        rules.append(
            QJsonObject{{u"id"_s, rule.id.toString()},
                        {u"shortDescription"_s, sarifMessage(rule.summary.toString())},
                        {u"help"_s, sarifMessage(rule.advice.toString())},
                        {u"defaultConfiguration"_s, QJsonObject{{u"level"_s, levelText(rule.level)}}}});
    }
    QJsonArray results;
    for (const Finding& finding : report.findings) {
        results.append(sarifResult(finding, report.program));
    }
    QJsonArray notices;
    for (const QString& feature : report.unchecked) {
        notices.append(
            QJsonObject{{u"level"_s, u"note"_s}, {u"message"_s, sarifMessage(u"Not checked: "_s + feature)}});
    }
    const QJsonObject driver{
        {u"name"_s, u"Stopline"_s}, {u"version"_s, QStringLiteral(STOPLINE_VERSION)}, {u"rules"_s, rules}};
    const QJsonObject invocation{{u"executionSuccessful"_s, true},
                                 {u"arguments"_s, QJsonArray::fromStringList(report.command)},
                                 {u"toolExecutionNotifications"_s, notices},
                                 {u"stdoutStderr"_s, QJsonObject{{u"index"_s, 0}}}};
    const QJsonObject output{{u"roles"_s, QJsonArray{u"standardStream"_s}},
                             {u"mimeType"_s, u"text/plain"_s},
                             {u"contents"_s, QJsonObject{{u"text"_s, report.output}}}};
    const QJsonObject root{{u"uri"_s, fileUri(QDir::currentPath() + u'/')}};
    const QJsonObject run{{u"tool"_s, QJsonObject{{u"driver"_s, driver}}},
                          {u"invocations"_s, QJsonArray{invocation}},
                          {u"artifacts"_s, QJsonArray{output}},
                          {u"originalUriBaseIds"_s, QJsonObject{{u"SRCROOT"_s, root}}},
                          {u"results"_s, results}};
    return QJsonDocument(QJsonObject{{u"$schema"_s, u"https://json.schemastore.org/sarif-2.1.0.json"_s},
                                     {u"version"_s, u"2.1.0"_s},
                                     {u"runs"_s, QJsonArray{run}}})
        .toJson();
}

} // namespace stopline::replay
