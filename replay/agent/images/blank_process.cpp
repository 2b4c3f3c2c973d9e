#include "replay/agent/images/blank_process.h"

#include "gdbmi/base/process/descriptors.h"
#include "gdbmi/base/process/process_maps.h"
#include "gdbmi/base/process/process_memory.h"
#include "gdbmi/base/process/threads.h"
#include "gdbmi/base/process/traced_thread.h"
#include "gdbmi/base/processor/restoration.h"
#include "gdbmi/base/processor/thread_state.h"
#include "replay/agent/images/image_error.h"
#include "replay/protocol/host/agent_hold.h"

#include <algorithm>
#include <csignal>
#include <sched.h>
#include <sys/mman.h>
#include <sys/personality.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>
#include <utility>

namespace stopline::agent {

namespace {

// These lie in a row.
constexpr std::uint64_t kBlankScratchBytes = 2 * machine::kLargestPageBytes;
constexpr std::uint64_t kBlankKeptBytes = 256 << 10;
constexpr std::uint64_t kBlankVdsoBytes = 256 << 10;

void requireForImage(process::RequestResult result) {
    if (!result) {
        throw ImageError::ofSystem("ptrace request " + std::to_string(result.request) + " failed",
                                   result.error);
    }
}

/// The exit code is an errno.
[[noreturn]] void executeTraced(const ImageProcess& process, const std::string& program) {
    ::prctl(PR_SET_PDEATHSIG, SIGKILL);
    process::closeDescriptorsFrom(0);
    // These two decide where the kernel puts later mappings.
    ::personality(ADDR_NO_RANDOMIZE);
    rlimit limit{};
    ::getrlimit(RLIMIT_STACK, &limit);
    limit.rlim_cur = std::min<rlim_t>(process.stackLimit, limit.rlim_max);
    ::setrlimit(RLIMIT_STACK, &limit);
    ::getrlimit(RLIMIT_NOFILE, &limit);
    limit.rlim_cur = limit.rlim_max;
    ::setrlimit(RLIMIT_NOFILE, &limit);
    std::ignore = ::chdir(process.directory.c_str()); // a replay has its inputs from the log
    sigset_t mask;
    sigfillset(&mask);
    sigdelset(&mask, SIGTRAP);
    ::sigprocmask(SIG_SETMASK, &mask, nullptr);
    if (process::TracedThread::letParentTrace()) {
        ::execl(program.c_str(), program.c_str(), nullptr);
    }
    ::_exit(errno);
}

} // namespace

BlankProcess::BlankProcess(const CheckpointImage& image, const std::string& program) {
    try {
        execute(image.process, program);
        if (!processor::writePointerKeys(m_pid, image.pointerKeys)) {
            throw ImageError::ofSystem("its keys for pointer authentication cannot be set");
        }
        clearMemory(image);
    } catch (const ImageError&) {
        end();
        throw;
    }
}

BlankProcess::~BlankProcess() {
    end();
}

void BlankProcess::end() {
    if (m_pid > 0) {
        ::kill(m_pid, SIGKILL);
        for (const pid_t thread : m_threads) {
            ::waitpid(thread, nullptr, __WALL);
        }
        ::waitpid(std::exchange(m_pid, 0), nullptr, 0);
    }
}

void BlankProcess::readRegisters() {
    if (!mainThread().readRegisters(m_registers)) {
        throw ImageError::ofSystem("the registers of its new process cannot be read");
    }
}

void BlankProcess::writeRegisters() const {
    if (!mainThread().setRegisters(m_registers)) {
        throw ImageError::ofSystem("the registers of its new process cannot be set");
    }
}

void BlankProcess::awaitStop(int signal) {
    int status = 0;
    if (::waitpid(m_pid, &status, 0) != m_pid || !WIFSTOPPED(status)) {
        m_pid = 0;
        throw WIFEXITED(status)
            ? ImageError::ofSystem("its program cannot be executed under ptrace", WEXITSTATUS(status))
            : ImageError("its new process was killed, possibly for lack of memory");
    }
    if (WSTOPSIG(status) != signal) {
        throw ImageError("its new process got signal " + std::to_string(WSTOPSIG(status)));
    }
    readRegisters();
}

void BlankProcess::execute(const ImageProcess& process, const std::string& program) {
    m_pid = ::fork();
    if (m_pid == 0) {
        executeTraced(process, program);
    }
    if (m_pid < 0) {
        throw ImageError::ofSystem("no process can be started");
    }
    awaitStop(SIGTRAP);
    m_instruction = m_registers.pc();
    Word code = 0;
    std::memcpy(&code, processor::kSystemCall.data(), processor::kSystemCall.size());
    requireForImage(mainThread().writeWord(m_instruction, code));
}

void BlankProcess::clearMemory(const CheckpointImage& image) {
    const std::vector<process::Mapping> own = process::mapsOf(m_pid);
    std::vector<ImageRange> used{
        {image.entry.control, image.entry.control + image.controlBytes + machine::pageBytes()}};
    std::ranges::transform(image.regions, std::back_inserter(used), &ImageRegion::range);
    for (const process::Mapping& mapping : own) {
        used.push_back({mapping.begin, mapping.end});
    }
    std::ranges::sort(used, {}, &ImageRange::begin);
    m_scratch = Word{1} << 32;
    for (const ImageRange& range : used) {
        if (range.begin < m_scratch + kBlankScratchBytes + kBlankKeptBytes + kBlankVdsoBytes) {
            m_scratch = std::max(m_scratch, range.end / machine::pageBytes() * machine::pageBytes());
        }
    }
    const std::string failure = "its new process has no memory";
    call(failure, SYS_mmap,
         {m_scratch, kBlankScratchBytes, PROT_READ | PROT_WRITE, MAP_FIXED | MAP_PRIVATE | MAP_ANONYMOUS,
          ~Word{0}});
    write(m_scratch, processor::kSystemCall);
    call(failure, SYS_mprotect, {m_scratch, machine::pageBytes(), PROT_READ | PROT_EXEC});
    m_instruction = m_scratch;
    for (const process::Mapping& mapping : own) {
        if (mapping.path == "[vdso]" && !processor::kVdsoSignalReturn.empty()) {
            // Signal handlers need it. The kernel follows it to its new place.
            const Word bytes = mapping.end - mapping.begin;
            call("the kernel does not let a process move its vDSO", SYS_mremap,
                 {mapping.begin, bytes, bytes, MREMAP_MAYMOVE | MREMAP_FIXED,
                  m_scratch + kBlankScratchBytes + kBlankKeptBytes});
        } else if (mapping.path != "[vsyscall]") {
            call("the kernel does not let a process unmap " + mapping.path, SYS_munmap,
                 {mapping.begin, mapping.end - mapping.begin});
        }
    }
}

long BlankProcess::tryCall(long number, const std::array<Word, 6>& arguments) {
    processor::prepareSystemCall(m_registers, m_instruction, number, arguments);
    writeRegisters();
    for (int stop = 0; stop < 2; ++stop) { // at the call's entry, and at its exit
        requireForImage(mainThread().resume(process::TracedThread::Until::SystemCall));
        awaitStop(SIGTRAP);
    }
    return processor::systemCallResult(m_registers);
}

BlankProcess::Word BlankProcess::call(const std::string& failure, long number,
                                      const std::array<Word, 6>& arguments) {
    const long result = tryCall(number, arguments);
    if (result < 0) {
        throw ImageError::ofSystem(failure, static_cast<int>(-result));
    }
    return static_cast<Word>(result);
}

BlankProcess::Word BlankProcess::pass(std::string_view bytes) {
    if (bytes.size() > machine::pageBytes()) {
        throw ImageError("its image has a path that is too long");
    }
    write(passedAddress(), bytes);
    return passedAddress();
}

BlankProcess::Word BlankProcess::keep(std::string_view bytes) {
    const Word room = m_scratch + kBlankScratchBytes;
    if (m_keptBytes + bytes.size() > kBlankKeptBytes) {
        throw ImageError("too many of its libraries have moved");
    }
    if (m_keptBytes == 0) {
        call("its new process has no memory", SYS_mmap,
             {room, kBlankKeptBytes, PROT_READ | PROT_WRITE, MAP_FIXED | MAP_PRIVATE | MAP_ANONYMOUS,
              ~Word{0}});
    }
    write(room + m_keptBytes, bytes);
    return room + std::exchange(m_keptBytes, m_keptBytes + bytes.size());
}

void BlankProcess::read(Word address, std::span<std::byte> bytes) const {
    if (!process::readDirectly(m_pid, address, bytes.data(), bytes.size())) {
        throw ImageError::ofSystem("its restored memory cannot be read");
    }
}

void BlankProcess::write(Word address, std::string_view bytes) const {
    if (!process::writeDirectly(m_pid, address, bytes)) {
        throw ImageError::ofSystem("its memory cannot be filled");
    }
}

std::optional<BlankProcess::Word> BlankProcess::callFunction(const trace::ImageEntry& entry, Word argument) {
    constexpr std::int64_t kPatienceNs = 20'000'000'000;
    constexpr Word kReturnAddress = 0; // the fault there ends the call
    processor::prepareEntry(m_registers, entry.entry, argument, entry.stack, entry.threadPointer);
    write(m_registers.sp(), {reinterpret_cast<const char*>(&kReturnAddress), sizeof kReturnAddress});
    writeRegisters();
    // The kernel would reset the action of one of these if it came while it is blocked.
    const std::uint64_t mask =
        ~(process::signalBit(SIGSEGV) | process::signalBit(SIGSYS) | process::signalBit(SIGTRAP));
    requireForImage(mainThread().setBlockedSignals(mask));
    const std::int64_t deadline = monotonicNs() + kPatienceNs;
    int signal = 0;
    do {
        requireForImage(mainThread().resume(process::TracedThread::Until::Signal, signal));
        int status = 0;
        while (::waitpid(m_pid, &status, WNOHANG) == 0) {
            if (monotonicNs() > deadline) {
                ::kill(m_pid, SIGSTOP);
            }
            ::usleep(200);
        }
        if (!WIFSTOPPED(status)) {
            m_pid = 0;
            throw ImageError("its new process has ended");
        }
        signal = WSTOPSIG(status);
    } while (signal == SIGSYS);
    readRegisters();
    const bool hasReturned = signal == SIGSEGV && m_registers.pc() == kReturnAddress;
    return hasReturned ? std::optional(Word(processor::systemCallResult(m_registers))) : std::nullopt;
}

pid_t BlankProcess::addThread(Word joinWord) {
    const Word flags = CLONE_VM | CLONE_FS | CLONE_FILES | CLONE_SIGHAND | CLONE_THREAD | CLONE_SYSVSEM |
                       CLONE_PTRACE | (joinWord != 0 ? CLONE_CHILD_CLEARTID : 0);
    const auto thread = static_cast<pid_t>(
        call("its threads cannot be started", SYS_clone, processor::cloneArguments(flags, joinWord)));
    m_threads.push_back(thread);
    if (int status = 0; ::waitpid(thread, &status, __WALL) != thread || !WIFSTOPPED(status)) {
        throw ImageError("its new process was killed, possibly for lack of memory");
    }
    return thread;
}

void BlankProcess::removeScratch() {
    tryCall(SYS_munmap, {m_scratch, kBlankScratchBytes});
}

void BlankProcess::leaveSystemCall() {
    process::signalThread(m_pid, m_pid, SIGSTOP);
    requireForImage(mainThread().resume());
    awaitStop(SIGSTOP);
}

pid_t BlankProcess::leaveStopped() {
    m_threads.push_back(m_pid);
    for (const pid_t thread : m_threads) { // each finds its signal before it can run an instruction
        process::signalThread(m_pid, thread, SIGSTOP);
    }
    for (const pid_t thread : std::exchange(m_threads, {})) {
        process::TracedThread(thread).detach();
    }
    return std::exchange(m_pid, 0);
}

pid_t BlankProcess::start(const trace::ImageEntry& entry, Word argument) {
    removeScratch();
    processor::prepareEntry(m_registers, entry.entry, argument, entry.stack, entry.threadPointer);
    writeRegisters();
    const std::uint64_t mask = ~process::signalBit(SIGSYS); // as Checkpointer::take() has it
    requireForImage(mainThread().setBlockedSignals(mask));
    requireForImage(mainThread().detach());
    return std::exchange(m_pid, 0);
}

} // namespace stopline::agent
