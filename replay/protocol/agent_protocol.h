// What an agent and the window say to each other. No Qt: the agent has none.
//
// A connection starts with the agent's Hello. The window checks version and token, answers Config, or closes.
// The agent then makes the mapping, starts the rank and gdb. All numbers are little-endian.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

namespace stopline::agent {

inline constexpr std::uint16_t kFrameMagic = 0x4c53; // "SL"
inline constexpr std::uint8_t kProtocolVersion = 7;
inline constexpr std::uint32_t kMaxFrameBytes = 64u << 20;

/// Environment of the agent; removed from the rank's.
inline constexpr const char* kConnectVariable = "STOPLINE_CONNECT"; ///< host:port, IPv6 in brackets
inline constexpr const char* kTokenVariable = "STOPLINE_TOKEN";     ///< one-time token of this launch
/// Between hosts, kConnectVariable has this prefix and several addresses, and the token is the key for TLS.
inline constexpr const char* kTlsPrefix = "tls/";
inline constexpr char kAddressSeparator = '+';
/// An agent that cannot connect prints a line with this text, which the debugger finds in the launcher's output.
inline constexpr const char* kUnreachableText = " cannot reach Stopline at ";

enum class Channel : std::uint8_t {
    Hello = 1,   ///< agent: messages::Hello
    Config = 2,  ///< window: messages::Config
    Mi = 3,      ///< both ways: bytes of GDB/MI as they are
    Output = 4,  ///< agent: one byte stream (1 or 2), then bytes the rank wrote
    State = 5,   ///< agent: messages::State
    Command = 6, ///< window: a Command of commands.h
    Pull = 7,    ///< window: messages::Pull
    Trace = 8,   ///< agent: TraceHeader, then the bytes; answers Pull in order
    Fault = 9,   ///< agent: FaultText
    Modules = 10, ///< agent: messages::Modules
    Values = 12,  ///< both ways: part of a log of times and random bytes (tracelib/values.h), each behind the one before it.
                  ///< Window, before Config: what the rank is given. Agent, before Trace: what it has noted beyond `values` of Pull
    Order = 11,   ///< window, before Config or the command wholeorder: part of the order log that the rank is to follow (tracelib/order.h)
    Rewind = 13,  ///< window: a Command. Agent: messages::LogState
    Past = 14,    ///< both ways: a frame of a past process
    Data = 15,    ///< both ways: DataHeader, then bytes
    Log = 16,     ///< agent, if the Config asks for it: diagnostics::encodeLogLine()
};

/// Over TLS and before Hello, the window answers an empty frame of this channel with a messages::Clock.
inline constexpr Channel kClockChannel = Channel::State;

struct FrameHeader {
    std::uint16_t magic;
    std::uint8_t version;
    std::uint8_t channel;
    std::uint32_t job;
    std::uint32_t rank;
    std::uint32_t incarnation;
    std::uint32_t length; ///< of what follows
};
static_assert(sizeof(FrameHeader) == 20);

/// Start of a Trace frame; the parts follow in this order, each as long as said.
struct TraceHeader {
    std::uint64_t id; ///< of the Pull
    std::uint32_t headerBytes;
    std::uint32_t stagingBytes; ///< see packStaging()
    std::uint64_t dictionaryFrom, dictionaryBytes;
    std::uint64_t commsFrom, commsBytes;
    std::uint64_t stopsFrom, stopsBytes;
    std::uint64_t blocksFrom, blocksBytes;
    std::uint64_t startBytes; ///< of trace::packStart(); not 0: the blocks that the window has go on only behind a gap
    std::uint64_t isExcerpt;  ///< It is 1 if the blocks are those of withExcerpt().
    std::uint64_t excerptEnd; ///< This is the last event of an excerpt.
};

} // namespace stopline::agent
