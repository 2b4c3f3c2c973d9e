#include "replay/debugger/rewind/cuts.h"

#include "gdbmi/base/diagnostics/assertion.h"
#include "replay/model/describe/words.h"

#include <algorithm>
#include <cstdint>

namespace stopline::replay {

namespace {

/// Of a rank that is not brought to its very place: the reason of its stop there is none here.
StopWhy whyNear(StopWhy why) {
    const bool ofReplay = why == StopWhy::Stopline || why == StopWhy::RolledBack || why == StopWhy::Forwarded;
    return ofReplay ? why : StopWhy::Paused;
}

} // namespace

std::vector<Target> targetsOf(const Cut& cut) {
    std::vector<Target> to(cut.size());
    for (std::size_t i = 0; i < cut.size(); ++i) {
        to[i].place = cut[i];
        if (cut[i].inside) {
            to[i].mark.kind = Mark::Kind::Inside;
        }
    }
    return to;
}

Cut placesOf(const std::vector<Target>& targets) {
    Cut cut;
    for (const Target& target : targets) {
        cut.push_back(target.place);
    }
    return cut;
}

std::vector<Target> closeTargets(const Timeline& timeline, std::vector<Target> to,
                                 const std::function<bool(RankId, EventIndex)>& isHeld) {
    for (std::size_t i = 0; i < to.size(); ++i) {
        to[i].place.event = std::min(to[i].place.event, timeline.lastEvent(RankId(std::int32_t(i))));
    }
    for (bool changed = true; changed;) {
        changed = false;
        const Line lowered = timeline.closeDown(placesOf(to));
        STOPLINE_ASSERT(lowered.cut.size() >= to.size(), "a cut has a place for each rank");
        for (std::size_t i = 0; i < to.size(); ++i) {
            STOPLINE_ASSERT(lowered.cut[i].event <= to[i].place.event, "closing a cut moves no rank forward");
            if (lowered.cut[i].event != to[i].place.event) {
                to[i] = {{}, {}, whyNear(to[i].why)};
            }
            to[i].place = lowered.cut[i];
        }
        for (std::size_t i = 0; i < to.size(); ++i) {
            Target& target = to[i];
            const bool kept = target.mark.kind != Mark::Kind::Event && target.mark.kind != Mark::Kind::Inside;
            if (!target.place.inside || kept) {
                continue;
            }
            // Only a call that cannot return while the others stand there can be stood inside of. Any other
            // is entered and left at once, so the place before it is the nearest that can be kept; what
            // others have of that call, its message for one, then has not happened either, and the cut is
            // closed again. A receive that is held for a chosen message, which has not come, takes no other.
            const RankId rank{std::int32_t(i)};
            const auto call = timeline.callAt(rank, target.place.event);
            const bool held =
                call && timeline.call(*call).end.value() == 0 && isHeld(rank, target.place.event);
            if (held || timeline.blockedBy(lowered.cut, rank)) {
                target.mark.kind = Mark::Kind::Inside;
            } else {
                target.place.inside = false;
                target.mark = {};
                target.why = whyNear(target.why);
                changed = true;
            }
        }
    }
    return to;
}

QString whyBeforeStart(const Timeline& timeline, const Cut& cut) {
    const bool nowhere =
        std::all_of(cut.begin(), cut.end(), [](const Place& place) { return place.event.value() == 0; });
    if (nowhere || !timeline.startsLate()) {
        return {};
    }
    const auto told = [&cut](std::size_t rank) {
        return cut[rank].event.value() == 0 ? QStringLiteral("its start")
                                            : QStringLiteral("event %1").arg(cut[rank].event.value());
    };
    for (std::size_t i = 0; i < cut.size(); ++i) {
        const RankId rank{std::int32_t(i)};
        if (cut[i] < Place{timeline.firstEvent(rank), false} && timeline.firstEvent(rank).value() > 1) {
            return QStringLiteral(
                       "rank %1 cannot be taken to %2: its history starts at event %3; choose a later point")
                .arg(rankText(RankId{std::int32_t(i)}))
                .arg(told(i))
                .arg(timeline.firstEvent(rank).value());
        }
    }
    for (std::size_t i = 0; i < cut.size(); ++i) {
        const Place from = timeline.reachableFrom(RankId{std::int32_t(i)});
        if (cut[i] < from) {
            return QStringLiteral("rank %1 cannot be taken to %2: the history of rank %3 starts too late, "
                                  "and depends on event %4 of rank %1; choose a later point")
                .arg(rankText(RankId{std::int32_t(i)}))
                .arg(told(i))
                .arg(rankText(*timeline.startsLate()))
                .arg(from.event.value());
        }
    }
    return {};
}

QString whyUnreachable(const Timeline& timeline, const Cut& cut) {
    if (QString why = whyBeforeStart(timeline, cut); !why.isEmpty()) {
        return why;
    }
    std::vector<bool> brokenOff(cut.size());
    for (std::size_t i = 0; i < cut.size(); ++i) {
        brokenOff[i] = timeline.brokenOff(RankId(int(i)));
    }
    if (std::find(brokenOff.begin(), brokenOff.end(), true) == brokenOff.end()) {
        return {};
    }
    const auto isBrokenOff = [&brokenOff](RankId rank) {
        return rank.value() >= 0 && std::size_t(rank.value()) < brokenOff.size() &&
               brokenOff[std::size_t(rank.value())];
    };
    const auto behind = [&timeline, &cut](const MaybeCall& call) {
        const EventIndex end = call ? timeline.call(*call).end : EventIndex(0);
        const auto rank = call ? std::size_t(call->rank.value()) : cut.size();
        return end.value() != 0 && rank < cut.size() && cut[rank].event >= end;
    };
    const auto text = [&timeline](CallRef call, const QString& what) {
        return QStringLiteral("rank %1 cannot be taken beyond its event %2: %3 after the end of its "
                              "recording; choose an earlier point")
            .arg(rankText(call.rank))
            .arg(timeline.call(call).end.value())
            .arg(what);
    };
    for (const Message& message : timeline.messages()) {
        if (!message.send && isBrokenOff(message.sender) && behind(message.done)) {
            return text(*message.done,
                        QStringLiteral("it receives there what rank %1 sends").arg(rankText(message.sender)));
        }
    }
    for (const Collective& collective : timeline.collectives()) {
        for (std::size_t other = 0; other < collective.members.size(); ++other) {
            if (collective.arrived[other] || !isBrokenOff(collective.members[other])) {
                continue;
            }
            for (const MaybeCall call : collective.finished) {
                if (behind(call)) {
                    const std::string_view name = trace::functionName(collective.function);
                    return text(*call, QStringLiteral("it ends there an %1 that rank %2 comes to")
                                           .arg(QString::fromUtf8(name.data(), qsizetype(name.size())))
                                           .arg(collective.members[other].value()));
                }
            }
        }
    }
    return {};
}

QString whyCollectiveWaits(const Timeline& timeline, const Cut& cut, RankId rank) {
    const auto call = timeline.callAt(rank, cut.at(std::size_t(rank.value())).event);
    const auto index = call ? timeline.collectiveOf(*call) : std::nullopt;
    if (!index) {
        return {};
    }
    const Collective collective = timeline.collectives()[index->value()];
    for (const MaybeCall entry : collective.arrived) {
        if (!entry || std::size_t(entry->rank.value()) >= cut.size()) {
            continue;
        }
        const Place place = cut[std::size_t(entry->rank.value())];
        if (!place.inside && place.event <= timeline.call(*entry).begin) {
            const std::string_view name = trace::functionName(collective.function);
            return QStringLiteral(
                       "rank %1 waits in %2, which this MPI does not complete before rank %3 enters it")
                .arg(rankText(rank), QString::fromUtf8(name.data(), qsizetype(name.size())),
                     rankText(entry->rank));
        }
    }
    return {};
}

bool canRunForward(const RankView& view, const Target& from, const Target& to) {
    const bool ended = view.phase == RankPhase::Exited || view.phase == RankPhase::Lost;
    // Two positions after the same event have no known order.
    const bool unordered = view.place == to.place && from != to &&
                           (from.mark.kind != Mark::Kind::Event || to.mark.kind != Mark::Kind::Event);
    return !ended && !stoppedByFailure(view) && !unordered && view.place <= to.place;
}

bool isNotStarted(const std::vector<Target>& targets) {
    return std::ranges::all_of(targets, [](const Target& one) {
        return one.place.event.value() == 0 && one.mark.kind == Mark::Kind::Event;
    });
}

void keepStarted(Target& target) {
    if (target.place.event.value() == 0 && target.mark.kind == Mark::Kind::Event) {
        target.mark.kind = Mark::Kind::Start;
    }
}

} // namespace stopline::replay
