#include "app/script/reverse_verbs.h"

#include "app/script/batch.h"
#include "app/script/inspect_verbs.h"
#include "replay/inspect/message_data.h"
#include "replay/session/session_parts.h"

namespace stopline::app {

using namespace Qt::StringLiterals;
using namespace replay;

namespace {

Status awaitSearch(const VerbContext& c, const Status& begun) {
    const SessionParts& parts = c.session.parts();
    if (begun && !c.waitFor([&parts] { return !parts.search.active() && !parts.origin.reading(); })) {
        return Error{ErrorCode::TimedOut,
                     u"still under way (%1); `cancel` ends it"_s.arg(c.session.operation())};
    }
    return begun ? parts.search.result() : begun;
}

template <Verb kVerb>
Status reverseVerb(const VerbContext& c) {
    return awaitSearch(c, c.session.parts().reverse.run(kVerb));
}

Status printChain(const VerbContext& c, const Status& searched, bool whole = false) {
    const OriginChain& chain = c.session.parts().origin.chain();
    for (const QString& line : searched ? chain.lines(whole ? 0 : chain.newest) : QStringList()) {
        c.out << c.tidy(line);
    }
    if (searched && c.window != nullptr) {
        c.window->inspect(u"origin"_s, {}, {});
    }
    return searched;
}

Status originVerb(const VerbContext& c) {
    QString expression = c.line.rest;
    const QString suffix = takeRankSuffix(expression);
    const auto ranks = suffix.isEmpty() ? QVector<RankId>{c.session.shownRank()} : c.ranks(suffix);
    if (!ranks || ranks.value().size() != 1) {
        return ranks ? VerbContext::failure(u"needs one rank, not `%1`"_s.arg(suffix)) : ranks.error();
    }
    return printChain(c, awaitSearch(c, c.session.parts().origin.start(ranks.value().first(), expression)));
}

Status operandVerb(const VerbContext& c) {
    OriginCommands& origin = c.session.parts().origin;
    const bool repeats = c.line.rest == u"auto";
    const auto choice = repeats || c.line.rest.isEmpty()
                            ? std::nullopt
                            : std::optional<qsizetype>(qsizetype(c.line.rest.toInt()) - 1);
    const qsizetype first = origin.chain().links.size();
    Status status = awaitSearch(c, origin.follow(choice, repeats));
    for (const QString& line :
         origin.chain().links.size() > first ? origin.chain().lines(first) : QStringList()) {
        c.out << c.tidy(line);
    }
    return status;
}

Status chainVerb(const VerbContext& c) {
    const bool empty = c.session.parts().origin.chain().links.isEmpty();
    return printChain(c,
                      empty ? VerbContext::failure(u"no value is being followed; start with `origin`"_s)
                            : Status(Unit{}),
                      true);
}

Status visitVerb(const VerbContext& c) {
    return awaitSearch(c, c.session.parts().origin.visit(qsizetype(c.line.rest.toInt()) - 1));
}

Status gotoOutputVerb(const VerbContext& c) {
    QString text = c.line.rest;
    const QString suffix = takeRankSuffix(text);
    const auto ranks = c.ranks(suffix.isEmpty() ? u"all"_s : suffix);
    const QStringList words = splitWords(text);
    const int nth = words.value(1, u"1"_s).toInt();
    if (!ranks || words.size() > 2 || nth < 1) {
        return ranks ? VerbContext::failure(u"usage: "_s + verbHelp(c.line.name)) : ranks.error();
    }
    OutputMoments& output = c.session.parts().outputMoments;
    const QVector<qint64> lines = output.find(ranks.value(), words.value(0));
    if (nth > lines.size()) {
        return VerbContext::failure(u"the output has %1 such lines"_s.arg(lines.size()));
    }
    return awaitSearch(c, output.goTo(lines[nth - 1]));
}

Status payloadVerb(const VerbContext& c) {
    constexpr qsizetype kShownValues = 32;
    SessionParts& parts = c.session.parts();
    const auto request = PayloadRequest::parse(parts, c.line.rest);
    if (!request) {
        return request.error();
    }
    if (!parts.ranks.anyoneLives() && movesData(parts, request.value().call)) {
        if (Status revived =
                awaitSearch(c, parts.search.begin(Verb::Replay, [&parts] { parts.search.end({}); }));
            !revived) {
            return revived;
        }
    }
    const auto payloads =
        c.await<QVector<Payload>>([&](const auto& done) { readPayloads(parts, request.value(), done); });
    if (!payloads) {
        return payloads.error();
    }
    for (const Payload& payload : payloads.value()) {
        c.out << payload.lines(kShownValues);
        if (const auto array = payloadArray(payload); array->count() > kShownValues) {
            c.out << u"  "_s + array->statisticsText();
            if (c.window != nullptr) {
                c.window->inspect(u"array"_s, u"payload "_s + c.line.rest, {});
            }
        }
    }
    return Unit{};
}

} // namespace

std::optional<Status> performReverseVerb(const VerbContext& context) {
    static const std::map<QStringView, Status (*)(const VerbContext&)> verbs{
        {u"reverse-step", reverseVerb<Verb::ReverseStep>},
        {u"reverse-next", reverseVerb<Verb::ReverseNext>},
        {u"reverse-finish", reverseVerb<Verb::ReverseFinish>},
        {u"reverse-continue", reverseVerb<Verb::ReverseContinue>},
        {u"origin", originVerb},
        {u"operand", operandVerb},
        {u"chain", chainVerb},
        {u"visit", visitVerb},
        {u"goto-output", gotoOutputVerb},
        {u"payload", payloadVerb}};
    const auto verb = verbs.find(context.line.name);
    return verb == verbs.end() ? std::nullopt : std::optional(verb->second(context));
}

} // namespace stopline::app
