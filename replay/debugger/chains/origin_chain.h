// The history of a value, as the user sees it.
#pragma once

#include "replay/debugger/chains/message_route.h"
#include "replay/debugger/job/rank_process.h"
#include "replay/protocol/input_protocol.h"

#include <QJsonValue>

#include <set>

namespace stopline::replay {

/// A number or pointer in memory.
struct Scalar {
    QString expression;
    QString kind; ///< real, complex, signed, unsigned, pointer, or text for the outcome of a branch
    seek::Cell cell;
    bool isPythonObject = false; ///< an assignment does not write it, but replaces it

    /// From the helpers of searches/origin.py.
    [[nodiscard]] static Scalar fromJson(const QJsonValue& json);
    /// Shows bytes as a value of this type.
    [[nodiscard]] QString format(const std::string& bytes) const;
    [[nodiscard]] QString text() const { return format(cell.bytes); }
    [[nodiscard]] bool isFinite() const;
};

struct OriginLink {
    RankId rank{0};
    EventIndex event{0};
    SourceLocation location;
    QString value;
    QString what;                      ///< "sent by MPI_Send"
    std::optional<Target> target = {}; ///< nothing if the exact place is unknown
    seek::Link::Kind kind = seek::Link::Kind::Unknown;
    seek::Mark moment = {};
    seek::Cell cell = {};     ///< of the value; only the last link of a search has an address
    bool isReduction = false; ///< the next link is one contribution
    QString variable = {};    ///< that it assigns, if gdb has named it
    /// The lines that may have made the assignment in place of `location`. Usually there are none.
    std::vector<int> otherLines = {};

    [[nodiscard]] static OriginLink from(RankId rank, const seek::Link& link, const Scalar& scalar);
    /// "halo.c:20", or else the function, or "-".
    [[nodiscard]] QString placeText() const;
    /// `what` without the source text or the details that follow its colon: "assigned to x".
    [[nodiscard]] QString deed() const;
};

/// Words the doubt of OriginLink::otherLines. `subject` names the link, as in "link 2".
[[nodiscard]] QString otherLinesText(const QString& subject, const std::vector<int>& lines);

/// A value that the last link was computed from: an operand, or a contribution to a reduction.
struct OriginChoice {
    RankId rank{0};
    Scalar scalar;
    seek::OriginRequest query;
    bool isIndex = false;
    bool isFinal = false; ///< it has no origin in the program
    QString remark = {};  ///< "index", "in term 17"

    /// The same operand in the chain of a good run.
    struct Good {
        qsizetype choice = 0;
        QString value;                                 ///< empty if it is equal
        std::optional<seek::OriginRequest> query = {}; ///< in place of `choice`
        bool stays = false;                            ///< the good run's chain does not follow
    };
    std::optional<Good> good = {};
    std::optional<Sender> goodSender = {}; ///< of a contribution
    bool isNameless = false;               ///< an intermediate value
    // These four are as in seek::Operand.
    bool decides = false;
    int argument = 0;
    bool isNullHandle = false;
    seek::Operand::RemarkKind remarkKind = seek::Operand::RemarkKind::None;

    /// The remark, and the value in a good run.
    [[nodiscard]] QString comment() const;
};

/// The recording of a good run, in which the same value is followed for comparison.
struct GoodRun {
    QString recording;                ///< empty: there is none
    std::vector<Sender> senders = {}; ///< one for each sender of the bad run
    bool allDiffer = false;           ///< every one of them is known to have sent other data
    std::function<bool(double good, double bad)> differs = {};
    bool compares = false;  ///< the chain is one of two that are compared
    bool sameCalls = true;  ///< both runs make the same calls from their start; false for a restart
    bool sameLayout = true; ///< an element has the same rank and subscripts in both runs
};

/// The first statement or branch that behaves differently on equal inputs.
struct FaultVerdict {
    struct Source {
        SourceLocation location; ///< unknown if that run has no such statement
        QString text;
    };
    QString function;
    QString reason;
    Source bad;
    Source good;
    bool certain = true; ///< false: it is only the changed statement nearest to the end of the chain
    /// The evidence besides changed text. Without any, no experiment can confirm the verdict.
    enum class Basis : std::uint8_t { None, EqualInputs, StaleGhost, WrongElement };
    Basis basis = Basis::None;
    QString experiment = {};         ///< that has confirmed it; empty: it is a lead
    QVector<OriginLink> places = {}; ///< that the reason names, the faulty one first
    /// Replaces a reason that calls the inputs equal, unless all of them were compared. Empty for other
    /// reasons.
    QString weakerReason = {};

    [[nodiscard]] QString headline() const;
    /// "confirmed: ..." or "lead: ..."
    [[nodiscard]] QString standing() const;
    /// One for each run.
    [[nodiscard]] QStringList sourceLines() const;
};

/// The decoded answer to a request whose result is a seek::Provenance. It is a plain value.
struct OriginAnswer : seek::Provenance {
    OriginAnswer() = default;
    OriginAnswer(const seek::Answer& answer);

    std::string error; ///< It completes "rank N ...". There may be links nevertheless.
    seek::Doubts doubts;
    seek::Answer::Dropped dropped = seek::Answer::Dropped::No;
    std::optional<inputs::Source> input; ///< A later search has found that the last link reads it.
};

struct OriginChain {
    QVector<OriginLink> links; ///< backwards in time
    QVector<OriginChoice> choices;
    QString summary;                 ///< about the choices: "a sum of 1000 terms; the largest are listed"
    bool listsAll = true;            ///< no operand is missing
    bool isSelection = false;        ///< the choices are only some of the operands that were found
    std::vector<double> partialSums; ///< if the last link is one sum: its value after each term
    quint64 terms = 0;               ///< of that sum; outside a comparison, only the first have partial sums
    quint64 term = 0;                ///< whose operands are listed; 0: those of the largest
    bool compared = false;           ///< with those of a good run
    std::optional<qsizetype> differing; ///< the choice that differs most from the good run
    QStringList notes;                  ///< why the chain may be inexact, or why it has no choices
    qsizetype newest = 0;               ///< the first link of the latest search
    bool compares = false;              ///< see GoodRun
    std::optional<FaultVerdict> verdict;
    OriginAnswer answer; ///< that has given the last links
    QString kind;        ///< of their value, as in Scalar
    /// The search for the last link, if its rank has given no answer.
    std::optional<OriginChoice> unanswered;
    std::optional<RankId> threadedRank; ///< the first one of the chain that has threads
    bool hasMismatch = false;           ///< a note says that a replay has other values
    std::set<std::string> notedDoubts;  ///< The texts of the seekers' doubts that `notes` covers.

    /// After a comparison, the differing one. Of a NaN or an infinity, the first choice that is one too. Of
    /// another value, the only choice that is no index, or the only one with the same value.
    [[nodiscard]] std::optional<qsizetype> likelyChoice() const;
    /// The only operand, if the last link is a statement that has copied it.
    [[nodiscard]] std::optional<qsizetype> copiedChoice() const;
    /// Adds a note on each doubt of a seeker, unless one has the same cause.
    void addDoubts(RankId rank, const seek::Doubts& doubts);
    /// Adds a note that a value differs in a replay, unless a known cause explains that.
    void addMismatch(const QString& note);
    /// The notes, followed by the doubts of the links. Each presentation of a chain shows these.
    [[nodiscard]] QStringList allNotes() const;
    [[nodiscard]] QStringList lines(qsizetype first) const;
};

} // namespace stopline::replay
