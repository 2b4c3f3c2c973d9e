#include "replay/seeker/mechanisms/search/stops/breakpoint_search.h"

#include "replay/seeker/mechanisms/search/stops/python_search.h"
#include "replay/seeker/mechanisms/search/stops/site_conditions.h"
#include "replay/seeker/mechanisms/search/stops/stop_resolver.h"
#include "replay/seeker/mechanisms/search/stops/thread_search.h"

#include <algorithm>
#include <utility>

namespace stopline::seek {

namespace {

class BreakpointSearch {
  public:
    BreakpointSearch(Inquiry& inquiry, const HistorySearch& search)
        : m_inquiry(inquiry), m_search(search), m_threads(inquiry, search) {}

    void add(const Site& site, Probe& probe) {
        if (m_python.isLine(site.address)) {
            m_pythonIds.insert(site.id);
            return;
        }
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
        const StackFrame* owner = frameHolding(stack, probe.registers().sp(), *address);
        for (const Trigger& trigger : m_search.watch(probe, *address, site.size)) {
            m_entries.push_back({&site, trigger, owner != nullptr ? *owner : StackFrame()});
            if (++m_watches == processor::kDebugRegisters) {
                throw SearchError("can watch only three values of 8 bytes backwards; disable a watchpoint");
            }
        }
    }

    void run(const Mark& from, LastHit& answer) {
        Mark searched = from; // for the hits of other threads
        for (Window window : m_search.windowsBefore(from)) {
            carryInto(window);
            std::optional<Found> found = has(false) ? m_threads.lastIn(window, wanted(false)) : std::nullopt;
            const Mark start = window.from.at;
            if (found) {
                startAt(*found, window);
            }
            if (auto later = has(true) ? lastConditional(window) : std::nullopt) {
                found = std::move(later);
                startAt(*found, window);
            }
            if (const auto hit = m_pythonIds.empty()
                                     ? std::nullopt
                                     : m_python.lastHit(window, m_inquiry.shown(), m_pythonIds)) {
                std::tie(answer.spot, answer.site) = *hit;
                return;
            }
            if (m_inquiry.sawThreads && (found || start.hops.empty())) {
                addOtherThreads(start.calls, std::exchange(searched, start), from, found);
            }
            if (found) {
                answer.site = entryOf(found->hit).site->id;
                if (found->hit.trigger.kind == Trigger::Kind::Code) {
                    answer.spot = spotOf(*found);
                } else if (m_python.covers(found->stack)) {
                    answer.spot = m_python.next(found->moment());
                } else {
                    answer.spot = authorsSpot(m_search.image(), beforeChange(*found));
                }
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

    static void startAt(const Found& found, Window& window) {
        window.from = found.hit.position;
        window.from.passed =
            window.from.passed.leadsTo(window.to) ? window.from.passed : Mark{found.moment().calls};
    }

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

    /// Counts the hits, has gdb find the last one whose condition holds, and goes to that one. Of compiled
    /// conditions, gdb only confirms that hit.
    [[nodiscard]] std::optional<Found> lastConditional(const Window& window) const {
        std::string sites;
        std::vector<const Site*> conditional;
        for (const Entry& entry : m_entries) {
            if (!entry.site->rule.empty()) {
                sites += siteArgument(entry.trigger, *conditional.emplace_back(entry.site));
            }
        }
        SiteConditions compiled(m_search.image(), conditional);
        Wanted filtered = wanted(true);
        filtered.observed.filters = compiled.filters();
        ThreadCounts counts;
        std::optional<Hit> candidate;
        m_search.forEach(window, filtered, [&](const Hit& hit, Probe& probe) {
            if (hit.threadPc != 0) {
                m_inquiry.doubts.insert("has writes by other threads, at which the condition of watchpoint " +
                                        std::to_string(entryOf(hit).site->id) + " was not evaluated");
                return true;
            }
            counts[probe.registers().threadPointer()] += hit.times;
            if (compiled.add(hit, probe)) {
                candidate = hit;
            }
            return true;
        });
        if (compiled.replacesGdb() && !candidate) {
            return std::nullopt;
        }
        if (auto confirmed =
                compiled.replacesGdb() && candidate ? m_threads.confirm(*candidate, sites) : std::nullopt) {
            return confirmed;
        }
        std::optional<Found> found;
        if (auto last = counts.empty() ? std::nullopt : m_threads.lastThatHolds(window, counts, sites)) {
            m_search.forEach(window, wanted(true), [&](const Hit& hit, Probe& probe) {
                if (hit.threadPc == 0 && probe.registers().threadPointer() == last->first &&
                    --last->second == 0) {
                    found = m_search.describe(hit, probe);
                }
                return !found;
            });
        }
        return found;
    }

    /// Replaces `found` by a later hit of another thread. Threads in one function run side by side, and the
    /// followed one is preferred there, so that repeated searches make progress.
    void addOtherThreads(std::uint64_t segment, const Mark& to, const Mark& from,
                         std::optional<Found>& found) const {
        for (const Entry& entry : m_entries) {
            const Function* function =
                entry.site->size == 0 ? m_search.image().functionAt(entry.site->address) : nullptr;
            if (function == nullptr) {
                continue;
            }
            const std::uint64_t first =
                !found ? segment
                       : found->moment().calls +
                             (found->hit.trigger == entry.trigger && entry.site->rule.empty() ? 1 : 0);
            if (first > to.calls || Mark{first} == to ||
                (to == from && first == to.calls && !to.endsWith(Trigger::Kind::End) &&
                 std::ranges::count(m_search.at(from).stack, function, &StackFrame::function) != 0)) {
                continue;
            }
            if (auto other = m_threads.lastByOthers(first, to, *entry.site);
                other && (!found || m_threads.follows(*other, found->moment()))) {
                found = std::move(other);
            }
        }
    }

    [[nodiscard]] Found beforeChange(const Found& write) const {
        if (write.moment().endsWith(Trigger::Kind::Store)) {
            return write;
        }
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
    ThreadSearch m_threads;
    PythonSearch m_python{m_search};
    std::vector<Entry> m_entries;
    std::set<int> m_pythonIds;
    std::size_t m_watches = 0;
};

} // namespace

LastHit findLastHit(Inquiry& inquiry, const HistorySearch& search, const Mark& from,
                    const std::vector<Site>& sites) {
    BreakpointSearch hits(inquiry, search);
    for (const auto probe = search.replays().reach(from); const Site& site : sites) {
        hits.add(site, *probe);
    }
    LastHit hit;
    hits.run(from, hit);
    return hit;
}

} // namespace stopline::seek
