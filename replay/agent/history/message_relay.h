// Carries the messages of a joint replay between its groups. See resources/docs/internals/history.md.
//
// A group's exchange has a mailbox for every rank of the job. The relay plays the ranks of the other groups:
// it takes their arrivals away, posts their messages, and copies their activities.
#pragma once

#include "replay/agent/history/group_counts.h"
#include "replay/agent/history/site_mpi.h"
#include "replay/protocol/history/joint_protocol.h"
#include "tracelib/format/control/exchange.h"

#include <deque>
#include <map>

namespace stopline::agent {

/// The relay of one group. The main function of the group owns it. `mpi` and the memory must outlive it.
class MessageRelay {
  public:
    /// `memory` has the group's exchange.
    MessageRelay(const SiteMpi& mpi, std::span<std::byte> memory);

    /// Never waits. Returns whether anything has moved. Once the replay is over, it only drops what comes.
    bool carry();
    /// An arriving message has found no room.
    [[nodiscard]] bool lacksMemory() const { return m_lacksMemory; }

    /// All groups take part in each round.
    void beginRound(GroupCounts own);
    /// Returns the sums once the round is over.
    [[nodiscard]] std::optional<GroupCounts> endRound();
    /// Call it when the replay is over and no batch is in flight.
    void finish();

  private:
    /// A batch begins with this. Messages follow, and their data can go on in the next batch.
    struct BatchHeader {
        std::uint32_t group = 0;
        std::uint32_t bytes = 0; ///< with this header
    };
    struct MessageHeader {
        trace::MessageName name;
        std::uint64_t bytes = 0;
        std::int32_t sender = 0;
        std::int32_t receiver = 0;
    };
    struct Transfer {
        trace::MessageBlock* block = nullptr;
        std::int32_t receiver = 0;
        std::uint64_t doneBytes = 0;
    };
    struct Outbox {
        std::deque<Transfer> queue;
        std::vector<std::byte> batch;
        std::optional<SiteMpi::Handle> request;
    };

    [[nodiscard]] trace::Exchange viewOf(std::int32_t rank) const { return {m_memory.data(), rank}; }
    [[nodiscard]] bool isOwn(std::int32_t rank) const { return m_groups.groupOf(rank) == m_mpi.rank(); }
    [[nodiscard]] bool isOver() const { return viewOf(0).header().isOver.load() != 0; }
    void queueArrivals();
    bool sendBatch(std::int32_t group, Outbox& outbox);
    bool receiveBatch();
    void unpack(std::span<const std::byte> bytes, Transfer& transfer);
    void copyRankStates(bool hasBatchesInFlight);

    const SiteMpi& m_mpi;
    std::span<std::byte> m_memory;
    history::RankGroups m_groups;
    std::map<std::int32_t, Outbox> m_outboxes;
    std::map<std::int32_t, Transfer> m_incomplete; ///< by the sending group
    std::vector<std::byte> m_arrival;
    SiteMpi::Handle m_arrivalRequest = 0;
    std::uint64_t m_sentBatches = 0;
    std::uint64_t m_receivedBatches = 0;
    bool m_lacksMemory = false;

    /// A word for each rank, and then the GroupCounts.
    std::vector<std::uint64_t> m_ownWords;
    std::vector<std::uint64_t> m_sums;
    SiteMpi::Handle m_roundRequest = 0;
    /// For each rank, the bytes that it has sent to other groups and that they have not consumed.
    std::vector<std::uint64_t> m_bytesElsewhere;
};

} // namespace stopline::agent
