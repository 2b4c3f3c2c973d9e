#include "replay/findings/suppressions.h"

#include <QDir>
#include <QRegularExpression>

#include <fnmatch.h>

namespace stopline::replay {

using namespace Qt::StringLiterals;

namespace {

bool matchesPattern(const QByteArray& pattern, QStringView text) {
    return ::fnmatch(pattern.constData(), text.toUtf8().constData(), 0) == 0;
}

bool isAtPlace(const QByteArray& place, const FindingSource& source) {
    const QByteArray path = place.startsWith('/') ? place : "*/" + place;
    const QString file = source.file.startsWith(u'/') ? source.file : u'/' + source.file;
    return matchesPattern(place, source.function) || matchesPattern(path, file) ||
           matchesPattern(path, QString(file + u':' + QString::number(source.line)));
}

QString defaultSuppressions(const QString& directory) {
    return QDir(directory).filePath(Suppressions::kDefaultFile.toString());
}

} // namespace

QString Suppressions::add(const QString& rule) {
    static const QRegularExpression separator(u"[\\s:]+"_s);
    const QString text = rule.trimmed();
    const QRegularExpressionMatch gap = separator.match(text);
    const Rule parsed{text.left(gap.capturedStart()).toUtf8(),
                      gap.hasMatch() ? text.mid(gap.capturedEnd()).toUtf8() : QByteArray()};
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
    int number = 0;
    for (const QByteArray& raw : bytes.split('\n')) {
        ++number;
        const QString line = QString::fromUtf8(raw).trimmed();
        if (const QString wrong = line.isEmpty() || line.startsWith(u'#') ? QString() : add(line);
            !wrong.isEmpty()) {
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
        const bool endsLine = file.size() == 0 || (file.seek(file.size() - 1) && file.read(1) == "\n");
        if (file.write((endsLine ? "" : "\n") + rule.toUtf8() + '\n') > 0 && file.flush()) {
            return {};
        }
    }
    return u"%1 cannot be written: %2."_s.arg(file.fileName(), file.errorString());
}

std::size_t Suppressions::apply(std::vector<Finding>& findings) const {
    return std::erase_if(findings, [this](const Finding& finding) {
        return std::ranges::any_of(m_rules, [&](const Rule& rule) {
            return matchesPattern(rule.id, finding.rule().id) &&
                   (rule.place.isEmpty() || std::ranges::any_of(finding.sides, [&](const FindingSide& side) {
                        return isAtPlace(rule.place, side.source);
                    }));
        });
    });
}

QString Suppressions::ruleFor(const Finding& finding) {
    static const QRegularExpression wildcard(uR"(([\\*?\[]))"_s);
    QString place = finding.sides.empty() ? QString() : finding.sides.front().source.shortText();
    return u"%1 %2"_s.arg(finding.rule().id, place.replace(wildcard, uR"(\\1)"_s).replace(u'\n', u'?'))
        .trimmed();
}

} // namespace stopline::replay
