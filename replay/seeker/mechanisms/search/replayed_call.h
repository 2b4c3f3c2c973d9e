#pragma once

#include "replay/seeker/mechanisms/probe/buffer_layout.h"
#include "replay/seeker/mechanisms/search/call_log.h"

namespace stopline::seek {

/// A probe at the entry of an MPI call, with the buffers that the call reads and fills. It owns the probe,
/// and the CallLog must outlive it.
class ReplayedCall {
  public:
    /// One buffer, or its part for one peer.
    struct Piece {
        BufferLayout layout;
        std::uint32_t base = 0;
        std::uint64_t position = 0;          ///< of delivered data, in the content stream
        std::uint64_t hash = 0;              ///< It is zero if the hash is unknown.
        trace::TypeSignature signature = {}; ///< of sent data
    };

    ReplayedCall(Replays& replays, const CallLog& log, std::uint64_t call);
    /// The call that begins with this event.
    [[nodiscard]] static ReplayedCall atEvent(Replays& replays, const CallLog& log, std::uint64_t event);

    [[nodiscard]] Mark entry() const { return Mark::endOf(m_call - 1); }
    [[nodiscard]] Probe& probe() const { return *m_probe; }
    [[nodiscard]] const trace::CallFacts& facts() const { return m_probe->replay().probe.call; }
    [[nodiscard]] std::uint64_t endEvent() const { return m_endEvent; }
    /// A nonblocking collective fills these at its completion.
    [[nodiscard]] const std::vector<Piece>& filled() const { return m_filled; }
    /// The buffers of requests that stay pending, into which data arrives during the call.
    [[nodiscard]] const std::vector<Piece>& arrived() const { return m_arrived; }

    /// Where MPI_Pack or MPI_Unpack takes the byte that it stores at `address`.
    [[nodiscard]] std::optional<Address> packingSource(Address address) const;
    [[nodiscard]] Address sentAddress(const SentElement& element) const;
    /// Describes a byte in the `index`-th piece of the receive buffer that this call has named. Nothing if no
    /// peer sends that byte, so that it keeps its value.
    [[nodiscard]] std::optional<ReceivedElement> receivedElement(std::size_t index, std::uint64_t offset,
                                                                 std::uint64_t bytes) const;
    /// `message` selects among the messages of an MPI_Startall.
    [[nodiscard]] std::vector<PayloadPart> payload(int message) const;

  private:
    void readEffects(std::span<const std::byte> effects);
    void addUnloggedData();
    [[nodiscard]] std::uint64_t countFor(const trace::CallFacts::Buffer& buffer, int peer) const;
    /// For a buffer with one piece per peer. The log lacks empty blocks and those of absent neighbours.
    [[nodiscard]] bool hasPiece(const trace::CallFacts::Buffer& buffer, const std::vector<int>& neighbors,
                                int peer) const;
    [[nodiscard]] int blockFor(const SentElement& element) const;

    const CallLog& m_log;
    std::uint64_t m_call;
    std::unique_ptr<Probe> m_probe;
    std::uint64_t m_endEvent;
    std::vector<Piece> m_sent;
    std::vector<Piece> m_filled;
    std::vector<Piece> m_arrived;
    std::vector<int> m_sources; ///< This and the next two members describe a neighbourhood collective.
    std::vector<int> m_destinations;
    bool m_cartesian = false;
    bool m_onlyPresent = false; ///< see trace::kOnlyPresentNeighbors
};

} // namespace stopline::seek
