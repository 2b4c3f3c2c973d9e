#include "replay/analyses/explain/inquest/trail.h"

#include "replay/analyses/explain/growth/large_values.h"
#include "replay/analyses/explain/plans/abnormal_values.h"
#include "replay/debugger/chains/chain_input.h"
#include "replay/debugger/chains/operand_choices.h"

namespace stopline::replay {

using namespace Qt::StringLiterals;
using explain::Step;

namespace {

void rememberTrail(Inquest& inquest, Trail trail) {
    trail.chain.links = {trail.end()};
    inquest.trails.push_back(std::make_shared<Trail>(std::move(trail)));
}

} // namespace

OriginChoice instructionAt(RankId rank, const seek::Mark& moment) {
    return {rank, {{}, u"text"_s, {}}, {seek::OriginRequest::Kind::Instruction, moment}};
}

OriginChoice valueAt(RankId rank, const seek::Mark& moment, const seek::Cell& cell, bool isReal,
                     const QString& name) {
    return {rank,
            {name, isReal ? u"real"_s : u"signed"_s, cell},
            {seek::OriginRequest::Kind::Operand, moment, cell}};
}

QVector<OriginChoice> Trail::values() const {
    QVector<OriginChoice> found = chain.choices;
    found.removeIf([](const OriginChoice& one) { return one.isIndex || one.isFinal; });
    return found;
}

std::optional<OriginChoice> Trail::suspect() const {
    if (const auto likely = chain.likelyChoice()) {
        return chain.choices[*likely];
    }
    QVector<OriginChoice> all = values();
    // Integers are seldom what makes a real number wrong.
    all.removeIf(
        [this](const OriginChoice& one) { return chain.kind == u"real" && one.scalar.kind != u"real"; });
    const bool madeHere = !Scalar{{}, chain.kind, end().cell}.isFinite();
    return all.isEmpty() || madeHere ? std::nullopt
                                     : std::optional(*std::ranges::max_element(all, {}, magnitudeOf));
}

QString Trail::operandsText() const {
    constexpr qsizetype kMostOperands = 4;
    QStringList parts;
    for (const OriginChoice& one : chain.choices) {
        if (!one.isIndex) {
            parts << u"%1 = %2"_s.arg(one.scalar.expression, one.scalar.text());
        }
    }
    return parts.mid(0, kMostOperands).join(u", ");
}

experiment::Change Trail::changeOfStore(const std::string& value) const {
    return {experiment::Change::Kind::Store, end().moment, end().cell, value};
}

Task<> extendQuietly(Inquest& inquest, Trail& trail, OriginChoice choice) {
    co_await inquest.beginQueries();
    const QueryApi::Followed outcome = co_await inquest.session.queries.follow(trail.chain, choice);
    const OriginAnswer& answer = outcome.chain.answer;
    const seek::Link& first = answer.links.front();
    trail.last = outcome.last;
    if (trail.chain.links.isEmpty() || first.kind == seek::Link::Kind::Sent) {
        trail.witness = experiment::Witness::of(trail.last.query);
        trail.witness.cell.bytes = first.value;
    }
    trail.readIn = first.kind == seek::Link::Kind::Sent ? UINT64_MAX : choice.query.mark.calls;
    trail.chain = outcome.chain;
    if (trail.end().kind >= seek::Link::Kind::Assigned && trail.end().kind <= seek::Link::Kind::Computed) {
        addOperands(trail.chain, answer, {}, trail.chain.kind);
    }
    if (trail.end().kind == seek::Link::Kind::Initial && !trail.last.scalar.expression.startsWith(u'*')) {
        trail.chain.links.last().what.prepend(u"in %1, "_s.arg(trail.last.scalar.expression));
    }
    if (inputOf(trail.chain)) { // a step shows the text up to its first colon and blank
        trail.chain.links.last().what = QString(trail.chain.summary).replace(u": "_s, u", "_s);
    } else if (const std::string& overflow = answer.computation.overflow; !overflow.empty()) {
        trail.chain.links.last().what +=
            u", after the 32-bit overflow of "_s + QString::fromStdString(overflow);
    }
    co_return Unit{};
}

Task<> extend(Inquest& inquest, Trail& trail, OriginChoice choice) {
    co_await extendQuietly(inquest, trail, choice);
    rememberTrail(inquest, trail);
    if (trail.end().kind == seek::Link::Kind::Unknown) {
        inquest.note(u"The origin of %1 is %2"_s.arg(
            choice.scalar.expression.isEmpty() ? u"a value"_s : choice.scalar.expression, trail.end().what));
    }
    inquest.noteDoubts(trail.last.rank, trail.chain.answer.doubts);
    co_return Unit{};
}

Task<Trail> trailOf(Inquest& inquest, OriginChoice choice) {
    Trail trail;
    co_await extend(inquest, trail, choice);
    co_return trail;
}

Task<> extendFurther(Inquest& inquest, Trail& trail, int searches) {
    for (int count = 0; count < searches; ++count) {
        const std::optional<OriginChoice> next = trail.suspect();
        if (!next) {
            break;
        }
        co_await extend(inquest, trail, *next);
    }
    co_return Unit{};
}

Task<> nameOperands(Inquest& inquest, Trail& trail) {
    OriginApi& origin = inquest.session.origin;
    const Command start = [&] { return origin.startWith(trail.last); };
    const Status found = co_await attempt(inquest.command(start));
    if (found && !origin.chain().links.isEmpty()) {
        trail.chain.choices = origin.chain().choices;
        trail.chain.links.last() = origin.chain().links.last();
        rememberTrail(inquest, trail);
    }
    co_return Unit{};
}

Task<Trail> examineInstruction(Inquest& inquest, RankId rank, const seek::Mark& moment) {
    Trail trail = co_await trailOf(inquest, instructionAt(rank, moment));
    co_await nameOperands(inquest, trail);
    co_return trail;
}

Task<> addInputs(Inquest& inquest, explain::Verdict& verdict, QVector<OriginChoice> choices, int searches) {
    constexpr qsizetype kMostChoices = 3;
    choices.resize(std::min(choices.size(), kMostChoices));
    inquest.setActivity(u"following the operands"_s);
    for (const OriginChoice& choice : choices) {
        Trail trail = co_await trailOf(inquest, choice);
        co_await extendFurther(inquest, trail, searches - 1);
        if (const QString fault = abnormalityAt(trail); !fault.isEmpty() && !choice.isNameless) {
            verdict.claim += u" On rank %1, `%2` comes from %3."_s.arg(rankText(choice.rank),
                                                                       choice.scalar.expression, fault);
        }
        for (const OriginLink& link : std::as_const(trail.chain.links)) {
            Step step = Step::of(link, Step::Role::Input);
            if (&link == &trail.chain.links.first()) {
                step.text.prepend(choice.scalar.expression + u": "_s);
            }
            if (&link != &trail.chain.links.first() && std::prev(&link)->isReduction &&
                !verdict.contributor) {
                verdict.contributor = link.rank;
            }
            if (link.kind != seek::Link::Kind::Sent &&
                (link.location.known() || &link == &trail.chain.links.first())) {
                verdict.add(step);
            }
        }
    }
    co_return Unit{};
}

Task<> addBranch(Inquest& inquest, explain::Verdict& verdict, const Trail& branch, int searches) {
    Step step = Step::of(branch.end(), Step::Role::Cause);
    step.text = branch.operandsText().isEmpty() ? step.text : u"with "_s + branch.operandsText();
    verdict.add(step);
    inquest.symptomValues << branch.values();
    return addInputs(inquest, verdict, branch.values(), searches);
}

Task<Trail> blameBranch(Inquest& inquest, explain::Verdict& verdict, RankId rank, const seek::Mark& moment,
                        int searches) {
    const Trail branch = co_await examineInstruction(inquest, rank, moment);
    co_await addBranch(inquest, verdict, branch, searches);
    co_return branch;
}

QStringList commandsForOutput(const QString& text, const QString& where) {
    const QString plain =
        std::ranges::max(text.split(QRegularExpression(uR"(["\\`])"_s)), {}, &QString::size);
    return {u"goto-output \"%1\" %2"_s.arg(plain.trimmed(), where), u"origin EXPRESSION"_s,
            u"operand auto"_s};
}

Task<PrintedValue> locatePrinted(Inquest& inquest, RankId rank, seek::OutputRequest line, QString number,
                                 parting::Run run) {
    const seek::Spot statement = co_await inquest.ask(rank, questions::printingStatement(line), run);
    const auto question = questions::printedOperand(statement.moment, number.toStdString(), line.stream);
    const seek::Operand operand = co_await inquest.ask(rank, question, run);
    PrintedValue printed = PrintedValue::of(inquest, rank, operand, statement, number);
    const QString nth = line.occurrence != 0 ? u"%1 "_s.arg(line.occurrence) : QString();
    printed.commands =
        commandsForOutput(QString::fromStdString(line.text), nth + u"rank "_s + rankText(rank));
    co_return printed;
}

PrintedValue PrintedValue::of(const Inquest& inquest, RankId rank, const seek::Operand& argument,
                              const seek::Spot& statement, const QString& number) {
    return {valueAt(rank, argument.moment, argument.cell, argument.real, u"the printed number"_s),
            inquest.stepAt(rank, statement, Step::Role::Effect, number + u" printed"_s)};
}

} // namespace stopline::replay
