#include "replay/analyses/checks/findings/suppressions.h"

#include <QDir>
#include <QRegularExpression>
#include <QStringConverter>

#include <fnmatch.h>

namespace stopline::replay {

using namespace Qt::StringLiterals;

namespace {

bool matchesPattern(const QByteArray& pattern, QStringView text) {
    return ::fnmatch(pattern.constData(), text.toUtf8().constData(), 0) == 0;
}

bool isAtPlace(const QByteArray& place, const FindingSource& source) {
    const QByteArray path = place.startsWith('/') ? place : "*/" + place;
    const auto rooted = [](const QString& file) { return file.startsWith(u'/') ? file : u'/' + file; };
    return matchesPattern(place, source.function) || matchesPattern(path, rooted(source.file)) ||
           matchesPattern(path, QString(rooted(source.file) + u':' + QString::number(source.line))) ||
           (!source.module.isEmpty() && matchesPattern(path, rooted(source.module)));
}

bool isAtPlace(const QByteArray& place, const FindingSide& side) {
    return isAtPlace(place, side.source) || std::ranges::any_of(side.stack, [&](const FindingSource& frame) {
               return isAtPlace(place, frame);
           });
}

QString withoutComment(QString line) {
    static const QRegularExpression comment(u"(^|\\s)#.*"_s, QRegularExpression::UseUnicodePropertiesOption);
    return line.remove(comment).trimmed();
}

/// A relative path matches the end of a file's path, so its leading dots say nothing.
QString normalPlace(QString place) {
    static const QRegularExpression quoted(uR"re(^(["'])(.+)\1$)re"_s);
    static const QRegularExpression dots(uR"(^(\.\.?/+)+|(?<=/)(\./+|/+))"_s);
    place.replace(quoted, uR"(\2)"_s).remove(dots);
    return place.endsWith(u'/') ? place + u'*' : place;
}

QStringConverter::Encoding encodingOfRules(const QByteArray& start) {
    return QStringConverter::encodingForData(start).value_or(QStringConverter::Utf8);
}

QString defaultSuppressions(const QString& directory) {
    return QDir(directory).filePath(Suppressions::kDefaultFile.toString());
}

} // namespace

QString Suppressions::add(const QString& rule) {
    static const QRegularExpression separator(u"[\\s:]+"_s, QRegularExpression::UseUnicodePropertiesOption);
    const QString text = withoutComment(rule);
    const QRegularExpressionMatch gap = separator.match(text);
    const Rule parsed{text.left(gap.capturedStart()).toUtf8(),
                      gap.hasMatch() ? normalPlace(text.mid(gap.capturedEnd())).toUtf8() : QByteArray(),
                      text};
    if (std::ranges::none_of(findingRules(),
                             [&](const FindingRule& known) { return matchesPattern(parsed.id, known.id); })) {
        return u"`%1` is not a finding id. `stopline check --list` prints them."_s.arg(
            QString::fromUtf8(parsed.id.left(80)));
    }
    m_rules.push_back(parsed);
    return {};
}

QString Suppressions::load(const QString& path) {
    constexpr qint64 kMostBytes = 1 << 20;
    QFile file(path);
    if (!file.open(QIODevice::ReadOnly)) {
        return u"The suppressions in %1 cannot be read: %2."_s.arg(path, file.errorString());
    }
    const QByteArray bytes = file.read(kMostBytes + 1);
    if (bytes.size() > kMostBytes) {
        return u"%1 is larger than 1 MiB. Use wildcards to shorten it."_s.arg(path);
    }
    static const QRegularExpression lineEnd(u"\r\n|\r|\n"_s);
    QStringDecoder decode(encodingOfRules(bytes));
    int number = 0;
    for (const QString& line : QString(decode(bytes)).split(lineEnd)) {
        ++number;
        if (const QString wrong = withoutComment(line).isEmpty() ? QString() : add(line); !wrong.isEmpty()) {
            return u"%1:%2: %3"_s.arg(path, QString::number(number), wrong);
        }
    }
    return {};
}

QString Suppressions::loadDefault(const QString& directory) {
    const QString path = defaultSuppressions(directory);
    return QFile::exists(path) ? load(path) : QString();
}

QString Suppressions::save(const QString& directory, const QString& rule) {
    QFile file(defaultSuppressions(directory));
    if (file.open(QIODevice::ReadWrite)) {
        QStringEncoder encode(encodingOfRules(file.peek(4)));
        const QByteArray lineEnd = encode(u"\n");
        const bool endsLine =
            file.size() == 0 || (file.seek(file.size() - lineEnd.size()) && file.readAll() == lineEnd);
        if (file.write((endsLine ? "" : lineEnd) + QByteArray(encode(rule)) + lineEnd) > 0 && file.flush()) {
            return {};
        }
    }
    return u"%1 cannot be written: %2."_s.arg(file.fileName(), file.errorString());
}

bool Suppressions::Rule::matches(const Finding& finding) const {
    return matchesPattern(id, finding.rule().id) &&
           (place.isEmpty() || std::ranges::any_of(finding.sides, [this](const FindingSide& side) {
                return isAtPlace(place, side);
            }));
}

std::vector<Finding> Suppressions::apply(std::vector<Finding>& findings) const {
    const auto tail = std::ranges::stable_partition(findings, [this](const Finding& finding) {
        return std::ranges::none_of(m_rules, [&finding](const Rule& rule) { return rule.matches(finding); });
    });
    std::vector<Finding> hidden(std::move_iterator(tail.begin()), std::move_iterator(tail.end()));
    findings.erase(tail.begin(), tail.end());
    return hidden;
}

Suppressions::Use Suppressions::useIn(const std::vector<Finding>& shown,
                                      const std::vector<Finding>& hidden) const {
    Use use;
    for (const Rule& rule : m_rules) {
        const auto matches = std::bind_front(&Rule::matches, &rule);
        const bool isUsed = std::ranges::any_of(shown, matches) || std::ranges::any_of(hidden, matches);
        (isUsed ? use.used : use.idle) << rule.text;
    }
    return use;
}

QString Suppressions::ruleFor(const Finding& finding) {
    static const QRegularExpression wildcard(uR"re(([\\*?\[#"']))re"_s);
    QString place = finding.sides.empty() ? QString() : finding.sides.front().source.shortText();
    return u"%1 %2"_s.arg(finding.rule().id, place.replace(wildcard, uR"(\\1)"_s).replace(u'\n', u'?'))
        .trimmed();
}

} // namespace stopline::replay
