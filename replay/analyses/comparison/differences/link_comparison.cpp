#include "replay/analyses/comparison/differences/link_comparison.h"

#include "replay/debugger/chains/good_operands.h"
#include "replay/debugger/chains/payload.h"
#include "replay/model/symbols/function_label.h"
#include "replay/protocol/search_requests.h"

#include <QRegularExpression>

#include <algorithm>
#include <filesystem>

namespace stopline::parting {

using namespace Qt::StringLiterals;
using replay::OriginChain;
using replay::OriginChoice;
using replay::OriginLink;
using LinkKind = seek::Link::Kind;
using Outcome = PathOutcome::Kind;

namespace {

seek::SourceFrame frameOf(const seek::Spot& spot) {
    return {std::filesystem::path(spot.file).lexically_normal(), spot.line, spot.function};
}

QString runText(Run run) {
    return run == Run::Bad ? u"the bad run"_s : u"the good run"_s;
}

bool isWeakLead(const OriginChoice& choice) {
    return choice.remarkKind == seek::Operand::RemarkKind::PreviousIteration ||
           choice.scalar.expression.startsWith(u"*(") || choice.isNameless;
}

/// Both texts assign to the same expression.
bool haveOneTarget(const Both<QString>& texts) {
    static const QRegularExpression kTarget(uR"(^.*[^=!<>/]=(?!=))"_s);
    const QString target = kTarget.match(texts.bad).captured();
    return !target.isEmpty() && target == kTarget.match(texts.good).captured();
}

/// Completes a reason that only names the deed.
replay::FaultVerdict onEqualInputs(replay::FaultVerdict verdict, const QString& advice = {}) {
    verdict.weakerReason = verdict.reason + u", and its inputs differ or cannot all be compared"_s + advice;
    verdict.reason += u" on equal inputs"_s + advice;
    return verdict;
}

} // namespace

OriginChain LinkComparison::compare(const OriginChain& bad, const OriginChain& good) {
    m_chains = {bad, good};
    m_summary = bad.summary;
    OriginChain& chain = m_chains.bad;
    if (bad.answer.links.empty() || good.answer.links.empty()) {
        return chain;
    }
    m_suspects.beginLink();
    try {
        if (!m_sameLayout) {
            return m_counterparts.compare(m_chains, m_differs);
        }
        if (lastLink(Run::Bad).kind == LinkKind::Received && lastLink(Run::Good).kind == LinkKind::Received) {
            compareContributions();
            return chain;
        }
        // Lines can have moved, and the statement can have been edited.
        const replay::OriginLink& own = bad.links.last();
        const replay::OriginLink& theirs = good.links.last();
        compareOperands(chain, good,
                        own.location.function == theirs.location.function &&
                            (own.location.line == theirs.location.line || own.deed() == theirs.deed()),
                        m_differs);
        // The same statement can enlarge a difference that is within the tolerance.
        if (bad.kind == u"real" && own.what == theirs.what && replay::hasComparedAll(chain, good)) {
            OriginChain closer = bad;
            compareOperands(closer, good, true, replay::explainsLastLink(bad, good));
            chain = closer.differing ? closer : chain;
        }
        compareLinks();
        qualifyVerdict();
    } catch (const compare::CompareError& error) {
        addNote(error);
    }
    return chain;
}

OriginChain LinkComparison::compareStop(const OriginChain& bad, const seek::Mark& stop,
                                        Both<std::uint64_t> calls) {
    m_chains = {bad, {}};
    m_chains.bad.compared = true;
    m_suspects.beginLink();
    try {
        if (const auto other = m_runs.pairCalls(bad.links.last().rank, calls);
            !other || !explainCalls(*other)) {
            explainStop(stop);
        }
    } catch (const compare::CompareError& error) {
        addNote(error);
    }
    return m_chains.bad;
}

void LinkComparison::explainStop(const seek::Mark& stop) {
    const auto place = m_runs.get(Run::Bad, seek::StopPlaceRequest(), stop);
    if (place.stack.empty()) {
        throw compare::CompareError("the rank stands in code without source lines; compile with -g");
    }
    m_suspects.pass(Run::Bad, {place.stack.back()}, {place.stack.begin(), place.stack.end() - 1});
    const PathOutcome outcome = comparePaths(m_runs, Run::Bad, place, nullptr);
    OriginChain& chain = m_chains.bad;
    if (outcome.kind == Outcome::Aligned) {
        chain.summary = u"on its way here, the rank takes the same branches as in the good run"_s;
    } else if (outcome.kind == Outcome::Missing) {
        blameMissing(outcome, u"executes this statement"_s);
    } else if (outcome.kind != Outcome::Unclear && offer(outcome)) {
        chain.summary = outcome.kind == Outcome::Parted ? u"the good run has gone another way before"_s
                                                        : u"the good run executes this statement too"_s;
    } else if (!explainNextCall(place.stretch.event)) {
        chain.summary = u"the branches that lead here cannot be paired with those of the good run"_s;
        chain.verdict = blameOtherCode({outcome}) ? chain.verdict : m_suspects.nearest(true);
    }
}

bool LinkComparison::explainNextCall(std::uint64_t event) {
    const auto before = m_runs.eventLike(Run::Bad, event);
    if (!before) {
        return false;
    }
    const auto place = m_runs.get(Run::Good, seek::PlaceRequest{.call = (*before + 1) | 1});
    const PathOutcome outcome = comparePaths(m_runs, Run::Good, place, nullptr);
    if (outcome.kind == Outcome::Missing) {
        blameMissing(outcome, u"makes this MPI call"_s);
    }
    return outcome.kind == Outcome::Missing || (outcome.kind == Outcome::Parted && offer(outcome));
}

void LinkComparison::addNote(const compare::CompareError& error) {
    const QString note = u"the branches of the runs are not compared: "_s + QString::fromUtf8(error.what());
    if (!m_chains.bad.notes.contains(note)) {
        m_chains.bad.notes << note;
    }
}

void LinkComparison::compareContributions() {
    OriginChain& chain = m_chains.bad;
    chain.compared = true;
    for (qsizetype i = 0; i < chain.choices.size() && !chain.differing; ++i) {
        OriginChoice& choice = chain.choices[i];
        const auto theirs = std::ranges::find(m_chains.good.choices, choice.rank, &OriginChoice::rank);
        if (theirs == m_chains.good.choices.end()) {
            continue;
        }
        seek::OriginRequest query = theirs->query;
        query.kind = seek::OriginRequest::Kind::SentValue;
        const QString value = choice.scalar.format(
            m_runs.ask(Run::Good, choice.rank, query).resultOf<seek::OriginRequest>().links.at(0).value);
        choice.goodSender = {choice.rank, query.sent};
        if (value != choice.scalar.text()) {
            choice.good = {i, value};
            chain.differing = i;
        }
    }
}

void LinkComparison::compareLinks() {
    OriginChain& chain = m_chains.bad;
    const Both<const seek::Link*> first{&chain.answer.links.front(), &m_chains.good.answer.links.front()};
    const LinkKind kind = lastLink(Run::Bad).kind;
    const bool isCall = kind == LinkKind::Called && lastLink(Run::Bad).spot.pc == 0;
    if (chain.links.last().rank != m_chains.good.links.last().rank) {
        throw compare::CompareError("the value comes from another rank in the good run");
    }
    m_runs.chooseRanks({chain.links.last().rank, chain.links.last().rank});
    if ((first.bad->kind == LinkKind::Sent && first.good->kind == LinkKind::Sent) || isCall) {
        const auto other =
            m_runs.pairCalls(chain.links.last().rank, {first.bad->spot.event, first.good->spot.event});
        if (other && explainCalls(*other)) {
            return;
        }
    }
    if (replay::computesWithAddresses(m_chains.good)) {
        m_addressUser = chain.links.last().location.function;
    }
    const Places places = placesOfLinks();
    noteStatements(places);
    const bool isPaired = kind >= LinkKind::Decided && kind <= LinkKind::Called && correspond(places);
    if (!isPaired && (explainRestart(places) || explainControl(places))) {
        return;
    }
    if (kind == LinkKind::Called && !isPaired) {
        chain.choices.clear();
        chain.differing.reset();
        chain.summary = u"the good run makes another call here"_s;
        conclude(false);
        return;
    }
    if (isCall && offerSentElement()) {
        return;
    }
    // Unset memory often holds a stale pointer, which looks like that of the good run.
    if (lastLink(Run::Bad).use == seek::Link::Use::BadCall && chain.choices.at(0).good) {
        chain.choices[0].good = {0, m_chains.good.choices.at(0).scalar.text()};
        chain.summary = m_summary;
    }
    if (kind == LinkKind::Called) { // only the first arguments are sure to be any
        const auto differing = std::ranges::find_if(
            chain.choices, [](const OriginChoice& one) { return one.good && !one.good->value.isEmpty(); });
        if (differing != chain.choices.end()) {
            chain.differing = differing - chain.choices.begin();
            chain.choices.resize(*chain.differing + 1);
        }
    }
    if (chain.differing) {
        // Nameless memory is matched by its position, which a changed statement can have shifted. A counter
        // would only lead to the iteration before.
        const OriginChoice choice = chain.choices[*chain.differing];
        m_retries = false;
        if (!isWeakLead(choice) || !blameChangedStatement()) {
            noteReads();
        }
        return;
    }
    if (blameChangedStatement() || explainOtherStatements() || explainOtherOperands()) {
        return;
    }
    const bool isInnocent =
        kind == LinkKind::Accessed || chain.links.last().value == m_chains.good.links.last().value;
    const auto reads = std::exchange(m_reads, std::nullopt);
    m_retries =
        isInnocent && reads &&
        offer(choiceOfInstruction(chain.links.last().rank, *reads, u"the address of the last operand"_s));
    if (!m_retries && !offerArguments()) {
        // A library can also fail because of memory that the program has damaged earlier.
        conclude(correspond(places) && (kind == LinkKind::Called ? isCall : !isInnocent));
    }
}

void LinkComparison::noteReads() {
    const OriginChoice& choice = m_chains.bad.choices[m_chains.bad.differing.value()];
    m_reads = {choice.query.mark, m_chains.good.choices[choice.good.value().choice].query.mark};
}

void LinkComparison::noteStatements(const Places& places) {
    const Both<seek::SourceStack> loops = std::exchange(m_loops, {});
    for (const Run run : kRuns) {
        seek::SourceStack& statements = m_statements[run] = {};
        std::ranges::transform(statementsOf(run), std::back_inserter(statements), frameOf);
        const seek::SourceStack stack = places[run] ? places[run]->stack : seek::SourceStack();
        if (lastLink(run).kind == LinkKind::Accessed) {
            // An optimiser gives the start of a counter any line.
            std::ranges::copy(loops[run], std::back_inserter(statements));
            const seek::SourceFrame own = statements.front();
            if (lastLink(run).use == seek::Link::Use::Store &&
                haveOneTarget(m_runs.sources().at(run, own.file, own.line).text)) {
                std::erase(statements, own);
                statements.push_back({{}, own.line, own.function});
            }
        } else if (statements.empty() && !stack.empty()) {
            statements = {stack.back()};
        }
        m_suspects.pass(run, m_retries ? seek::SourceStack() : statements,
                        {stack.begin(), stack.end() - (stack.empty() ? 0 : 1)});
    }
}

std::optional<seek::ExecutedPlace> LinkComparison::placeOf(Run run, std::size_t link) {
    const std::vector<seek::Link>& links = m_chains[run].answer.links;
    const seek::Link& one = links[link];
    // The statements of a sum begin with those of a term.
    const bool isOtherSum =
        !m_chains[run].partialSums.empty() && replay::endInOtherFunctions(m_chains.bad, m_chains.good);
    const bool hasStatements = link + 1 == links.size() && !statementsOf(run).empty() &&
                               one.kind != LinkKind::Produced && !isOtherSum;
    const seek::Spot& spot = hasStatements ? statementsOf(run).front() : one.spot;
    if (one.kind >= LinkKind::Unset || (spot.pc == 0 && spot.event == 0)) {
        return std::nullopt;
    }
    // The event of a receive is its end.
    const std::uint64_t call = spot.pc != 0 ? 0 : spot.event - (one.kind == LinkKind::Received ? 1 : 0);
    auto place = m_runs.get(run, seek::PlaceRequest{.call = call}, spot.moment);
    return place.stack.empty() ? std::nullopt : std::optional(std::move(place));
}

LinkComparison::Places LinkComparison::placesOfLinks() {
    const std::vector<seek::Link>& bad = m_chains.bad.answer.links;
    const std::vector<seek::Link>& good = m_chains.good.answer.links;
    std::size_t link = 0;
    while (link + 1 < std::min(bad.size(), good.size()) &&
           (bad[link].kind == LinkKind::Sent ||
            m_runs.sources().correspond(frameOf(bad[link].spot), frameOf(good[link].spot)))) {
        ++link;
    }
    return {placeOf(Run::Bad, link), placeOf(Run::Good, link)};
}

bool LinkComparison::correspond(const Places& places) {
    return places.bad && places.good && m_runs.sources().correspond(places.bad->stack, places.good->stack);
}

bool LinkComparison::explainCalls(Both<std::uint64_t> events) {
    for (const Run run : {Run::Good, Run::Bad}) {
        const auto place = m_runs.get(run, seek::PlaceRequest{.call = events[run]});
        m_suspects.pass(run, place.stack, {});
        const PathOutcome outcome = comparePaths(m_runs, run, place, nullptr);
        const QString summary = u"%1 makes a call at %2, event %3, that %4 does not make"_s.arg(
            runText(run), placeText(place.stack.back()), QString::number(events[run]),
            runText(otherThan(run)));
        if (outcome.kind == Outcome::Missing || (outcome.kind == Outcome::Parted && offer(outcome))) {
            if (outcome.kind == Outcome::Missing) {
                m_chains.bad.differing.reset();
                blameMissing(outcome, u"makes this MPI call"_s);
            }
            m_chains.bad.summary = summary;
            replay::forgetGoodOperands(m_chains.bad);
            return true;
        }
    }
    return false;
}

/// The restart has read the value. A statement of the set-up takes it, which in the good run has taken the
/// initial one.
bool LinkComparison::blameRepeatedSetUp() {
    if (m_chains.bad.links.size() < 2 || m_chains.good.links.size() < 2 ||
        lastLink(Run::Bad).kind != seek::Link::Kind::Produced) {
        return false;
    }
    const replay::OriginLink& bad = m_chains.bad.links.end()[-2];
    const replay::OriginLink& good = m_chains.good.links.end()[-2];
    if (bad.kind != seek::Link::Kind::Assigned || bad.placeText() != good.placeText() ||
        m_runs.eventLike(Run::Bad, bad.event.value()) || m_runs.eventLike(Run::Good, good.event.value()) ||
        lastLink(Run::Good).kind != seek::Link::Kind::Assigned) {
        return false;
    }
    const replay::FaultVerdict::Source source{
        bad.location,
        m_runs.sources().at(Run::Bad, bad.location.file.toStdString(), bad.location.line).text.bad};
    m_chains.bad.verdict = {
        bad.location.function,
        u"the restart executes this statement with the value that it has read at %1, but the good run did so with the value from %2. Either its result must be restored too, or the file has another value"_s
            .arg(m_chains.bad.links.last().placeText(), m_chains.good.links.last().placeText()),
        source, source, false};
    return true;
}

bool LinkComparison::explainRestart(const Places& places) {
    const auto isBefore = [&](Run run) {
        return !places[run] || !m_runs.eventLike(run, places[run]->stretch.event);
    };
    if (!m_runs.isRestart() || !isBefore(Run::Bad) || !isBefore(Run::Good)) {
        return false;
    }
    for (const Run run : kRuns) { // a failed search has no place either
        if (lastLink(run).kind == seek::Link::Kind::Unknown) {
            throw compare::CompareError((run == Run::Good ? "in the good run, the rank " : "the rank ") +
                                        lastLink(run).by);
        }
    }
    // A restart derives some variables from others with the routines of the main loop.
    if (m_chains.bad.differing &&
        m_runs.sources().correspond(frameOf(lastLink(Run::Bad).spot), frameOf(lastLink(Run::Good).spot))) {
        return true;
    }
    if (blameRepeatedSetUp()) {
        return true;
    }
    const auto sourceOf = [&](Run run) {
        const replay::SourceLocation& location = m_chains[run].links.last().location;
        return replay::FaultVerdict::Source{
            location, m_runs.sources().at(run, location.file.toStdString(), location.line).text[run]};
    };
    const auto nameOf = [](const OriginChain& chain) { return chain.links.last().variable; };
    const QString name = nameOf(m_chains.good).isEmpty() ? nameOf(m_chains.bad) : nameOf(m_chains.good);
    describeOtherStore(correspond(places));
    m_chains.bad.verdict = {m_chains.good.links.last().location.function,
                            u"the restart has not restored %1; these statements gave it its values"_s.arg(
                                name.isEmpty() ? u"this variable"_s : name),
                            sourceOf(Run::Bad), sourceOf(Run::Good)};
    return true;
}

/// Only the later of two stores tells why the runs differ. Of a sum, it is the earlier of two terms.
std::vector<Run> LinkComparison::runsToExamine(const Places& places) const {
    if (!places.bad || !places.good) {
        if (places.bad) {
            return std::vector{Run::Bad};
        }
        return places.good ? std::vector{Run::Good} : std::vector<Run>();
    }
    const std::uint64_t event = m_runs.eventLike(Run::Bad, places.bad->stretch.event).value_or(0);
    if (event != places.good->stretch.event) {
        return {event > places.good->stretch.event ? Run::Bad : Run::Good};
    }
    for (const Run run : kRuns) {
        if (const quint64 term = m_chains.bad.term; term > 1 && term > m_chains[run].partialSums.size()) {
            return {otherThan(run)};
        }
    }
    return {Run::Bad, Run::Good};
}

bool LinkComparison::explainControl(const Places& places) {
    const bool sameStatement = correspond(places);
    const bool hasLead = m_chains.bad.differing.has_value();
    // Threads can share their work in another way.
    if (sameStatement && hasLead && m_chains.bad.answer.doubts.hasThreads()) {
        return false;
    }
    const std::vector<Run> runs = runsToExamine(places);
    std::vector<PathOutcome> missing;
    std::vector<PathOutcome> recompiled;
    std::optional<PathOutcome> counterpart;
    for (const Run run : runs) {
        const std::optional<seek::ExecutedPlace>& partner = places[otherThan(run)];
        PathOutcome outcome = comparePaths(m_runs, run, places[run].value(), partner ? &*partner : nullptr);
        if (outcome.kind == Outcome::Aligned ||
            (outcome.kind != Outcome::Missing && sameStatement && hasLead && !outcome.sameCode)) {
            return false;
        }
        if (outcome.kind == Outcome::Parted && offer(outcome)) {
            describeOtherStore(sameStatement);
            return true;
        }
        if (!outcome.sameCode) {
            recompiled.push_back(outcome);
        }
        if (outcome.kind == Outcome::Missing) {
            missing.push_back(std::move(outcome));
        } else if (outcome.kind == Outcome::Counterpart &&
                   (runs.size() == 1 || outcome.followsPartner == (m_chains.bad.term == 0))) {
            counterpart = std::move(outcome);
        }
    }
    // The statement may only have been moved or rewritten.
    if (!missing.empty() && (missing.size() == 1 || !hasLead)) {
        describeOtherStore(sameStatement);
        blameMissing(missing.back(), u"executes this statement"_s);
        return true;
    }
    if ((counterpart && offer(*counterpart)) ||
        (!sameStatement && missing.empty() && blameOtherCode(recompiled))) {
        describeOtherStore(sameStatement);
        return true;
    }
    return false;
}

bool LinkComparison::blameOtherCode(const std::vector<PathOutcome>& outcomes) {
    m_suspects.beginLink();
    for (const PathOutcome& outcome : outcomes) {
        for (const Run run : kRuns) {
            m_suspects.pass(run, outcome.branches[run], {});
        }
        m_suspects.pass(outcome.run, {outcome.stack.back()}, {});
    }
    m_chains.bad.verdict = m_suspects.nearest(false);
    return m_chains.bad.verdict.has_value();
}

void LinkComparison::describeOtherStore(bool sameStatement) {
    OriginChain& chain = m_chains.bad;
    const replay::OriginLink& theirs = m_chains.good.links.last();
    replay::forgetGoodOperands(chain);
    const QString deed = theirs.deed();
    chain.links.last().what +=
        theirs.location.known()
            ? u" (the good run has %1 at %2 in %3)"_s.arg(deed, theirs.placeText(),
                                                          replay::functionLabel(theirs.location.function))
            : u" (good run: %1)"_s.arg(deed);
    const QString store = u"the good run has %1 from %2, which is another %3"_s.arg(
        theirs.value, theirs.placeText(), sameStatement ? u"execution of this statement"_s : u"statement"_s);
    chain.summary = m_summary.isEmpty() ? store : u"%1; %2"_s.arg(m_summary, store);
}

void LinkComparison::blameMissing(const PathOutcome& outcome, const QString& deed) {
    const seek::SourceFrame& frame = outcome.stack.at(outcome.level);
    const QString what =
        outcome.level + 1 == outcome.stack.size()
            ? deed
            : u"calls %1 from %2"_s.arg(replay::functionLabel(outcome.stack[outcome.level + 1].function),
                                        replay::functionLabel(frame.function));
    m_chains.bad.verdict = verdictOn(
        m_runs.sources().at(outcome.run, frame.file, frame.line), frame.function,
        u"%1 %2, and %3 does not"_s.arg(runText(outcome.run), what, runText(otherThan(outcome.run))));
}

bool LinkComparison::offer(const PathOutcome& outcome) {
    const auto moments = outcome.moments();
    const RankId rank = m_chains.bad.links.last().rank;
    m_loops = outcome.branches;
    return moments &&
           offer(outcome.kind == Outcome::Parted
                     ? choiceOfBranch(rank, *moments, outcome.decisions)
                     : choiceOfInstruction(rank, *moments,
                                           u"the address at "_s + placeText(outcome.stack.back())));
}

bool LinkComparison::offer(const OriginChoice& instruction) {
    OriginChain& chain = m_chains.bad;
    if (!m_offered.insert(wire::encode(instruction.query.mark)).second) {
        return false;
    }
    chain.differing = chain.choices.size();
    chain.choices << instruction;
    return true;
}

bool LinkComparison::offerSentElement() {
    OriginChain& chain = m_chains.bad;
    const RankId rank = chain.links.last().rank;
    Both<seek::OriginRequest> queries;
    Both<seek::PayloadPart> sent;
    for (const Run run : kRuns) {
        queries[run] = {.kind = seek::OriginRequest::Kind::SentOrigin, .sent = m_goodSenders.at(0).element};
        queries[run].sent.event = lastLink(run).spot.event;
        const std::vector<seek::PayloadPart> parts =
            m_runs.ask(run, rank, seek::CallDataRequest{queries[run].sent}).resultOf<seek::CallDataRequest>();
        const auto part = std::ranges::find(parts, true, &seek::PayloadPart::sent);
        sent[run] = part != parts.end() ? *part : seek::PayloadPart();
    }
    const std::vector<replay::ValueField> fields = replay::valueFieldsOf(sent.bad.signature);
    const auto differing = std::ranges::mismatch(sent.bad.bytes, sent.good.bytes).in1;
    if (sent.bad.size != sent.good.size || fields.size() != 1 || differing == sent.bad.bytes.end()) {
        return false;
    }
    const trace::ValueType type = fields.front().type;
    const std::size_t size = trace::sizeOf(type);
    const std::size_t index = std::size_t(differing - sent.bad.bytes.begin()) / size;
    const bool isReal = type == trace::ValueType::Float || type == trace::ValueType::Double;
    const replay::Scalar scalar{u"element %1"_s.arg(index),
                                isReal ? u"real"_s : u"signed"_s,
                                {0, sent.bad.bytes.substr(index * size, size)}};
    for (const Run run : kRuns) {
        queries[run].sent.offset = index * size;
        queries[run].cell = {0, sent[run].bytes.substr(index * size, size)};
    }
    chain.choices = {{rank, scalar, queries.bad}};
    chain.choices.first().good = {0, scalar.format(queries.good.cell.bytes), queries.good};
    chain.differing = 0;
    chain.summary.clear();
    return true;
}

bool LinkComparison::blameChangedStatement() {
    std::map<std::pair<std::string, int>, replay::FaultVerdict> verdicts;
    const replay::FaultVerdict* latest = nullptr;
    const LinkKind kind = lastLink(Run::Bad).kind;
    for (const Run run : kRuns) {
        for (const seek::SourceFrame& spot : m_statements[run]) {
            const Statement statement = m_runs.sources().at(run, spot.file, spot.line);
            if (!statement.isChanged()) {
                continue;
            }
            const bool isAlone = statement.state == Statement::State::Alone;
            const bool isOwn = !statementsOf(run).empty() && spot == frameOf(statementsOf(run).front());
            QString reason;
            if (isAlone) {
                reason = u"%1 executes this statement, and %2 does not"_s.arg(runText(run),
                                                                              runText(otherThan(run)));
            } else if (isOwn && kind == LinkKind::Decided) {
                reason = u"this branch goes another way"_s;
            } else if (isOwn && kind == LinkKind::Accessed) {
                reason = u"this statement uses other memory"_s;
            } else if (kind == LinkKind::Accessed) {
                reason = u"this statement leads to another index"_s;
            } else {
                reason = u"this statement has another result"_s;
            }
            const seek::LineRange& lines = isAlone ? statement.own() : statement.lines.bad;
            const replay::FaultVerdict verdict = verdictOn(statement, spot.function, reason);
            const auto added =
                verdicts.try_emplace({lines.file, lines.first}, isAlone ? verdict : onEqualInputs(verdict));
            latest = latest != nullptr ? latest : &added.first->second;
        }
    }
    if (latest != nullptr) {
        m_chains.bad.differing.reset();
        m_chains.bad.verdict = *latest;
        m_chains.bad.verdict->certain = verdicts.size() == 1;
    }
    return latest != nullptr;
}

/// In optimised code, a branch can choose between values in registers.
bool LinkComparison::explainOtherStatements() {
    constexpr int kMostTries = 3;
    for (const Run run : kRuns) {
        int tries = 0;
        for (const seek::Spot& spot : statementsOf(run)) {
            const seek::LineRange lines = m_runs.sources().at(run, frameOf(spot).file, spot.line).other();
            const bool isShared =
                std::ranges::any_of(statementsOf(otherThan(run)), [&lines](const seek::Spot& one) {
                    return lines.holds(frameOf(one).file, one.line);
                });
            if (isShared || ++tries > kMostTries) {
                continue;
            }
            const auto place = m_runs.get(run, seek::PlaceRequest(), spot.moment);
            const PathOutcome outcome = comparePaths(m_runs, run, place, nullptr);
            if (outcome.kind == Outcome::Missing) {
                blameMissing(outcome, u"executes this statement"_s);
                return true;
            }
            if (outcome.kind == Outcome::Parted && offer(outcome)) {
                return true;
            }
        }
    }
    return false;
}

/// The same instruction has read another element.
bool LinkComparison::explainOtherOperands() {
    if (OriginChain& chain = m_chains.bad; replay::pairByPosition(chain, m_chains.good, m_differs)) {
        chain.summary = m_summary;
        noteReads();
        return true;
    }
    const auto& choices = m_chains.bad.choices;
    const auto alone = std::ranges::find_if(
        choices, [](const OriginChoice& one) { return !one.good && !one.isIndex && !one.isFinal; });
    if (alone == choices.end()) {
        return false;
    }
    const auto place = m_runs.get(Run::Bad, seek::PlaceRequest(), alone->query.mark);
    const PathOutcome outcome = comparePaths(m_runs, Run::Bad, place, nullptr);
    return (outcome.kind == Outcome::Parted || outcome.kind == Outcome::Counterpart) && offer(outcome);
}

/// A size is the difference of two addresses, which cannot be compared. The arguments of the function can.
bool LinkComparison::offerArguments() {
    const OriginLink& own = m_chains.bad.links.last();
    if (m_addressUser != own.location.function || own.kind == LinkKind::Called ||
        lastLink(Run::Bad).spot.pc == 0 || lastLink(Run::Good).spot.pc == 0 || m_suspects.nearest(false) ||
        placeOf(Run::Bad, m_chains.bad.answer.links.size() - 1).value_or(seek::ExecutedPlace()).stack.size() <
            2) {
        return false;
    }
    Both<seek::Mark> calls;
    for (const Run run : kRuns) {
        seek::Spot spot = lastLink(run).spot;
        while (spot.function == lastLink(run).spot.function) {
            spot = m_runs.ask(run, own.rank, {seek::StepRequest{seek::StepRequest::Way::Out}, spot.moment})
                       .resultOf<seek::StepRequest>();
        }
        calls[run] = spot.moment;
    }
    return offer(choiceOfInstruction(own.rank, calls,
                                     u"the call of "_s + replay::functionLabel(own.location.function)));
}

/// Inputs are called equal only if all of them were compared.
void LinkComparison::qualifyVerdict() {
    auto& verdict = m_chains.bad.verdict;
    if (!verdict || verdict->weakerReason.isEmpty()) {
        return;
    }
    if (!replay::hasComparedAll(m_chains.bad, m_chains.good)) {
        verdict->reason = std::exchange(verdict->weakerReason, {});
    } else if (verdict->certain) {
        verdict->basis = replay::FaultVerdict::Basis::EqualInputs;
    }
}

void LinkComparison::conclude(bool aligned) {
    OriginChain& chain = m_chains.bad;
    const bool isComplete =
        aligned && chain.listsAll && m_chains.good.listsAll &&
        std::ranges::all_of(chain.choices, [](const OriginChoice& one) { return one.isIndex || one.good; });
    chain.verdict = m_suspects.nearest(!isComplete);
    if (!chain.verdict && aligned) {
        const replay::SourceLocation& location = chain.links.last().location;
        const seek::Spot& spot =
            statementsOf(Run::Bad).empty() ? lastLink(Run::Bad).spot : statementsOf(Run::Bad).front();
        const Statement statement = m_runs.sources().at(Run::Bad, frameOf(spot).file, spot.line);
        const QString deed = lastLink(Run::Bad).kind == LinkKind::Decided
                                 ? u"this branch goes another way"_s
                                 : u"this statement has another result"_s;
        const std::string function = spot.function.empty() ? location.function.toStdString() : spot.function;
        const QString advice =
            statement.state == Statement::State::Same
                ? u"; its text has not changed, so look at its constants, macros and libraries"_s
                : QString();
        chain.verdict = onEqualInputs(verdictOn(statement, function, deed, isComplete), advice);
    }
}

} // namespace stopline::parting
