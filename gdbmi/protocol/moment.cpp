#include "gdbmi/protocol/moment.h"

#include "gdbmi/diagnostics/assertion.h"

#include <algorithm>
#include <sstream>

namespace stopline::seek {

Moment Moment::then(const Trigger& trigger, std::uint64_t count) const {
    Moment later = *this;
    if (!hops.empty() && hops.back().trigger == trigger) {
        later.hops.back().count += count;
    } else if (count > 0) {
        later.hops.push_back({trigger, count});
    }
    return later;
}

Moment Moment::back(std::uint64_t occurrences) const {
    Moment earlier = *this;
    while (!earlier.hops.empty() && earlier.hops.back().count <= occurrences) {
        occurrences -= earlier.hops.back().count;
        earlier.hops.pop_back();
    }
    if (!earlier.hops.empty()) {
        earlier.hops.back().count -= occurrences;
    }
    return earlier;
}

std::uint64_t Moment::length() const {
    std::uint64_t sum = 0;
    for (const Hop& hop : hops) {
        sum += hop.count;
    }
    return sum;
}

bool Moment::leadsTo(const Moment& other) const {
    return calls < other.calls ||
           (length() <= other.length() && other.back(other.length() - length()) == *this);
}

std::vector<Hop> Moment::after(const Moment& passed) const {
    STOPLINE_ASSERT(passed.leadsTo(*this), "the passed moment lies on the way");
    std::uint64_t skip = passed.calls == calls ? passed.length() : 0;
    std::vector<Hop> rest;
    for (const Hop& hop : hops) {
        if (hop.count > skip) {
            rest.push_back({hop.trigger, hop.count - skip});
        }
        skip -= std::min(skip, hop.count);
    }
    return rest;
}

std::string Moment::text() const {
    constexpr const char* kTriggerNames[] = {"code",      "write",  "output",       "end",
                                             "exception", "thread", "shared write", "store"};
    std::ostringstream out;
    out << "call " << calls;
    for (const Hop& hop : hops) {
        out << ", " << kTriggerNames[static_cast<std::size_t>(hop.trigger.kind) % std::size(kTriggerNames)]
            << ' ' << std::hex << hop.trigger.address << std::dec << " x" << hop.count;
    }
    return out.str();
}

} // namespace stopline::seek
