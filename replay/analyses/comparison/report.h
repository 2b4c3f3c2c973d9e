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
    EventIndex event{0}; ///< The call's begin. Zero means that there is no such call.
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

    /// Returns a text such as "iteration 1 of heat.c:40 on rank 0 is iteration 51 of the good run".
    [[nodiscard]] QString text() const;
};

/// The bad run continues from a checkpoint of the program.
struct Restart {
    /// The first calls that are compared, by rank. An entry is unknown if there are none.
    std::vector<AlignedCalls> starts;
    RestartBasis basis = RestartBasis::EqualData;
    bool ambiguous = false;

    /// Returns the start of the lowest rank that has one.
    [[nodiscard]] const AlignedCalls& start() const;
    /// Returns the alignment and its basis, as one sentence.
    [[nodiscard]] QString text() const;
    [[nodiscard]] QJsonObject toJson() const;
};

/// The values that differ in one message or result.
struct ValueDifferences {
    ValuePair first;
    std::uint64_t count = 0;
    std::uint64_t lastOffset = 0;
    ValuePair largest = {}; ///< The real number that is furthest off; a Byte if none differs.
};

struct Difference {
    enum class Kind : std::uint8_t {
        Call, ///< The rank makes another call than in the good run.
        Size, ///< The size of a message or contribution differs. Values may differ too.
        Value,
        /// Data differs whose values are not logged: a contribution, a put, or a message that was not
        /// received.
        Data,
        End, ///< The rank makes no further call.
    };
    Kind kind = Kind::Value;
    /// A Lamport time. No difference can be the cause of one with a lower or equal time.
    std::uint64_t time = 0;
    CallSpot call;          ///< The call of the bad run that sends the data or differs.
    CallSpot good = {};     ///< Its counterpart.
    CallSpot receiver = {}; ///< The receiving call in the bad run.
    EventIndex delivery{0}; ///< The receiver's event at which it has the data.
    QString callText = {};  ///< `callText` and `goodText` are texts such as "MPI_Send to rank 1, tag 5".
    QString goodText = {};
    std::uint64_t bytes = 0;
    std::uint64_t goodBytes = 0;
    std::vector<replay::ValueField> fields = {};
    std::optional<ValueDifferences> values = {};
    bool reduction = false;
    QVector<int> contributors = {}; ///< The ranks whose contributions to it differ, if that is known.
    /// Where the search for the origin starts: the sent element, or all contributions that may be wrong.
    std::vector<replay::Sender> senders = {};
    /// For a reduction, this has the call of each sender in the good run.
    std::vector<EventIndex> goodEvents = {};
    bool independent = false;     ///< It is true if the rank had received no differing data.
    bool dependsOnTiming = false; ///< It applies to Kind::Call; see OperationReader.
    bool restarted = false;       ///< It is true if the iterations of the runs are shifted.
    std::uint64_t repeats = 1;    ///< The number of differences of this kind at this source line.

    /// Returns a text such as "element 7", "element 7, value 2" or "byte 56".
    [[nodiscard]] QString positionText(const ValuePair& value) const;
    /// Returns a text such as "rank 1, halo.c:17, iteration 3: MPI_Send to rank 0, tag 1".
    [[nodiscard]] QString headline() const;
    /// Returns a text such as "element 7: good 0.5, bad 0.25".
    [[nodiscard]] QString summary() const;
    [[nodiscard]] QStringList details() const;
    [[nodiscard]] QJsonObject toJson() const;
};

/// Describes how the differences reach a rank.
struct RankSpread {
    /// The rank's first call that differs or sends differing data, or 0 if there is none.
    EventIndex firstSent{0};
    EventIndex lastSent{0};
    std::optional<Difference> firstReceived = {};
    /// The rank's last call with a counterpart, or 0 if there is none. `lastPairedGood` is that counterpart.
    EventIndex lastPaired{0};
    EventIndex lastPairedGood{0};

    /// Returns 0 if the rank is not affected.
    [[nodiscard]] EventIndex affectedFrom() const;
};

struct Report {
    /// The first difference of each kind and source line, in causal order.
    std::vector<Difference> differences;
    std::vector<RankSpread> ranks;
    std::uint64_t messages = 0; ///< `messages` and `collectives` count those that were compared.
    std::uint64_t collectives = 0;
    bool sameRanks = true; ///< It is true if both runs have the same number of ranks.
    std::optional<Restart> restart;
    replay::Coverage coverage;
    QStringList notes;    ///< The notes tell what was ignored or could not be compared.
    QStringList warnings; ///< The warnings tell what is missing from the recordings.

    [[nodiscard]] bool comparedAnything() const { return messages + collectives > 0 || !differences.empty(); }
    [[nodiscard]] QString totalsText() const;
    [[nodiscard]] QStringList lines() const;
    [[nodiscard]] QJsonObject toJson() const;
};

[[nodiscard]] QString functionText(trace::FunctionId function);
/// Returns a text such as "halo.c:17", or else the function.
[[nodiscard]] QString siteText(const replay::SiteText& site);
[[nodiscard]] QString operationText(const Operation& operation);
/// Returns a text such as "1 message", "2 messages".
[[nodiscard]] QString countText(std::uint64_t count, const QString& noun);

} // namespace stopline::compare
