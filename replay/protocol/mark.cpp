#include "replay/protocol/mark.h"

#include "gdbmi/base/diagnostics/assertion.h"

#include <algorithm>
#include <sstream>

namespace stopline::seek {

Stop& StopList::back() const {
    STOPLINE_ASSERT(m_size > 0 && m_size <= m_all->size(), "the list has a last stop");
    return (*m_all)[m_size - 1];
}

Stop& StopList::emplace_back(Stop stop) {
    if (!m_all || m_all->size() != m_size) {
        m_all = std::make_shared<std::vector<Stop>>(begin(), end());
    }
    ++m_size;
    return m_all->emplace_back(std::move(stop));
}

Stop& StopList::detachBack() {
    m_all = std::make_shared<std::vector<Stop>>(begin(), end());
    return back();
}

std::span<const Stop> Mark::pending() const {
    return {stops.begin() + std::min<std::size_t>(covered, stops.size()), stops.end()};
}

bool Mark::isTraceable() const {
    return std::ranges::all_of(pending(), [](const Stop& stop) {
        return stop.python.present || (stop.first && stop.thread.pointer == 0 && stop.unanswered == 0);
    });
}

bool Mark::endsInKnownWorker() const {
    return stops.size() > 0 && stops.back().thread.pointer != 0 && stops.back().state.isKnown() &&
           (stops.back().besideCall || (kind == Kind::Code && !pending().empty()));
}

Mark Mark::trimmed() const {
    if (endsBesideCall()) {
        Mark beside{.calls = calls, .build = build};
        beside.stops.emplace_back(stops.back());
        return beside;
    }
    Mark rest{calls, hops, {}, pending().empty() && stops.size() > 0 ? 1U : 0U};
    rest.build = build;
    for (const Stop& stop : std::span(stops.end() - pending().size() - rest.covered, stops.end())) {
        rest.stops.emplace_back(stop);
    }
    return rest;
}

ThreadId Mark::threadOfHops() const {
    ThreadId thread;
    for (const Hop& hop : hops) {
        if (hop.trigger.kind == Trigger::Kind::Thread) {
            thread = {hop.trigger.address, 0};
        } else if (hop.trigger.kind > Trigger::Kind::Thread || hop.trigger.kind == Trigger::Kind::End) {
            thread = {ThreadId::kUnknown, 0};
        }
    }
    return thread;
}

Mark Mark::then(const Trigger& trigger, std::uint64_t count) const {
    STOPLINE_ASSERT(covered >= stops.size(), "no hop follows a stop that has not been counted");
    Mark later = *this;
    if (!hops.empty() && hops.back().trigger == trigger) {
        later.hops.back().count += count;
    } else if (count > 0) {
        later.hops.push_back({trigger, count});
    }
    return later;
}

Mark Mark::back(std::uint64_t occurrences) const {
    Mark earlier = *this;
    while (!earlier.hops.empty() && earlier.hops.back().count <= occurrences) {
        occurrences -= earlier.hops.back().count;
        earlier.hops.pop_back();
    }
    if (!earlier.hops.empty()) {
        earlier.hops.back().count -= occurrences;
    }
    return earlier;
}

std::uint64_t Mark::length() const {
    std::uint64_t sum = 0;
    for (const Hop& hop : hops) {
        sum += hop.count;
    }
    return sum;
}

bool Mark::leadsTo(const Mark& other) const {
    return calls < other.calls ||
           (length() <= other.length() && other.back(other.length() - length()) == *this);
}

std::vector<Hop> Mark::after(const Mark& passed) const {
    STOPLINE_ASSERT(passed.leadsTo(*this), "the passed moment lies on the way");
    std::uint64_t skip = passed.calls == calls ? passed.length() : 0;
    std::vector<Hop> rest;
    for (const Hop& hop : hops) {
        if (hop.count > skip) {
            rest.push_back({hop.trigger, hop.count - skip});
        }
        skip -= std::min(skip, hop.count);
    }
    STOPLINE_ASSERT(skip == 0, "the hops cover all occurrences that have been passed");
    return rest;
}

std::string Mark::text() const {
    constexpr const char* kTriggerNames[] = {"code",      "write",  "output",       "end",
                                             "exception", "thread", "shared write", "store"};
    static_assert(std::size(kTriggerNames) == std::size_t(Trigger::Kind::Store) + 1);
    std::ostringstream out;
    out << "call " << calls;
    for (const Hop& hop : hops) {
        out << ", " << kTriggerNames[static_cast<std::size_t>(hop.trigger.kind) % std::size(kTriggerNames)]
            << ' ' << std::hex << hop.trigger.address << std::dec << " x" << hop.count;
    }
    return out.str() + (pending().empty() ? "" : ", " + std::to_string(pending().size()) + " stops");
}

} // namespace stopline::seek
