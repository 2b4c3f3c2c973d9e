#include "app/verbs/state/last_value_report.h"

#include "replay/debugger/session/api/last_operands.h"
#include "replay/debugger/session/api/past_values_api.h"

#include <QRegularExpression>
#include <QScopeGuard>

namespace stopline::app {

using namespace Qt::StringLiterals;
using namespace replay;

namespace {

constexpr std::chrono::seconds kPatienceOfPrint(20);

/// Without `patience`, the command's limit holds.
Task<OptimisedByRank> askRanksForLastValues(Context& c, QVector<RankId> ranks, FrameId frame,
                                            QString expression, Context::Limit patience) {
    LastValueApi& finder = c.session.pastValues().lastValues();
    std::vector<std::optional<Result<OptimisedVariables>>> answers(std::size_t(ranks.size()));
    TaskGroup searches; // the finder cancels only the replays of tasks that still exist
    const auto cancel = [&] {
        for (std::size_t i = 0; i < answers.size(); ++i) {
            if (!answers[i]) {
                finder.cancel(ranks[qsizetype(i)]);
            }
        }
    };
    const auto cancelAtEnd = qScopeGuard(cancel);
    const LastValueApi::Progress progress = [context = QPointer(&c)](const QString& text) {
        context ? context->progress(u"Last values: "_s + text) : void();
    };
    for (std::size_t i = 0; i < answers.size(); ++i) {
        c.start(searches, finder.find(ranks[qsizetype(i)], frame, expression, progress), answers[i]);
    }
    const auto answered = [&] {
        return std::ranges::all_of(answers, [](const auto& one) { return one.has_value(); });
    };
    if (patience) {
        co_await c.untilAtMost(answered, patience);
    } else {
        co_await c.until(answered);
    }
    c.progress({});
    OptimisedByRank found;
    for (std::size_t i = 0; i < answers.size(); ++i) {
        if (!answers[i]) {
            found[ranks[qsizetype(i)]].notes
                << u"the search for a last value takes long; `locals --last` waits for it"_s;
        } else if (answers[i]->ok()) {
            found[ranks[qsizetype(i)]] = answers[i]->value();
        }
    }
    co_return found;
}

QJsonObject lastValueJson(const LastValue& last) {
    QJsonObject json{{u"name"_s, last.name}};
    if (!last.value.isEmpty()) {
        json[u"value"] = last.value;
        json[u"file"] = last.file;
        json[u"line"] = last.line;
        json[u"earlierIteration"] = last.earlierIteration;
    }
    if (!last.remark.isEmpty()) {
        json[last.value.isEmpty() ? u"reason"_s : u"remark"_s] = last.remark;
    }
    return json;
}

struct DebugBuildOffer {
    explicit DebugBuildOffer(Dispatcher&) {}
    bool isMade = false;
};

} // namespace

Task<OptimisedByRank> askAboutPrinted(Context& c, QVector<RankId> ranks, QString expression) {
    static const QRegularExpression path(uR"(^[A-Za-z_]\w*(\s*([.%]\s*\w+|\[\d+\]))*$)"_s);
    if (!expression.contains(path)) {
        ranks.clear();
    }
    return askRanksForLastValues(c, std::move(ranks), {}, std::move(expression), kPatienceOfPrint);
}

Task<OptimisedByRank> askAboutOperands(Context& c, RankId rank, const QString& expression) {
    return askRanksForLastValues(c, {rank}, {}, withLastOperands(expression), kPatienceOfPrint);
}

Task<OptimisedByRank> askAboutLocals(Context& c, QVector<RankId> ranks) {
    return askRanksForLastValues(c, std::move(ranks), {}, {}, {});
}

Task<OptimisedVariables> askAboutFrame(Context& c, RankId rank, FrameId frame) {
    const QVector<RankId> ranks{rank};
    const OptimisedByRank found =
        co_await askRanksForLastValues(c, ranks, frame, QString(), Context::Limit());
    if (found.empty()) {
        co_return failure(u"Last values can be found only while their rank is stopped."_s);
    }
    co_return found.at(rank);
}

void reportOptimised(Context& c, RankId rank, const OptimisedVariables& found, const QString& name,
                     int hiddenBy, QJsonObject& object) {
    QJsonArray list;
    // Some values that gdb has lost are found in the caller's frame.
    const bool isLost = object[u"value"].toString().contains(u"<optimized out>");
    QVector<LastValue> lastValues;
    if (isLost) {
        lastValues = name.isEmpty() ? found.last : found.lastOf(name, hiddenBy);
    }
    for (const LastValue& last : std::as_const(lastValues)) {
        const bool isWhole = name.isEmpty()
                                 ? object[u"value"] == u"<optimized out>"_s && found.last.size() == 1
                                 : last.name == name;
        c.print(rank, u"    "_s + (isWhole ? QString() : last.name + u": "_s) + c.tidy(last.text()));
        list << lastValueJson(last);
    }
    if (!list.isEmpty()) {
        object[u"lastValues"] = list;
    }
    if (isLost && name.isEmpty() && c.options().interactive && !c.session.ranks().rank(rank).untraced &&
        !std::exchange(c.dispatcher.state<DebugBuildOffer>().isMade, true)) {
        c.print(
            u"note: `debug-build FILE` shows this rank in a build with -O0 -g, which has all variables."_s);
    }
    if (const MergedVariable* merged =
            found.mergedOf(name.isEmpty() ? found.merged.value(0).name : name, hiddenBy)) {
        c.print(rank, u"    "_s + merged->text());
        object[u"mergedWith"] = QJsonArray::fromStringList(merged->others);
    }
    for (const QString& note : name.isEmpty() ? found.notes : QStringList()) {
        c.print(rank, u"note: "_s + note);
    }
}

} // namespace stopline::app
