#include "replay/analyses/checks/findings/one_sided/watch_plan.h"

#include "tracelib/format/functions/function_forms.h"

namespace stopline::replay {

/// Numbers the anchors and groups, and sorts the result.
class WatchPlanner::Builder {
  public:
    explicit Builder(const Evidence& evidence) : m_evidence(evidence) {}

    void add(trace::Watch watch, CallRef anchor, std::uint32_t argument, const WatchPlan::Reason& reason) {
        constexpr std::size_t kMostWatches = std::size_t{1} << 20U;
        const std::uint64_t anchored = m_evidence.timeline.call(anchor).end.value();
        watch.from = std::max(watch.from, anchored);
        if (anchored == 0 || watch.from >= watch.to) {
            return;
        }
        if (m_items.size() == kMostWatches) {
            cutShort = true;
            return;
        }
        const trace::FunctionId function = trace::plainFunction(m_evidence.arguments(anchor).function);
        m_anchors[{anchored, argument}].indirect =
            function == trace::FunctionId::Win_allocate || function == trace::FunctionId::Win_allocate_shared;
        const auto [group, isNew] =
            m_groupNumbers.try_emplace({reason.call.rank, m_evidence.siteOf(reason.call), reason.inWindow},
                                       std::uint32_t(m_groups.size()));
        if (isNew) {
            m_groups.push_back(reason.call);
        }
        watch.group = group->second;
        m_items.push_back({watch, {anchored, argument}, reason});
    }

    WatchPlan take() {
        WatchPlan plan;
        for (auto& [key, anchor] : m_anchors) {
            anchor.number = std::uint32_t(plan.anchors.size());
            plan.anchors.push_back({key.first, key.second, anchor.indirect, 0});
        }
        std::ranges::stable_sort(m_items, {}, [](const Item& one) { return one.watch.from; });
        for (const Item& item : m_items) {
            plan.watches.push_back(item.watch);
            plan.watches.back().anchor = m_anchors[item.anchor].number;
            plan.reasons.push_back(item.reason);
        }
        plan.groups = std::move(m_groups);
        plan.cutShort = cutShort;
        return plan;
    }

    bool cutShort = false;

  private:
    using AnchorKey = std::pair<std::uint64_t, std::uint32_t>; ///< event and argument
    struct Anchor {
        bool indirect = false;
        std::uint32_t number = 0;
    };
    struct Item {
        trace::Watch watch;
        AnchorKey anchor;
        WatchPlan::Reason reason;
    };

    const Evidence& m_evidence;
    std::map<AnchorKey, Anchor> m_anchors;
    std::map<std::tuple<RankId, CodeAddress, bool>, std::uint32_t> m_groupNumbers;
    std::vector<CallRef> m_groups;
    std::vector<Item> m_items;
};

void WatchPlanner::add(const WindowAccess& access) {
    RankState& owner = m_ranks[std::size_t(access.owner.value())];
    const bool flags = access.isFlag() && access.owner != access.call.rank;
    for (const RankEvent& done :
         {access.doneAtOrigin, access.doneAtOwner, flags ? access.begin : RankEvent()}) {
        if (done.event != 0) {
            owner.open[done.rank].emplace(done.event, owner.spans.size());
        }
    }
    owner.spans.push_back({access, m_clocks.known(access.call.rank, access.owner), 0});
}

void WatchPlanner::end(CallRef call, std::pair<HeldLock, std::uint64_t> ownLock) {
    RankState& own = m_ranks[std::size_t(call.rank.value())];
    const std::uint64_t event = m_clocks.passed(call.rank);
    for (auto& [rank, open] : own.open) {
        for (const std::uint64_t known = m_clocks.known(call.rank, rank);
             !open.empty() && open.begin()->first <= known; open.erase(open.begin())) {
            if (Span& span = own.spans[open.begin()->second];
                span.to == 0 && span.access.isDoneFor(m_clocks, call.rank)) {
                span.to = event;
            }
        }
    }
    if (std::pair(own.locks.back().lock, own.locks.back().window) != ownLock) {
        own.locks.push_back({event, ownLock.first, ownLock.second});
    }
    const trace::FunctionId function = m_evidence.arguments(call).function;
    if (function == trace::FunctionId::Win_sync ||
        (function == trace::FunctionId::Iprobe && !m_evidence.results(call).flag)) {
        own.polls.push_back(event);
    }
}

void WatchPlanner::planSpan(const RankState& own, const Span& span, Builder& builder) const {
    const WindowAccess& access = span.access;
    const WindowFacts::Window* window = m_facts[std::size_t(access.owner.value())].window(access.window);
    const auto last = m_evidence.timeline.callAt(access.owner, EventIndex(span.to));
    const auto poll = std::ranges::upper_bound(own.polls, span.from);
    const bool mayPoll = access.lock != HeldLock::None && access.owner != access.call.rank &&
                         poll != own.polls.end() && *poll <= span.to;
    // The owner's accesses under a lock that excludes the transfer's are in order.
    for (auto lock = std::prev(std::ranges::upper_bound(own.locks, span.from, {}, &LockChange::event));
         last && lock != own.locks.end() && lock->event < span.to; ++lock) {
        if (lock->window == access.window && excludeEachOther(lock->lock, access.lock) &&
            access.owner != access.call.rank) {
            continue;
        }
        const std::uint64_t to =
            std::next(lock) == own.locks.end() ? span.to : std::min(span.to, std::next(lock)->event);
        for (const trace::Region& relative : access.use->regions) {
            trace::Region region = access.absolute(relative);
            if (const WindowFacts::Memory* memory = window->memoryAt(region.begin, last->call);
                memory != nullptr && region.end() <= memory->address + memory->bytes) {
                region.begin -= memory->address;
                builder.add({std::max(span.from, lock->event), to, 0, 0, access.use->writes, region},
                            memory->call, memory->argument, {access.call, true, mayPoll});
            }
        }
    }
}

WatchPlan WatchPlanner::finish(const CheckResults& results) const {
    using Kind = trace::AccessRecord::Kind;
    Builder builder(m_evidence);
    const RankState& own = m_ranks[std::size_t(results.rank().value())];
    for (const Span& span : own.spans) {
        if (span.to != 0) {
            planSpan(own, span, builder);
        }
    }
    results.forEachAccess(
        [&](const trace::CallMark& mark, const trace::AccessRecord& record, std::string_view) {
            builder.cutShort = builder.cutShort || record.kind == Kind::LentCut;
            if (record.kind != Kind::Lent) {
                return;
            }
            const MaybeCall made = results.callOf({record.madeEvent, record.thread, 1, true});
            const MaybeCall started = results.callOf({record.startEvent, record.thread, 1, true});
            const MaybeCall done = results.callOf(mark);
            for (const trace::Region& region :
                 made&& started&& done ? record.usedRegions() : std::span<const trace::Region>()) {
                const Call completion = m_evidence.timeline.call(*done);
                builder.add({m_evidence.timeline.call(*started).end.value(),
                             std::max(completion.begin, completion.end).value(), 0, 0, record.writes, region},
                            *made, record.argument, {*started, false, false});
            }
        });
    return builder.take();
}

} // namespace stopline::replay
