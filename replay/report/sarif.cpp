#include "replay/report/report.h"

#include <QDir>
#include <QJsonArray>
#include <QJsonDocument>
#include <QJsonObject>
#include <QUrl>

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

QJsonObject sarifLocation(const FindingSide& side, int id) {
    QJsonObject location{{u"id"_s, id},
                         {u"message"_s, sarifMessage(u"%1: %2"_s.arg(ranksPhrase(side.ranks), side.action))}};
    if (side.source.line > 0) {
        const QString path = displayPath(side.source.file);
        QJsonObject file{{u"uri"_s, fileUri(path)}};
        if (!path.startsWith(u'/')) {
            file[u"uriBaseId"] = u"SRCROOT"_s;
        }
        location[u"physicalLocation"] = QJsonObject{
            {u"artifactLocation"_s, file}, {u"region"_s, QJsonObject{{u"startLine"_s, side.source.line}}}};
    }
    if (!side.source.function.isEmpty()) {
        location[u"logicalLocations"] = QJsonArray{
            QJsonObject{{u"fullyQualifiedName"_s, side.source.function}, {u"kind"_s, u"function"_s}}};
    }
    return location;
}

QJsonObject sarifResult(const Finding& finding) {
    QJsonArray main;
    QJsonArray related;
    for (const FindingSide& side : finding.sides) {
        const QJsonObject location = sarifLocation(side, int(main.size() + related.size()));
        (main.isEmpty() ? main : related).append(location);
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
    std::ranges::transform(report.findings, std::back_inserter(results), sarifResult);
    const QJsonObject driver{
        {u"name"_s, u"Stopline"_s}, {u"version"_s, QStringLiteral(STOPLINE_VERSION)}, {u"rules"_s, rules}};
    const QJsonObject invocation{{u"executionSuccessful"_s, true},
                                 {u"arguments"_s, QJsonArray::fromStringList(report.command)},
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
