// In a rank with a long history: names the messages in the log, and decides which contents it can omit.
// See resources/docs/internals/history.md.
#pragma once

#include "tracelib/preload/logs/data/datatypes.h"
#include "tracelib/preload/logs/data/transfer_walk.h"

namespace stopline::preload {

/// The process has one instance, `messageLabeller`. CallLogger calls it, so it belongs to the thread that has
/// the turn. All members but isOn() need open(). Those that each call passes are defined in
/// message_labeller_calls.h.
class MessageLabeller {
  public:
    void open(trace::HistoryControl& control) { m_control = &control; }
    [[nodiscard]] bool isOn() const { return m_control != nullptr; }

    /// The labels of a matched probe need its status.
    [[nodiscard]] static bool isMatchedProbe(const LoggedCall& call);
    /// Logs the sends of a blocking call before it begins, because they can arrive although it never returns.
    void announce(CallView call);

    // These follow a call that has succeeded, each before the payloads that it concerns.
    void noteTransfer(CallView call, const MPI_Status* status);
    /// Call it when the call has made this entry of the PendingTransfers.
    void noteRequest(const LoggedCall& call, std::uint32_t number);
    /// Call it for each effect of a persistent request that is started.
    void noteStart(std::uint32_t number, const Effect& effect);
    void noteCompletion(std::uint32_t number, const MPI_Status& status, std::uint64_t bytes);
    void noteProbe(const LoggedCall& call, const MPI_Status& status);

    /// Call it for each payload that the call has received. Returns true if a replay will regenerate its
    /// contents.
    [[nodiscard]] bool omits(const LoggedCall& call, std::uint64_t bytes);
    /// Returns true if the call's sends and omitted payloads get hashes: once a second at each call site.
    [[nodiscard]] bool samples(CallView call);
    /// Logs the labels of the call with this key. The call's record must follow.
    void flush(std::uint64_t key);

    /// Ends the log.
    void giveUp(trace::CountingObstacle obstacle);

  private:
    struct Communicator {
        MPI_Comm handle = {};
        std::uint64_t id = 0;
        std::int32_t rank = 0;
        std::int32_t peers = 0;
        bool isInter = false;
    };
    struct Request {
        enum class Kind : std::uint8_t { Other, Send, Receive };
        Kind kind;
        std::uint32_t receiver;
        trace::MessageChannel channel;
    };
    struct KnownPeer {
        std::uint64_t communicator;
        std::int32_t peer;
        std::int32_t worldRank;
    };
    /// The part of a collective's buffer for one peer.
    struct Block {
        std::uint32_t argument = 0;
        std::int64_t offset = 0;
        std::int64_t count = 0;
        const TypeLayout* layout = nullptr; ///< It is null if it is not known.
    };

    /// With `isChecked`, MPI has accepted the arguments. Otherwise these fail where they would have to ask
    /// it.
    static std::optional<Communicator> communicatorOf(CallView call, bool isChecked);
    static Block blockOf(CallView call, const BufferRoles& roles, int peer, bool isChecked);
    bool labelSends(CallView call, bool isChecked);
    bool labelCollectiveSends(const LoggedCall& call, const Communicator& comm, bool isChecked);
    bool addSend(const Communicator& comm, int peer, std::int32_t tag, const Block& block);
    void expectCollective(const LoggedCall& call, const Communicator& comm);
    /// A negative source stands for a block that has no label.
    void expect(const trace::MessageChannel& channel, std::uint64_t bytes, std::uint32_t request);
    void addReceive(const trace::MessageLabel& label) { m_receives.append(&label, sizeof label); }
    std::optional<std::uint32_t> worldRankOf(const Communicator& comm, int peer);
    /// Logs and clears the labels, if there are any.
    void logAny(std::uint64_t key, std::uint32_t kind, EffectList& labels);
    void log(std::uint64_t key, std::uint32_t kind, EffectList& labels);

    /// Other threads can make calls between the begin and the end of a blocking one.
    [[gnu::tls_model("initial-exec")]] static inline constinit thread_local bool hasAnnouncedSends = false;

    trace::HistoryControl* m_control = nullptr;
    EffectList m_sends;
    EffectList m_receives;
    Pool<trace::MessageLabel, 16> m_expected; ///< These labels cover the payloads that omits() has not seen.
    std::size_t m_expectedCount = 0;
    std::size_t m_nextExpected = 0;
    Pool<Request, 32> m_requests;
    KnownPeer m_peers[1024] = {};
    std::uint32_t m_sampledSeconds[1024] = {};
    std::uint64_t m_sampledCall = 0;
};
extern MessageLabeller messageLabeller;

} // namespace stopline::preload
