#include "replay/agent/logs/output_copy.h"

#include "gdbmi/base/process/descriptors.h"
#include "gdbmi/base/process/process_memory.h"

#include <array>
#include <cstdio>
#include <fcntl.h>
#include <poll.h>
#include <sys/stat.h>

namespace stopline::agent {

using trace::LiveOutput;

namespace {

/// The text in the buffer of a glibc stream of another process.
std::optional<std::string> unflushedText(pid_t pid, std::uint64_t stream) {
    static_assert(offsetof(FILE, _IO_write_ptr) == offsetof(FILE, _IO_write_base) + sizeof(std::uint64_t));
    std::uint64_t range[2] = {};
    if (!process::readDirectly(pid, stream + offsetof(FILE, _IO_write_base), range, sizeof range) ||
        range[1] - range[0] > LiveOutput::kMostBytes) {
        return std::nullopt;
    }
    std::string text(range[1] - range[0], '\0');
    return process::readDirectly(pid, range[0], text.data(), text.size()) ? std::optional(text)
                                                                          : std::nullopt;
}

bool hasUnreadOutput(const OutputPipe& output) {
    pollfd wait{output.fd, POLLIN, 0};
    return ::poll(&wait, 1, 0) != 0;
}

} // namespace

OutputCopy::~OutputCopy() {
    std::ranges::for_each(m_files, ::close);
}

void OutputCopy::connect(const std::vector<OutputPipe>& outputs) {
    for (const OutputPipe& output : outputs) {
        const auto index = static_cast<std::size_t>(output.stream - 1);
        std::array<char, 128> terminal{};
        struct stat status {};
        const bool isTerminal = ::ptsname_r(output.fd, terminal.data(), terminal.size()) == 0;
        if (m_control.interval != 0 &&
            (isTerminal ? ::stat(terminal.data(), &status) : ::fstat(output.fd, &status)) == 0) {
            m_files[index] = ::memfd_create("stopline-output", MFD_CLOEXEC);
            LiveOutput::Stream& stream = m_control.output.streams[index];
            stream.device = status.st_dev;
            stream.inode = status.st_ino;
            stream.descriptor = std::max(m_files[index], 0);
        }
    }
}

std::uint64_t OutputCopy::store(std::size_t index, std::string bytes) {
    std::erase(bytes, '\r');
    const std::uint64_t end = m_lengths[index] + bytes.size();
    m_full = m_full || end > LiveOutput::kMostBytes ||
             ::pwrite(m_files[index], bytes.data(), bytes.size(), static_cast<off_t>(m_lengths[index])) !=
                 std::ssize(bytes);
    if (auto& length = m_control.output.streams[index].length; !m_full && end > length.load()) {
        length = end;
    }
    return end;
}

void OutputCopy::append(int stream, std::string_view bytes) {
    if (const auto index = static_cast<std::size_t>(stream - 1); !m_full) {
        m_lengths[index] = store(index, std::string(bytes));
    }
}

void OutputCopy::complete(const std::vector<OutputPipe>& outputs, pid_t live) {
    // In this order, no text is missed while the rank runs.
    const bool alone = m_control.alone != 0;
    const std::uint64_t calls = (alone ? m_control.replay.calls : m_control.calls).load();
    const bool segmentIsOver = live == 0 || (alone ? m_control.replay.inCall : m_control.inCall).load() != 0;
    const auto unflushed = live != 0 ? unflushedText(live, m_control.output.stdoutAddress) : std::string();
    if (unflushed && std::ranges::none_of(outputs, hasUnreadOutput)) {
        store(0, *unflushed);
        if (!m_full) {
            m_control.output.throughCall = calls + (segmentIsOver ? 1 : 0);
        }
    }
}

void OutputCopy::check(ReplayProcess& process) const {
    for (std::size_t i = 0; i < LiveOutput::kStreams && !process.difference(); ++i) {
        trace::OutputCursor cursor = process.replay().output[i];
        const std::string path = process::descriptorLink(process.pid(), int(i + 1));
        struct stat status {};
        if (::stat(path.c_str(), &status) != 0 || status.st_ino != cursor.inode ||
            static_cast<std::uint64_t>(status.st_size) <= cursor.compared) {
            continue;
        }
        std::string text(std::min<std::size_t>(static_cast<std::size_t>(status.st_size) - cursor.compared,
                                               LiveOutput::kMostBytes),
                         '\0');
        const int file = ::open(path.c_str(), O_RDONLY | O_CLOEXEC);
        const bool read =
            ::pread(file, text.data(), text.size(), static_cast<off_t>(cursor.compared)) == std::ssize(text);
        ::close(file);
        void* live = read && process.replay().calls.load() < m_control.output.throughCall.load()
                         ? ::mmap(nullptr, LiveOutput::kMostBytes, PROT_READ, MAP_SHARED, m_files[i], 0)
                         : MAP_FAILED;
        if (live == MAP_FAILED) {
            continue;
        }
        if (const auto line =
                cursor.compare(text, {static_cast<const char*>(live),
                                      static_cast<std::size_t>(::lseek(m_files[i], 0, SEEK_END))})) {
            std::array<char, sizeof(trace::Difference::cause)> cause{};
            std::snprintf(cause.data(), cause.size(), trace::kOtherOutput, static_cast<int>(line->size()),
                          line->data());
            process.noteDifference(cause.data());
        }
        ::munmap(live, LiveOutput::kMostBytes);
    }
}

} // namespace stopline::agent
