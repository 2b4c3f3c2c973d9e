#include "replay/model/order/order_log.h"

#include "replay/model/timeline/waits/rank_end.h"
#include "replay/model/order/chosen_order.h"
#include "replay/model/order/order_log_entries.h"
#include "replay/model/order/order_marks.h"
#include "replay/model/timeline/tables/request_posts.h"

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <unordered_map>
#include <utility>

namespace stopline::replay {

using trace::CallClass;
using trace::EventDetails;
using trace::FunctionId;
using trace::OrderKind;
using trace::PollOutcome;

namespace {

using Entry = OrderEntry;

constexpr std::uint32_t kCallsPerStep = 128;

/// False if an event with these details leaves MPI no choice, and a replay can force all of it.
bool concernsOrder(const EventDetails& details) {
    const CallClass callClass = trace::functionClass(details.function);
    const bool special = trace::isPoll(callClass) || callClass == CallClass::Cancel || callClass == CallClass::Rma ||
                         callClass == CallClass::RmaRequest || callClass == CallClass::CommSpawn ||
                         callClass == CallClass::CommJoin;
    return special || details.thread != 0 || details.truncated || details.recvPeer == kAnySource ||
           deliversSome(details.function) || details.error != trace::ErrorClass::Success ||
           std::ranges::any_of(details.completions, [](const trace::Completion& one) { return one.status.cancelled; });
}

bool hasFixedOrder(const Timeline& timeline, RankId rank) {
    if (timeline.anyDetails(rank, concernsOrder)) {
        return false;
    }
    const RankEnd* end = timeline.endOf(rank);
    return end == nullptr || !end->result;
}

bool cancelsAny(const Timeline& timeline, RankId rank) {
    return timeline.anyDetails(rank, [](const EventDetails& one) { return trace::functionClass(one.function) == CallClass::Cancel; });
}

} // namespace

/// Passes over the calls that a rank has when the walk starts, and collects their entries.
class OrderWalk {
  public:
    OrderWalk(const Timeline& timeline, RankId rank, std::uint64_t openFailures, const Choice* choice = nullptr)
        : m_timeline(timeline), m_rank(rank), m_openFailures(openFailures), m_cancelsAny(cancelsAny(timeline, rank)) {
        if (choice != nullptr) {
            m_chosen.emplace(timeline, rank, *choice, m_posts);
        }
        if (timeline.firstEvent(rank).value() > 1) {
            m_log.unforced = Unforced{Unforced::Why::Missing, timeline.firstEvent(rank)};
        } else if (m_chosen || !hasFixedOrder(timeline, rank)) {
            m_calls = timeline.callCount(rank);
        }
    }

    [[nodiscard]] bool ended() const { return m_next >= m_calls; }
    [[nodiscard]] std::uint64_t settled() const { return m_settled; }

    void take(std::uint32_t calls) {
        for (; calls > 0 && !ended(); --calls) {
            takeCall({m_rank, CallIndex(m_next++)});
        }
    }

    /// Moves the entries that no later call can change into the log. Not once it has ended().
    void settle(const FoundRaces* racing) {
        const std::uint64_t next = m_timeline.call({m_rank, CallIndex(m_next)}).begin.value();
        const std::uint64_t until = m_open.empty() ? next : std::min(next, m_open.begin()->first);
        OrderEntries entries = takeBefore(m_entries, until);
        StartedSources started = takeBefore(m_started, until);
        if (racing != nullptr) {
            keepRacing(entries, started, *racing);
        }
        putSources(started, entries);
        write(entries);
        m_settled = std::max(m_settled, until);
    }

    OrderLog partialLog() {
        write({{m_settled, {OrderKind::Pending, {}}}});
        m_log.partial = true;
        return std::move(m_log);
    }

    OrderLog wholeLog(const OrderEntries& planned, const OrderMarks* marks, const FoundRaces* racing) {
        if (racing != nullptr) {
            keepRacing(m_entries, m_started, *racing);
        }
        putSources(m_started, m_entries);
        for (const auto& [event, entry] : planned) {
            plan(event, entry);
        }
        if (marks != nullptr) {
            marks->put(m_rank, m_entries);
        }
        write(m_entries);
        return std::move(m_log);
    }

    OrderEntries entries() {
        take(m_calls);
        if (const auto race = m_chosen->unseen()) {
            put(*race, m_chosen->choice().source + 1);
        }
        for (const ChosenOrder::Left& left : m_chosen->older()) {
            if (left.cancel != 0) {
                m_entries[left.cancel] = {OrderKind::Kept, {}};
            }
            put(left.post, std::uint64_t(left.got.source) + 1);
        }
        putSources(m_started, m_entries);
        if (const auto awaited = m_chosen->awaited()) {
            m_entries[awaited->event] = {OrderKind::Awaited, {awaited->serial}};
        }
        // Calls behind what is shared may be others then: that a receive was cancelled in vain, say, is not for the cancel of another.
        std::erase_if(m_entries, [&](const auto& one) { return !m_chosen->comes(one.first); });
        return std::move(m_entries);
    }

  private:
    template <typename ByEvent>
    static ByEvent takeBefore(ByEvent& all, std::uint64_t event) {
        if (all.empty() || all.rbegin()->first < event) {
            return std::exchange(all, {});
        }
        ByEvent taken;
        while (all.begin()->first < event) {
            taken.insert(taken.end(), all.extract(all.begin()));
        }
        return taken;
    }

    void write(const OrderEntries& entries) {
        // A request that MPI_Request_get_status saw complete gets its entry a second time.
        for (auto at = entries.lower_bound(m_settled); at != entries.end(); ++at) {
            replay::put(m_log.bytes, at->first - std::exchange(m_written, at->first), at->second);
            ++m_log.entries;
        }
    }

    void takeCall(CallRef at) {
        m_at = at;
        const Call call = m_timeline.call(m_at);
        const DetailsPtr beginOwner = m_timeline.sharedDetails(m_rank, call.beginDetails);
        const EventDetails& begin = *beginOwner;
        if (!m_log.unforced) {
            if (const auto why = whyUnforced(m_timeline, m_at)) {
                m_log.unforced = Unforced{*why, call.begin};
            }
        }
        if (begin.thread != 0) {
            m_next = m_calls; // event numbers are not the same each time
            return;
        }
        takeBegin(call, begin);
        if (call.end.value() != 0) {
            takeEnd(call, begin, *m_timeline.sharedDetails(m_rank, call.endDetails));
        } else if (const RankEnd* end = m_timeline.endOf(m_rank); !m_chosen && end != nullptr && end->failedCall == call.begin) {
            Call failed = call;
            failed.pollFailures = m_openFailures;
            takeEnd(failed, begin, *end->result);
        } else if (trace::isPoll(trace::functionClass(begin.function))) {
            m_entries[call.begin.value()] = {OrderKind::Poll, {m_openFailures, std::uint64_t(PollOutcome::Open)}};
        }
    }

    /// What the call at hand found out is to be so again.
    [[nodiscard]] bool again() const { return !m_chosen || m_chosen->again(m_at); }

    void takeBegin(const Call& call, const EventDetails& begin) {
        m_posts.begin(call.begin.value(), begin);
        if (m_chosen) {
            m_chosen->begin(m_at, begin);
        }
        const CallClass callClass = trace::functionClass(begin.function);
        if (callClass == CallClass::Cancel && !begin.requests.empty()) {
            const std::uint32_t serial = m_posts.serialOf(begin.requests.front());
            m_open.erase({std::exchange(m_cancels[serial], call.begin.value()), serial});
            if (serial != RequestPosts::kNoSerial) {
                m_open.emplace(call.begin.value(), serial);
            }
        } else if (callClass == CallClass::Start) {
            for (const trace::RequestRef request : begin.requests) {
                noteOpen(m_posts.serialOf(request));
            }
        } else if (trace::createsRequest(callClass) && (m_cancelsAny || begin.recvPeer == kAnySource)) {
            noteOpen(m_posts.last());
        }
    }

    void noteOpen(std::uint32_t serial) {
        if (serial == RequestPosts::kNoSerial) {
            return;
        }
        if (const RequestPost post = m_posts[serial]; post.place().first != 0 && (m_cancelsAny || post.anySource)) {
            m_open.emplace(post.place().first, serial);
        }
    }

    void takeEnd(const Call& call, const EventDetails& begin, const EventDetails& end) {
        const CallClass callClass = trace::functionClass(end.function);
        if (m_chosen) {
            m_chosen->end(m_at, begin, end);
        }
        const auto alone = m_chosen && !again() ? m_chosen->raceAlone(m_at, end) : std::nullopt;
        switch (callClass) {
        case CallClass::Recv:
        case CallClass::Sendrecv:
        case CallClass::Probe:
        case CallClass::Mprobe:
            if (m_chosen && m_chosen->decidesItself(m_at)) {
                m_entries[call.begin.value()] = {OrderKind::Source, {m_chosen->choice().source}};
            } else if (begin.recvPeer == kAnySource && end.status.source >= 0 && again()) {
                m_entries[call.begin.value()] = {OrderKind::Source, {std::uint64_t(end.status.source)}};
            }
            break;
        case CallClass::Test:
        case CallClass::WinTest:
        case CallClass::Iprobe:
        case CallClass::Improbe:
            if (m_chosen && m_chosen->decidesItself(m_at)) {
                m_entries[call.begin.value()] = {OrderKind::Poll, {end.flag ? call.pollFailures : 0, std::uint64_t(PollOutcome::Source),
                                                                   m_chosen->choice().source}};
            } else if (again() || alone) {
                takePoll(call, alone ? *alone : end, callClass);
            }
            break;
        case CallClass::Wait:
            if (again() || alone) {
                takeWait(call, alone ? *alone : end);
            }
            break;
        default:
            break;
        }
        for (const trace::Completion& completion : end.completions) {
            takeCompletion(end, completion);
        }
    }

    void takeWait(const Call& call, const EventDetails& end) {
        if ((deliversSome(end.function) || failsInPart(end)) && !end.completions.empty()) {
            Entry entry{OrderKind::Completed, {}};
            addPositions(entry, end);
            m_entries[call.begin.value()] = std::move(entry);
        }
    }

    static void addPositions(Entry& entry, const EventDetails& end) {
        entry.numbers.push_back(end.completions.size());
        for (const trace::Completion& completion : end.completions) {
            entry.numbers.push_back(completion.index);
        }
    }

    void takePoll(const Call& call, const EventDetails& end, CallClass callClass) {
        Entry entry{OrderKind::Poll, {call.pollFailures}};
        PollOutcome outcome = PollOutcome::Real;
        if (!end.flag) {
            outcome = PollOutcome::Broken;
        } else if (callClass == CallClass::WinTest) {
            outcome = end.error == trace::ErrorClass::Success ? PollOutcome::All : PollOutcome::Real;
        } else if (callClass == CallClass::Test) {
            outcome = end.completions.empty()          ? PollOutcome::Real
                      : deliversSome(end.function) || failsInPart(end) ? PollOutcome::Completed
                                                                       : PollOutcome::All;
        } else if (end.status.source >= 0) {
            outcome = PollOutcome::Source;
        }
        entry.numbers.push_back(std::uint64_t(outcome));
        if (outcome == PollOutcome::Source) {
            entry.numbers.push_back(std::uint64_t(end.status.source));
        } else if (outcome == PollOutcome::Completed) {
            addPositions(entry, end);
        } else if (outcome == PollOutcome::Real && call.pollFailures == 0 && end.error == trace::ErrorClass::Success) {
            return;
        }
        m_entries[call.begin.value()] = std::move(entry);
    }

    void takeCompletion(const EventDetails& end, const trace::Completion& completion) {
        const std::uint32_t serial = m_posts.serialOf(completion.request);
        if (serial == RequestPosts::kNoSerial) {
            return;
        }
        const RequestPost& post = m_posts[serial];
        m_open.erase({post.place().first, serial});
        const auto cancel = m_cancels.find(serial);
        const bool choose = m_chosen && m_chosen->isRace(m_at, serial);
        if (m_chosen && !choose && !m_chosen->keeps(m_at, end, completion, cancel != m_cancels.end() ? cancel->second : 0)) {
            return;
        }
        const bool cancelled = completion.status.cancelled && !choose;
        if (cancel != m_cancels.end()) {
            if (!cancelled) {
                m_entries[cancel->second] = {OrderKind::Kept, {}};
            }
            m_open.erase({cancel->second, serial});
            m_cancels.erase(cancel);
        }
        if (cancelled) {
            put(post, 0);
        } else if (choose) {
            put(post, m_chosen->choice().source + 1);
        } else if (post.anySource && completion.status.source >= 0) {
            put(post, std::uint64_t(completion.status.source) + 1);
        }
    }

    /// What a receive gets: its source plus one; 0: it is cancelled.
    void put(const RequestPost& post, std::uint64_t source) {
        if (post.persistent) {
            if (post.started != 0) {
                m_started[post.started][post.position] = source;
            }
        } else if (source == 0) {
            m_entries[post.made] = {OrderKind::Withheld, {}};
        } else {
            m_entries[post.made] = {OrderKind::Source, {source - 1}};
        }
    }

    static void putSources(const StartedSources& started, OrderEntries& entries) {
        for (const auto& [event, positions] : started) {
            Entry entry{OrderKind::Starts, {positions.size()}};
            for (const auto& [position, source] : positions) {
                entry.numbers.push_back(position);
                entry.numbers.push_back(source);
            }
            entries[event] = std::move(entry);
        }
    }

    /// What is recorded of a call goes before what is planned for it.
    void plan(std::uint64_t event, const Entry& entry) {
        const auto [at, added] = m_entries.emplace(event, entry);
        if (added || entry.kind != OrderKind::Starts || at->second.kind != OrderKind::Starts) {
            return;
        }
        std::map<std::uint64_t, std::uint64_t> sources; // by position
        for (const Entry* from : {static_cast<const Entry*>(&at->second), &entry}) {
            for (std::size_t i = 1; i + 1 < from->numbers.size(); i += 2) {
                sources.emplace(from->numbers[i], from->numbers[i + 1]);
            }
        }
        at->second.numbers = {sources.size()};
        for (const auto& [position, source] : sources) {
            at->second.numbers.insert(at->second.numbers.end(), {position, source});
        }
    }

    const Timeline& m_timeline;
    RankId m_rank;
    std::uint64_t m_openFailures;
    bool m_cancelsAny;
    std::uint32_t m_calls = 0; ///< to be read
    std::uint32_t m_next = 0;
    CallRef m_at{RankId(0), CallIndex(0)}; ///< the call at hand
    OrderLog m_log;
    RequestPosts m_posts;
    std::optional<ChosenOrder> m_chosen; ///< where a choice is made
    std::unordered_map<std::uint32_t, std::uint64_t> m_cancels; ///< by serial; whose outcome is not known yet
    /// The calls whose entries depend on a completion that is still to come: their begin, and the request's serial.
    std::set<std::pair<std::uint64_t, std::uint32_t>> m_open;
    OrderEntries m_entries; ///< not yet in the log
    StartedSources m_started;
    std::uint64_t m_settled = 0;
    std::uint64_t m_written = 0; ///< event of the log's last entry
};

OrderLogMaker::OrderLogMaker(const Timeline& timeline, RankId rank, std::uint64_t openFailures, const OrderEntries& planned,
                             const OrderMarks* marks, const FoundRaces* racing)
    : m_walk(std::make_unique<OrderWalk>(timeline, rank, openFailures)), m_planned(planned), m_marks(marks), m_racing(racing) {}

OrderLogMaker::~OrderLogMaker() = default;

bool OrderLogMaker::advance() {
    m_walk->take(kCallsPerStep);
    if (m_walk->ended()) {
        return false;
    }
    if (m_marks == nullptr && m_planned.empty()) {
        m_walk->settle(m_racing);
    }
    return true;
}

std::uint64_t OrderLogMaker::settled() const {
    return m_walk->settled();
}

OrderLog OrderLogMaker::finish() {
    return m_walk->ended() ? m_walk->wholeLog(m_planned, m_marks, m_racing) : m_walk->partialLog();
}

OrderLog orderLogOf(const Timeline& timeline, RankId rank, std::uint64_t openFailures, const OrderEntries& planned,
                    const OrderMarks* marks, const FoundRaces* racing) {
    OrderLogMaker maker(timeline, rank, openFailures, planned, marks, racing);
    while (maker.advance()) {
    }
    return maker.finish();
}

OrderEntries plannedOrder(const Timeline& timeline, RankId rank, const Choice& choice) {
    return OrderWalk(timeline, rank, 0, &choice).entries();
}

} // namespace stopline::replay
