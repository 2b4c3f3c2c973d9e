#include "app/script/finding_verbs.h"

#include "app/script/batch.h"
#include "replay/session/session_parts.h"

namespace stopline::app {

using namespace Qt::StringLiterals;
using namespace replay;

bool setStoplineBefore(Session& session, const Finding& finding) {
    if (finding.sides.empty() || !finding.sides.front().call) {
        return false;
    }
    const Timeline& timeline = session.timeline();
    const FindingSide& first = finding.sides.front();
    // A buffer is spoilt after the call that hands it to MPI.
    const bool spoiltLater =
        finding.kind == FindingKind::BufferModified || finding.kind == FindingKind::BufferFreed;
    const Point point{*first.call,
                      (first.after || spoiltLater) && timeline.call(*first.call).end.value() != 0};
    session.setPoint(point);
    if (finding.sides.size() == 1 && finding.kind != FindingKind::Deadlock) {
        session.setStopline(Frontier::Past);
        return true;
    }
    // Each other rank that takes part stands before its own call, if that does not depend on the first.
    Cut wanted = timeline.pastFrontier(point).cut;
    const Cut latest = timeline.futureFrontier(point).cut;
    for (const FindingSide& side : finding.sides) {
        for (const RankId rank : side.ranks) {
            const auto i = std::size_t(rank.value());
            if (finding.kind == FindingKind::Deadlock) {
                wanted[i] = std::clamp(Place{timeline.lastEvent(rank), false}, wanted[i],
                                       std::max(wanted[i], latest[i]));
            } else if (side.call && side.call->rank == rank) {
                wanted[i] = std::clamp(timeline.placeOf({*side.call, side.after}), wanted[i],
                                       std::max(wanted[i], latest[i]));
            }
        }
    }
    session.setStopline(timeline.closeUp(wanted, first.call->rank));
    return true;
}

Status findingsVerb(const VerbContext& context) {
    FindingMonitor& monitor = context.session.parts().findings;
    const QString word = context.line.words.value(0);
    if (word == u"wait") {
        const bool watched = monitor.watching();
        monitor.setWatching(true);
        const bool found =
            context.waitFor([&] { return monitor.deadlock() != nullptr || !context.session.jobExists(); });
        monitor.setWatching(watched);
        if (!found) {
            return VerbContext::failure(u"the job has neither deadlocked nor ended"_s);
        }
    } else if (!word.isEmpty() && word.toInt() < 1) {
        return VerbContext::failure(u"expected `wait` or the number of a finding, not `%1`"_s.arg(word));
    }
    monitor.update();
    if (!context.waitFor([&] { return !monitor.busy(); })) {
        monitor.cancel();
        return VerbContext::failure(u"the analysis has not finished; give `findings` more time"_s);
    }
    const std::vector<Finding> findings = monitor.findings();
    if (const std::size_t number = word.toUInt(); number > 0) {
        if (number > findings.size() || !setStoplineBefore(context.session, findings[number - 1])) {
            return VerbContext::failure(
                u"there is no finding %1 with a place in the recording; `findings` lists them"_s.arg(number));
        }
        context.out
            << u"the stopline is just before finding %1 (%2); `go` takes the ranks there"_s.arg(number).arg(
                   findings[number - 1].rule().id);
        return Unit{};
    }
    for (std::size_t i = 0; i < findings.size(); ++i) {
        QString prefix = u"%1  "_s.arg(i + 1);
        for (const QString& line : findingLines({findings[i]}, false)) {
            context.out << prefix + line;
            prefix.fill(u' ');
        }
    }
    context.out << findingTotals(findings, monitor.suppressed());
    if (context.window != nullptr) {
        context.window->inspect(context.line.name, {}, {});
    }
    return Unit{};
}

Status suppressVerb(const VerbContext& context) {
    if (const QString wrong = context.session.parts().findings.suppress(context.line.rest, false);
        !wrong.isEmpty()) {
        return VerbContext::failure(wrong);
    }
    return Unit{};
}

} // namespace stopline::app
