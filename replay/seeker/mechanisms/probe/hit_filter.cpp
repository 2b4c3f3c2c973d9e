#include "replay/seeker/mechanisms/probe/hit_filter.h"

#include "gdbmi/base/diagnostics/assertion.h"
#include "replay/seeker/mechanisms/probe/inquiry.h"
#include "replay/seeker/mechanisms/probe/probe_area.h"

#include <algorithm>
#include <csignal>
#include <utility>

namespace stopline::seek {

namespace {

constexpr std::uint64_t kAreaSlots = ProbeArea::kSlotsBytes / FilterSlot::kBytes;

bool isSameTerm(const expression::Term& one, const expression::Term& other) {
    return one.operator->() == other.operator->() || (one.integer() && one.integer() == other.integer());
}

} // namespace

bool HitFilter::compile(std::size_t index, Address site, const expression::Term& term) {
    Detour& detour = m_detours[index];
    if (m_refused.contains(site) || (site == detour.site && isSameTerm(term, detour.term))) {
        return !m_refused.contains(site);
    }
    const Address origin = ProbeArea(site).filter(index);
    auto stub = m_writer({site, term, origin, index,
                          [this](Address at, std::uint64_t size) { return m_patches.read(at, size); }});
    if (!stub || stub->code.size() > ProbeArea::kFilterBytes) {
        m_refused.insert(site);
        return false;
    }
    detour = {site, term, origin, *std::move(stub)};
    return true;
}

bool HitFilter::prepare(const FilteredHits& hits, std::span<const Trigger> hardware, std::size_t threads) {
    STOPLINE_ASSERT(!isInserted() && hits.most > 0, "one filter at a time passes some hits");
    m_hits = hits;
    if (!m_writer || threads > kAreaSlots / 2 || !compile(0, hits.site, hits.stops)) {
        return false;
    }
    if (const Address other = hits.beside.trigger.address;
        hits.beside.count != 0 &&
        (!compile(1, other, expression::Term::word(0)) || m_patches.isActive(other) ||
         m_detours[1].displaces(hits.site) || m_detours[0].displaces(other))) {
        return false;
    }
    for (const Detour& detour : used()) {
        for (Address inside = detour.site + 1; detour.displaces(inside); ++inside) {
            if (m_patches.isActive(inside) || std::ranges::count(hardware, Trigger::code(inside)) != 0) {
                return false;
            }
        }
    }
    return true;
}

bool HitFilter::insert(int followed, Registers& registers) {
    STOPLINE_ASSERT(registers.pc() == m_hits.site, "the followed thread stands at the site");
    for (Detour& detour : used()) {
        if (!detour.loaded) {
            if (!ProbeArea(detour.site).provide(m_memory, followed, registers)) {
                m_refused.insert(detour.site);
                return false;
            }
            store(detour.origin, detour.stub.code);
            detour.loaded = true;
        }
    }
    for (Detour& detour : used()) {
        detour.displaced = m_memory.read(detour.site, detour.stub.jump.size());
        store(detour.site, detour.stub.jump);
    }
    m_slots.clear();
    giveSlot(registers, {{{m_hits.most}, {m_hits.beside.count}}});
    registers.setPc(m_detours[0].stub.afterTrap);
    return true;
}

void HitFilter::removeJumps() {
    for (Detour& detour : used()) {
        std::ignore =
            m_memory.write(detour.site, std::exchange(detour.displaced, {})); // the probe may have died
    }
}

void HitFilter::store(Address address, std::string_view bytes) const {
    if (!m_memory.write(address, bytes)) {
        throw SearchError("lost a replay process; the host may be out of memory");
    }
}

void HitFilter::giveSlot(Registers& registers, const FilterSlot& start) {
    const Address next = ProbeArea(m_hits.site).slots() + m_slots.size() * FilterSlot::kBytes;
    const auto [slot, isNew] = m_slots.try_emplace(registers.threadPointer(), Slot{next});
    if (m_slots.size() > kAreaSlots) {
        throw SearchError("starts too many threads in a loop; set STOPLINE_CONDITIONS=gdb");
    }
    if (isNew) {
        store(next, {reinterpret_cast<const char*>(&start), sizeof start});
    }
    registers.setSparePointer(slot->second.address);
}

void HitFilter::admit(Registers& registers, bool reported) {
    giveSlot(registers, {{{m_hits.allThreads ? UINT64_MAX : 0}, {}}});
    for (const Detour& detour : used()) {
        if (const Address pc = registers.pc(); pc == detour.site ? reported : detour.displaces(pc)) {
            const auto copy =
                std::ranges::find(detour.stub.originals, pc, [](const auto& one) { return one.second; });
            STOPLINE_ASSERT(copy != detour.stub.originals.end(), "each displaced instruction has a copy");
            registers.setPc(copy->first);
        }
    }
}

const HitFilter::Detour* HitFilter::detourAt(Address pc) const {
    const Detour* found = std::ranges::find_if(
        m_detours, [pc](const Detour& one) { return one.loaded && pc - one.origin < one.stub.code.size(); });
    return found != std::end(m_detours) ? found : nullptr;
}

HitFilter::Cause HitFilter::explain(int signal, Registers& registers) const {
    const Detour* detour = detourAt(registers.pc());
    if (detour != nullptr && signal == SIGTRAP && registers.pc() == detour->stub.afterTrap) {
        return Cause::Hit;
    }
    if (detour != nullptr && (signal == SIGSEGV || signal == SIGBUS || signal == SIGFPE) &&
        !original(registers.pc())) {
        registers.setPc(detour->stub.failure);
        return Cause::BadTerm;
    }
    return Cause::Program;
}

std::optional<Address> HitFilter::original(Address pc) const {
    const Detour* detour = detourAt(pc);
    if (detour == nullptr || pc == detour->stub.afterTrap) {
        return detour != nullptr ? detour->site : pc;
    }
    const auto found = detour->stub.originals.find(pc);
    return found != detour->stub.originals.end() ? std::optional(found->second) : std::nullopt;
}

/// The followed thread has the first slot.
std::uint64_t HitFilter::passedBeside() const {
    return m_memory.word(ProbeArea(m_hits.site).slots() + offsetof(FilterSlot, counts[1].passed));
}

std::uint64_t HitFilter::takePassed(Address thread) {
    Slot& slot = m_slots.at(thread);
    const std::uint64_t passed =
        std::max(m_memory.word(slot.address + offsetof(FilterSlot, counts[0].passed)), slot.taken);
    return passed - std::exchange(slot.taken, passed);
}

std::map<Address, std::uint64_t> HitFilter::takeAllPassed() {
    std::map<Address, std::uint64_t> counts;
    for (const auto& slot : m_slots) {
        if (const std::uint64_t passed = takePassed(slot.first); passed != 0) {
            counts[slot.first] = passed;
        }
    }
    return counts;
}

} // namespace stopline::seek
