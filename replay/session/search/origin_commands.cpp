#include "replay/session/search/origin_commands.h"

#include "gdbmi/agent/protocol/path_protocol.h"
#include "replay/job/frames/user_frames.h"
#include "replay/job/rank_table.h"
#include "replay/reverse/good_operands.h"
#include "replay/reverse/operand_choices.h"
#include "replay/reverse/seek_client.h"
#include "replay/session/core/core.h"
#include "replay/session/record/record_system.h"
#include "replay/session/record/trace_follower.h"
#include "replay/session/search/pointer_search.h"
#include "replay/session/stops/rank_targets.h"
#include "replay/session/stops/stop_system.h"
#include "replay/session/stops/variable_inspector.h"

#include <QJsonArray>
#include <QTimer>

namespace stopline::replay {

OriginCommands::OriginCommands(Core& core, RecordSystem& record, StopSystem& stops, SearchOperation& search,
                               GoodChain::SessionFactory sessions)
    : m_ranks(core.ranks), m_targets(stops.targets), m_follower(record.follower),
      m_inspector(stops.inspector), m_search(search), m_extension(record, search),
      m_calls(core.ranks, search, stops.inspector), m_registers(core.ranks, search, stops.inspector),
      m_nans(core.ranks, record.recording, search), m_goodChain(std::move(sessions)) {
    connect(&search, &SearchOperation::finished, this, &OriginCommands::onFinished);
    connect(&search, &SearchOperation::cancelling, this, &OriginCommands::onCancelling);
}

void OriginCommands::clear() {
    m_chain = {};
    m_nans.clear();
    m_current.reset();
    m_reading.reset();
    m_comparison.cancel();
    m_goodChain.close();
    setRepeats(false);
    emit changed();
}

Status OriginCommands::findTarget(RankId rank, const QString& expression, const TargetHandler& handler) {
    return findPointerTarget(m_ranks, m_search, m_inspector, rank, expression, handler);
}

Status OriginCommands::start(RankId rank, const QString& expression) {
    const RankProcess* process = m_ranks.current(rank);
    const bool exited = process != nullptr && process->ended() && m_search.whyNot().isEmpty();
    if (process == nullptr || (!process->stopped() && !exited)) {
        return Error{ErrorCode::NotStopped, rankSentence(rank, "is not stopped")};
    }
    const auto work = [this, rank, expression] { locate(rank, expression); };
    return m_search.begin(Verb::Origin,
                          [this, rank, exited, work] { exited ? m_search.leaveExit({rank}, work) : work(); });
}

void OriginCommands::locate(RankId rank, const QString& expression) {
    const auto inRegister = [this](const RegisterStart::Start& start) {
        startAtValue(start.choice, start.what, start.notes);
    };
    if (expression.isEmpty()) {
        m_registers.atCrash(rank, inRegister);
        return;
    }
    const auto inCopy = m_search.whileSearching([this, rank](const Result<CallEvaluator::Value>& value) {
        if (!value || !value.value().scalar) {
            m_search.end((value ? value.value().scalar.error() : value.error()).text);
            return;
        }
        const Scalar& scalar = value.value().scalar.value();
        startAtValue({rank, scalar, {seek::Query::Kind::Operand, {}, value.value().moment, {}, scalar.cell}});
    });
    const auto inRank = [this, rank, expression, inCopy, inRegister](const Result<QJsonValue>& found) {
        if (!found) {
            m_registers.atVariable(rank, expression, inRegister,
                                   [=, this] { m_calls.evaluate(rank, expression, found.error(), inCopy); });
            return;
        }
        const Scalar scalar = Scalar::fromJson(found.value());
        // Python's objects can lie elsewhere in a replay, so the expression is evaluated there again.
        if (const QJsonValue again = found.value()[u"inReplay"]; again.isArray()) {
            m_calls.evaluateInReplay(
                rank, again.toArray(), {ErrorCode::Unavailable, rankSentence(rank, "has no past here")},
                [scalar, inCopy](const Result<CallEvaluator::Value>& value) {
                    const bool differs = value && value.value().scalar &&
                                         value.value().scalar.value().cell.bytes != scalar.cell.bytes;
                    inCopy(differs ? Error{ErrorCode::Unavailable, tr("%1 has another value in a replay. It "
                                                                      "is uninitialised, or comes from a "
                                                                      "receive that has not returned.")
                                                                       .arg(scalar.expression)}
                                   : value);
                });
            return;
        }
        m_search.markOf(m_ranks.current(rank), m_search.whileSearching([this, rank, scalar](
                                                                           const Result<seek::Mark>& mark) {
            mark
                ? startAtValue({rank, scalar, {seek::Query::Kind::Origin, {}, mark.value(), {}, scalar.cell}})
                : m_search.end(mark.error().text);
        }));
    };
    m_inspector.callHelper(rank, {}, "origin.locate", {expression}, m_search.whileSearching(inRank));
}

void OriginCommands::startAtValue(const OriginChoice& value, const QString& what, const QStringList& notes) {
    const RankView view = m_ranks.current(value.rank)->view();
    const Target& here = m_targets.all().at(std::size_t(value.rank.value()));
    const bool extends = here.stop != 0 && !m_chain.links.isEmpty() &&
                         m_chain.links.last().target.value_or(Target()).stop == here.stop;
    setRepeats(false);
    OriginChain chain = extends ? m_chain : OriginChain();
    chain.newest = chain.links.size();
    if (!extends) {
        chain.links.append({value.rank, view.place.event, view.location, value.scalar.text(),
                            what.isEmpty() ? tr("value of %1").arg(value.scalar.expression) : what, here});
    }
    chain.notes += notes;
    extend(chain, value);
}

Status OriginCommands::startAtSent(const std::vector<Sender>& senders, const Scalar& scalar,
                                   const GoodRun& good) {
    if (senders.empty()) {
        return Error{ErrorCode::Unavailable, tr("no rank has sent that value")};
    }
    return m_search.begin(Verb::Origin, [this, senders, scalar, good] {
        setRepeats(false);
        adoptGoodRun(good);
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
            m_goodChain.stop();
            m_extension.offer(chain, scalar, senders, good);
            return;
        }
        OriginChoice sent = ChainSearch::choiceOf(first, scalar);
        sent.goodSender = good.senders.empty() ? std::nullopt : std::optional(good.senders.front());
        extend(chain, sent);
    });
}

Status OriginCommands::startAtCall(const Sender& call, const GoodRun& good) {
    OriginChoice choice{call.rank, {{}, QStringLiteral("text"), {}}, {seek::Query::Kind::Instruction}};
    choice.query.sent = call.element;
    choice.query.compares = true;
    choice.goodSender = good.senders.at(0);
    adoptGoodRun(good);
    return startWith(choice);
}

void OriginCommands::adoptGoodRun(const GoodRun& good) {
    m_goodRun = good;
    m_comparison.begin(good, m_findSource);
}

Status OriginCommands::startWith(const OriginChoice& choice) {
    return m_search.begin(Verb::Origin, [this, choice] {
        setRepeats(false);
        OriginChain chain;
        chain.compares = choice.query.compares;
        extend(chain, choice);
    });
}

Status OriginCommands::startWithCounterpart(const OriginChoice& choice, const OriginChoice& theirs,
                                            const GoodRun& good) {
    return m_search.begin(Verb::Origin, [=, this] {
        setRepeats(false);
        m_reading.reset();
        adoptGoodRun(good);
        m_goodChain.start(good.recording, theirs);
        OriginChain chain;
        chain.compares = true;
        m_extension.extend(chain, choice);
    });
}

Status OriginCommands::startAtStop(RankId rank, EventIndex call, EventIndex goodCall, const GoodRun& good) {
    const auto found = [=, this](const Result<seek::Mark>& stop) {
        if (!stop) {
            m_search.end(stop.error().text);
            return;
        }
        const RankView view = m_ranks.live(rank)->view();
        const bool isShown = m_ranks.current(rank) == m_ranks.live(rank);
        m_chain = {};
        m_chain.compares = true;
        m_chain.links.append(
            {rank, view.place.event, view.location, QStringLiteral("-"),
             !stoppedByFailure(view) ? tr("paused")
             : view.detail.isEmpty() ? tr("failed")
                                     : tr("failed: %1").arg(view.detail),
             isShown ? std::optional(m_targets.all().at(std::size_t(rank.value()))) : std::nullopt});
        m_current.reset();
        compareStop(stop.value(), call, goodCall);
        m_search.end({});
        emit changed();
    };
    return m_search.begin(Verb::Origin, [=, this] {
        setRepeats(false);
        m_reading.reset();
        adoptGoodRun(good);
        m_search.markOf(m_ranks.live(rank), m_search.whileSearching(found));
    });
}

Status OriginCommands::findNan(NanList::Request request) {
    const auto scan = [this, request] {
        m_nans.run(request, [this](const Result<qsizetype>& next) {
            emit changed();
            next ? startAtNan(next.value()) : m_search.end(next.error().text);
        });
    };
    return m_search.begin(Verb::FirstNan,
                          [this, scan] { m_follower.refresh(m_search.whileSearching(scan)); });
}

Status OriginCommands::visitNan(qsizetype operation) {
    if (operation < 0 || operation >= nans().operations.size()) {
        return Error{ErrorCode::Unavailable, tr("the list has no operation %1").arg(operation + 1)};
    }
    const QString why = m_search.whyNot();
    return why.isEmpty() ? m_search.begin(Verb::FirstNan, [this, operation] { startAtNan(operation); })
                         : Error{ErrorCode::Unavailable, why};
}

void OriginCommands::startAtNan(qsizetype operation) {
    m_nans.markVisited(operation);
    const NanOperation& chosen = nans().operations[operation];
    setRepeats(false);
    extend({}, {chosen.link.rank,
                {{}, QStringLiteral("real"), {}},
                {seek::Query::Kind::Operation, {}, chosen.moment}});
}

void OriginCommands::evaluateCalls(RankId rank, const QString& expression, const Error& plain,
                                   const ResultHandler<QString>& handler) {
    m_calls.evaluate(rank, expression, plain, [handler](const Result<CallEvaluator::Value>& value) {
        handler(value ? Result<QString>(value.value().text) : value.error());
    });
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
    return m_search.begin(Verb::Origin,
                          [this, chain, chosen = m_chain.choices[*choice]] { extend(chain, chosen); });
}

Status OriginCommands::showTerm(quint64 term) {
    const std::size_t terms = m_chain.partialSums.size();
    // In a comparison, only the other run may have that term.
    const bool mayLack = m_chain.compares && (term <= terms + 1 || term == seek::kLastUpdate) &&
                         (reading() || !m_goodChain.active());
    const QString why = mayLack && term > 0        ? m_search.whyNot()
                        : terms == 0               ? tr("the last link is no sum")
                        : term < 1 || term > terms ? tr("choose a term from 1 to %1").arg(terms)
                                                   : m_search.whyNot();
    if (!why.isEmpty()) {
        return Error{ErrorCode::Unavailable, why};
    }
    return m_search.begin(Verb::Origin, [this, term] {
        m_reading.reset();
        m_comparison.cancel();
        if (m_goodChain.active()) {
            m_goodChain.showTerm(term);
        }
        m_extension.repeatLast(m_chain, term);
    });
}

Status OriginCommands::visit(qsizetype link) {
    const OriginLink chosen = m_chain.links.value(link);
    const QString why = link < 0 || link >= m_chain.links.size()
                            ? tr("the chain has no link %1").arg(link + 1)
                        : !chosen.target ? tr("the exact place of link %1 is unknown").arg(link + 1)
                                         : m_search.whyNot();
    if (!why.isEmpty()) {
        return Error{ErrorCode::Unavailable, why};
    }
    return m_search.begin(Verb::Origin, [this, link, chosen] {
        m_visited = link;
        m_search.moveTo({{chosen.rank, *chosen.target}});
    });
}

void OriginCommands::extend(const OriginChain& chain, const OriginChoice& choice) {
    m_reading.reset();
    m_comparison.cancel();
    if (OriginChoice theirs = choice; choice.goodSender) {
        theirs.rank = choice.goodSender->rank;
        theirs.query.sent = choice.goodSender->element;
        m_goodChain.start(m_goodRun.recording, theirs);
    } else if (choice.good && choice.good->query && m_goodChain.active()) {
        theirs.rank = m_goodChain.rank();
        theirs.query = *choice.good->query;
        m_goodChain.start(m_goodRun.recording, theirs);
    } else if (choice.good && m_goodChain.active()) {
        choice.good->stays ? void() : m_goodChain.follow(choice.good->choice);
    } else {
        m_goodChain.stop();
    }
    m_extension.extend(chain, choice);
}

void OriginCommands::onFinished(bool ok) {
    using Kind = seek::Link::Kind;
    const auto outcome = m_extension.take();
    const auto visited = std::exchange(m_visited, std::nullopt);
    if (!ok || !outcome) {
        setRepeats(false);
    }
    if (!ok && outcome) { // neither the good run's chain nor the last query fits the chain now
        m_goodChain.stop();
        m_chain.partialSums.clear();
    }
    if (!ok || (!outcome && !visited)) {
        return;
    }
    m_current = outcome ? outcome->destination : visited;
    if (outcome) {
        m_chain = outcome->chain;
        m_reading.reset();
        const seek::Link last = outcome->answer.links.empty() ? seek::Link() : outcome->answer.links.back();
        if (last.kind >= Kind::Assigned && last.kind <= Kind::Computed && last.spot.pc != 0) {
            nameOperands(*outcome);
        } else {
            last.kind == Kind::Called ? addOperands(m_chain, outcome->answer, {}, m_chain.kind) : void();
            m_goodChain.active() ? compareWithGoodRun() : showChoices();
        }
    }
    emit changed();
}

void OriginCommands::onCancelling() {
    const bool compares = reading() && m_goodChain.active();
    const bool betweenSearches = (m_repeats || compares) && !m_search.active();
    setRepeats(false);
    if (compares) {
        m_comparison.cancel();
        m_goodChain.stop();
        m_reading.reset();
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

void OriginCommands::showChoices() {
    setRepeats(m_repeats && m_chain.likelyChoice() && !m_chain.verdict);
    emit changed();
    if (m_repeats) {
        const auto token = std::make_shared<bool>();
        m_reading = token;
        QTimer::singleShot(0, this, [this, token] {
            if (std::exchange(m_reading, {}).lock() == token && m_repeats && !follow({}, true)) {
                setRepeats(false);
            }
        });
    }
}

/// The rank stands in a fork of the seeker's replay, so both mean the same by an address.
void OriginCommands::nameOperands(const ChainSearch::Outcome& outcome) {
    const OriginLink& link = m_chain.links.last();
    const QString moved = m_findSource ? m_findSource(link.location.file) : QString();
    const QJsonArray arguments{moved.isEmpty() ? link.location.file : moved, link.location.line,
                               cellsToName(outcome.answer)};
    const auto token = std::make_shared<bool>();
    m_reading = token;
    const bool inPython = m_ranks.current(link.rank)->observedStop().python.present;
    m_inspector.callHelper(
        link.rank, inPython ? FrameId(0, LanguageId::Python) : FrameId(), "origin.explain", arguments,
        [this, token, outcome](const Result<QJsonValue>& found) {
            if (m_reading.lock() != token) {
                return;
            }
            m_reading.reset();
            const QJsonValue reply = found ? found.value() : QJsonValue();
            if (!found) {
                m_chain.notes << tr("the operands have no names: %1").arg(found.error().text);
            }
            OriginLink& end = m_chain.links.last();
            if (const QString name =
                    reply[u"names"][0][u"text"].toString(reply[u"names"][0][u"guess"].toString());
                !name.isEmpty()) {
                end.what = tr("assigned to %1").arg(name);
            }
            if (const QString statement = reply[u"statement"].toString(); !statement.isEmpty()) {
                end.what += QStringLiteral(": ") + statement;
            }
            addOperands(m_chain, outcome.answer, reply[u"names"].toArray(), m_chain.kind);
            m_goodChain.active() ? compareWithGoodRun() : showChoices();
        });
}

void OriginCommands::showTermSoon(quint64 term) {
    const auto token = std::make_shared<bool>();
    m_reading = token;
    QTimer::singleShot(0, this, [this, token, term] {
        if (m_reading.lock() == token && (!m_goodChain.active() || !showTerm(term))) {
            m_reading.reset();
            showChoices();
        }
    });
}

void OriginCommands::awaitGoodRun(const ResultHandler<OriginChain>& handler) {
    const auto token = std::make_shared<bool>();
    m_reading = token;
    m_search.setSeriesProgress(tr("%1: following the value in the good run").arg(verbName(Verb::Origin)));
    m_goodChain.whenReady([this, token, handler](const Result<OriginChain>& good) {
        if (m_reading.lock() == token) {
            m_reading.reset();
            handler(good);
        }
    });
}

ChainComparison::Handler OriginCommands::comparisonHandler() {
    const auto token = std::make_shared<bool>();
    m_reading = token;
    return [this, token](const OriginChain& compared) {
        if (m_reading.lock() == token) {
            m_reading.reset();
            m_chain = compared;
            showChoices();
        }
    };
}

void OriginCommands::compareStop(const seek::Mark& stop, EventIndex call, EventIndex goodCall) {
    m_goodChain.prepare(m_goodRun.recording, m_chain.links.last().rank);
    awaitGoodRun([=, this](const Result<OriginChain>& good) {
        if (good) {
            m_comparison.compareStop(m_chain, stop, call, goodCall, comparisonHandler());
        } else {
            m_chain.notes << tr("the good run cannot be replayed: %1").arg(good.error().text);
            showChoices();
        }
    });
}

void OriginCommands::compareWithGoodRun() {
    awaitGoodRun([this](const Result<OriginChain>& good) {
        // Runs of different layouts copy a value at different places.
        if (const auto copied = good && !m_goodRun.sameLayout ? good.value().copiedChoice() : std::nullopt) {
            m_goodChain.follow(*copied);
            compareWithGoodRun();
            return;
        }
        // A series of updates ends at an MPI call, which one of the layouts may not need.
        if (good && !m_goodRun.sameLayout && m_chain.term == 0 &&
            m_chain.partialSums.empty() != good.value().partialSums.empty()) {
            showTermSoon(seek::kLastUpdate);
            return;
        }
        // The largest terms of two runs need not be the same ones.
        const bool hasTerms =
            good && !endInOtherFunctions(m_chain, good.value()) &&
            (m_goodRun.sameLayout || (!m_chain.partialSums.empty() && !good.value().partialSums.empty()));
        if (const quint64 term = hasTerms && m_chain.term == 0
                                     ? firstDifferingTerm(m_chain, good.value(), m_goodRun.differs)
                                     : 0;
            term != 0) {
            showTermSoon(term);
            return;
        }
        if (good) {
            m_comparison.compare(m_chain, good.value(), comparisonHandler());
            return;
        }
        m_chain.notes << tr("the operands of link %1 are not compared with the good run: %2")
                             .arg(m_chain.links.size())
                             .arg(good.error().text);
        m_repeats = false;
        showChoices();
    });
}

} // namespace stopline::replay
