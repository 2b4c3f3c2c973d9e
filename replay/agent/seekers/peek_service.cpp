#include "replay/agent/seekers/peek_service.h"

#include "gdbmi/base/process/agent_process.h"
#include "replay/agent/process_bytes.h"
#include "replay/protocol/peek_protocol.h"
#include "replay/protocol/rewind_protocol.h"
#include "replay/protocol/wire.h"

#include <filesystem>
#include <spawn.h>
#include <sys/mman.h>

namespace stopline::agent {

namespace {

/// A past process without gdb waits in a loop of the library, which changes only its innermost frames.
void sampleHeldProcess(peek::Request& request) {
    constexpr std::size_t kChangingBytes = 16 << 10;
    const TracedThread thread(request.pid);
    if (!thread.request(PTRACE_SEIZE)) {
        return;
    }
    thread.request(PTRACE_INTERRUPT);
    const int stop = thread.awaitStop();
    if (stop != 0) {
        const processor::Registers registers = thread.registers();
        request.registers = registers.inDwarfOrder();
        request.stackTop = ProcessBytes(request.pid).read(registers.sp(), kChangingBytes);
    }
    thread.request(PTRACE_DETACH, stop >> 8 == 0 ? stop : 0);
}

} // namespace

void PeekService::ask(std::uint64_t number, std::string_view bytes) {
    peek::Request request = wire::decode<peek::Request>(bytes).value_or(peek::Request{.pid = -1});
    request.pid = request.pid == 0 ? m_tracer.process() : request.pid;
    const bool ours = request.pid > 0 && isDescendant(request.pid);
    if (ours && request.registers.empty()) {
        if (request.pid != m_tracer.process()) {
            sampleHeldProcess(request);
        } else if (const auto registers = m_tracer.registers()) {
            request.registers = registers->inDwarfOrder();
        }
    }
    if (!ours || request.registers.empty() || !start(number, wire::encode(request))) {
        answer(number, {});
    }
}

bool PeekService::start(std::uint64_t number, const std::string& request) {
    const FileDescriptor input(::memfd_create("stopline-peek", MFD_CLOEXEC));
    FileDescriptor output(::memfd_create("stopline-peek", MFD_CLOEXEC));
    if (!output.valid() || ::pwrite(input.get(), request.data(), request.size(), 0) != std::ssize(request)) {
        return false;
    }
    std::error_code ignored;
    std::string program =
        std::filesystem::read_symlink("/proc/self/exe", ignored).replace_filename("stopline-seeker");
    std::string option = peek::kPeekOption;
    char* arguments[] = {program.data(), option.data(), nullptr};
    posix_spawn_file_actions_t actions;
    ::posix_spawn_file_actions_init(&actions);
    ::posix_spawn_file_actions_adddup2(&actions, input.get(), STDIN_FILENO);
    ::posix_spawn_file_actions_adddup2(&actions, output.get(), STDOUT_FILENO);
    pid_t pid = 0;
    const bool started = ::posix_spawn(&pid, program.c_str(), &actions, nullptr, arguments, environ) == 0;
    ::posix_spawn_file_actions_destroy(&actions);
    if (started) {
        m_running[pid] = {number, std::move(output)};
    }
    return started;
}

bool PeekService::reaped(pid_t pid) {
    const auto entry = m_running.extract(pid);
    if (entry) {
        const int file = entry.mapped().answer.get();
        std::string bytes(std::size_t(std::clamp<off_t>(::lseek(file, 0, SEEK_END), 0, kMaxFrameBytes / 2)),
                          '\0');
        answer(entry.mapped().number,
               ::pread(file, bytes.data(), bytes.size(), 0) == std::ssize(bytes) ? bytes : "");
    }
    return !entry.empty();
}

void PeekService::answer(std::uint64_t number, std::string_view bytes) {
    m_window.send(Channel::Data, encodeData({DataHeader::Kind::Peek, number}, bytes));
}

} // namespace stopline::agent
