#include "replay/analyses/checks/findings/ranks/rank_problems.h"

#include "replay/model/describe/argument_words.h"
#include "replay/model/describe/words.h"

namespace stopline::replay {

using namespace Qt::StringLiterals;

namespace {

using trace::RankProblem;

struct SentNan {
    CallRef call;
    QString where;
};

/// Recorded times are approximate, so they only order calls that do not depend on each other.
const SentNan& earliestNan(const Timeline& timeline, std::vector<SentNan>& all) {
    constexpr int kMostSteps = 64;
    const auto begin = [&](const SentNan& one) { return timeline.call(one.call).begin; };
    std::ranges::stable_sort(
        all, {}, [&](const SentNan& one) { return timeline.axisTime(one.call.rank, begin(one)); });
    auto first = all.begin();
    for (int step = 0; step < kMostSteps; ++step) {
        const Cut past = timeline.pastFrontier({first->call, false}).cut;
        const auto cause = std::ranges::find_if(all, [&](const SentNan& one) {
            return past[std::size_t(one.call.rank.value())] > Place{begin(one), false};
        });
        if (cause == all.end()) {
            break;
        }
        first = cause;
    }
    return *first;
}

void reportNan(const Evidence& evidence, const SentNan& nan, FindingList& findings) {
    const trace::EventDetails& sent = evidence.arguments(nan.call);
    const CodeAddress site = evidence.siteOf(nan.call);
    std::uint64_t repeats = 1;
    for (std::uint32_t i = 0; i < nan.call.call.value(); ++i) {
        repeats += evidence.siteOf({nan.call.rank, CallIndex(i)}) == site ? 1 : 0;
    }
    std::vector<FindingSide> sides{evidence.side(nan.call)};
    for (const MessageIndex index : evidence.timeline.messagesOf(nan.call)) {
        if (const Message message = evidence.timeline.messages()[index.value()];
            message.send == nan.call && message.post) {
            sides.push_back(evidence.side(*message.post));
        }
    }
    const QString receiver = sent.sendPeer == kNoPeer ? QString()
                                                      : u" to "_s + peerText(evidence.timeline, nan.call.rank,
                                                                             sent.comm, sent.sendPeer);
    findings.add(FindingKind::NotANumber,
                 u"The first NaN in a message went from rank %1%2 in call %3 of this %4, %5."_s.arg(
                     rankText(nan.call.rank), receiver, QString::number(repeats), evidence.nameOf(nan.call),
                     nan.where),
                 sides);
}

/// A committed datatype has no noun.
QString leakText(const QString& noun, std::uint64_t count) {
    const QString object = noun.isEmpty() ? u"datatype"_s : noun;
    const QString made = noun.isEmpty() ? u"committed"_s : u"made"_s;
    const QString released = noun == u"file" ? u"closed"_s : u"freed"_s;
    if (count == 1) {
        return u"The %1 %2 here is never %3."_s.arg(object, made, released);
    }
    return u"%1 %2s %3 here are never %4."_s.arg(QString::number(count), object, made, released);
}

void reportProblems(const CheckResults& rank, std::vector<SentNan>& nans, FindingList& findings) {
    using enum FindingKind;
    constexpr FindingKind kKinds[] = {InvalidArgument, OutsideMpi,     BufferOverlap, BufferModified,
                                      BufferFreed,     BufferTooSmall, DatatypeLeak,  ThreadLevel,
                                      NotANumber,      BufferType,     HandleLeak,    Exception,
                                      InvalidArgument, RequestLeak};
    static_assert(std::size(kKinds) == std::size_t(RankProblem::Count));
    // MPI ends the rank at such a call. One that makes more of them uses sessions.
    const bool usesSessions =
        std::ranges::count(rank.problems(), RankProblem::OutsideMpi, &trace::CheckRecord::problem) > 1;
    std::map<std::pair<FindingKind, std::uint64_t>, std::uint32_t> repeats;
    for (const trace::CheckRecord& record : rank.problems()) {
        if (record.problem == RankProblem::RequestOverwritten) {
            continue; // it only explains a leak
        }
        const FindingKind kind = kKinds[std::size_t(record.problem)];
        QString text = QString::fromUtf8(record.text);
        std::vector<FindingSide> sides{rank.side(record.call)};
        if (record.other.site != 0) {
            sides.push_back(rank.side(record.other));
            if (!record.other.traced) {
                if (kind == BufferFreed) {
                    sides.back().action += u"the memory is freed here"_s;
                } else if (record.problem == RankProblem::SecondBuffer) {
                    sides.back().action += u"the first buffer is attached here"_s;
                } else {
                    sides.back().action += u"the handle is freed here"_s;
                }
            }
        }
        if (kind == DatatypeLeak || kind == HandleLeak) {
            text = leakText(text, record.count);
        } else if (kind == Exception) {
            text = u"Rank %1 ended with an uncaught %2"_s.arg(rankText(sides.front().ranks.first()), text);
            text += text.endsWith(u'.') ? u""_s : u"."_s;
        }
        if (kind == NotANumber && !sides.front().after) {
            nans.push_back({*sides.front().call, text});
        } else if (kind != NotANumber && (kind != OutsideMpi || !usesSessions)) {
            findings.add(kind, text, sides, record.count).mayBeMore |=
                ++repeats[{kind, record.call.stack != 0 ? record.call.stack : record.call.site}] ==
                trace::kMostRepeats;
        }
    }
}

} // namespace

void findRankProblems(const Evidence& evidence, const std::vector<CheckResults>& results,
                      FindingList& findings) {
    std::vector<SentNan> nans;
    for (const CheckResults& rank : results) {
        reportProblems(rank, nans, findings);
        for (const CheckResults::Note& limit : rank.notes(trace::CheckRecord::Kind::Limit)) {
            findings.add(
                FindingKind::Incomplete,
                u"To save room in the check log, stacks, lists of counts, sums and file accesses are "
                u"left out after event %1."_s.arg(limit.call.event),
                {rank.side(limit.call)});
        }
        if (const auto last = rank.cutOff()) {
            findings.add(
                FindingKind::Incomplete,
                u"The check log is full, so datatypes and buffers are not checked after event %1."_s.arg(
                    last->value()),
                {rank.side({last->value(), 0, 0, false})});
        }
    }
    if (!nans.empty()) {
        reportNan(evidence, earliestNan(evidence.timeline, nans), findings);
    }
}

} // namespace stopline::replay
