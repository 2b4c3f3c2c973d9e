#include "replay/seeker/mechanisms/probe/probe_area.h"

#include "gdbmi/base/process/traced_thread.h"
#include "gdbmi/base/processor/restoration.h"
#include "replay/seeker/mechanisms/probe/hardware.h"
#include "replay/seeker/mechanisms/probe/trace_errors.h"

#include <csignal>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <sys/wait.h>

namespace stopline::seek {

namespace {

/// The forks of a probe know an area by this text.
constexpr std::string_view kAreaTitle = "stopline filter\n";

Address areaFor(Address site) {
    constexpr Address kBelowFixedProgram = 2 << 20;
    constexpr Address kDistance = 3 << 29;
    constexpr Address kSharedWithin = 64 << 20;
    return site < kDistance + (Address{1} << 32) ? kBelowFixedProgram
                                                 : ((site - kDistance) / kSharedWithin - 1) * kSharedWithin;
}

bool mapArea(const process::ProcessMemory& memory, int thread, Registers registers, Address area,
             std::uint64_t bytes) {
    constexpr int kFixedNoReplace = 0x100000;
    const std::string code = memory.read(registers.pc(), processor::kSystemCall.size());
    if (!memory.write(registers.pc(), processor::kSystemCall)) {
        return false;
    }
    Registers call = registers;
    processor::prepareSystemCall(call, registers.pc(), SYS_mmap,
                                 {area, bytes, PROT_READ | PROT_WRITE | PROT_EXEC,
                                  MAP_PRIVATE | MAP_ANONYMOUS | kFixedNoReplace, UINT64_MAX, 0});
    require(process::TracedThread(thread).setRegisters(call));
    do { // a late signal of the kernel's counter can come first
        require(process::TracedThread(thread).resume(process::TracedThread::Until::NextInstruction));
    } while (process::TracedThread(thread).awaitStatus() != process::WaitStatus::ofStop(SIGTRAP));
    require(process::TracedThread(thread).readRegisters(call));
    require(process::TracedThread(thread).setRegisters(registers));
    return memory.write(registers.pc(), code) && Address(processor::systemCallResult(call)) == area;
}

} // namespace

ProbeArea::ProbeArea(Address site) : m_begin(areaFor(site)) {}

bool ProbeArea::provide(const process::ProcessMemory& memory, int thread, const Registers& registers) const {
    return memory.read(m_begin, kAreaTitle.size()) == kAreaTitle ||
           (mapArea(memory, thread, registers, m_begin, log() + kLogBytes - m_begin) &&
            memory.write(m_begin, kAreaTitle));
}

} // namespace stopline::seek
