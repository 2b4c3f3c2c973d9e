// A number in the output that the user knows to be wrong.
#include "replay/analyses/explain/inquest/dependence_graph.h"
#include "replay/analyses/explain/plans/plans.h"
#include "replay/analyses/explain/plans/suspicions.h"
#include "replay/analyses/explain/plans/written_values.h"
#include "replay/analyses/explain/results/printed_numbers.h"

#include <QFileInfo>

namespace stopline::replay {

using namespace Qt::StringLiterals;
using explain::Step;

namespace {

bool isInCollective(const Timeline& timeline, const OriginLink& link) {
    const auto call = timeline.callAt(link.rank, link.event);
    return call && timeline.collectiveOf(*call);
}

/// For a value from a message. Tells whether the owner had assigned it again when it came to the user's
/// statement itself.
Task<bool> stateAgeOfCopy(Inquest& inquest, const DependenceGraph::Bridge& bridge) {
    constexpr int kNear = 6; // farther away, a lagging value is more often meant
    const Trail& trail = bridge.trail;
    const QVector<OriginLink>& links = trail.chain.links;
    const auto sent = std::ranges::find(links, seek::Link::Kind::Sent, &OriginLink::kind);
    if (sent == links.end() || isInCollective(inquest.timeline(), *sent) ||
        trail.end().kind != seek::Link::Kind::Assigned || bridge.user.pc == 0 ||
        bridge.path.distance > kNear) {
        co_return false;
    }
    experiment::Change change = trail.changeOfStore({});
    change.event = sent->event.value() + 1 + bridge.user.event - sent[-1].event.value();
    const Result<std::optional<seek::Link>> next =
        co_await attempt(inquest.ask(trail.end().rank, questions::nextStore(change, bridge.user.pc)));
    if (!next || !next.value() || next.value()->spot.event <= sent->event.value()) {
        co_return false;
    }
    const seek::Link& store = *next.value();
    explain::Verdict& verdict = inquest.addObservation(
        u"This statement reads a received copy whose owner has changed the value since the last exchange. The older value can be intended."_s,
        {u"origin EXPRESSION"_s, u"writes EXPRESSION"_s});
    verdict.add(
        inquest.stepAt(links.first().rank, bridge.user, Step::Role::Cause, u"reads "_s + sent->value));
    verdict.add(Step::of(*sent, Step::Role::Input));
    verdict.add(inquest.stepAt(sent->rank, store.spot, Step::Role::Input,
                               u"changed to "_s + trail.last.scalar.format(store.value)));
    co_return true;
}

/// Adds the nearest statements that compute, and leaves out those that only move a value.
Task<> addComputation(DependenceGraph& graph, explain::Verdict& verdict) {
    constexpr qsizetype kMostSteps = 8;
    const std::vector<DependenceGraph::Node> nodes = graph.nodes();
    for (const DependenceGraph::Node& node : nodes) {
        if (node.path.kind == dependences::Kind::Value && !node.onlyCopies &&
            verdict.steps.size() < kMostSteps) {
            const Result<DependenceGraph::Node> valued = co_await attempt(graph.withValue(node));
            Step step = (valued ? valued.value() : node).step;
            step.role = verdict.steps.isEmpty() ? Step::Role::Cause : Step::Role::Input;
            verdict.add(step);
        }
    }
    co_return Unit{};
}

/// Adds one first lead.
Task<> judgeDependences(Inquest& inquest) {
    DependenceGraph* graph = co_await DependenceGraph::ofSymptom(inquest);
    const auto abnormal = graph->abnormality(u"The number"_s);
    if (abnormal) {
        inquest.verdicts.push_front(*abnormal);
        if (abnormal->reachesSymptom) {
            co_return Unit{};
        }
    }
    inquest.verdicts.push_front({u"The number is computed here, from these inputs."_s});
    co_await addComputation(*graph, inquest.verdicts.front());
    if (abnormal) {
        co_return Unit{};
    }
    for (const DependenceGraph::Bridge& bridge : graph->bridges()) {
        const bool isOld = co_await stateAgeOfCopy(inquest, bridge);
        if (isOld) {
            co_return Unit{};
        }
    }
    inquest.ruleOut(
        u"a stale ghost cell, unset memory or an integer overflow"_s,
        Coverage::none(
            Coverage::Limit::Skipped,
            u"none shows in %1 statements that the number depends on, but only samples of the messages and of distant values were followed"_s
                .arg(graph->nodes().size())));
    co_return Unit{};
}

Task<explain::WrittenNumber> findNumberInFiles(Inquest& inquest) {
    const QString& wanted = inquest.request.output;
    const FileFindings journal = co_await listWrittenFiles(inquest);
    const std::function<explain::FileSearch()> work =
        std::bind_front(explain::findWrittenNumber, journal.outputs, wanted,
                        QDeadlineTimer(inquest.deadline.remainingTime() / 2));
    const explain::FileSearch found = co_await Inquest::inBackground(work);
    if (!found.first && found.gaps.empty()) {
        co_return failure(
            u"no line of the output has `%1` with a number at or after its end, and no file that the job has written has it"_s
                .arg(wanted));
    }
    if (!found.first) {
        const explain::FileGap& gap = found.gaps.front();
        co_return failure(
            u"`%1` was not found in %2: %3"_s.arg(wanted, QFileInfo(gap.file).fileName(), gap.reason));
    }
    co_return *found.first;
}

} // namespace

Task<> explainNumber(Inquest& inquest) {
    const OutputLog& output = inquest.session.queries.output();
    const QString& part = inquest.request.output;
    const auto found = std::ranges::find_if(output.lines(), [&part](const auto& one) {
        return explain::numberAt(QString::fromUtf8(one.text), part).has_value();
    });
    inquest.setActivity(u"following the number"_s);
    Result<PrintedValue> printed = Error();
    if (found == output.lines().end()) {
        const explain::WrittenNumber written = co_await findNumberInFiles(inquest);
        inquest.setSymptom(explain::Symptom::Number, written.sentence());
        printed = co_await attempt(locateWritten(inquest, written));
    } else {
        const RankId rank = found->rank;
        const QString line = QString::fromUtf8(found->text);
        const QString number = explain::numberAt(line, part).value().text;
        inquest.setSymptom(explain::Symptom::Number,
                           u"Rank %1 prints %2 in \"%3\"."_s.arg(rankText(rank), number, line.simplified()));
        const seek::OutputRequest query =
            co_await output.queryFor(std::size_t(found - output.lines().begin()));
        printed = co_await attempt(locatePrinted(inquest, rank, query, number));
    }
    co_await followNumber(inquest, printed);
    co_return co_await searchCorruption(inquest, false);
}

Task<> followNumber(Inquest& inquest, const Result<PrintedValue>& printed) {
    if (printed) {
        inquest.symptomValues = {printed.value().choice};
        co_await judgeDependences(inquest);
        inquest.verdicts.front().add(printed.value().step);
        inquest.verdicts.front().commands = printed.value().commands;
    } else {
        inquest.note(u"The number was not followed: "_s + printed.error().text);
    }
    co_return Unit{};
}

} // namespace stopline::replay
