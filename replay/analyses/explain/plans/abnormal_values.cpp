#include "replay/analyses/explain/plans/abnormal_values.h"

#include "replay/analyses/explain/inquest/frame_values.h"
#include "replay/analyses/explain/plans/failed_test.h"

#include <algorithm>
#include <csignal>
#include <ranges>

namespace stopline::replay {

using namespace Qt::StringLiterals;
using explain::Step;

namespace {

void blameAbsentArgument(Inquest& inquest, const QJsonValue& found, const Step& crash) {
    const SourceLocation place{
        found[u"file"].toString(), found[u"line"].toInt(), found[u"function"].toString(), {}};
    const int depth = found[u"depth"].toInt();
    const QString deed =
        depth == 0 ? u"uses it"_s : u"passes it on to a dummy argument that is not optional"_s;
    explain::Verdict& verdict =
        inquest.addLead(u"The optional argument `%1` is absent in %2, which %3."_s.arg(
                            found[u"absent"].toString(), place.function, deed),
                        {u"stack full "_s + rankText(crash.rank)}, Blame::Cause);
    verdict.add({.role = Step::Role::Cause,
                 .rank = crash.rank,
                 .location = place,
                 .text = deed,
                 .callers = inquest.failedStack().mid(depth + 1)});
    verdict.add(crash);
}

Task<> addOriginOfIndex(Inquest& inquest, explain::Verdict& verdict, RankId rank, QString variable) {
    constexpr int kMostSearches = 3;
    const Command start = [&] { return inquest.session.origin.start(rank, variable); };
    co_await inquest.command(start);
    verdict.commands << u"origin %1 rank %2"_s.arg(variable, rankText(rank));
    Trail trail{inquest.session.origin.chain()};
    co_await extendFurther(inquest, trail, kMostSearches);
    for (const OriginLink& link : trail.chain.links | std::views::drop(1)) {
        verdict.add(Step::of(link, Step::Role::Input));
    }
    co_return Unit{};
}

/// No index fits an empty container, and a constant has no origin. The way to the access matters then.
Task<> blameIndex(Inquest& inquest, QJsonValue found, Step crash) {
    const QString container = found[u"container"].toString();
    const QString index = found[u"index"].toString();
    const QString size = found[u"size"].toString();
    const QString variable = found[u"variable"].toString();
    const bool isEmpty = size == u"0";
    QString claim = u"The index `%1` is %2, but `%3` has the size %4."_s.arg(found[u"subscript"].toString(),
                                                                             index, container, size);
    if (variable.isEmpty()) {
        claim = u"`%1` %2, so it has no element %3."_s.arg(
            container, isEmpty ? u"is empty"_s : u"has the size "_s + size, index);
    }
    explain::Verdict& verdict = inquest.addLead(claim, {}, Blame::Cause);
    crash.role = Step::Role::Cause;
    verdict.add(crash);
    if (variable.isEmpty() || isEmpty) {
        co_await inquest.beginQueries();
        const Mark stop = co_await inquest.session.queries.presentMark(crash.rank);
        const seek::ExecutedPlace place = co_await inquest.ask(crash.rank, questions::placeOfStop(stop));
        if (!variable.isEmpty()) {
            co_await attempt(addOriginOfIndex(inquest, verdict, crash.rank, variable));
        }
        co_return co_await addLastTest(inquest, verdict, crash.rank, place);
    }
    co_return co_await addOriginOfIndex(inquest, verdict, crash.rank, variable);
}

} // namespace

bool isSubnormal(const Scalar& scalar) {
    std::uint64_t bits = 0;
    scalar.cell.bytes.copy(reinterpret_cast<char*>(&bits), sizeof bits);
    const std::uint64_t leastNormal = std::uint64_t{1}
                                      << (scalar.cell.bytes.size() == sizeof(float) ? 23 : 52);
    return scalar.kind == u"real" && bits != 0 && bits < leastNormal;
}

bool isReadAsOtherType(const Trail& trail) {
    using enum seek::Link::Kind;
    const OriginAnswer& answer = trail.chain.answer;
    const seek::Link& last = answer.links.back();
    return isSubnormal({{}, trail.chain.kind, {0, last.value}}) &&
           (last.kind == Assigned || last.kind == Passed || last.kind == Computed) &&
           answer.computation.gap.empty() &&
           std::ranges::none_of(answer.computation.operands,
                                [](const seek::Operand& one) { return one.real || one.copied; });
}

QString abnormalityAt(const Trail& trail) {
    using enum seek::Link::Kind;
    const seek::Link& last = trail.chain.answer.links.back();
    const std::string& overflow = trail.chain.answer.computation.overflow;
    if (last.kind == Unset || last.kind == Allocated) {
        return u"memory that was never set"_s;
    }
    if (last.kind == Assigned && !last.by.empty()) {
        return u"memory that a store outside its array has overwritten"_s;
    }
    if (!overflow.empty()) {
        return u"%1, which overflows a 32-bit integer"_s.arg(QString::fromStdString(overflow));
    }
    if (isReadAsOtherType(trail)) {
        return u"a pointer or an integer that is read here as the floating-point number "_s +
               trail.end().value;
    }
    return {};
}

Task<bool> blameBadOperand(Inquest& inquest, RankId rank) {
    const SourceLocation place = inquest.failedStack().value(0);
    const QVector<mi::Frame> frames = co_await framesOfRank(inquest, rank);
    const auto frame = std::ranges::find(frames, place.function, &mi::Frame::function);
    if (frame == frames.end() || frame->interpreted || !place.known()) {
        co_return false;
    }
    const FrameId id = *frame;
    const char* helper = "bad_operands.of_line";
    const QJsonArray line{place.file, place.line};
    const Result<QJsonValue> answer =
        co_await attempt(inquest.session.queries.callHelper(rank, id, helper, line));
    const QJsonValue found = answer ? answer.value() : QJsonValue();
    const Step crash{
        .rank = rank, .location = place, .text = u"the crash"_s, .callers = inquest.failedStack().mid(1)};
    if (found[u"absent"].isString()) {
        blameAbsentArgument(inquest, found, crash);
    } else if (found[u"index"].isString()) {
        co_await inquest.orNote(blameIndex(inquest, found, crash), u"The index was not followed: ");
    }
    co_return !found.toObject().isEmpty();
}

Task<bool> blameCheckedIndex(Inquest& inquest, RankId rank) {
    if (inquest.ending.signal != SIGABRT) {
        co_return false;
    }
    const Result<QVector<mi::Frame>> frames = co_await attempt(framesOfRank(inquest, rank));
    const auto isAssertion = [](const mi::Frame& one) {
        return one.function.contains(u"__glibcxx_assert_fail");
    };
    if (!frames || std::ranges::none_of(frames.value(), isAssertion)) {
        co_return false;
    }
    co_return co_await blameBadOperand(inquest, rank);
}

} // namespace stopline::replay
