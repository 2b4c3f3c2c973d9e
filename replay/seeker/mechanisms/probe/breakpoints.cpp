#include "replay/seeker/mechanisms/probe/breakpoints.h"

#include "gdbmi/base/diagnostics/assertion.h"
#include "gdbmi/base/processor/processor.h"
#include "replay/seeker/mechanisms/probe/inquiry.h"

#include <algorithm>
#include <csignal>
#include <fcntl.h>
#include <linux/hw_breakpoint.h>
#include <linux/perf_event.h>
#include <sys/syscall.h>
#include <unistd.h>
#include <utility>

namespace stopline::seek {

void CodePatches::insert(std::span<const Address> addresses) {
    constexpr Address kChunk = 64 << 10;
    const std::string_view trap = processor::kBreakpoint;
    STOPLINE_ASSERT(std::ranges::is_sorted(addresses), "patches are looked up by binary search");
    while (!addresses.empty()) {
        const Address first = addresses.front();
        const std::span chunk(addresses.begin(), std::ranges::lower_bound(addresses, first + kChunk));
        std::string code = m_memory.read(first, chunk.back() - first + trap.size());
        m_originals.emplace_back(first, code);
        for (const Address address : chunk) {
            if (address - first < code.size()) {
                m_patches.push_back({address, code.substr(address - first, trap.size()), true});
                code.replace(address - first, trap.size(), trap);
            }
        }
        if (!code.empty() && !m_memory.write(first, code)) {
            throw SearchError("has code that takes no breakpoints");
        }
        addresses = addresses.subspan(chunk.size());
    }
}

void CodePatches::removeAll() {
    for (const auto& [address, code] : std::exchange(m_originals, {})) {
        std::ignore = m_memory.write(address, code);
    }
    m_patches.clear();
}

std::string CodePatches::read(Address address, std::uint64_t size) const {
    std::string bytes = m_memory.read(address, size);
    for (auto patch = std::ranges::lower_bound(m_patches, address, {}, &Patch::address);
         patch != m_patches.end() && patch->address - address < bytes.size(); ++patch) {
        bytes.replace(patch->address - address, patch->original.size(), patch->original);
    }
    return bytes;
}

std::size_t CodePatches::indexOf(Address address) const {
    const auto found = std::ranges::lower_bound(m_patches, address, {}, &Patch::address);
    return found != m_patches.end() && found->address == address
               ? static_cast<std::size_t>(found - m_patches.begin())
               : m_patches.size();
}

void CodePatches::setActive(Address address, bool active) {
    if (const std::size_t i = indexOf(address);
        i < m_patches.size() && std::exchange(m_patches[i].active, active) != active) {
        std::ignore = m_memory.write(address, active ? processor::kBreakpoint
                                                     : m_patches[i].original); // it may have died
    }
}

std::vector<Trigger> writeTriggers(Address address, std::uint64_t size) {
    std::vector<Trigger> pieces;
    for (const Address end = address + size; address < end;) {
        std::uint64_t piece = 8;
        while (address % piece != 0 || piece > end - address) {
            piece /= 2;
        }
        pieces.push_back({Trigger::Kind::Write, address, piece, 0});
        address += piece;
    }
    return pieces;
}

KernelCounter::KernelCounter(int thread, const Trigger& trigger, std::uint64_t limit) {
    if (std::getenv("STOPLINE_NO_PERF_EVENTS") != nullptr) {
        return;
    }
    const bool code = trigger.kind == Trigger::Kind::Code;
    perf_event_attr event{};
    event.type = PERF_TYPE_BREAKPOINT;
    event.size = sizeof event;
    event.bp_type = code ? HW_BREAKPOINT_X : HW_BREAKPOINT_W;
    event.bp_addr = trigger.address;
    event.bp_len = code ? sizeof(long) : trigger.size;
    event.sample_period = limit;
    event.pinned = 1;
    event.exclude_kernel = 1;
    event.exclude_hv = 1;
    m_file = static_cast<int>(::syscall(SYS_perf_event_open, &event, thread, -1, -1, PERF_FLAG_FD_CLOEXEC));
    const f_owner_ex owner{F_OWNER_TID, thread};
    if (valid() && (::fcntl(m_file, F_SETOWN_EX, &owner) != 0 || ::fcntl(m_file, F_SETSIG, SIGSTOP) != 0 ||
                    ::fcntl(m_file, F_SETFL, O_ASYNC) != 0)) {
        ::close(std::exchange(m_file, -1));
    }
}

KernelCounter::~KernelCounter() {
    if (valid()) {
        ::close(m_file);
    }
}

std::uint64_t KernelCounter::count() const {
    std::uint64_t value = 0;
    if (::read(m_file, &value, sizeof value) != sizeof value) {
        throw SearchError("lost its perf event; set STOPLINE_NO_PERF_EVENTS=1");
    }
    return value;
}

} // namespace stopline::seek
