#include "replay/analyses/explain/plans/parted_values.h"

#include "replay/analyses/explain/inquest/reasons.h"
#include "replay/model/describe/words.h"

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

/// Adds the store as the parting if the other rank has turned away from it between its own last write and
/// the deciding branch. True in that case.
Task<bool> addLoneStore(Inquest& inquest, explain::Verdict& verdict, OriginLink store, const Trail& other) {
    const OriginLink& written = other.end();
    if (store.kind != seek::Link::Kind::Assigned || store.rank == written.rank ||
        other.chain.links.first().rank != written.rank) {
        co_return false;
    }
    const auto call = isWritten(written) && written.event.value() != 0
                          ? inquest.timeline().callAt(written.rank, written.event)
                          : std::nullopt;
    const seek::ScanRange range{.from = call ? borderAt(inquest.timeline(), *call) : seek::ScanBorder()};
    const seek::SourceFrame line{store.location.file.toStdString(), store.location.line};
    const seek::Mark decided = other.chain.links.first().moment;
    const seek::LineReasons reasons = co_await askWhy(inquest, written.rank, line, range, decided);
    const auto away = std::find_if(reasons.outcomes.rbegin(), reasons.outcomes.rend(),
                                   [](const seek::BranchOutcome& one) { return !one.leadsToLine; });
    if (away == reasons.outcomes.rend()) {
        co_return false;
    }
    verdict.claim +=
        u" The deciding values part at %1: rank %2 stores %3 there, and rank %4 skips that."_s.arg(
            store.placeText(), rankText(store.rank), store.value, rankText(written.rank));
    verdict.commands << whyCommand(line, {written.rank});
    verdict.add(Step::of(store, Step::Role::Input));
    verdict.add(stepOfOutcome(inquest, written.rank, *away, Step::Role::Input, u"skips that store"_s));
    const Trail branch = co_await examineInstruction(inquest, written.rank, away->spot.moment);
    const QVector<OriginChoice> operands = branch.values().mid(0, 2);
    co_await addInputs(inquest, verdict, operands, 1);
    co_return true;
}

} // namespace

Task<> addPartingOfValues(Inquest& inquest, explain::Verdict& verdict, Trail one, Trail other) {
    constexpr int kMostStatements = 8;
    inquest.setActivity(u"following the deciding value on both ranks"_s);
    const OriginLink branch = one.end();
    for (int count = 0; one.end().placeText() == other.end().placeText(); ++count) {
        const auto operands = differingOperands(one, other);
        if (!operands || count == kMostStatements) {
            co_return Unit{};
        }
        co_await extend(inquest, one, operands->first);
        co_await extend(inquest, other, operands->second);
        if (count == 0 && one.end().placeText() == branch.placeText()) { // it is the counter of that loop
            verdict.blame = Blame::None;
            inquest.note(
                u"The ranks are in different iterations of that loop, so they have parted earlier"_s);
            co_return Unit{};
        }
    }
    if (!isWritten(one.end()) || (isWritten(other.end()) && other.end().event > one.end().event)) {
        std::swap(one, other);
    }
    bool isFound = co_await addLoneStore(inquest, verdict, one.end(), other);
    if (!isFound) {
        isFound = co_await addLoneStore(inquest, verdict, other.end(), one);
    }
    for (const OriginLink* writer : {&one.end(), &other.end()}) {
        if (!isFound && isWritten(*writer)) {
            verdict.add(Step::of(*writer, Step::Role::Input));
        }
    }
    co_return Unit{};
}

} // namespace stopline::replay
