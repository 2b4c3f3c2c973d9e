#include "replay/debugger/session/search/origin/origin_commands.h"

#include "gdbmi/base/diagnostics/assertion.h"
#include "gdbmi/base/native/native_text.h"
#include "gdbmi/source/kept_sources.h"
#include "replay/debugger/chains/operand_choices.h"
#include "replay/debugger/chains/python_operands.h"
#include "replay/debugger/job/clients/seek_client.h"
#include "replay/debugger/job/frames/user_frames.h"
#include "replay/debugger/job/rank_table.h"
#include "replay/debugger/queries/rank_sentence.h"
#include "replay/debugger/session/core/core.h"
#include "replay/debugger/session/record/record_system.h"
#include "replay/debugger/session/search/values/pointer_search.h"
#include "replay/debugger/session/stops/rank_targets.h"
#include "replay/debugger/session/stops/stop_system.h"
#include "replay/debugger/session/stops/variable_inspector.h"
#include "replay/protocol/path_protocol.h"

#include <QJsonArray>

namespace stopline::replay {

namespace {

/// The value is an operand of the chain's last link, or the earlier content of its target.
bool continuesChain(const OriginChain& chain, const Scalar& value) {
    const auto isSame = [&value](const seek::Cell& cell) {
        return cell.address != 0 && cell.address == value.cell.address;
    };
    return isSame(chain.links.last().cell) ||
           std::ranges::any_of(chain.choices, [&](const OriginChoice& one) {
               return one.scalar.expression == value.expression || isSame(one.scalar.cell);
           });
}

} // namespace

OriginCommands::OriginCommands(Core& core, RecordSystem& record, StopSystem& stops, SearchOperation& search)
    : m_ranks(core.ranks), m_targets(stops.targets), m_inspector(stops.inspector), m_search(search),
      m_extension(record.recording, search), m_calls(core.ranks, search, stops.inspector),
      m_locator(core.ranks, search, stops.inspector), m_nans(core.ranks, record.recording, search) {
    connect(&search, &SearchOperation::finished, this, &OriginCommands::onFinished);
    connect(&search, &SearchOperation::cancelling, this, &OriginCommands::onCancelling);
}

void OriginCommands::setCompanion(ChainCompanion* companion) {
    m_reading.cancel();
    m_companion = companion != nullptr ? companion : &m_noCompanion;
}

void OriginCommands::clear() {
    m_chain = {};
    m_nans.clear();
    m_current.reset();
    m_lastQuery.reset();
    m_reading.cancel();
    m_companion->close();
    setRepeats(false);
    emit changed();
}

Status OriginCommands::findTarget(RankId rank, const QString& expression, const TargetHandler& handler) {
    const RankProcess* process = m_ranks.current(rank);
    if (process == nullptr || !process->stopped()) {
        return Error{ErrorCode::NotStopped, rankSentence(rank, "is not stopped")};
    }
    if (currentFrame(m_inspector, process->view()).interpreted()) {
        return failure(tr("Python has no pointers; select a frame of C, C++ or Fortran"));
    }
    return m_search.begin(Verb::Origin, reportTarget(rank, expression, handler));
}

Task<Destinations> OriginCommands::reportTarget(RankId rank, QString expression, TargetHandler handler) {
    const PointerTarget target = co_await findPointerTarget(m_search, m_inspector, rank, expression);
    handler(target);
    co_return Destinations();
}

Status OriginCommands::start(RankId rank, const QString& expression) {
    const RankProcess* process = m_ranks.current(rank);
    const bool exited = process != nullptr && process->ended() && m_search.whyNot().isEmpty();
    if (process == nullptr || (!process->stopped() && !exited)) {
        return Error{ErrorCode::NotStopped, rankSentence(rank, "is not stopped")};
    }
    return m_search.begin(Verb::Origin, followExpression(rank, expression));
}

Task<Destinations> OriginCommands::followExpression(RankId rank, QString expression) {
    if (m_ranks.current(rank)->ended()) {
        const QVector<RankId> exited{rank};
        const Destinations end = co_await m_search.lastLines(exited);
        co_await m_search.moveFirst(end);
    }
    const ValueLocator::Start start = co_await m_locator.locate(rank, expression);
    setRepeats(false);
    Task<Destinations> search = extend(chainFor(start), start.choice);
    co_return co_await search;
}

OriginChain OriginCommands::chainFor(const ValueLocator::Start& start) const {
    const auto& [value, what, notes] = start;
    const RankView view = m_ranks.current(value.rank)->view();
    const Target& here = m_targets.all().at(std::size_t(value.rank.value()));
    const bool extends = here.stop != 0 && !m_chain.links.isEmpty() &&
                         m_chain.links.last().target.value_or(Target()).stop == here.stop &&
                         continuesChain(m_chain, value.scalar);
    OriginChain chain = extends ? m_chain : OriginChain();
    chain.newest = chain.links.size();
    if (!extends) {
        chain.links.append({value.rank, view.place.event, view.location, value.scalar.text(),
                            what.isEmpty() ? tr("value of %1").arg(value.scalar.expression) : what, here});
    }
    chain.notes += notes;
    return chain;
}

Status OriginCommands::startAtSent(const std::vector<Sender>& senders, const Scalar& scalar,
                                   const GoodRun& good) {
    if (senders.empty()) {
        return Error{ErrorCode::Unavailable, tr("no rank has sent that value")};
    }
    return m_search.begin(Verb::Origin, followSent(senders, scalar, good, {}));
}

Status OriginCommands::startAtDifference(const std::vector<Sender>& senders, const Scalar& scalar,
                                         const GoodRun& good, const std::function<void()>& onBegun) {
    STOPLINE_ASSERT(!senders.empty(), "a value that is followed has a sender");
    return m_search.begin(Verb::Origin, followSent(senders, scalar, good, onBegun));
}

Task<Destinations> OriginCommands::followSent(std::vector<Sender> senders, Scalar scalar, GoodRun good,
                                              std::function<void()> onBegun) {
    setRepeats(false);
    m_companion->begin(good, m_findSource);
    if (onBegun) {
        onBegun();
    }
    const Sender& first = senders.front();
    const EventIndex call(first.element.event);
    OriginChain chain;
    chain.compares = !good.senders.empty();
    chain.links.append({first.rank,
                        call,
                        {},
                        scalar.text(),
                        tr("value of %1").arg(scalar.expression),
                        Target{{call, false}, {}}});
    if (senders.size() > 1) {
        m_companion->stop();
        Task<Destinations> listing = adopt(m_extension.offer(chain, scalar, senders, good));
        co_return co_await listing;
    }
    OriginChoice sent = choiceOfSent(first, scalar);
    sent.goodSender = good.senders.empty() ? std::nullopt : std::optional(good.senders.front());
    Task<Destinations> search = extend(chain, sent);
    co_return co_await search;
}

Status OriginCommands::startAtCall(const Sender& call, const GoodRun& good) {
    OriginChoice choice{
        call.rank, {{}, QStringLiteral("text"), {}}, {seek::OriginRequest::Kind::Instruction}};
    choice.query.sent = call.element;
    choice.query.compares = true;
    choice.goodSender = good.senders.at(0);
    m_companion->begin(good, m_findSource);
    return startWith(choice);
}

Status OriginCommands::startWith(const OriginChoice& choice) {
    return m_search.begin(Verb::Origin, followAfresh(choice));
}

Task<Destinations> OriginCommands::followAfresh(OriginChoice choice) {
    setRepeats(false);
    OriginChain chain;
    chain.compares = choice.query.compares;
    Task<Destinations> search = extend(chain, choice);
    co_return co_await search;
}

Status OriginCommands::resume() {
    if (!m_chain.unanswered) {
        return failure(tr("the chain has no link that is still to be searched"));
    }
    OriginChain chain = m_chain;
    chain.links.removeLast();
    chain.newest = chain.links.size();
    return m_search.begin(Verb::Origin, extend(chain, *m_chain.unanswered));
}

Status OriginCommands::startWithCounterpart(const OriginChoice& choice, const OriginChoice& theirs,
                                            const GoodRun& good) {
    return m_search.begin(Verb::Origin, followBoth(choice, theirs, good));
}

Task<Destinations> OriginCommands::followBoth(OriginChoice choice, OriginChoice theirs, GoodRun good) {
    setRepeats(false);
    m_reading.cancel();
    m_companion->begin(good, m_findSource);
    m_companion->startAt(theirs);
    OriginChain chain;
    chain.compares = true;
    co_return co_await adopt(m_extension.extend(chain, choice));
}

Status OriginCommands::startAtStop(RankId rank, EventIndex call, EventIndex goodCall, const GoodRun& good) {
    return m_search.begin(Verb::Origin, followStop(rank, call, goodCall, good));
}

Task<Destinations> OriginCommands::followStop(RankId rank, EventIndex call, EventIndex goodCall,
                                              GoodRun good) {
    setRepeats(false);
    m_reading.cancel();
    m_companion->begin(good, m_findSource);
    const Result<Mark> found = co_await m_search.markOf(m_ranks.live(rank));
    const Mark stop = co_await found;
    const RankView view = m_ranks.live(rank)->view();
    const bool isShown = m_ranks.current(rank) == m_ranks.live(rank);
    m_chain = {};
    m_chain.compares = true;
    QString state = tr("paused");
    if (stoppedByFailure(view)) {
        state = view.detail.isEmpty() ? tr("failed") : tr("failed: %1").arg(view.detail);
    }
    m_chain.links.append(
        {rank, view.place.event, view.location, QStringLiteral("-"), state,
         isShown ? std::optional(m_targets.all().at(std::size_t(rank.value()))) : std::nullopt});
    m_current.reset();
    m_lastQuery.reset();
    read(compareStop(stop, call, goodCall));
    emit changed();
    co_return Destinations();
}

Status OriginCommands::findNan(NanList::Request request) {
    return m_search.begin(Verb::FirstNan, followNextNan(request));
}

Task<Destinations> OriginCommands::followNextNan(NanList::Request request) {
    const Result<qsizetype> found = co_await attempt(m_nans.run(request));
    emit changed();
    const qsizetype next = co_await found;
    co_return co_await followNan(next);
}

Status OriginCommands::visitNan(qsizetype operation) {
    if (operation < 0 || operation >= nans().operations.size()) {
        return Error{ErrorCode::Unavailable, tr("the list has no operation %1").arg(operation + 1)};
    }
    const QString why = m_search.whyNot();
    return why.isEmpty() ? m_search.begin(Verb::FirstNan, followNan(operation))
                         : Error{ErrorCode::Unavailable, why};
}

Task<Destinations> OriginCommands::followNan(qsizetype operation) {
    m_nans.markVisited(operation);
    const NanOperation& chosen = nans().operations[operation];
    Task<Destinations> search = followAfresh({chosen.link.rank,
                                              {{}, QStringLiteral("real"), {}},
                                              {seek::OriginRequest::Kind::Operation, chosen.moment}});
    co_return co_await search;
}

Task<QString> OriginCommands::evaluateCalls(RankId rank, QString expression, Error plain) {
    const CallEvaluator::Value value = co_await m_calls.evaluate(rank, expression, plain);
    co_return value.text;
}

Status OriginCommands::follow(std::optional<qsizetype> choice, bool repeats) {
    choice = choice ? choice : m_chain.likelyChoice();
    if (m_chain.choices.isEmpty()) {
        return Error{ErrorCode::Unavailable, m_chain.links.isEmpty()
                                                 ? tr("no value is being followed; start with `origin`")
                                                 : tr("the last link has no operands")};
    }
    if (!choice || *choice < 0 || *choice >= m_chain.choices.size()) {
        return Error{ErrorCode::Unavailable,
                     tr("choose an operand from 1 to %1").arg(m_chain.choices.size())};
    }
    if (m_chain.choices[*choice].isFinal) {
        return Error{
            ErrorCode::Unavailable,
            tr("the %1 comes from outside the program").arg(m_chain.choices[*choice].scalar.expression)};
    }
    if (const QString why = m_search.whyNot(); !why.isEmpty()) {
        return Error{ErrorCode::Unavailable, why};
    }
    setRepeats(repeats);
    OriginChain chain = m_chain;
    chain.newest = chain.links.size();
    return m_search.begin(Verb::Origin, extend(chain, m_chain.choices[*choice]));
}

Status OriginCommands::showTerm(quint64 term) {
    const quint64 terms = m_chain.partialSums.empty() ? 0 : m_chain.terms;
    // In a comparison, only the other run may have that term.
    const bool mayLack = m_lastQuery && m_chain.compares &&
                         (term <= terms + 1 || term == seek::kLastUpdate) &&
                         (reading() || !m_companion->active());
    if (term == 0 || (term > terms && !mayLack)) {
        return Error{ErrorCode::Unavailable, terms == 0 ? tr("the last link is no sum")
                                                        : tr("choose a term from 1 to %1").arg(terms)};
    }
    const QString why = m_search.whyNot();
    if (!why.isEmpty()) {
        return Error{ErrorCode::Unavailable, why};
    }
    return m_search.begin(Verb::Origin, followTerm(term));
}

Task<Destinations> OriginCommands::followTerm(quint64 term) {
    if (!m_lastQuery) { // the chain was cleared meanwhile
        co_return failure(tr("the last link is no sum"));
    }
    m_reading.cancel();
    m_companion->showTerm(term);
    Task<Destinations> search = adopt(m_extension.repeat(m_chain, *m_lastQuery, term));
    co_return co_await search;
}

Status OriginCommands::visit(qsizetype link) {
    const OriginLink chosen = m_chain.links.value(link);
    QString why;
    if (link < 0 || link >= m_chain.links.size()) {
        why = tr("the chain has no link %1").arg(link + 1);
    } else if (!chosen.target) {
        why = tr("the exact place of link %1 is unknown").arg(link + 1);
    } else {
        why = m_search.whyNot();
    }
    if (!why.isEmpty()) {
        return Error{ErrorCode::Unavailable, why};
    }
    return m_search.begin(Verb::Origin, visitLink(link, chosen));
}

QVector<OriginChoice> OriginCommands::operandsOf(qsizetype link) const {
    if (link + 1 >= m_chain.links.size()) {
        return link + 1 == m_chain.links.size() ? m_chain.choices : QVector<OriginChoice>();
    }
    const auto fork = m_forks.find(link);
    return fork != m_forks.end() ? fork->second.chain.choices : QVector<OriginChoice>();
}

Status OriginCommands::returnTo(qsizetype link) {
    const QString why =
        operandsOf(link).isEmpty() ? tr("link %1 has no operands").arg(link + 1) : m_search.whyNot();
    if (!why.isEmpty()) {
        return Error{ErrorCode::Unavailable, why};
    }
    if (link + 1 < m_chain.links.size()) {
        m_reading.cancel();
        m_companion->stop();
        Fork fork = std::move(m_forks.extract(link).mapped());
        fork.chain.links = m_chain.links.first(link + 1);
        m_chain = std::move(fork.chain);
        m_lastQuery = std::move(fork.query);
        m_current = m_current <= link ? m_current : std::nullopt;
        emit changed();
    }
    return Unit{};
}

Task<Destinations> OriginCommands::visitLink(qsizetype number, OriginLink link) {
    m_visited = number;
    co_return Destinations{{link.rank, *link.target}};
}

Task<Destinations> OriginCommands::extend(OriginChain chain, OriginChoice choice) {
    m_reading.cancel();
    m_companion->follow(choice);
    Task<ChainSearch::Outcome> search = m_extension.extend(chain, choice);
    // A chain without links repeats one that `explain` or a comparison has found.
    Task<Destinations> adopting =
        adopt(chain.links.isEmpty() ? std::move(search) : m_files.extend(std::move(search)));
    co_return co_await adopting;
}

Task<Destinations> OriginCommands::adopt(Task<ChainSearch::Outcome> search) {
    m_outcome = ChainSearch::Outcome{}; // onFinished() must also know of a search that fails
    m_outcome = co_await search;
    Destinations destinations;
    if (const auto last = m_outcome->destination()) {
        const OriginLink& link = m_outcome->chain.links[*last];
        destinations[link.rank] = *link.target;
    }
    co_return destinations;
}

void OriginCommands::onFinished(bool ok) {
    const auto outcome = std::exchange(m_outcome, std::nullopt);
    const auto visited = std::exchange(m_visited, std::nullopt);
    if (!ok || !outcome) {
        setRepeats(false);
    }
    if (!ok && outcome) { // neither the good run's chain nor the last query fits the chain now
        m_companion->stop();
        m_chain.partialSums.clear();
    }
    if (!ok || (!outcome && !visited)) {
        return;
    }
    m_current = outcome ? outcome->destination() : visited;
    if (outcome) {
        const qsizetype kept = outcome->chain.newest;
        m_forks.erase(m_forks.lower_bound(kept), m_forks.end());
        if (kept > 0 && kept == m_chain.links.size()) {
            m_chain.links.clear();
            m_forks[kept - 1] = {m_chain, m_lastQuery};
        }
        m_chain = outcome->chain;
        m_lastQuery = outcome->lastQuery;
        read(completeLastLink());
    }
    emit changed();
}

void OriginCommands::onCancelling() {
    const bool compares = reading() && m_companion->active();
    const bool betweenSearches = (m_repeats || compares) && !m_search.active();
    setRepeats(false);
    if (compares) {
        m_companion->stop();
        m_reading.cancel();
        emit changed();
    }
    if (betweenSearches) {
        m_search.endCancelled();
    }
}

void OriginCommands::setRepeats(bool repeats) {
    m_repeats = repeats;
    m_search.setSeriesProgress(repeats ? tr("%1: following operands").arg(verbName(Verb::Origin))
                                       : QString());
}

void OriginCommands::read(Task<bool> task) {
    m_reading.cancel();
    m_reading.start(std::move(task), [this](const Result<bool>& complete) {
        if (complete && !complete.value()) {
            return;
        }
        setRepeats(complete && m_repeats && m_chain.likelyChoice() && !m_chain.verdict);
        emit changed();
        if (m_repeats) {
            read(followLikelyChoice());
        }
    });
}

Task<bool> OriginCommands::followLikelyChoice() {
    co_await nextTurn();
    m_repeats = m_repeats && follow({}, true);
    co_return !m_repeats;
}

Task<bool> OriginCommands::completeLastLink() {
    using Kind = seek::Link::Kind;
    const seek::Provenance answer = m_chain.answer;
    const seek::Link last = answer.links.empty() ? seek::Link() : answer.links.back();
    if (last.kind >= Kind::Assigned && last.kind <= Kind::Computed && last.spot.pc != 0) {
        co_await nameOperands(answer);
    } else if (last.kind == Kind::Called) {
        addOperands(m_chain, answer, {}, m_chain.kind);
    }
    if (!m_companion->active()) {
        co_return true;
    }
    co_return co_await compareWithGoodRun();
}

/// The rank stands in a fork of the seeker's replay, so both mean the same by an address.
Task<> OriginCommands::nameOperands(const seek::Provenance& answer) {
    const OriginLink& link = m_chain.links.last();
    const QString moved = m_findSource ? m_findSource(link.location.file)
                                       : fromNative(source::keptPathOf(toNative(link.location.file)));
    // In a comparison, both runs keep the line of the line table.
    const bool asksForLine = !m_chain.compares && link.kind == seek::Link::Kind::Assigned;
    QJsonArray rivals;
    if (asksForLine) {
        std::ranges::copy(answer.otherLines.lines, std::back_inserter(rivals));
    }
    QJsonArray arguments{moved.isEmpty() ? link.location.file : moved, link.location.line,
                         cellsToName(answer)};
    if (!rivals.isEmpty()) {
        arguments << rivals << link.value << answer.otherLines.areUnlikely;
    }
    const bool isObject = m_chain.kind == kPythonObject;
    const bool inPython = m_ranks.current(link.rank)->observedStop().python.present;
    Future<Result<QJsonValue>> explanation;
    m_inspector.callHelper(link.rank, inPython ? FrameId(0, LanguageId::Python) : FrameId(),
                           isObject ? "origin.explain_object" : "origin.explain", arguments,
                           explanation.handler());
    const Result<QJsonValue> found = co_await explanation;
    const QJsonValue reply = found ? found.value() : QJsonValue();
    if (!found) {
        m_chain.notes << tr("the operands have no names: %1").arg(found.error().text);
    }
    OriginLink& end = m_chain.links.last();
    if (const QString name = reply[u"names"][0][u"text"].toString(reply[u"names"][0][u"guess"].toString());
        !name.isEmpty()) {
        end.what = tr("assigned to %1").arg(name);
        end.variable = name;
    }
    if (const QString statement = reply[u"statement"].toString(); !statement.isEmpty()) {
        end.what += QStringLiteral(": ") + statement;
    }
    if (const int taken = reply[u"taken"].toInt(); taken != 0) {
        end.location.line = taken;
        end.otherLines.clear();
    } else if (asksForLine) {
        end.otherLines = answer.otherLines.lines;
    }
    addOperands(m_chain, answer, reply[u"names"].toArray(), m_chain.kind);
    if (isObject) {
        addPythonReads(m_chain, reply[u"reads"].toArray());
    }
    co_return Unit{};
}

Task<bool> OriginCommands::compareStop(seek::Mark stop, EventIndex call, EventIndex goodCall) {
    co_await m_companion->compareStop(m_chain, stop, call, goodCall);
    co_return true;
}

Task<bool> OriginCommands::compareWithGoodRun() {
    std::optional<OriginChoice> choice;
    if (m_lastQuery) {
        choice = m_lastQuery->choice;
    }
    const ChainCompanion::Comparison comparison = co_await m_companion->compare(m_chain, choice);
    if (comparison.hasFailed) {
        m_repeats = false;
    }
    if (comparison.termFirst != 0) {
        co_await nextTurn();
        co_return !m_companion->active() || !showTerm(comparison.termFirst);
    }
    co_return true;
}

} // namespace stopline::replay
