#include "replay/seeker/questions/lines/visit_replay.h"

#include "gdbmi/base/process/descriptors.h"
#include "replay/protocol/positional.h"
#include "replay/seeker/mechanisms/scan/processors.h"
#include "replay/seeker/mechanisms/search/gdb_helper.h"
#include "replay/seeker/mechanisms/search/stops/site_conditions.h"
#include "replay/seeker/mechanisms/search/stops/thread_search.h"

#include <bit>
#include <deque>
#include <fstream>
#include <sys/mman.h>
#include <unistd.h>

namespace stopline::seek {

namespace {

VisitValue evaluateAt(const expression::Term& evaluator, const expression::ThreadView& view) {
    using Kind = VisitValue::Kind;
    try {
        return visitValueOf(evaluator(view));
    } catch (const expression::NoValue& reason) {
        return {Kind::Missing, 0, reason.what()};
    }
}

/// An unnamed file that gdb can open.
class ExchangeFile {
  public:
    ExchangeFile() = default;
    ~ExchangeFile() { ::close(m_file); }
    ExchangeFile(const ExchangeFile&) = delete;
    ExchangeFile& operator=(const ExchangeFile&) = delete;

    [[nodiscard]] std::string path() const { return process::descriptorLink(::getpid(), m_file); }
    [[nodiscard]] std::string contents() const {
        std::ifstream in(path(), std::ios::binary);
        return {std::istreambuf_iterator<char>(in), {}};
    }

  private:
    int m_file = ::memfd_create("stopline-visits", MFD_CLOEXEC);
};

/// The reply of searches/visits.py.
struct GdbValues {
    struct Entry {
        Address thread = 0;
        Address pc = 0;
        VisitValue value;
        auto fields() { return std::tie(thread, pc, value); }
    };
    std::string error;
    std::vector<Entry> entries;
    auto fields() { return std::tie(error, entries); }
};

} // namespace

std::optional<std::size_t> VisitReplay::filterColumn() const {
    // gdb's values are matched with the visits by their order, so it needs them all.
    const bool filters = (m_request.untilTrue || !m_request.condition.empty()) && !m_line.needsGdb();
    return filters ? std::optional(m_line.columns.size() - 1) : std::nullopt;
}

void VisitReplay::countStop(Probe& probe, const ThreadVisit& found) {
    constexpr std::uint64_t kStopsPerLook = 500;
    // A stub filters visits at native speed. With more of them for each stop, it is faster than a tap.
    constexpr std::uint64_t kMostVisitsPerStop = 1000;
    constexpr std::chrono::microseconds kBusyDistance(200);
    // Only stops can make a call wait for the threads that work beside it.
    if ((found.thread != 0 && probe.callsBesideThreads() != 0) || probe.trust().workerCalled != 0) {
        m_canTranslate = nullptr;
    }
    m_visitsSinceLook += found.times;
    clockid_t clock{};
    timespec used{};
    if (m_stops++ % kStopsPerLook != 0 || ::clock_getcpuclockid(probe.tracee().pid(), &clock) != 0 ||
        ::clock_gettime(clock, &used) != 0) {
        return;
    }
    const auto now = std::chrono::seconds(used.tv_sec) + std::chrono::nanoseconds(used.tv_nsec);
    const auto passed = now - std::exchange(m_probeTime, now);
    const bool stopsOften = m_stops > 1 && passed < int(kStopsPerLook) * kBusyDistance;
    const bool stubFilters = std::exchange(m_visitsSinceLook, 0) > kStopsPerLook * kMostVisitsPerStop;
    if (stopsOften && !stubFilters && m_canTranslate && m_canTranslate()) {
        throw Busy();
    }
}

void VisitReplay::evaluate(const Hit& hit, Probe& probe, ThreadVisit& found) {
    found.visit.further.resize(m_request.expressions.size() - 1);
    if (hit.skimmed) {
        found.column(filterColumn().value()) = {VisitValue::Kind::Signed, 0};
        return;
    }
    expression::ThreadView thread = viewOfHit(hit, probe);
    thread.entry = m_entries.of(thread);
    if (m_section != nullptr) {
        found.visit.value = m_section->valueAt(found.visit.pc, thread, m_inquiry.tick);
        return;
    }
    for (std::size_t i = 0; i < m_line.columns.size(); ++i) {
        if (const expression::Term& term = m_line.columns[i].evaluators.at(found.visit.pc);
            !term.isMissing()) {
            found.column(i) = evaluateAt(term, thread);
        }
    }
}

bool VisitReplay::observe(const Window& window, const std::vector<Address>& addresses, bool allThreads,
                          const Visitor& visitor) {
    const auto probe = scan::reachOnAnyProcessor(m_replays, window.from.at);
    Tracee& tracee = probe->tracee();
    const Address mainThread = tracee.followsWorker() ? 0 : probe->registers().threadPointer();
    std::map<Address, std::uint64_t> counts; // in this segment, by thread
    std::uint64_t segment = 0;
    if (!allThreads && tracee.hasThreads()) {
        return false;
    }
    Observed observed{addresses};
    observed.othersCode = allThreads ? addresses.front() : 0;
    observed.onlyPatches = !allThreads && m_line.columns.front().besideLoop;
    std::ranges::copy_if(m_line.entries, std::back_inserter(observed.code),
                         [&addresses](Address entry) { return std::ranges::count(addresses, entry) == 0; });
    std::ranges::sort(observed.code);
    for (const Address address : addresses) {
        if (const auto column = filterColumn(); column && m_line.entries.empty()) {
            observed.filters[address] = m_line.columns[*column].evaluators.at(address);
        }
    }
    for (Walk walk(*probe, window.from, window.to, observed);;) {
        const auto hit = walk.next();
        if (const bool misses = !allThreads && tracee.hasThreads(); misses || !hit) {
            return !misses;
        }
        if (std::exchange(segment, hit->position.at.calls) != hit->position.at.calls) {
            counts.clear();
        }
        if (const Address code = hit->trigger.address; m_line.entries.contains(code)) {
            m_entries.enter(viewOfHit(*hit, *probe));
            if (std::ranges::count(addresses, code) == 0) {
                continue;
            }
        }
        const bool other = hit->threadPc != 0;
        const Address pointer = other ? hit->thread : probe->registers().threadPointer();
        ThreadVisit found{
            pointer == mainThread ? 0 : pointer, {0, probe->event(), hit->trigger.address}, hit->times};
        const std::uint64_t count = counts[pointer] += hit->times;
        found.visit.moment = hit->position.at;
        if (other) {
            Mark start = segment == window.from.at.calls ? window.from.at : Mark{segment};
            if (found.thread != 0) {
                start = start.then({Trigger::Kind::Thread, pointer});
            }
            found.visit.moment = start.then(hit->trigger, count);
        }
        if (m_section != nullptr && !m_section->wants(found.visit.moment)) {
            continue;
        }
        countStop(*probe, found);
        evaluate(*hit, *probe, found);
        if (!visitor(std::move(found))) {
            return true;
        }
    }
}

void VisitReplay::findAll(const Window& window, const Visitor& visitor) {
    const std::vector<Address> addresses = m_line.addresses();
    std::map<Address, std::uint64_t> seen; // before the first thread started
    const Visitor counting = [&](ThreadVisit found) {
        seen[found.visit.pc] += found.times;
        return visitor(std::move(found));
    };
    if ((addresses.size() > 1 || m_line.columns.front().besideLoop) &&
        observe(window, addresses, false, counting)) {
        return;
    }
    std::vector<ThreadVisit> visits;
    for (const Address address : addresses) {
        observe(window, {address}, true, [&, earlier = visits.size()](ThreadVisit found) {
            const std::uint64_t known = std::min(found.times, seen[address]);
            seen[address] -= known;
            found.times -= known;
            if (found.times == 0) {
                return true;
            }
            if (addresses.size() == 1) {
                return visitor(std::move(found));
            }
            visits.push_back(std::move(found));
            return visits.size() - earlier <= m_mostHeld;
        });
    }
    std::ranges::stable_sort(visits, {}, [](const ThreadVisit& one) { return one.visit.moment.calls; });
    const auto mixes = [](const ThreadVisit& one, const ThreadVisit& next) {
        return one.visit.moment.calls == next.visit.moment.calls && one.visit.pc != next.visit.pc;
    };
    if (std::ranges::adjacent_find(visits, mixes) != visits.end()) {
        m_inquiry.doubts.insert(
            "has threads and several copies of the line, so between two MPI calls the visits "
            "are listed copy by copy");
    }
    deliver(std::move(visits), visitor);
}

void VisitReplay::evaluateInGdb(const Window& window, std::size_t column, std::vector<ThreadVisit>& visits) {
    const auto probe = m_replays.reach(window.from.at);
    const Address mainThread = probe->registers().threadPointer();
    probe->endUnderGdb(window.to.calls + 1, visits.size());
    const ExchangeFile file;
    std::ofstream(file.path()) << m_line.texts[column];
    std::string arguments = "[\"" + file.path() + "\"," + std::to_string(visits.size()) + "," +
                            (m_request.untilTrue ? "true," : "false,") +
                            std::to_string(m_line.columns[column].line);
    for (const Address address : m_line.addresses()) {
        arguments += "," + std::to_string(address);
    }
    callGdbHelper(m_inquiry, *probe, "visits.evaluate", arguments + "]");
    const GdbValues reply =
        positional::decode<GdbValues>(file.contents()).value_or(GdbValues{"gdb did not answer", {}});
    if (!reply.error.empty()) {
        throw SearchError("cannot evaluate the expression at that line: " + reply.error);
    }
    std::map<std::pair<Address, Address>, std::deque<VisitValue>> values;
    for (const GdbValues::Entry& entry : reply.entries) {
        values[{entry.thread == mainThread ? 0 : entry.thread, entry.pc}].push_back(entry.value);
    }
    for (ThreadVisit& one : visits) {
        std::deque<VisitValue>& queue = values[{one.thread, one.visit.pc}];
        one.column(column) = queue.empty()
                                 ? VisitValue{VisitValue::Kind::Missing, 0, "gdb's replay lacks this visit"}
                                 : queue.front();
        if (!queue.empty()) {
            queue.pop_front();
        }
    }
}

bool VisitReplay::lacksArgument(const Window& window, std::size_t column,
                                const std::vector<ThreadVisit>& visits) {
    constexpr std::ptrdiff_t kTrials = 16;
    if (m_line.lostArgument(column).empty()) {
        return false;
    }
    std::vector<ThreadVisit> trials(visits.begin(), visits.begin() + std::min(kTrials, std::ssize(visits)));
    evaluateInGdb(window, column, trials);
    return std::ranges::all_of(
        trials, [column](ThreadVisit& one) { return one.column(column).kind == VisitValue::Kind::Missing; });
}

bool VisitReplay::recoverArguments(const Window& window, const Visitor& visitor) {
    if (m_recovering == nullptr) {
        return false;
    }
    bool hasVisits = false;
    const Visitor noting = [&](ThreadVisit found) {
        hasVisits = true;
        return visitor(std::move(found));
    };
    VisitReplay replay(m_inquiry, m_replays, *m_recovering, m_request, nullptr, nullptr);
    const bool isComplete = replay.observe(window, m_line.addresses(), false, noting);
    if (!isComplete && hasVisits) {
        throw SearchError(
            "cannot recover an argument that is optimised out, because it starts threads; ask at "
            "the first line of " +
            m_line.columns.front().function);
    }
    return isComplete;
}

void VisitReplay::giveUpArgument(std::size_t column, std::vector<ThreadVisit>& visits) const {
    if (m_request.untilTrue || column == m_request.expressions.size()) {
        throw SearchError("cannot test the condition, because `" + m_line.lostArgument(column) +
                          "` is optimised out at this line; ask at the first line of " +
                          m_line.columns[column].function);
    }
    for (ThreadVisit& one : visits) {
        one.column(column) = {VisitValue::Kind::Missing, 0, "optimised out"};
    }
}

void VisitReplay::deliver(std::vector<ThreadVisit> visits, const Visitor& visitor) const {
    for (ThreadVisit& visit : visits) {
        if (!visitor(std::move(visit))) {
            return;
        }
    }
    if (visits.size() > m_mostHeld) {
        throw SearchError(
            "visits the line too often between two checkpoints; name fewer ranks or an outer line");
    }
}

bool VisitReplay::run(const Window& window, const Visitor& visitor, std::function<bool()> canTranslate) {
    if (!m_line.needsGdb()) {
        m_canTranslate = std::move(canTranslate);
        try {
            findAll(window, visitor);
        } catch (const Busy&) {
            return false;
        }
        return true;
    }
    std::vector<ThreadVisit> visits;
    findAll(window, [&](ThreadVisit found) {
        visits.push_back(std::move(found));
        return visits.size() <= m_mostHeld;
    });
    for (std::size_t column = 0; column < m_line.columns.size() && !visits.empty(); ++column) {
        if (m_line.columns[column].whyGdb.empty()) {
            continue;
        }
        if (!lacksArgument(window, column, visits)) {
            evaluateInGdb(window, column, visits);
        } else if (recoverArguments(window, visitor)) {
            return true;
        } else {
            giveUpArgument(column, visits);
        }
    }
    deliver(std::move(visits), visitor);
    return true;
}

} // namespace stopline::seek
