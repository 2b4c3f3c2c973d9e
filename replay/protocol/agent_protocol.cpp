#include "replay/protocol/agent_protocol.h"

#include "replay/protocol/agent_frames.h"

#include <bit>
#include <cstring>

namespace stopline::agent {

static_assert(std::endian::native == std::endian::little, "frames are little-endian and copied as they are");
static_assert(sizeof(TraceHeader) == 104);

std::string encodeFrameHeader(Channel channel, const FrameAddress& address, std::uint32_t length) {
    FrameHeader header{};
    header.magic = kFrameMagic;
    header.version = kProtocolVersion;
    header.channel = static_cast<std::uint8_t>(channel);
    header.job = address.job;
    header.rank = address.rank;
    header.incarnation = address.incarnation;
    header.length = length;
    std::string bytes(sizeof header, '\0');
    std::memcpy(bytes.data(), &header, sizeof header);
    return bytes;
}

std::string encodeFrame(Channel channel, const FrameAddress& address, std::string_view body) {
    std::string bytes = encodeFrameHeader(channel, address, static_cast<std::uint32_t>(body.size()));
    bytes.append(body);
    return bytes;
}

void FrameReader::append(std::string_view bytes) {
    if (!m_error.empty()) {
        return;
    }
    if (m_used > 0 && m_used >= m_buffer.size() / 2) {
        m_buffer.erase(0, m_used);
        m_used = 0;
    }
    m_buffer.append(bytes);
}

bool FrameReader::next(Frame& frame) {
    if (!m_error.empty() || m_buffer.size() - m_used < sizeof(FrameHeader)) {
        return false;
    }
    FrameHeader header{};
    std::memcpy(&header, m_buffer.data() + m_used, sizeof header);
    if (header.magic != kFrameMagic) {
        m_error = "the bytes are no frame of Stopline's agent protocol";
    } else if (header.version != kProtocolVersion) {
        m_error = "the other side speaks version " + std::to_string(header.version) +
                  " of the agent protocol, this side version " + std::to_string(kProtocolVersion);
    } else if (header.channel < static_cast<std::uint8_t>(Channel::Hello) ||
               header.channel > static_cast<std::uint8_t>(Channel::Log)) {
        m_error = "unknown channel " + std::to_string(header.channel);
    } else if (header.length > m_limit) {
        m_error = "a frame of " + std::to_string(header.length) + " bytes is larger than the " +
                  std::to_string(m_limit) + " allowed";
    }
    if (!m_error.empty()) {
        return false;
    }
    if (m_buffer.size() - m_used - sizeof header < header.length) {
        return false;
    }
    frame.header = header;
    frame.body.assign(m_buffer, m_used + sizeof header, header.length);
    m_used += sizeof header + header.length;
    return true;
}

bool equalConstantTime(std::string_view left, std::string_view right) {
    // Volatile keeps the compiler from leaving the loop at the first difference.
    volatile unsigned char difference = left.size() == right.size() ? 0 : 1;
    for (std::size_t i = 0; i < left.size(); ++i) {
        const char other = right.empty() ? '\0' : right[i % right.size()];
        difference = static_cast<unsigned char>(difference | (left[i] ^ other));
    }
    return difference == 0;
}

} // namespace stopline::agent
