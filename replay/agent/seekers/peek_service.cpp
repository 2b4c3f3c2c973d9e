#include "replay/agent/seekers/peek_service.h"

#include "gdbmi/base/process/process_facts.h"
#include "gdbmi/base/process/process_memory.h"
#include "gdbmi/base/process/process_tree.h"
#include "gdbmi/base/process/traced_thread.h"
#include "replay/protocol/peek_protocol.h"
#include "replay/protocol/rewind_protocol.h"
#include "replay/protocol/wire.h"

#include <spawn.h>
#include <sys/mman.h>

namespace stopline::agent {

namespace {

/// A past process without gdb waits in a loop of the library, which changes only its innermost frames.
void sampleHeldProcess(peek::Request& request) {
    constexpr std::size_t kChangingBytes = 16 << 10;
    const process::TracedThread thread(request.pid);
    if (!thread.seize()) {
        return;
    }
    thread.interrupt();
    const std::optional<process::WaitStatus> stop = thread.awaitStop();
    if (stop) {
        const processor::Registers registers = thread.registers();
        request.registers = registers.inDwarfOrder();
        request.stackTop = process::ProcessMemory(request.pid).read(registers.sp(), kChangingBytes);
    }
    thread.detach(stop ? stop->undeliveredSignal() : 0);
}

} // namespace

void PeekService::ask(std::uint64_t number, std::string_view bytes) {
    peek::Request request = wire::decode<peek::Request>(bytes).value_or(peek::Request{.pid = -1});
    request.pid = request.pid == 0 ? m_tracer.process() : request.pid;
    const bool ours = request.pid > 0 && process::isDescendant(request.pid);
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
    std::string program = process::besideOwnProgram("stopline-seeker");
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
