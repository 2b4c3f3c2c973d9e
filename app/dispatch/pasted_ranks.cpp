#include "app/dispatch/pasted_ranks.h"

#include <QRegularExpression>

#include <algorithm>

namespace stopline::app {

using namespace Qt::StringLiterals;

namespace {

/// The first group is the list without its count.
QString looseRankListPattern() {
    return uR"((\d[\d:./\-]*+(?:\s*,\s*\d[\d:./\-]*+)*+)(?:\s+\(\d+ ranks\))?)"_s;
}

void replaceWithPlainList(QString& text, const QRegularExpressionMatch& match) {
    text.replace(match.capturedStart(), match.capturedLength(), match.captured(1).simplified().remove(u' '));
}

} // namespace

QString withPlainRankLists(const std::vector<Argument>& arguments, QString text) {
    const auto isPositionalList = [](const Argument& one) {
        return one.kind == arg::Ranks && one.keyword.isEmpty();
    };
    if (const auto list = std::ranges::find_if(arguments, isPositionalList); list != arguments.end()) {
        const QRegularExpression positional(uR"(^(?:[^\s"]+\s+){%1}\K(?|%2|\[%2\])(?=\s|$))"_s.arg(
            QString::number(list - arguments.begin()), looseRankListPattern()));
        if (const QRegularExpressionMatch match = positional.match(text); match.hasMatch()) {
            replaceWithPlainList(text, match);
        }
    }
    const auto mayHaveClause = [](const Argument& one) {
        return one.kind == arg::Ranks || one.kind == arg::Expression;
    };
    if (std::ranges::none_of(arguments, mayHaveClause)) {
        return text;
    }
    // Brackets are not taken here, because `rank [3]` is an element of an array.
    static const QRegularExpression clause(uR"((?:^|\s)rank\s+\K%1(?=\s|$))"_s.arg(looseRankListPattern()));
    for (auto match = clause.match(text); match.hasMatch();
         match = clause.match(text, match.capturedStart())) {
        const bool isQuoted = text.first(match.capturedStart()).count(u'"') % 2 != 0;
        if (!isQuoted) {
            replaceWithPlainList(text, match);
        }
    }
    return text;
}

} // namespace stopline::app
