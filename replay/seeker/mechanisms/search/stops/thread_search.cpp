#include "replay/seeker/mechanisms/search/stops/thread_search.h"

#include "replay/seeker/mechanisms/search/code_map.h"
#include "replay/seeker/mechanisms/search/gdb_helper.h"
#include "replay/seeker/mechanisms/search/stops/site_conditions.h"

#include <algorithm>
#include <utility>

namespace stopline::seek {

namespace {

/// The names that gcc and clang give to the bodies of OpenMP constructs.
bool isParallelBody(const StackFrame& frame) {
    return frame.function != nullptr && (frame.function->symbol.find("._omp_fn.") != std::string::npos ||
                                         frame.function->symbol.find(".omp_") != std::string::npos);
}

Trigger withKind(Trigger trigger, Trigger::Kind kind, Address instruction = 0) {
    trigger.kind = kind;
    trigger.instruction = instruction;
    return trigger;
}

Wanted codeOfAll(Address address, const expression::Term& filter) {
    Wanted wanted{{{address}}};
    wanted.observed.othersCode = address;
    wanted.observed.filters[address] = filter;
    return wanted;
}

} // namespace

bool isPrivateFrame(const Stack& stack, const StackFrame& frame) {
    const auto body = std::ranges::find_if(stack, isParallelBody);
    return body != stack.end() && frame.cfa <= body->cfa;
}

std::string siteArgument(const Trigger& trigger, const Site& site) {
    return ",[" + std::to_string(trigger.address) + "," + std::to_string(trigger.size) + "," + site.rule +
           "]";
}

std::optional<Found> ThreadSearch::lastIn(const Window& window, const Wanted& wanted, bool isPrivate) const {
    std::optional<Found> found;
    try {
        found = m_search.lastIn(window, wanted);
    } catch (const SearchError&) { // a write of the main thread may go to a worker in the next replay
        if (auto store = m_inquiry.sawThreads && !wanted.observed.others.empty() ? lastStore(window, wanted)
                                                                                 : std::nullopt) {
            return store;
        }
        throw;
    }
    if (!found || found->hit.trigger.kind != Trigger::Kind::Write || found->hit.inCall ||
        !m_inquiry.sawThreads ||
        (found->hit.threadPc == 0 && (isPrivate || (!changesThread(found->moment()) &&
                                                    std::ranges::none_of(found->stack, isParallelBody))))) {
        return found;
    }
    // A window that starts inside a segment can also show writes of a thread that belong to an earlier one.
    const auto store = lastStore({found->hit.position, window.to}, wanted);
    return store || (found->hit.threadPc != 0 && !window.from.at.hops.empty()) ? store : found;
}

std::optional<Found> ThreadSearch::lastStore(const Window& window, const Wanted& wanted) const {
    const Mark start{window.from.at.calls};
    const auto probe = m_search.replays().reach(start);
    const auto valueOf = [&probe](const Trigger& trigger) {
        return probe->memory().word(trigger.address, trigger.size);
    };
    std::map<Trigger, std::uint64_t> values;
    for (const Trigger& trigger : wanted.observed.others) {
        values[trigger] = valueOf(trigger);
    }
    std::map<std::pair<std::uint64_t, Trigger>, std::uint64_t> counts; // by segment
    std::optional<Hit> last;
    Address after = 0;
    Walk walk(*probe, Position::on(start), window.to, {{}, wanted.observed.others});
    while (const auto hit = walk.next()) {
        const Trigger& trigger = hit->trigger;
        const std::uint64_t segment = hit->position.at.calls;
        const std::uint64_t earlier = counts[{segment, trigger}]++;
        if (const std::uint64_t value = valueOf(trigger);
            std::exchange(values[trigger], value) != value || !wanted.onlyChanges) {
            last = {trigger,
                    Position::on(Mark{segment}.then(withKind(trigger, Trigger::Kind::SharedWrite), earlier)),
                    hit->inCall};
            after = hit->threadPc != 0 ? hit->threadPc : probe->registers().pc();
        }
    }
    if (!last || last->inCall) {
        return std::nullopt;
    }
    Address instruction = 0;
    if (const Function* function = m_search.image().functionAt(after - 1)) {
        instruction = CodeMap().storeBefore(m_search.replays().reach(start)->memory(), *function, after);
    }
    last->position =
        Position::on(last->position.at.then(withKind(last->trigger, Trigger::Kind::Store, instruction)));
    return m_search.describe(*last, *m_search.replays().reach(last->position.at));
}

std::optional<ThreadHit> ThreadSearch::lastThatHolds(const Window& window, const ThreadCounts& counts,
                                                     const std::string& sites) const {
    std::string list;
    std::uint64_t hits = 0;
    for (const auto& [thread, count] : counts) {
        hits += count;
        list += (list.empty() ? "[" : ",[") + std::to_string(thread) + "," + std::to_string(count) + "]";
    }
    const auto probe = m_search.replays().reach(window.from.at);
    probe->endUnderGdb(window.to.calls + 1, hits);
    std::uint64_t number =
        callGdbHelper(m_inquiry, *probe, "reverse.last_hit", "[[" + list + "]" + sites + "]");
    if (number == 0) {
        return std::nullopt;
    }
    for (const auto& [thread, count] : counts) {
        if (number <= count) {
            return ThreadHit(thread, number);
        }
        number -= count;
    }
    const std::string why = "takes another path in each replay";
    if (m_inquiry.sawThreads) {
        throw MissedPlace(why + kUnevenThreads);
    }
    throw OtherPath(why);
}

std::optional<Found> ThreadSearch::confirm(const Hit& hit, const std::string& sites) const {
    const auto probe = m_search.replays().reach(hit.position.at);
    const Found found = m_search.describe(hit, *probe);
    const std::string once = "[[" + std::to_string(probe->registers().threadPointer()) + ",1]]";
    return callGdbHelper(m_inquiry, *probe, "reverse.last_hit", "[" + once + sites + "]") == 1
               ? std::optional(found)
               : std::nullopt;
}

std::optional<Found> ThreadSearch::lastByOthers(std::uint64_t segment, const Mark& to,
                                                const Site& site) const {
    const Window window{Position::on({segment}), to};
    const Trigger code = Trigger::code(site.address);
    ThreadCounts counts;
    std::map<std::uint64_t, ThreadCounts> bySegment;
    std::optional<ThreadHit> last;
    SiteConditions compiled(m_search.image(), {&site});
    std::optional<Mark> candidate;
    m_search.forEach(window, codeOfAll(site.address, compiled.filters().at(site.address)),
                     [&](const Hit& hit, Probe& probe) {
                         if (hit.threadPc == 0) {
                             return true;
                         }
                         const std::uint64_t ordinal = bySegment[hit.position.at.calls][hit.thread] +=
                             hit.times;
                         last = {hit.thread, counts[hit.thread] += hit.times};
                         if (compiled.add(hit, probe)) {
                             candidate = inThread(hit.position.at.calls, hit.thread).then(code, ordinal);
                         }
                         return true;
                     });
    if (compiled.replacesGdb() && !candidate) {
        return std::nullopt;
    }
    if (auto confirmed = compiled.replacesGdb() && candidate
                             ? confirm({code, Position::on(*candidate)}, siteArgument(code, site))
                             : std::nullopt) {
        return confirmed;
    }
    if (last && !site.rule.empty()) {
        last = lastThatHolds(window, counts, siteArgument(code, site));
    }
    for (auto& [own, hits] : last ? bySegment : decltype(bySegment)()) {
        auto& [thread, ordinal] = *last;
        if (ordinal <= hits[thread]) {
            const Mark moment = inThread(own, thread).then(code, ordinal);
            return m_search.describe({code, Position::on(moment)}, *m_search.replays().reach(moment));
        }
        ordinal -= hits[thread];
    }
    return std::nullopt;
}

bool ThreadSearch::follows(const Found& hit, const Mark& moment) const {
    if (hit.moment().calls != moment.calls) {
        return hit.moment().calls > moment.calls;
    }
    const Address thread = hit.moment().hops.front().trigger.address;
    const Wanted wanted = codeOfAll(hit.hit.trigger.address, expression::Term::word(0));
    std::uint64_t passed = 0;
    m_search.forEach({Position::on({moment.calls}), moment}, wanted, [&](const Hit& one, Probe& probe) {
        passed +=
            (one.thread != 0 ? one.thread : probe.registers().threadPointer()) == thread ? one.times : 0;
        return true;
    });
    return passed < hit.moment().hops.back().count;
}

Mark ThreadSearch::inOwnThread(const Mark& moment) const {
    if (moment.endsWith(Trigger::Kind::Store)) {
        const Trigger write = withKind(moment.hops.back().trigger, Trigger::Kind::Write);
        const Mark start{moment.calls};
        const auto probe = m_search.replays().reach(start);
        ThreadCounts earlier;
        Walk walk(*probe, Position::on(start), moment, {{}, {write}});
        while (walk.next()) {
            ++earlier[probe->registers().threadPointer()];
        }
        const Address thread = probe->registers().threadPointer();
        return inThread(moment.calls, thread).then(write, earlier[thread] + 1);
    }
    if (moment == Mark::endOf(moment.calls) && moment.calls == m_inquiry.context.end.calls) {
        if (const auto probe = m_search.replays().reach(moment); probe->tracee().followsWorker()) {
            return inThread(moment.calls, probe->registers().threadPointer())
                .then(moment.hops.back().trigger);
        }
    }
    return moment;
}

} // namespace stopline::seek
