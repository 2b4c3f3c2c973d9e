// The result of a comparison, and its text.
#pragma once

#include "replay/analyses/comparison/restart/restart.h"
#include "replay/analyses/comparison/value_compare.h"
#include "replay/debugger/chains/message_route.h"
#include "replay/model/coverage/coverage.h"

#include <QJsonObject>

namespace stopline::compare {

struct CallSpot {
    RankId rank{0};
    EventIndex event{0}; ///< the call's begin; 0: there is no such call
    trace::FunctionId function{};
    replay::SiteText site = {};
    std::uint64_t iteration = 0;

    [[nodiscard]] static CallSpot of(RankId rank, const SiteCall& call);
    [[nodiscard]] bool known() const { return event.value() != 0; }
};

/// A call of a restarted run, and its counterpart in the continuous one.
struct AlignedCalls {
    CallSpot bad;
    CallSpot good;

    /// "iteration 1 of heat.c:40 on rank 0 is iteration 51 of the good run"
    [[nodiscard]] QString text() const;
};

/// The bad run continues from a checkpoint of the program.
struct Restart {
    std::vector<AlignedCalls>
        starts; ///< by rank: the first calls that are compared; unknown if there are none
    RestartBasis basis = RestartBasis::EqualData;
    bool ambiguous = false;

    /// That of the lowest rank which has one.
    [[nodiscard]] const AlignedCalls& start() const;
    /// The alignment and its basis, as one sentence.
    [[nodiscard]] QString text() const;
    [[nodiscard]] QJsonObject toJson() const;
};

/// The values that differ in one message or result.
struct ValueDifferences {
    ValuePair first;
    std::uint64_t count = 0;
    std::uint64_t lastOffset = 0;
    ValuePair largest = {}; ///< the real number that is furthest off; a Byte if none differs
};

struct Difference {
    enum class Kind : std::uint8_t {
        Call, ///< the rank makes another call than in the good run
        Size, ///< of a message or contribution; values may differ too
        Value,
        Data, ///< whose values are not logged: a contribution, a put, or a message that was not received
        End,  ///< the rank makes no further call
    };
    Kind kind = Kind::Value;
    /// A Lamport time. No difference can be the cause of one with a lower or equal time.
    std::uint64_t time = 0;
    CallSpot call;          ///< of the bad run, which sends the data or differs
    CallSpot good = {};     ///< its counterpart
    CallSpot receiver = {}; ///< in the bad run
    EventIndex delivery{0}; ///< the receiver's event at which it has the data
    QString callText = {};  ///< "MPI_Send to rank 1, tag 5", as the next one
    QString goodText = {};
    std::uint64_t bytes = 0;
    std::uint64_t goodBytes = 0;
    std::vector<replay::ValueField> fields = {};
    std::optional<ValueDifferences> values = {};
    bool reduction = false;
    QVector<int> contributors = {}; ///< the ranks whose contributions to it differ, if that is known
    /// Where the search for the origin starts: the sent element, or all contributions that may be wrong.
    std::vector<replay::Sender> senders = {};
    std::vector<EventIndex> goodEvents = {}; ///< of a reduction: the call of each sender in the good run
    bool independent = false;                ///< the rank had received no differing data
    bool dependsOnTiming = false;            ///< of a Call; see OperationReader
    bool restarted = false;                  ///< the iterations of the runs are shifted
    std::uint64_t repeats = 1;               ///< differences of this kind at this source line

    /// "element 7", "element 7, value 2" or "byte 56"
    [[nodiscard]] QString positionText(const ValuePair& value) const;
    /// "rank 1, halo.c:17, iteration 3: MPI_Send to rank 0, tag 1"
    [[nodiscard]] QString headline() const;
    /// "element 7: good 0.5, bad 0.25"
    [[nodiscard]] QString summary() const;
    [[nodiscard]] QStringList details() const;
    [[nodiscard]] QJsonObject toJson() const;
};

/// How the differences reach a rank.
struct RankSpread {
    EventIndex firstSent{0}; ///< its first call that differs or sends differing data; 0: none
    EventIndex lastSent{0};
    std::optional<Difference> firstReceived = {};
    EventIndex lastPaired{0}; ///< its last call with a counterpart, which the next one is; 0: none
    EventIndex lastPairedGood{0};

    /// 0 if the rank is not affected.
    [[nodiscard]] EventIndex affectedFrom() const;
};

struct Report {
    /// The first one of each kind and source line, in causal order.
    std::vector<Difference> differences;
    std::vector<RankSpread> ranks;
    std::uint64_t messages = 0; ///< that were compared, as the next one
    std::uint64_t collectives = 0;
    bool sameRanks = true; ///< both runs have as many
    std::optional<Restart> restart;
    replay::Coverage coverage;
    QStringList notes;    ///< what was ignored or could not be compared
    QStringList warnings; ///< what is missing from the recordings

    [[nodiscard]] bool comparedAnything() const { return messages + collectives > 0 || !differences.empty(); }
    [[nodiscard]] QString totalsText() const;
    [[nodiscard]] QStringList lines() const;
    [[nodiscard]] QJsonObject toJson() const;
};

[[nodiscard]] QString functionText(trace::FunctionId function);
/// "halo.c:17", or else the function.
[[nodiscard]] QString siteText(const replay::SiteText& site);
[[nodiscard]] QString operationText(const Operation& operation);
/// "1 message", "2 messages"
[[nodiscard]] QString countText(std::uint64_t count, const QString& noun);

} // namespace stopline::compare
