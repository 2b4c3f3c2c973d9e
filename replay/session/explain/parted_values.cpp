#include "replay/session/explain/parted_values.h"

#include "replay/history/describe/words.h"
#include "replay/session/explain/guards.h"

namespace stopline::replay {

using namespace Qt::StringLiterals;
using explain::Step;

namespace {

/// The ranks have executed the same code, so their operands correspond by position.
std::optional<std::pair<OriginChoice, OriginChoice>> differingOperands(const Trail& one, const Trail& other) {
    const QVector<OriginChoice> own = one.values();
    const QVector<OriginChoice> theirs = other.values();
    for (qsizetype i = 0; i < own.size() && own.size() == theirs.size(); ++i) {
        if (own[i].scalar.cell.bytes != theirs[i].scalar.cell.bytes) {
            return std::pair(own[i], theirs[i]);
        }
    }
    return std::nullopt;
}

bool isWritten(const OriginLink& link) {
    return link.kind <= seek::Link::Kind::Computed && link.location.known();
}

/// Adds the store as the parting if the other rank has turned away from it. True in that case.
Task<bool> addLoneStore(Inquest& inquest, explain::Verdict& verdict, OriginLink store, OriginLink other) {
    if (store.kind != seek::Link::Kind::Assigned || store.rank == other.rank) {
        co_return false;
    }
    const seek::Query query = pathQuery({seek::PathRequest::Kind::Place}, store.moment);
    const seek::ExecutedPlace place = co_await inquest.get<seek::ExecutedPlace>(store.rank, query);
    const std::vector<Guard> guards = co_await guardsOf(inquest, place, other.rank, store.event.value());
    const auto away = std::ranges::find_if(guards, &Guard::leadsAway);
    if (away == guards.end()) {
        co_return false;
    }
    verdict.claim +=
        u" The deciding values part at %1: rank %2 stores %3 there, and rank %4 skips that."_s.arg(
            store.placeText(), rankText(store.rank), store.value, rankText(other.rank));
    verdict.add(Step::of(store, Step::Role::Input));
    const seek::Mark moment = co_await momentOf(inquest, *away);
    const Trail branch = co_await examineInstruction(inquest, other.rank, moment);
    Step step = Step::of(branch.end(), Step::Role::Input);
    step.text = u"skips that store, with "_s + branch.operandsText();
    verdict.add(step);
    Task<> inputs = addInputs(inquest, verdict, branch.values().mid(0, 1), 1);
    co_await inputs;
    co_return true;
}

} // namespace

Task<> addPartingOfValues(Inquest& inquest, explain::Verdict& verdict, Trail one, Trail other) {
    constexpr int kMostStatements = 8;
    inquest.setActivity(u"following the deciding value on both ranks"_s);
    for (int count = 0; one.end().placeText() == other.end().placeText(); ++count) {
        const auto operands = differingOperands(one, other);
        if (!operands || count == kMostStatements) {
            co_return Unit{};
        }
        co_await extend(inquest, one, operands->first);
        co_await extend(inquest, other, operands->second);
    }
    if (!isWritten(one.end()) || (isWritten(other.end()) && other.end().event > one.end().event)) {
        std::swap(one, other);
    }
    bool isFound = co_await addLoneStore(inquest, verdict, one.end(), other.end());
    if (!isFound) {
        isFound = co_await addLoneStore(inquest, verdict, other.end(), one.end());
    }
    for (const OriginLink* writer : {&one.end(), &other.end()}) {
        if (!isFound && isWritten(*writer)) {
            verdict.add(Step::of(*writer, Step::Role::Input));
        }
    }
    co_return Unit{};
}

} // namespace stopline::replay
