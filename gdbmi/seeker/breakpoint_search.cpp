#include "gdbmi/seeker/breakpoint_search.h"

#include "gdbmi/seeker/gdb_helper.h"
#include "gdbmi/seeker/stop_resolver.h"

#include <algorithm>

namespace stopline::seek {

namespace {

class BreakpointSearch {
  public:
    BreakpointSearch(Inquiry& inquiry, const HistorySearch& search, const std::string& gdb)
        : m_inquiry(inquiry), m_search(search), m_gdb(gdb) {}

    void add(const Site& site, Probe& probe) {
        if (site.size == 0) {
            m_entries.push_back({&site, Trigger::code(site.address), {}});
            return;
        }
        const auto address = addressInProbe(m_inquiry, m_search.image(), probe, site.address, site.size);
        if (!address) {
            m_inquiry.doubts.insert("has no memory here for watchpoint " + std::to_string(site.id) +
                                    ", which was left out");
            return;
        }
        const Stack stack = m_search.image().unwind(probe.tracee());
        const StackFrame* owner = frameHolding(stack, probe.registers().rsp, *address);
        for (const Trigger& trigger : m_search.watch(probe, *address, site.size)) {
            m_entries.push_back({&site, trigger, owner != nullptr ? *owner : StackFrame()});
            if (++m_watches == kDebugRegisters) {
                throw SearchError("can watch only three values of 8 bytes backwards; disable a watchpoint");
            }
        }
    }

    void run(const Moment& from, Answer& answer) {
        for (Window window : m_search.windowsBefore(from)) {
            carryInto(window);
            std::optional<Found> found = has(false) ? m_search.lastIn(window, wanted(false)) : std::nullopt;
            if (found) {
                window.from = found->hit.position;
            }
            if (auto later = has(true) ? lastConditional(window) : std::nullopt) {
                found = std::move(later);
            }
            if (found) {
                answer.site = entryOf(found->hit).site->id;
                answer.spot =
                    spotOf(found->hit.trigger.kind == Trigger::Kind::Code ? *found : beforeChange(*found));
                return;
            }
        }
        throw m_search.nothingFound("earlier hit of a breakpoint or watchpoint");
    }

  private:
    struct Entry {
        const Site* site;
        Trigger trigger;
        StackFrame owner; ///< of a local variable
    };

    [[nodiscard]] const Entry& entryOf(const Hit& hit) const {
        return *std::ranges::find(m_entries, hit.trigger, &Entry::trigger);
    }

    [[nodiscard]] bool has(bool conditional) const {
        return std::ranges::any_of(
            m_entries, [=](const Entry& entry) { return entry.site->rule.empty() != conditional; });
    }

    /// A heap block that cannot be found has not been allocated yet.
    void carryInto(const Window& window) {
        for (auto entry = m_entries.begin(); entry != m_entries.end();) {
            std::vector<Trigger> one{entry->trigger};
            const bool exists = m_search.carryInto(window, one);
            entry->trigger = one.front();
            entry = exists ? std::next(entry) : m_entries.erase(entry);
        }
    }

    [[nodiscard]] Wanted wanted(bool conditional) const {
        std::set<Trigger> triggers;
        for (const Entry& entry : m_entries) {
            if (entry.site->rule.empty() != conditional) {
                triggers.insert(entry.trigger);
            }
        }
        Wanted result;
        for (const Trigger& trigger : triggers) {
            trigger.kind == Trigger::Kind::Code ? result.observed.code.push_back(trigger.address)
                                                : result.observed.others.push_back(trigger);
        }
        result.onlyChanges = !result.observed.others.empty();
        if (!conditional) {
            result.accepts = [this](const Hit& hit, Probe& probe) {
                const StackFrame& owner = entryOf(hit).owner;
                return owner.function == nullptr ||
                       std::ranges::any_of(
                           m_search.image().unwind(probe.tracee()), [&](const StackFrame& frame) {
                               return frame.cfa == owner.cfa && frame.function == owner.function;
                           });
            };
        }
        return result;
    }

    /// Counts the hits, has gdb find the last one whose condition holds, and goes to that one.
    [[nodiscard]] std::optional<Found> lastConditional(const Window& window) const {
        std::uint64_t hits = 0;
        m_search.forEach(window, wanted(true), [&](const Hit& hit, Probe&) {
            hits += hit.threadPc == 0 ? 1 : 0;
            return true;
        });
        if (hits == 0) {
            return std::nullopt;
        }
        std::string arguments = "[" + std::to_string(hits);
        for (const Entry& entry : m_entries) {
            if (!entry.site->rule.empty()) {
                arguments += ",[" + std::to_string(entry.trigger.address) + "," +
                             std::to_string(entry.trigger.size) + "," + entry.site->rule + "]";
            }
        }
        hits = callGdbHelper(m_inquiry, m_gdb, *m_search.replays().reach(window.from.at), "reverse.last_hit",
                             arguments + "]");
        std::optional<Found> found;
        if (hits > 0) {
            m_search.forEach(window, wanted(true), [&](const Hit& hit, Probe& probe) {
                if (hit.threadPc == 0 && --hits == 0) {
                    found = m_search.describe(hit, probe);
                }
                return !found;
            });
        }
        return found;
    }

    [[nodiscard]] Found beforeChange(const Found& write) const {
        const StackFrame* frame = authorFrame(write.stack);
        if (write.hit.threadPc != 0 || frame == nullptr) {
            throw SearchError("had its watched memory changed outside the lines of its main thread, by " +
                              m_search.image().nameAt(write.hit.threadPc != 0 ? write.hit.threadPc
                                                                              : write.stack.front().pc));
        }
        return m_search.rowOfWrite(write, *frame);
    }

    Inquiry& m_inquiry;
    const HistorySearch& m_search;
    const std::string& m_gdb;
    std::vector<Entry> m_entries;
    std::size_t m_watches = 0;
};

} // namespace

void findLastHit(Inquiry& inquiry, const HistorySearch& search, const std::string& gdb, const Moment& from,
                 const std::vector<Site>& sites, Answer& answer) {
    BreakpointSearch hits(inquiry, search, gdb);
    for (const auto probe = search.replays().reach(from); const Site& site : sites) {
        hits.add(site, *probe);
    }
    hits.run(from, answer);
}

} // namespace stopline::seek
