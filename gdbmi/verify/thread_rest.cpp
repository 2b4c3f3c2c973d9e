#include "gdbmi/verify/thread_rest.h"

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <iterator>
#include <thread>

namespace stopline::verify {

namespace {

std::vector<std::string> wordsOfThread(int thread, const char* file) {
    std::ifstream stream("/proc/" + std::to_string(thread) + "/task/" + std::to_string(thread) + "/" + file);
    return {std::istream_iterator<std::string>(stream), {}};
}

/// For each thread: the number of its system call or -1, any arguments, and then sp and pc.
std::map<int, std::vector<std::string>> callsOfThreads(int pid) {
    std::map<int, std::vector<std::string>> calls;
    std::error_code error;
    for (const auto& entry :
         std::filesystem::directory_iterator("/proc/" + std::to_string(pid) + "/task", error)) {
        const int thread = std::stoi(entry.path().filename());
        calls[thread] = wordsOfThread(thread, "syscall");
    }
    return calls;
}

/// The state follows the thread's name, which ends with a bracket.
bool isRunnable(int thread) {
    const std::vector<std::string> words = wordsOfThread(thread, "stat");
    const auto name =
        std::find_if(words.rbegin(), words.rend(), [](const std::string& one) { return one.ends_with(')'); });
    return name != words.rend() && name != words.rbegin() &&
           (*name.base() == "R" || *name.base() == "D" || *name.base() == "t");
}

/// Tells a thread that spins from one that works.
class SpinWatch {
  public:
    /// True if the thread has stayed in one loop of a runtime while it ran for several samples.
    bool add(const seek::Registers& registers, std::uint64_t runNs, const LoadedFiles& files) {
        constexpr std::uint64_t kLoopBytes = 4096;
        constexpr std::uint64_t kSpinNs = 8'000'000;
        const Address pc = registers.pc();
        if ((registers.systemCall() < 0 && !files.isThreadRuntime(pc)) ||
            registers.sp() - m_sp + kLoopBytes > 2 * kLoopBytes) {
            m_since = runNs;
            m_samples = 0;
            m_sp = registers.sp();
        }
        m_samples += std::exchange(m_last, runNs) != runNs ? 1 : 0;
        return runNs - m_since >= kSpinNs && m_samples >= kSamples;
    }
    [[nodiscard]] std::uint64_t lastRunNs() const { return m_last; }

  private:
    static constexpr int kSamples = 8;
    Address m_sp = 0;
    std::uint64_t m_since = 0;
    std::uint64_t m_last = 0;
    int m_samples = 0;
};

bool awaitRest(seek::Tracee& tracee, const seek::Inquiry& inquiry) {
    constexpr int kQuietRounds = 3;
    constexpr std::uint64_t kMostRunNs = 3'000'000'000;
    constexpr std::chrono::milliseconds kPause(2);
    AddressSpace space(tracee.pid());
    const LoadedFiles files(tracee.pid(), space);
    std::map<int, SpinWatch> watches;
    std::map<int, std::uint64_t> firstRunNs;
    for (int quiet = 0; quiet < kQuietRounds;) {
        tracee.serveOtherThreads();
        std::this_thread::sleep_for(kPause);
        inquiry.tick();
        ++quiet;
        for (const int thread : tracee.otherThreads()) {
            if (!isRunnable(thread)) {
                continue;
            }
            const std::vector<std::string> times = wordsOfThread(thread, "schedstat");
            const std::uint64_t runNs =
                times.empty() || times[0] == "0"
                    ? watches[thread].lastRunNs() + std::chrono::nanoseconds(kPause).count()
                    : std::stoull(times[0]);
            if (runNs - firstRunNs.try_emplace(thread, runNs).first->second > kMostRunNs) {
                return false;
            }
            const auto registers = tracee.stopOther(thread);
            quiet = registers && !watches[thread].add(*registers, runNs, files) ? 0 : quiet;
        }
    }
    return true;
}

} // namespace

RestingProbe bringToRest(std::unique_ptr<seek::Probe> probe, const seek::Inquiry& inquiry) {
    seek::Tracee& tracee = probe->tracee();
    const bool rests = !tracee.hasThreads() || awaitRest(tracee, inquiry);
    std::vector<RegisterSet> threads{tracee.registers().inDwarfOrder()};
    for (const int thread : tracee.otherThreads()) {
        if (const auto registers = tracee.stopOther(thread)) {
            threads.push_back(registers->inDwarfOrder());
        }
    }
    auto view = std::make_unique<ProcessView>(tracee.pid(), std::move(threads));
    return {std::move(probe), std::move(view), rests};
}

RegisterSet withProgramCounter(int pid, RegisterSet registers) {
    for (const auto& [thread, call] : callsOfThreads(pid)) {
        if (call.size() >= 3 && registers.size() == processor::kGeneralCount &&
            std::stoull(call[call.size() - 2], nullptr, 16) == registers[processor::kSp]) {
            registers.push_back(std::stoull(call.back(), nullptr, 16));
        }
    }
    return registers;
}

bool otherThreadsRest(const ProcessView& live, const trace::DataControl& control) {
    for (const auto& [thread, words] : callsOfThreads(live.pid)) {
        const std::vector<std::string>& call = words;
        if (std::ranges::count(control.mpiThreads, thread) != 0 || (call.size() >= 3 && call[0] != "-1")) {
            continue;
        }
        const auto isKnown = [&call](const RegisterSet& one) {
            return one.at(processor::kSp) == std::stoull(call[1], nullptr, 16);
        };
        if (call.size() < 3 || (!live.files.isThreadRuntime(std::stoull(call[2], nullptr, 16)) &&
                                std::ranges::none_of(live.threads, isKnown))) {
            return false;
        }
    }
    return true;
}

} // namespace stopline::verify
