#include "replay/agent/logs/regenerator.h"

#include "replay/protocol/rewind_protocol.h"

#include <fcntl.h>

namespace stopline::agent {

Regenerator::Regenerator(std::unique_ptr<ReplayProcess> process)
    : m_process(std::move(process)), m_file(::memfd_create("stopline-sends", MFD_CLOEXEC)) {
    m_process->replay().sendsDescriptor = m_file;
}

Regenerator::~Regenerator() {
    m_process.reset();
    ::close(m_file);
}

bool Regenerator::forward(Connection& window) {
    m_process->checkProgress();
    const trace::PastEnd ended = m_process->ended();
    const off_t size = ::lseek(m_file, 0, SEEK_END);
    trace::SentMessage message{};
    constexpr off_t kHeader = sizeof message;
    while (size - m_forwarded >= kHeader && ::pread(m_file, &message, kHeader, m_forwarded) == kHeader &&
           message.bytes <= static_cast<std::uint64_t>(size - m_forwarded - kHeader)) {
        std::string bytes(message.bytes <= kMostRegeneratedBytes ? message.bytes : 0, '\0');
        if (::pread(m_file, bytes.data(), bytes.size(), m_forwarded + kHeader) > 0) {
            window.send(Channel::Data, encodeData({DataHeader::Kind::Regenerated, message.hash}, bytes));
        }
        m_forwarded += kHeader + static_cast<off_t>(message.bytes);
    }
    ::fallocate(m_file, FALLOC_FL_PUNCH_HOLE | FALLOC_FL_KEEP_SIZE, 0, m_forwarded);
    if (ended != trace::PastEnd::None) {
        const std::string failure = ended == trace::PastEnd::Present ? "" : reasonOf(m_process->replay());
        window.send(Channel::Data, encodeData({DataHeader::Kind::RegenerationEnd, 0}, failure));
    }
    return ended == trace::PastEnd::None;
}

} // namespace stopline::agent
