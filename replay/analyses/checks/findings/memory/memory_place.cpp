#include "replay/analyses/checks/findings/memory/memory_place.h"

#include <QFile>
#include <QFileInfo>
#include <QRegularExpression>

namespace stopline::replay {

using namespace Qt::StringLiterals;

namespace {

constexpr qsizetype kLongestStatement = 400;

/// Empty if the file cannot be read.
QString sourceLineAt(const FindingSource& source) {
    QFile file(source.file);
    if (source.line <= 0 || source.approximate || !QFileInfo(file).isFile() ||
        !file.open(QIODevice::ReadOnly)) {
        return {};
    }
    QByteArray text;
    for (int number = 0; number < source.line; ++number) {
        if (file.atEnd()) {
            return {};
        }
        text = file.readLine();
    }
    return QString::fromUtf8(text);
}

} // namespace

MemoryPlace::MemoryPlace(const Evidence& evidence, RankId rank, const memory::Stack& stack,
                         std::uint64_t event)
    : known(!stack.empty()) {
    // libc has a variant of each string function for each instruction set.
    static const QRegularExpression variant(u"_(chk_)?(avx|evex|sse|ssse|erms)\\w*$"_s);
    CallStack frames;
    for (const memory::Address address : stack) {
        frames.emplace_back().address = CodeAddress(address);
    }
    const UserStack resolved = known ? evidence.resolve(rank, frames) : UserStack();
    const bool recorded = rank.value() < evidence.timeline.rankCount();
    side = evidence.side(
        rank, std::min(EventIndex(event), recorded ? evidence.timeline.lastEvent(rank) : EventIndex(0)),
        resolved);
    entered = QString(resolved.entered).remove(variant);
}

QString allocatedVariable(const QString& line) {
    static const QRegularExpression comment(uR"(//.*|/\*.*?\*/|!(?![=\w(]).*|"[^"]*")"_s);
    static const std::array kForms = [] {
        const QString name = uR"((?<![\w.>\]])(?<name>[A-Za-z_]\w*(?:(?:\.|->)\w+|\[[^\][]*\])*))"_s;
        const QString cast = uR"((?:\([^()]*\)\s*|\w+_cast\s*<[^=]*>\s*\(\s*)?)"_s;
        const QString fortranName = uR"((?<name>[a-z]\w*(?:(?:\([^()]*\))?%\w+)*))"_s;
        return std::array{
            QRegularExpression(
                uR"((?<star>^\s*\*\s*)?)"_s + name + uR"(\s*=\s*)"_s + cast +
                uR"((?:std::)?(?:new\b|make_(?:unique|shared)\s*<|(?:\w*alloc|strn?dup)\s*\())"_s),
            QRegularExpression(uR"(\bposix_memalign\s*\(\s*)"_s + cast + uR"(&\s*)"_s + name + uR"(\s*,)"_s),
            QRegularExpression(name + uR"((?:\.|->)(?:resize|reserve|assign|push_back|emplace_back)\s*\()"_s),
            QRegularExpression(uR"(\b(?:vector|valarray)\s*<[^;=]*>\s*)"_s + name +
                               uR"(\s*(?:\([^()]*\)|\{[^{}]*\})\s*;)"_s),
            QRegularExpression(uR"((?<![\w.>:])allocate\s*\(\s*)"_s + fortranName +
                                   uR"(\s*(\((?:[^()]++|(?-1))*\))?\s*(?:\)|,\s*(?:stat|source|mold)\s*=))"_s,
                               QRegularExpression::CaseInsensitiveOption)};
    }();
    if (line.size() > kLongestStatement) {
        return {};
    }
    const QString code = QString(line).remove(comment);
    QStringList names;
    for (const QRegularExpression& form : kForms) {
        for (const QRegularExpressionMatch& match : form.globalMatch(code)) {
            names << match.captured(u"star").trimmed() + match.captured(u"name");
        }
    }
    return names.size() == 1 ? names.first() : QString();
}

QString blockVariable(const memory::Block& block, const MemoryPlace& allocation) {
    return block.variable.empty() ? allocatedVariable(sourceLineAt(allocation.side.source))
                                  : QString::fromStdString(block.variable);
}

} // namespace stopline::replay
