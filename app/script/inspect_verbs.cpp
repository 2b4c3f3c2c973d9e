#include "app/script/inspect_verbs.h"

#include "app/script/batch.h"
#include "app/script/breakpoint_syntax.h"
#include "app/script/finding_verbs.h"
#include "app/script/reverse_verbs.h"
#include "app/script/selected_frame.h"
#include "app/script/text.h"
#include "app/script/variable_node.h"
#include "replay/inspect/array_reader.h"
#include "replay/inspect/rank_queries.h"
#include "replay/session/session_parts.h"

#include <QRegularExpression>

namespace stopline::app {

using namespace Qt::StringLiterals;
using namespace replay;

namespace {

Result<QVector<RankId>> existingRanks(const VerbContext& c, const QString& text) {
    return c.session.rankCount() > 0 ? c.ranks(text) : VerbContext::failure(u"there is no job"_s);
}

Result<QVector<ThreadStack>> stacksOf(const VerbContext& c, const QString& text, Threads threads) {
    const auto ranks = existingRanks(c, text);
    return !ranks ? ranks.error() : c.await<QVector<ThreadStack>>([&](const auto& done) {
        collectStacks(c.session.parts(), ranks.value(), threads, done);
    });
}

void showInWindow(const VerbContext& c, const QString& text, const QVector<RankId>& ranks = {}) {
    if (c.window != nullptr) {
        c.window->inspect(c.line.name, text, ranks);
    }
}

/// A question fails only if no rank could answer it.
Result<QVector<AnswerGroup>> anyAnswered(const Result<QVector<AnswerGroup>>& groups) {
    const bool none = groups && std::all_of(groups.value().begin(), groups.value().end(),
                                            [](const AnswerGroup& group) { return group.failed; });
    return none ? VerbContext::failure(answerLines(groups.value()).join(u'\n')) : groups;
}

Status stacksVerb(const VerbContext& c) {
    QStringList words = c.line.words;
    const Threads threads = words.removeOne(u"threads"_s) ? Threads::All : Threads::Selected;
    const auto stacks = stacksOf(c, words.isEmpty() ? u"all"_s : words.join(u' '), threads);
    if (!stacks) {
        return stacks.error();
    }
    c.out << stackTreeLines(mergeStacks(stacks.value()));
    showInWindow(c, threads == Threads::All ? u"threads"_s : u"ranks"_s);
    return Unit{};
}

Status acrossVerb(const VerbContext& c) {
    QString expression = c.line.rest;
    const QString suffix = takeRankSuffix(expression);
    const auto ranks = existingRanks(c, suffix.isEmpty() ? u"all"_s : suffix);
    if (!ranks) {
        return ranks.error();
    }
    const auto groups = anyAnswered(c.await<QVector<AnswerGroup>>([&](const auto& done) {
        evaluateAcross(c.session.parts(), ranks.value(), selectedFunction(c.session), expression, done);
    }));
    if (!groups) {
        return groups.error();
    }
    for (const AnswerGroup& group : groups.value()) {
        c.out << u"[%1] %2%3"_s.arg(ranksText(group.ranks), c.tidy(group.text),
                                    group.mark().isEmpty() ? QString() : u"  (%1)"_s.arg(group.mark()));
    }
    if (const QString extremes = extremesText(groups.value()); !extremes.isEmpty()) {
        c.out << extremes;
    }
    showInWindow(c, expression);
    return Unit{};
}

Status consoleVerb(const VerbContext& c) {
    const auto ranks = existingRanks(c, {});
    if (!ranks) {
        return ranks.error();
    }
    const auto groups = anyAnswered(c.await<QVector<AnswerGroup>>(
        [&](const auto& done) { consoleAcross(c.session.parts(), ranks.value(), c.line.rest, done); }));
    if (!groups) {
        return groups.error();
    }
    for (const QString& line : answerLines(groups.value())) {
        c.out << c.tidy(line);
    }
    return Unit{};
}

QStringList firstValues(const ArrayData& array) {
    constexpr qint64 kShown = 10;
    const ArrayLayout& layout = array.layout();
    const qint64 width = layout.columns() > 1 ? layout.columns() : array.count();
    QStringList lines;
    for (qint64 row = 0; row * width < array.count(); ++row) {
        if (row == kShown) {
            return lines << u"…"_s;
        }
        QStringList cells;
        if (layout.columns() > 1) {
            cells << layout.rowLabel(row);
        }
        for (qint64 column = 0; column < std::min(width, kShown + 1); ++column) {
            cells << (column < kShown ? array.text(row * width + column) : u"…"_s);
        }
        lines << cells.join(u' ');
    }
    return lines;
}

Status arrayVerb(const VerbContext& c) {
    QString expression = c.line.rest.section(u" csv "_s, 0, 0);
    const QStringList file = splitWords(c.line.rest.section(u" csv "_s, 1));
    if (file.size() > 1) {
        return VerbContext::failure(u"`csv FILE` comes last; quote a name that has spaces"_s);
    }
    const auto ranks = existingRanks(c, takeRankSuffix(expression));
    if (!ranks) {
        return ranks.error();
    }
    ArrayReader reader(c.session.parts(), ranks.value(), selectedFunction(c.session), expression);
    if (!c.waitFor([&reader] { return reader.done(); })) {
        return VerbContext::timeout();
    }
    for (const auto& array : reader.arrays()) {
        const QString prefix = u"[%1] "_s.arg(rankText(array->rank()));
        c.out << prefix + u"%1 %2: %3"_s.arg(shortType(array->layout().type), array->layout().shapeText(),
                                             array->statisticsText());
        for (const QString& line : file.isEmpty() ? firstValues(*array) : QStringList()) {
            c.out << prefix + u"  "_s + line;
        }
    }
    if (!reader.problems().isEmpty()) {
        return VerbContext::failure(reader.problems().join(u'\n'));
    }
    showInWindow(c, expression, ranks.value());
    return file.isEmpty() ? Unit{} : writeCsv(reader.arrays(), file.first(), [](int) { return true; });
}

Status modulesVerb(const VerbContext& c) {
    VariableInspector& inspector = c.session.parts().inspector;
    const RankId rank = c.session.shownRank();
    if (c.line.words.isEmpty()) {
        const auto modules =
            c.await<QVector<mi::Variable>>([&](const auto& done) { inspector.modules(rank, -1, done); });
        if (!modules) {
            return modules.error();
        }
        for (const mi::Variable& module : modules.value()) {
            c.out << u"%1: %2"_s.arg(module.name, module.value);
        }
        return Unit{};
    }
    const auto whole = c.await<mi::ValueTree>(
        [&](const auto& done) { inspector.openValue(rank, -1, u"module "_s + c.line.rest.toLower(), done); });
    if (!whole) {
        return whole.error();
    }
    const auto parts = c.await<QVector<mi::ValueTree>>([&](const auto& done) {
        inspector.valueParts(rank, whole.value().handle, 0, whole.value().parts, done);
    });
    inspector.closeValue(rank, whole.value().handle);
    if (!parts) {
        return parts.error();
    }
    for (const mi::ValueTree& part : parts.value()) {
        c.out << u"[%1] %2 = %3  %4"_s.arg(rankText(rank), part.name, c.tidy(part.value),
                                           shortType(part.type));
    }
    return Unit{};
}

Status threadsVerb(const VerbContext& c) {
    const auto stacks = stacksOf(c, c.line.rest, Threads::All);
    if (!stacks) {
        return stacks.error();
    }
    for (const ThreadStack& stack : stacks.value()) {
        const QChar mark = stack.thread == c.session.rank(stack.rank).thread ? u'*' : u' ';
        c.out << u"[%1] %2%3"_s.arg(rankText(stack.rank),
                                    stack.thread == 0 ? QString() : u"%1 %2 "_s.arg(mark).arg(stack.thread),
                                    threadPlaceText(stack));
    }
    return Unit{};
}

Status threadVerb(const VerbContext& c) {
    QString number = c.line.rest;
    const auto ranks = existingRanks(c, takeRankSuffix(number));
    if (!ranks || number.toInt() < 1) {
        return ranks ? VerbContext::failure(u"needs a thread number; `threads` lists them"_s) : ranks.error();
    }
    for (const RankId rank : ranks.value()) {
        if (Status selected = c.await<Unit>(
                [&](const auto& done) { selectThread(c.session.parts(), rank, number.toInt(), done); });
            !selected) {
            return selected;
        }
    }
    return Unit{};
}

/// frame, up and down
Status frameVerb(const VerbContext& c) {
    const bool absolute = c.line.name == u"frame";
    bool ok = true;
    const qsizetype number = c.line.words.isEmpty() ? (absolute ? 0 : 1) : c.line.rest.toInt(&ok);
    const auto stacks = ok ? stacksOf(c, {}, Threads::Selected) : VerbContext::failure(u"needs a number"_s);
    if (!stacks) {
        return stacks.error();
    }
    VariableInspector& inspector = c.session.parts().inspector;
    QVector<RankAnswer> answers;
    for (ThreadStack stack : stacks.value()) {
        stack.frames.removeIf(Session::isInternalFrame);
        const int level = inspector.selectedFrame(stack.rank).value_or(mi::Frame{}).level;
        qsizetype index = std::count_if(stack.frames.cbegin(), stack.frames.cend(),
                                        [level](const mi::Frame& frame) { return frame.level < level; });
        index = absolute && !c.line.words.isEmpty() ? number
                : c.line.name == u"up"              ? index + number
                                                    : index - number;
        if (index < 0 || index >= stack.frames.size()) {
            answers.append(
                {stack.rank, stack.problem.isEmpty() ? u"there is no such frame"_s : stack.problem, true});
            continue;
        }
        stack.frames.remove(0, index);
        inspector.selectFrame(stack.rank, stack.frames.first());
        answers.append({stack.rank, u"#%1 %2"_s.arg(index).arg(threadPlaceText(stack))});
    }
    const auto groups = anyAnswered(groupAnswers(answers));
    if (!groups) {
        return groups.error();
    }
    c.out << answerLines(groups.value());
    return Unit{};
}

Result<QVector<RankId>> groupMembers(const VerbContext& c) {
    const QString how = c.line.words.at(1);
    const QString what = c.line.words.mid(2).join(u' ');
    if (what.isEmpty()) {
        const auto unchecked = parseRanks(how, c.session.parts().groups);
        return c.session.rankCount() == 0 && unchecked ? *unchecked : c.ranks(how);
    }
    if (how == u"in") {
        const auto stacks = stacksOf(c, u"all"_s, Threads::Selected);
        return stacks ? Result<QVector<RankId>>(ranksIn(mergeStacks(stacks.value()), what)) : stacks.error();
    }
    bool ok = false;
    const CommIndex comm(what.toUInt(&ok));
    if (how != u"comm" || !ok) {
        return VerbContext::failure(u"usage: "_s + verbHelp(c.line.name));
    }
    return communicatorRanks(c.session.parts(), c.session.shownRank(), comm);
}

Status groupVerb(const VerbContext& c) {
    const auto members = groupMembers(c);
    Status defined =
        members ? c.session.parts().groups.define(c.line.words.first(), members.value()) : members.error();
    if (defined) {
        c.out << u"%1: %2"_s.arg(c.line.words.first(), ranksText(members.value()));
    }
    return defined;
}

Status groupsVerb(const VerbContext& c) {
    for (const auto& [name, ranks] : c.session.parts().groups.all().asKeyValueRange()) {
        c.out << u"%1: %2"_s.arg(name, ranksText(ranks));
    }
    return Unit{};
}

Status ungroupVerb(const VerbContext& c) {
    return c.session.parts().groups.remove(c.line.rest)
               ? Status(Unit{})
               : VerbContext::failure(u"there is no group "_s + c.line.rest);
}

Status logsVerb(const VerbContext& c) {
    const auto ranks = c.ranks(c.line.rest);
    if (!ranks) {
        return ranks.error();
    }
    for (const RankId rank : ranks.value()) {
        for (const auto& [from, text] : c.session.parts().breakpoints.log()) {
            if (from == rank) {
                c.out << u"[%1] %2"_s.arg(rankText(rank), c.tidy(text));
            }
        }
    }
    return Unit{};
}

Status helpVerb(const VerbContext& c) {
    constexpr qsizetype kPerLine = 6;
    if (!c.line.rest.isEmpty()) {
        const QString help = verbHelp(c.line.rest);
        if (help.isEmpty()) {
            return VerbContext::failure(u"there is no such verb; `help` lists them"_s);
        }
        c.out << help;
        return Unit{};
    }
    const QStringList names = verbNames();
    for (qsizetype first = 0; first < names.size(); first += kPerLine) {
        QString line;
        for (const QString& name : names.mid(first, kPerLine)) {
            line += name.leftJustified(12) + u' ';
        }
        c.out << line.trimmed();
    }
    c.out << u"`help VERB` explains a verb. gdb's b, c, n, s, finish, p, bt and q work too."_s;
    return Unit{};
}

} // namespace

QString takeRankSuffix(QString& text) {
    static const QRegularExpression suffix(u"\\srank\\s+([A-Za-z_]\\w*|[0-9][0-9:,.\\-]*)\\s*$"_s);
    const auto match = suffix.match(text);
    QString ranks = match.captured(1);
    text = text.left(match.capturedStart()).trimmed();
    return ranks;
}

Status performInspectVerb(const VerbContext& context) {
    if (const std::optional<Status> status = performReverseVerb(context)) {
        return *status;
    }
    static const std::map<QStringView, Status (*)(const VerbContext&)> verbs{
        {u"stacks", stacksVerb},     {u"across", acrossVerb},    {u"console", consoleVerb},
        {u"array", arrayVerb},       {u"modules", modulesVerb},  {u"threads", threadsVerb},
        {u"thread", threadVerb},     {u"frame", frameVerb},      {u"up", frameVerb},
        {u"down", frameVerb},        {u"group", groupVerb},      {u"groups", groupsVerb},
        {u"ungroup", ungroupVerb},   {u"logs", logsVerb},        {u"help", helpVerb},
        {u"findings", findingsVerb}, {u"suppress", suppressVerb}};
    return verbs.at(context.line.name)(context);
}

} // namespace stopline::app
