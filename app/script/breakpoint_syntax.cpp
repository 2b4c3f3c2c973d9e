#include "app/script/breakpoint_syntax.h"

#include "app/script/text.h"
#include "replay/debugger/session/inspect/stack_tree.h"

#include <QRegularExpression>

namespace stopline::app {

using namespace Qt::StringLiterals;
using namespace replay;

namespace {

BreakpointKind breakpointKindOfVerb(const QString& verb) {
    if (verb == u"log") {
        return BreakpointKind::Log;
    }
    if (verb == u"watch") {
        return BreakpointKind::Watch;
    }
    if (verb == u"catch") {
        return BreakpointKind::Mpi;
    }
    return BreakpointKind::Line;
}

int& numberOfOption(BreakpointSpec& spec, const QString& key) {
    if (key == u"ignore") {
        return spec.ignore;
    }
    return key == u"peer" ? spec.peer : spec.tag;
}

QString lineBreakpointVerb(const BreakpointSpec& spec) {
    if (spec.temporary) {
        return u"tbreak"_s;
    }
    return spec.location.startsWith(u"raise ") ? u"catch"_s : u"break"_s;
}

} // namespace

bool isBreakpointVerb(const QString& word) {
    return word == u"break" || word == u"tbreak" || word == u"log" || word == u"watch" || word == u"catch";
}

std::optional<QVector<RankId>> parseRanks(const QString& text, const RankGroups& groups) {
    if (groups.all().contains(text)) {
        return groups.all().value(text);
    }
    const auto numbers = parseRankSet(text);
    if (!numbers) {
        return std::nullopt;
    }
    QVector<RankId> ranks;
    for (const int number : *numbers) {
        ranks << RankId(number);
    }
    return ranks;
}

Result<BreakpointSpec> parseBreakpoint(const QString& verb, QString text, const RankGroups& groups) {
    const auto wrong = [](const QString& why) { return Error{ErrorCode::Unavailable, why}; };
    BreakpointSpec spec;
    spec.temporary = verb == u"tbreak";
    spec.kind = breakpointKindOfVerb(verb);
    if (spec.kind == BreakpointKind::Log) {
        static const QRegularExpression quoted(u"\\s\"([^\"]+)\""_s);
        const auto message = quoted.match(text);
        if (!message.hasMatch()) {
            return wrong(u"a logpoint needs a message in double quotes: log solver.c:12 \"i is {i}\""_s);
        }
        spec.message = message.captured(1);
        text.remove(message.capturedStart(), message.capturedLength());
    }
    if (const qsizetype at = text.indexOf(u" if "); at > 0) {
        spec.condition = text.mid(at + 4).trimmed();
        text.truncate(at);
    }
    static const QRegularExpression clause(u"\\s(rank|ignore|peer|tag)\\s+(\\S+)\\s*$"_s);
    for (auto match = clause.match(text); match.hasMatch(); match = clause.match(text)) {
        const QString key = match.captured(1);
        const QString value = match.captured(2);
        if (key == u"rank") {
            const auto ranks = value == u"all" ? QVector<RankId>() : parseRanks(value, groups);
            if (!ranks) {
                return wrong(u"`rank` needs one rank, a list like 0-3,7 or a group"_s);
            }
            spec.ranks = *ranks;
        } else {
            bool ok = false;
            int& number = numberOfOption(spec, key);
            number = value.toInt(&ok);
            if (!ok || number < 0) {
                return wrong(u"`%1` needs a number of 0 or more, not `%2`"_s.arg(key, value));
            }
        }
        text.truncate(match.capturedStart());
    }
    spec.location = text.trimmed();
    // Only a plain name ends with its function, so parentheses keep the watchpoint on the memory.
    static const QRegularExpression byAddress(uR"(^-l(?:ocation)?\s+(.+))"_s);
    if (const auto match = byAddress.match(spec.location); match.hasMatch() && verb == u"watch") {
        spec.location = u'(' + match.captured(1) + u')';
    }
    if (spec.kind == BreakpointKind::Mpi && spec.location == u"throw") {
        spec.kind = BreakpointKind::Throw;
    }
    // The Python helper takes "raise CLASS" as a location.
    if (spec.kind == BreakpointKind::Mpi && spec.location.section(u' ', 0, 0) == u"raise") {
        static const QRegularExpression raised(uR"(^raise( [\w.]+)?$)"_s);
        spec.kind = BreakpointKind::Line;
        spec.location = spec.location == u"raise" ? u"raise Exception"_s : spec.location.simplified();
        if (!spec.location.contains(raised)) {
            return wrong(u"`catch raise` takes the name of one class: catch raise KeyError"_s);
        }
    }
    if (spec.kind != BreakpointKind::Mpi && (spec.peer >= 0 || spec.tag >= 0)) {
        return wrong(u"`peer` and `tag` select MPI calls: catch MPI_Send peer 1 tag 7"_s);
    }
    if (spec.location.isEmpty()) {
        return wrong(u"`%1` needs a location or an expression"_s.arg(verb));
    }
    return spec;
}

QString breakpointCommand(const BreakpointSpec& spec) {
    QStringList words;
    switch (spec.kind) {
    case BreakpointKind::Line:
        words = {lineBreakpointVerb(spec), spec.location};
        break;
    case BreakpointKind::Log:
        words = {u"log"_s, spec.location, u'"' + spec.message + u'"'};
        break;
    case BreakpointKind::Watch:
        words = {u"watch"_s, spec.location};
        break;
    case BreakpointKind::Throw:
    case BreakpointKind::Mpi:
        words = {u"catch"_s, spec.location};
        break;
    }
    if (spec.peer >= 0) {
        words << u"peer %1"_s.arg(spec.peer);
    }
    if (spec.tag >= 0) {
        words << u"tag %1"_s.arg(spec.tag);
    }
    if (spec.ignore > 0) {
        words << u"ignore %1"_s.arg(spec.ignore);
    }
    if (!spec.ranks.isEmpty()) {
        words << u"rank"_s << ranksText(spec.ranks);
    }
    if (!spec.condition.isEmpty()) {
        words << u"if"_s << spec.condition;
    }
    return words.join(u' ');
}

QString breakpointTitle(BreakpointSpec spec) {
    spec.ranks.clear();
    spec.condition.clear();
    const QString command = breakpointCommand(spec);
    return command.startsWith(u"break ") ? command.mid(6) : command;
}

} // namespace stopline::app
