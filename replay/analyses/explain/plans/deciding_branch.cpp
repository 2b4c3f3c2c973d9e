#include "replay/analyses/explain/plans/deciding_branch.h"

#include "replay/analyses/explain/inquest/reasons.h"
#include "replay/analyses/explain/plans/parted_values.h"

#include <ranges>

namespace stopline::replay {

using namespace Qt::StringLiterals;
using explain::Step;

namespace {

/// The time before a call, back to the rank's last collective or to `since`, but at most so many calls.
seek::ScanRange rangeBefore(const Timeline& timeline, CallRef call, std::optional<CallRef> since, int calls) {
    seek::ScanRange range{.to = borderAt(timeline, call)};
    std::optional<CallRef> earlier = call;
    for (int count = 0; count < calls; ++count) {
        earlier = timeline.callAt(call.rank, EventIndex(timeline.call(*earlier).begin.value() - 1));
        range.from = earlier ? borderAt(timeline, *earlier) : range.from;
        if (!earlier || range.from.before == 0 || earlier == since || timeline.collectiveOf(*earlier)) {
            break;
        }
    }
    return range;
}

class BranchSearch {
  public:
    BranchSearch(Inquest& inquest, const Omission& omission)
        : m_inquest(inquest), m_omission(omission), m_isFinal(omission.isFinal(inquest.timeline())) {
        // A rank that may only be held up must have passed the call just now.
        constexpr int kRecentCalls = 8;
        const int calls = m_isFinal ? kRecentCalls : 1;
        m_absent = {omission.rank,
                    rangeBefore(inquest.timeline(), omission.instead, omission.example, calls)};
        if (omission.continuesSeries) { // the rank has left the series right after its last such call
            const Timeline& timeline = inquest.timeline();
            const CallRef last = omission.example.value();
            const auto next = timeline.callAt(last.rank, EventIndex(timeline.call(last).end.value() + 1));
            m_absent.range = {.from = borderAt(timeline, last),
                              .to = borderAt(timeline, next.value_or(omission.instead))};
        }
        m_waiter = {omission.waiter.rank, rangeBefore(inquest.timeline(), omission.waiter, {}, calls)};
    }

    /// The innermost line goes first, unless the rank has run it, as that of a wrapper.
    Task<> run() {
        m_absent.stack = co_await stackOfCall(m_inquest, m_omission.instead);
        m_waiter.stack = co_await stackOfCall(m_inquest, m_omission.waiter);
        seek::SourceStack wanted = m_waiter.stack;
        if (m_omission.example && m_omission.example != m_omission.waiter) {
            wanted = co_await stackOfCall(m_inquest, *m_omission.example);
        }
        for (const seek::SourceFrame& line : std::views::reverse(wanted)) {
            const Result<seek::LineReasons> reasons =
                co_await attempt(askWhy(m_inquest, m_absent.rank, line, m_absent.range));
            // The line of an earlier such call may have run for other peers.
            if (!reasons || (reasons.value().runs != 0 && !hasOwnExample())) {
                continue;
            }
            const std::optional<Branch> branch = co_await choose(reasons.value());
            if (branch) {
                co_await addLead(*branch, line);
                break;
            }
        }
        co_return Unit{};
    }

    /// The rank has made such calls before. This adds the last branch that has led away after them, which
    /// is usually the end of their loop, and the tests that have skipped calls on the way.
    Task<> addEndOfSeries() {
        constexpr int kEarlierCalls = 8;
        const CallRef last = m_omission.example.value();
        m_absent.range.from = borderAt(m_inquest.timeline(), last);
        const seek::SourceStack stack = co_await stackOfCall(m_inquest, last);
        m_waiter.stack = co_await stackOfCall(m_inquest, m_omission.waiter);
        for (const seek::SourceFrame& line : std::views::reverse(stack)) {
            seek::LineReasons reasons = co_await askWhy(m_inquest, m_absent.rank, line, m_absent.range);
            const auto leadsThere = [](const seek::BranchOutcome& one) { return one.leadsToLine; };
            std::erase_if(reasons.outcomes, leadsThere);
            if (reasons.outcomes.empty()) {
                continue;
            }
            const Branch branch{.away = reasons.outcomes.back()};
            co_await addLead(branch, line);
            explain::Verdict& verdict = m_inquest.verdicts.back();
            verdict.claim =
                u"Two ranks disagree on the number of messages. Rank %1 makes no further call at %2 after this branch, but rank %3 expects one."_s
                    .arg(rankText(m_absent.rank), lineText(sourceOfPlace(line)), rankText(m_waiter.rank));
            const seek::ScanRange range{.from =
                                            rangeBefore(m_inquest.timeline(), last, {}, kEarlierCalls).from,
                                        .to = m_absent.range.to};
            const seek::LineReasons earlier = co_await askWhy(m_inquest, m_absent.rank, line, range);
            for (const seek::BranchOutcome& one : earlier.outcomes) {
                if (!one.leadsToLine && one.spot.place() != branch.away.spot.place()) {
                    verdict.add(stepOfOutcome(m_inquest, m_absent.rank, one, Step::Role::Input,
                                              u"has skipped the call"_s));
                }
            }
            break;
        }
        co_return Unit{};
    }

  private:
    struct Side {
        RankId rank{0};
        seek::ScanRange range = {};
        seek::SourceStack stack = {}; ///< of its call
    };
    struct Branch {
        seek::BranchOutcome away;
        std::optional<seek::BranchOutcome> towards = {}; ///< the waiter's way at the same branch
        QString call = u"call"_s;
        QString evidence = {};
    };
    enum class Effect : std::uint8_t { MakesCall, Unknown, None };

    [[nodiscard]] bool hasOwnExample() const {
        return m_omission.example && m_omission.example->rank == m_omission.rank;
    }

    /// The way by which that branch has led the rank to its own call, if it has.
    Task<std::optional<seek::BranchOutcome>> wayToCall(const Side& side, const seek::Spot& branch) {
        for (const seek::SourceFrame& line : std::views::reverse(side.stack)) {
            if (line.function != branch.function) {
                continue;
            }
            const seek::LineReasons reasons = co_await askWhy(m_inquest, side.rank, line, side.range);
            for (const seek::BranchOutcome& one : reasons.outcomes) {
                if (one.leadsToLine && one.spot.place() == branch.place()) {
                    co_return std::optional(one);
                }
            }
        }
        co_return std::optional<seek::BranchOutcome>();
    }

    /// Takes the other way in a replay.
    Task<Effect> test(Branch& branch) {
        using experiment::Outcome;
        using experiment::Request;
        if (!m_isFinal || Inquest::isScript(m_inquest.session.recording.sourceOf(m_omission.instead))) {
            co_return Effect::None;
        }
        // Collectives are often made through one wrapper, so their callers must agree too.
        const bool isCollective = m_omission.kind == Omission::Kind::Collective;
        const auto isWanted = [&](const Outcome& outcome) {
            const auto isOfWaiter = [this](int line) {
                return std::ranges::count(m_waiter.stack, line, &seek::SourceFrame::line) != 0;
            };
            return m_omission.isMadeBy(m_inquest.timeline(), outcome.call, outcome.arguments) &&
                   (!isCollective || std::ranges::all_of(outcome.stack, isOfWaiter));
        };
        const Request request{Request::Kind::ToNextCall,
                              {experiment::Change::Kind::Branch, branch.away.spot.moment}};
        const experiment::Trial trial = co_await m_inquest.test(m_absent.rank, request);
        if (isWanted(trial.changed) && !isWanted(trial.control)) {
            branch.call = QString::fromStdString(trial.changed.call);
            branch.evidence =
                u"In a replay that takes the other way, rank %1 makes the matching %2 in line %3."_s
                    .arg(rankText(m_absent.rank), branch.call)
                    .arg(trial.changed.spot.line);
            co_return Effect::MakesCall;
        }
        if (trial.changed.ending == Outcome::Ending::Arrived ||
            trial.changed.ending == Outcome::Ending::Crash) {
            co_return Effect::None;
        }
        branch.evidence =
            u"A replay that takes the other way has ended before its next MPI call, for example at an input that the run never had. That refutes nothing."_s;
        co_return Effect::Unknown;
    }

    /// A branch counts if its other way makes the call, or if the waiter has taken that way. One that leads
    /// from an earlier such call counts too, unless a replay refutes it.
    Task<std::optional<Branch>> choose(seek::LineReasons reasons) {
        std::vector<seek::BranchOutcome>& outcomes = reasons.outcomes;
        const Timeline& timeline = m_inquest.timeline();
        const bool hasSameFunction = detailsOf(timeline, m_omission.waiter).function ==
                                     detailsOf(timeline, m_omission.instead).function;
        std::optional<Branch> best;
        std::erase_if(outcomes, [](const seek::BranchOutcome& one) { return one.leadsToLine; });
        for (const seek::BranchOutcome& away : std::views::reverse(outcomes)) {
            Branch branch{away};
            branch.towards = co_await wayToCall(m_waiter, away.spot);
            // A correct program also divides its ranks, and makes one call from two branches.
            const std::optional<seek::BranchOutcome> alternative = co_await wayToCall(m_absent, away.spot);
            if (alternative && hasSameFunction) {
                continue;
            }
            const Effect effect = co_await test(branch);
            if (effect == Effect::MakesCall) {
                co_return std::optional(branch);
            }
            if (!best && !alternative && reasons.runs == 0 &&
                (branch.towards || (effect == Effect::Unknown && hasOwnExample()))) {
                best = branch;
            }
        }
        co_return best;
    }

    /// The nearest branch that has led the waiter to its call, if the ranks run different code.
    Task<Step> stepOfWaiter(const Branch& branch) {
        std::optional<seek::BranchOutcome> towards = branch.towards;
        if (!towards && m_omission.kind != Omission::Kind::Collective && !m_waiter.stack.empty()) {
            const seek::LineReasons reasons =
                co_await askWhy(m_inquest, m_waiter.rank, m_waiter.stack.back(), m_waiter.range);
            for (const seek::BranchOutcome& one : reasons.outcomes) {
                towards = one.leadsToLine ? one : towards;
            }
        }
        co_return towards
            ? stepOfOutcome(m_inquest, m_waiter.rank, *towards, Step::Role::Cause, u"goes on to its call"_s)
            : m_inquest.stepAt(m_omission.waiter, Step::Role::Cause, u"makes its call"_s);
    }

    /// No replay of one rank can show that the job would finish, or which rank is wrong, so this stays a
    /// lead.
    Task<> addLead(const Branch& branch, const seek::SourceFrame& line) {
        constexpr int kSearchesPerOperand = 2;
        QVector<RankId> asked{m_absent.rank};
        if (branch.towards) {
            asked.insert(m_waiter.rank < m_absent.rank ? 0 : 1, m_waiter.rank);
        }
        explain::Verdict& verdict = m_inquest.addLead(
            u"Two ranks disagree. At this branch, rank %1 turns away from the %2 that rank %3 expects."_s.arg(
                rankText(m_absent.rank), branch.call, rankText(m_waiter.rank)),
            {whyCommand(line, asked)}, Blame::Either);
        verdict.evidence = branch.evidence;
        verdict.add(stepOfOutcome(m_inquest, m_absent.rank, branch.away, Step::Role::Cause, u"turns away"_s));
        verdict.add(m_inquest.stepAt(m_omission.waiter, Step::Role::Effect,
                                     m_inquest.session.recording.callText(m_omission.waiter)));
        // A rank can also be right to skip a collective, and be in its communicator by mistake.
        if (const auto call = m_omission.constructorOfCommunicator(m_inquest.timeline())) {
            verdict.add(m_inquest.stepAt(*call, Step::Role::Input,
                                         u"has made both ranks members of the communicator"_s));
        }
        const Step waiter = co_await stepOfWaiter(branch);
        verdict.add(waiter);
        if (m_inquest.skipsScript(verdict.steps.first().location)) {
            co_return Unit{};
        }
        const Trail own = co_await examineInstruction(m_inquest, m_absent.rank, branch.away.spot.moment);
        const QVector<OriginChoice> operands = own.values();
        co_await addInputs(m_inquest, verdict, operands, kSearchesPerOperand);
        if (branch.towards) {
            const Trail theirs =
                co_await examineInstruction(m_inquest, m_waiter.rank, branch.towards->spot.moment);
            co_await addPartingOfValues(m_inquest, verdict, own, theirs);
        }
        co_return Unit{};
    }

    Inquest& m_inquest;
    const Omission m_omission;
    const bool m_isFinal;
    Side m_absent;
    Side m_waiter;
};

} // namespace

Task<bool> addDecidingBranch(Inquest& inquest, std::vector<Omission> omissions) {
    constexpr std::size_t kMostOmissions = 6;
    inquest.setActivity(u"looking for the branch at which the ranks parted"_s);
    const std::size_t earlier = inquest.verdicts.size();
    for (std::size_t i = 0; i < std::min(omissions.size(), kMostOmissions); ++i) {
        BranchSearch search(inquest, omissions[i]);
        co_await inquest.orNote(search.run());
        if (inquest.verdicts.size() > earlier) {
            co_return true;
        }
    }
    if (omissions.size() > kMostOmissions) {
        inquest.note(
            u"Only %1 of the %2 missing calls were examined"_s.arg(kMostOmissions).arg(omissions.size()));
    }
    co_return false;
}

Task<> addEndOfMessages(Inquest& inquest, std::vector<Omission> omissions) {
    const Timeline& timeline = inquest.timeline();
    const auto ended = std::ranges::find_if(omissions, [&timeline](const Omission& one) {
        return one.kind != Omission::Kind::Collective && one.repeatsExample && one.isFinal(timeline);
    });
    if (ended != omissions.end()) {
        BranchSearch search(inquest, *ended);
        co_await search.addEndOfSeries();
    }
    co_return Unit{};
}

} // namespace stopline::replay
