#include "gdbmi/probe/breakpoints.h"

#include "gdbmi/diagnostics/assertion.h"
#include "gdbmi/probe/inquiry.h"
#include "gdbmi/probe/ptrace_calls.h"

#include <algorithm>
#include <csignal>
#include <fcntl.h>
#include <linux/hw_breakpoint.h>
#include <linux/perf_event.h>
#include <sys/syscall.h>
#include <sys/user.h>
#include <unistd.h>
#include <utility>

namespace stopline::seek {

namespace {

constexpr char kInt3 = '\xcc';
constexpr std::size_t kStatusRegister = 6;
constexpr std::size_t kControlRegister = 7;

std::size_t debugRegisterOffset(std::size_t number) {
    return offsetof(user, u_debugreg) + number * sizeof(long);
}

bool pokeDebugRegister(int thread, std::size_t number, std::uint64_t value) {
    const int error = ptraceError({PTRACE_POKEUSER, thread, value, debugRegisterOffset(number)});
    if (error != 0 && error != ESRCH) {
        throw SearchError("cannot be searched, because its host offers no hardware breakpoints");
    }
    return error == 0;
}

} // namespace

void CodePatches::insert(std::span<const Address> addresses) {
    constexpr Address kChunk = 64 << 10;
    STOPLINE_ASSERT(std::ranges::is_sorted(addresses), "patches are looked up by binary search");
    while (!addresses.empty()) {
        const Address first = addresses.front();
        const std::span chunk(addresses.begin(), std::ranges::lower_bound(addresses, first + kChunk));
        std::string code = m_memory.read(first, chunk.back() - first + 1);
        m_originals.emplace_back(first, code);
        for (const Address address : chunk) {
            if (address - first < code.size()) {
                m_patches.push_back({address, std::exchange(code[address - first], kInt3), true});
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

std::size_t CodePatches::indexOf(Address address) const {
    const auto found = std::ranges::lower_bound(m_patches, address, {}, &Patch::address);
    return found != m_patches.end() && found->address == address
               ? static_cast<std::size_t>(found - m_patches.begin())
               : m_patches.size();
}

void CodePatches::setActive(Address address, bool active) {
    if (const std::size_t i = indexOf(address);
        i < m_patches.size() && std::exchange(m_patches[i].active, active) != active) {
        std::ignore =
            m_memory.write(address, {active ? &kInt3 : &m_patches[i].original, 1}); // it may have died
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

bool setDebugRegisters(int thread, std::span<const Trigger> triggers) {
    if (triggers.size() > kDebugRegisters) {
        throw SearchError("needs more hardware breakpoints than the processor has; watch less memory");
    }
    bool alive = pokeDebugRegister(thread, kControlRegister,
                                   0); // the kernel checks a new address against the old length
    std::uint64_t control = 0;
    for (std::size_t i = 0; i < triggers.size(); ++i) {
        alive = alive && pokeDebugRegister(thread, i, triggers[i].address);
        control |= std::uint64_t{1} << (2 * i);
        if (triggers[i].kind == Trigger::Kind::Write) {
            const std::uint64_t length = triggers[i].size == 8 ? 2 : triggers[i].size - 1;
            control |= (length << 2 | 1) << (16 + 4 * i);
        }
    }
    return alive && pokeDebugRegister(thread, kControlRegister, control);
}

unsigned takeDebugStatus(int thread) {
    std::uint64_t status = 0;
    checkedPtrace({PTRACE_PEEKUSER, thread, &status, debugRegisterOffset(kStatusRegister)});
    if ((status & 15) != 0) {
        checkedPtrace({PTRACE_POKEUSER, thread, std::uintptr_t{0}, debugRegisterOffset(kStatusRegister)});
    }
    return static_cast<unsigned>(status & 15);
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
