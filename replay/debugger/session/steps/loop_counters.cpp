#include "replay/debugger/session/steps/loop_counters.h"

#include <QRegularExpression>
#include <QString>

#include <algorithm>
#include <map>

namespace stopline::replay {

using namespace Qt::StringLiterals;

namespace {

using Counts = SourceLoop::Counts;

Counts countsOfHead(QString code) {
    static const QRegularExpression kStride(uR"([-+*/]=.*|^[^=]*\bdo\b[^=]*=[^,]*,[^,]*\K,.*)"_s);
    static const QRegularExpression kTime(uR"((?<!n|n_|num_)time(?!r|out)|\bt_?(?:end|max|final|stop)\b)"_s);
    code.remove(kStride);
    return namesSteps(code) || code.contains(kTime) ? Counts::Steps : Counts::Unknown;
}

/// `head` is the code of the loop's head.
Counts countsOfIncrement(QString code, const QString& head) {
    static const QRegularExpression kIncrement(
        uR"(^(?|\+\+([\w%.>-]+)|([\w%.>-]+)(?:\+\+|(?:\+=|=\1\+)([\w%.>-]+)))[;)]?$)"_s);
    static const QRegularExpression kDuration(u"time|dt"_s);
    const auto match = kIncrement.match(code.remove(u' '));
    const QString counter = match.captured(1);
    const QString stride = match.captured(2);
    if (!namesSteps(counter)) {
        constexpr int kLeastBlock = 8;
        if (stride.toInt() >= kLeastBlock && head.contains(counter) &&
            countsOfHead(head) == Counts::Unknown) {
            return Counts::Blocks;
        }
        return stride == u"dt" ? Counts::Steps : Counts::Unknown;
    }
    if (stride.isEmpty() || stride == u"1") {
        return Counts::Steps;
    }
    return head.contains(counter) && !stride.contains(kDuration) ? Counts::Blocks : Counts::Unknown;
}

} // namespace

bool namesSteps(const QString& code) {
    static const QRegularExpression kSteps(uR"(\b(?!\w*(?:sub|rk|stage|inner))\w*(?:step|cycle))"_s);
    return code.contains(kSteps);
}

SourceLoop::Counts countsOfPythonHead(const QString& code) {
    return countsOfHead(code.toLower());
}

void readCounters(const source::SourceFile& file, std::span<SourceLoop> loops) {
    static const QRegularExpression kHead(uR"(^[\d\s]*(?:\w+\s*:\s*)?(?:for|while|do)\b)"_s);
    std::map<const SourceLoop*, QString> heads;
    for (const source::Statement& statement : file.statements()) {
        const int line = statement.firstLine();
        const auto loop = std::find_if(loops.rbegin(), loops.rend(),
                                       [line](const SourceLoop& one) { return one.holds(line); });
        if (loop == loops.rend() || statement.isDirective()) {
            continue;
        }
        const QString code = QString::fromStdString(statement.code()).toLower();
        if (statement.tokens.front().inHead || code.contains(kHead)) {
            heads[&*loop] += code;
            loop->counts = std::max(loop->counts, countsOfHead(code));
        }
        loop->counts = std::max(loop->counts, countsOfIncrement(code, heads[&*loop]));
    }
}

} // namespace stopline::replay
