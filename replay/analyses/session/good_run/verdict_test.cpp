#include "replay/analyses/session/good_run/verdict_test.h"

#include "replay/debugger/session/search/operation/search_operation.h"
#include "replay/debugger/session/search/operation/trials.h"
#include "replay/model/describe/words.h"
#include "replay/protocol/search_requests.h"

namespace stopline::replay {

using namespace Qt::StringLiterals;
using experiment::Change;

namespace {

/// Gives the receiver the good data. True if it sends the same, and that part of the outcome stays.
Task<bool> keepsOutcome(const SearchOperation& search, GoodChain& good, const QString& recording,
                        const compare::Difference& difference, std::uint64_t experiment::Outcome::*part) {
    if (difference.kind != compare::Difference::Kind::Value || !difference.values) {
        co_return false;
    }
    const compare::ValuePair& first = difference.values->first;
    experiment::Request request{
        experiment::Request::Kind::ToEnd,
        {Change::Kind::Message, {}, {first.offset, first.bad}, first.good, difference.delivery.value()}};
    if (difference.values->count > 1) {
        const seek::CallDataRequest query{{difference.good.event.value()}};
        const Result<seek::Answer> sent =
            co_await attempt(good.require(recording, difference.good.rank, query));
        const std::vector<seek::PayloadPart> parts =
            sent ? sent.value().resultOf<seek::CallDataRequest>() : std::vector<seek::PayloadPart>();
        if (parts.empty() || parts.back().bytes.size() != difference.bytes ||
            (difference.reduction && parts.back().sent) || difference.fields.size() != 1) {
            co_return false;
        }
        request.change.value = parts.back().bytes.substr(first.offset);
    }
    const experiment::Trial trial = co_await runTrial(search, difference.receiver.rank, request);
    const auto isFaithful = [](const experiment::Outcome& one) {
        return one.ending == experiment::Outcome::Ending::EndOfLog && !one.differs;
    };
    co_return isFaithful(trial.control) && isFaithful(trial.changed) &&
        trial.control.*part == trial.changed.*part;
}

} // namespace

Task<bool> isHarmless(const SearchOperation& search, GoodChain& good, const QString& recording,
                      const compare::Difference& difference) {
    using enum trace::CallClass;
    const trace::CallClass type = trace::functionClass(difference.call.function);
    return type == Send || type == Isend || type == Sendrecv
               ? keepsOutcome(search, good, recording, difference, &experiment::Outcome::effects)
               : finishedTask(false);
}

Task<bool> isUnused(const SearchOperation& search, GoodChain& good, const QString& recording,
                    const compare::Difference& difference) {
    return keepsOutcome(search, good, recording, difference, &experiment::Outcome::written);
}

void VerdictTest::begin(const GoodRun& good, const std::optional<compare::Difference>& difference) {
    m_recording = good.recording;
    m_difference = difference;
    m_legs.clear();
}

Task<OriginChain> VerdictTest::chooseOperand(OriginChain chain, const OriginChain& good,
                                             OriginChoice choice) const {
    using Kind = seek::Link::Kind;
    using experiment::Request;
    constexpr qsizetype kMostTrials = 8;
    const auto isTestable = [&chain](qsizetype i) {
        const OriginChoice& one = chain.choices[i];
        return one.good && !one.good->value.isEmpty() && !one.good->query && !one.good->stays &&
               !one.isIndex && !one.isFinal && one.scalar.kind == u"real" &&
               one.query.kind == seek::OriginRequest::Kind::Operand;
    };
    QVector<qsizetype> rivals;
    for (qsizetype i = 0; i < chain.choices.size(); ++i) {
        rivals.insert(i == chain.differing ? 0 : rivals.size(), isTestable(i) ? 1 : 0, i);
    }
    const OriginLink last = chain.links.last();
    if (chain.verdict || rivals.size() < 2 || rivals.first() != chain.differing || chain.kind != u"real" ||
        !chain.partialSums.empty() || (last.kind != Kind::Assigned && last.kind != Kind::Computed)) {
        co_return chain;
    }
    rivals.resize(std::min(rivals.size(), kMostTrials));
    const auto errorOf = [wanted = good.links.last().value.toDouble()](const std::string& bytes) {
        return std::abs(Scalar{{}, u"real"_s, {0, bytes}}.text().toDouble() - wanted);
    };
    Request request{last.kind == Kind::Assigned ? Request::Kind::ToStore : Request::Kind::ToWitness,
                    {},
                    {choice.query.mark, last.cell}};
    request.witness.moment.calls = last.kind == Kind::Assigned ? last.moment.calls : choice.query.mark.calls;
    const double error = errorOf(last.cell.bytes);
    double least = error;
    for (const qsizetype i : std::as_const(rivals)) {
        const OriginChoice& one = chain.choices[i];
        request.change = {Change::Kind::Memory, one.query.mark, one.query.cell,
                          good.choices.value(one.good.value().choice).scalar.cell.bytes};
        const experiment::Trial trial = co_await runTrial(m_search, last.rank, request);
        if (trial.changed.ending == experiment::Outcome::Ending::Arrived &&
            errorOf(trial.changed.value) < least) {
            least = errorOf(trial.changed.value);
            chain.differing = i;
        }
        if (least < error / 2) { // it explains most of the difference
            break;
        }
    }
    co_return chain;
}

void VerdictTest::addLink(const OriginChain& chain, const OriginChain& good, const OriginChoice& choice) {
    if (chain.answer.links.empty() || good.answer.links.empty()) {
        return;
    }
    const seek::Link& first = chain.answer.links.front();
    if (first.kind == seek::Link::Kind::Sent ||
        (m_legs.empty() && choice.query.kind == seek::OriginRequest::Kind::Operand)) {
        Leg leg{choice.rank,
                experiment::Witness::of(choice.query),
                {{}, chain.kind, {0, good.answer.links.front().value}}};
        leg.witness.cell.bytes = first.value;
        if (m_legs.empty() || wire::encode(m_legs.back().witness) != wire::encode(leg.witness)) {
            m_legs.push_back(leg);
        }
    }
    if (!m_legs.empty() && chain.differing && !chain.verdict) {
        const OriginChoice& next = chain.choices[*chain.differing];
        if (next.good && !next.good->query && !next.good->stays &&
            next.query.kind == seek::OriginRequest::Kind::Operand) {
            m_legs.back().firstRead = {Change::Kind::Memory, next.query.mark, next.query.cell,
                                       good.choices.value(next.good->choice).scalar.cell.bytes};
        }
    }
}

Task<QString> VerdictTest::effectOf(const Leg& leg, const Change& change) {
    const experiment::Request request{experiment::Request::Kind::ToWitness, change, leg.witness};
    const experiment::Trial trial = co_await runTrial(m_search, leg.rank, request);
    const Scalar& good = leg.good;
    const auto distance = [&good](const std::string& bytes) {
        return std::abs(good.format(bytes).toDouble() - good.text().toDouble());
    };
    const std::string& value = trial.changed.value;
    if (trial.changed.ending != experiment::Outcome::Ending::Arrived || value == trial.control.value ||
        !(value == good.cell.bytes || distance(value) < distance(trial.control.value))) {
        co_return QString();
    }
    m_repair = {leg.rank, change,
                leg.rank == m_legs.front().rank &&
                    wire::encode(leg.witness) == wire::encode(m_legs.front().witness) &&
                    experiment::areClose(value, good.cell.bytes)};
    co_return u"rank %1 %2 %3 instead of %4 in line %5, %6"_s.arg(
        rankText(leg.rank), leg.witness.sent.event != 0 ? u"sends"_s : u"has"_s, good.format(value),
        good.format(trial.control.value), QString::number(trial.changed.spot.line),
        experiment::areClose(value, good.cell.bytes) ? u"as in the good run"_s
                                                     : u"which is closer to the good run's "_s + good.text());
}

Task<OriginChain> VerdictTest::judge(OriginChain chain, const OriginChain& good) {
    if (!chain.verdict || m_legs.empty()) {
        co_return chain;
    }
    FaultVerdict& verdict = *chain.verdict;
    const bool isRestart = m_difference && m_difference->restarted;
    if (isRestart) {
        const bool harmless = co_await isHarmless(m_search, m_good, m_recording, *m_difference);
        if (harmless) {
            chain.verdict.reset();
            chain.differing.reset();
            chain.notes
                << u"this message is no cause: with the good run's data in it, rank %1 sends, writes and keeps the same; `explain` skips such differences"_s
                       .arg(rankText(m_difference->receiver.rank));
            co_return chain;
        }
    }
    if (const Leg& start = m_legs.front();
        start.good.kind == u"real" && experiment::areClose(start.good.cell.bytes, start.witness.cell.bytes)) {
        verdict.reason += u"; this explains only rounding, which `diff rtol 1e-9` skips"_s;
        verdict.certain = false;
        co_return chain;
    }
    const OriginLink& last = chain.links.last();
    Leg leg = m_legs.back();
    Change change;
    QString deed;
    if (verdict.basis == FaultVerdict::Basis::StaleGhost && m_legs.size() > 1) {
        leg = m_legs[m_legs.size() - 2];
        change = leg.firstRead;
        deed = u"reads the owner's new value"_s;
    } else if (verdict.basis == FaultVerdict::Basis::EqualInputs && last.kind == seek::Link::Kind::Decided) {
        change = {Change::Kind::Branch, last.moment};
        deed = u"takes the good run's way here"_s;
    } else if (verdict.basis == FaultVerdict::Basis::EqualInputs && last.kind <= seek::Link::Kind::Passed) {
        change = {Change::Kind::Store, last.moment, last.cell, good.answer.links.back().value};
        deed = u"has the good run's result here"_s;
    } else {
        co_return chain;
    }
    const QString effect = co_await effectOf(leg, change);
    verdict.experiment = effect.isEmpty() ? QString() : u"in a replay that %1, %2"_s.arg(deed, effect);
    co_return chain;
}

} // namespace stopline::replay
