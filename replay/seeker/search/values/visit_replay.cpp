#include "replay/seeker/search/values/visit_replay.h"

#include "gdbmi/agent/protocol/wire.h"
#include "replay/seeker/search/gdb_helper.h"
#include "replay/seeker/search/stops/site_conditions.h"
#include "replay/seeker/search/stops/thread_search.h"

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
        const expression::Number number = evaluator(view);
        if (number.type.isReal()) {
            return {number.type.bytes == 4 ? Kind::Float : Kind::Double,
                    std::bit_cast<std::uint64_t>(number.real)};
        }
        return {number.type.kind == expression::NumberType::Kind::Signed ? Kind::Signed : Kind::Unsigned,
                static_cast<std::uint64_t>(number.integer)};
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

    [[nodiscard]] std::string path() const {
        return "/proc/" + std::to_string(::getpid()) + "/fd/" + std::to_string(m_file);
    }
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

bool VisitReplay::observe(const Window& window, const std::vector<Address>& addresses, bool allThreads,
                          const Visitor& visitor) {
    const auto probe = m_replays.reach(window.from.at);
    Tracee& tracee = probe->tracee();
    const Address mainThread = tracee.followsWorker() ? 0 : probe->registers().threadPointer();
    std::map<Address, std::uint64_t> counts; // in this segment, by thread
    std::uint64_t segment = 0;
    if (!allThreads && tracee.hasThreads()) {
        return false;
    }
    Observed observed{addresses};
    observed.othersCode = allThreads ? addresses.front() : 0;
    observed.onlyPatches = !allThreads && m_code.besideLoop;
    for (const Address address : addresses) {
        if (const expression::Term& evaluator = m_code.evaluators.at(address);
            !evaluator.isMissing() && m_request.untilTrue) {
            observed.filters[address] = evaluator;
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
        const bool other = hit->threadPc != 0;
        const Address pointer = other ? hit->thread : probe->registers().threadPointer();
        ThreadVisit found{
            pointer == mainThread ? 0 : pointer, {0, probe->event(), hit->trigger.address}, hit->times};
        const std::uint64_t count = counts[pointer] += hit->times;
        found.visit.moment =
            other ? (found.thread == 0 ? Mark{segment} : inThread(segment, pointer)).then(hit->trigger, count)
                  : hit->position.at;
        if (m_section != nullptr && !m_section->wants(found.visit.moment)) {
            continue;
        }
        if (hit->skimmed) {
            found.visit.value = {VisitValue::Kind::Signed, 0};
        } else if (m_section != nullptr) {
            found.visit.value = m_section->valueAt(found.visit.pc, viewOfHit(*hit, *probe), m_inquiry.tick);
        } else if (const expression::Term& evaluator = m_code.evaluators.at(hit->trigger.address);
                   !evaluator.isMissing()) {
            found.visit.value = evaluateAt(evaluator, viewOfHit(*hit, *probe));
        }
        if (!visitor(std::move(found))) {
            return true;
        }
    }
}

void VisitReplay::findAll(const Window& window, const Visitor& visitor) {
    std::vector<Address> addresses;
    addresses.reserve(m_code.evaluators.size());
    for (const auto& [address, evaluator] : m_code.evaluators) {
        addresses.push_back(address);
    }
    std::map<Address, std::uint64_t> seen; // before the first thread started
    const Visitor counting = [&](ThreadVisit found) {
        seen[found.visit.pc] += found.times;
        return visitor(std::move(found));
    };
    if ((addresses.size() > 1 || m_code.besideLoop) && observe(window, addresses, false, counting)) {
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
            return visits.size() - earlier <= m_request.mostVisits;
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

void VisitReplay::evaluateInGdb(const Window& window, std::vector<ThreadVisit>& visits) {
    const auto probe = m_replays.reach(window.from.at);
    const Address mainThread = probe->registers().threadPointer();
    probe->endUnderGdb(window.to.calls + 1, visits.size());
    const ExchangeFile file;
    std::ofstream(file.path()) << m_request.expression;
    std::string arguments = "[\"" + file.path() + "\"," + std::to_string(visits.size()) + "," +
                            (m_request.untilTrue ? "true," : "false,") + std::to_string(m_code.line);
    for (const auto& [address, evaluator] : m_code.evaluators) {
        arguments += "," + std::to_string(address);
    }
    callGdbHelper(m_inquiry, *probe, "visits.evaluate", arguments + "]");
    const GdbValues reply =
        wire::decode<GdbValues>(file.contents()).value_or(GdbValues{"gdb did not answer", {}});
    if (!reply.error.empty()) {
        throw SearchError("cannot evaluate the expression at that line: " + reply.error);
    }
    std::map<std::pair<Address, Address>, std::deque<VisitValue>> values;
    for (const GdbValues::Entry& entry : reply.entries) {
        values[{entry.thread == mainThread ? 0 : entry.thread, entry.pc}].push_back(entry.value);
    }
    for (ThreadVisit& one : visits) {
        std::deque<VisitValue>& queue = values[{one.thread, one.visit.pc}];
        one.visit.value = queue.empty()
                              ? VisitValue{VisitValue::Kind::Missing, 0, "gdb's replay lacks this visit"}
                              : queue.front();
        if (!queue.empty()) {
            queue.pop_front();
        }
    }
}

void VisitReplay::deliver(std::vector<ThreadVisit> visits, const Visitor& visitor) const {
    for (ThreadVisit& visit : visits) {
        if (!visitor(std::move(visit))) {
            return;
        }
    }
    if (visits.size() > m_request.mostVisits) {
        throw SearchError(
            "visits the line too often between two checkpoints; name fewer ranks or an outer line");
    }
}

void VisitReplay::run(const Window& window, const Visitor& visitor) {
    if (m_code.whyGdb.empty()) {
        findAll(window, visitor);
        return;
    }
    std::vector<ThreadVisit> visits;
    findAll(window, [&](ThreadVisit found) {
        visits.push_back(std::move(found));
        return visits.size() <= m_request.mostVisits;
    });
    if (!visits.empty()) {
        evaluateInGdb(window, visits);
    }
    deliver(std::move(visits), visitor);
}

} // namespace stopline::seek
