#include "replay/seeker/mechanisms/probe/hit_log.h"

#include "gdbmi/base/diagnostics/assertion.h"
#include "gdbmi/base/diagnostics/debug_log.h"
#include "gdbmi/base/process/process_maps.h"
#include "replay/seeker/mechanisms/probe/probe_area.h"

#include <algorithm>

namespace stopline::seek {

namespace {

// In hits that the kernel could have counted meanwhile.
constexpr std::int64_t kCostOfRun = 16;
constexpr std::int64_t kCostOfCopy = 1000;
constexpr std::int64_t kMostLoss = 5000;

/// Stopline's library traps, and looks at the code of its callers. Code without a file may change.
std::vector<process::Mapping> copiableCode(int pid) {
    std::vector<process::Mapping> mappings = process::mapsOf(pid);
    std::erase_if(mappings, [](const process::Mapping& one) {
        const std::string_view name = std::string_view(one.path).substr(one.path.rfind('/') + 1);
        return !one.isCode() || one.writable || name.starts_with("libstopline") || name.starts_with("ld-");
    });
    return mappings;
}

} // namespace

bool HitLog::paysOff() const {
    return m_probe.inquiry().copyLoop && m_gain > -kMostLoss;
}

bool HitLog::load(const LoggedTriggers& logged, const std::function<bool(Address)>& observed) {
    Tracee& tracee = m_probe.tracee();
    const Address pc = tracee.registers().pc();
    const ProbeArea area(pc);
    const std::vector<process::Mapping> code = copiableCode(tracee.pid());
    const auto mayCopy = [&](Address at) {
        return !observed(at) &&
               std::ranges::any_of(code, [at](const auto& one) { return at >= one.begin && at < one.end; });
    };
    auto copy = m_probe.inquiry().copyLoop(
        {pc, area.copy(), area.log(), logged,
         [&tracee](Address at, std::uint64_t size) { return tracee.patches().read(at, size); }, mayCopy});
    m_gain -= kCostOfCopy;
    m_copy = {};
    for (const int thread : tracee.otherThreads()) {
        tracee.stopOther(thread); // providing the area replaces an instruction that they may execute too
    }
    if (!copy || copy->code.size() > ProbeArea::kCopyBytes ||
        !area.provide(tracee.memory(), tracee.followed(), tracee.registers()) ||
        !tracee.memory().write(area.copy(), copy->code)) {
        STOPLINE_LOG("no copy logs the hits at ", Mark().then(Trigger::code(pc)).text());
        return false;
    }
    m_logged = logged;
    m_copy = *std::move(copy);
    m_log = area.log();
    return true;
}

std::optional<HitLog::Run> HitLog::run(const LoggedTriggers& logged, std::uint64_t goalRoom,
                                       const std::function<bool(Address)>& observed) {
    constexpr std::uint64_t kRoom = (ProbeArea::kLogBytes - sizeof(LogHeader)) / sizeof(LoggedHit);
    Tracee& tracee = m_probe.tracee();
    const Address start = tracee.registers().pc();
    if ((logged != m_logged || !m_copy.entries.contains(start)) && !load(logged, observed)) {
        return std::nullopt;
    }
    const LogHeader header{kRoom, goalRoom, m_log + offsetof(LogHeader, unused)};
    if (!tracee.memory().write(m_log, {reinterpret_cast<const char*>(&header), sizeof header})) {
        throw SearchError("lost a replay process; the host may be out of memory");
    }
    const int thread = tracee.followed();
    tracee.jumpTo(m_copy.entries.at(start));
    Resumption how;
    how.othersWrites = logged.otherWrites;
    if (logged.write) {
        how.othersWrites.push_back(*logged.write);
    }
    how.yieldsAt = [this](Address pc) { return m_copy.boundaries.contains(pc); };
    const Trap trap = tracee.run(how);
    const auto& places = trap.kind == Trap::Kind::Arrival ? m_copy.boundaries : m_copy.originals;
    const auto original = places.find(trap.pc);
    if (original == places.end() || tracee.followed() != thread) {
        m_probe.fail();
    }
    tracee.jumpTo(original->second); // a fault comes again there
    const std::uint64_t count = kRoom - tracee.memory().word(m_log + offsetof(LogHeader, room));
    STOPLINE_ASSERT(count <= kRoom, "the copy stops when its log is full");
    m_hits.resize(count);
    const std::size_t bytes = count * sizeof(LoggedHit);
    std::ignore =
        tracee.memory().readQuickly(m_log + sizeof header, {reinterpret_cast<char*>(m_hits.data()), bytes});
    m_probe.inquiry().passes += count;
    m_gain += std::int64_t(count) - kCostOfRun;
    // An instruction with a trigger logs it or has no copy, so no loop comes back to one unseen.
    const bool isTrigger = observed(start) || logged.goal == Trigger::code(start);
    return Run{m_hits, count != 0 || original->second != start || isTrigger};
}

} // namespace stopline::seek
