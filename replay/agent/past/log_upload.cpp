#include "replay/agent/past/log_upload.h"

#include "replay/protocol/host/buffer_reuse.h"

#include <algorithm>

namespace stopline::agent {

/// The rank does not depend on the agent, so waiting for the recorder here never blocks it.
void LogUpload::send() {
    constexpr int kPatienceMs = 10'000;
    constexpr std::uint64_t kPieceBytes = std::uint64_t{1} << 20;
    keepFreedBuffers();
    const trace::LogPosition end = m_rank.files.flush();
    for (std::size_t stream = 0; stream < trace::kDataStreams; ++stream) {
        for (std::uint64_t& at = m_sent.bytes[stream]; at < end.bytes[stream] && m_rank.window.open();) {
            const std::uint64_t size = std::min(end.bytes[stream] - at, kPieceBytes);
            m_rank.sendData({static_cast<DataHeader::Kind>(stream), at},
                            m_rank.files.read(stream, {at, size}));
            m_rank.window.flushFor(kPatienceMs);
            at += size;
        }
    }
    m_rank.sendData({DataHeader::Kind::End, static_cast<std::uint64_t>(m_rank.control.limit.load())},
                    entryBytes<trace::LogPosition>({&end, 1}));
    m_rank.files.discardBefore(m_sent);
}

} // namespace stopline::agent
