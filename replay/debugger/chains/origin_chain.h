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
    QString kind; ///< It is real, complex, signed, unsigned or pointer, or text for the outcome of a branch.
    seek::Cell cell;
    bool isPythonObject = false; ///< An assignment replaces the object instead of writing to it.

    /// From the helpers of searches/origin.py.
    [[nodiscard]] static Scalar fromJson(const QJsonValue& json);
    /// Shows bytes as a value of this type.
    [[nodiscard]] QString format(const std::string& bytes) const;
    [[nodiscard]] QString text() const { return format(cell.bytes); }
    [[nodiscard]] bool isFinite() const;
};

/// One step in the history of a value.
struct OriginLink {
    RankId rank{0};
    EventIndex event{0};
    SourceLocation location;
    QString value;
    QString what;                      ///< It is a phrase such as "sent by MPI_Send".
    std::optional<Target> target = {}; ///< There is none if the exact place is unknown.
    seek::Link::Kind kind = seek::Link::Kind::Unknown;
    seek::Mark moment = {};
    seek::Cell cell = {};     ///< It holds the value. Only the last link of a search has an address.
    bool isReduction = false; ///< The next link is one contribution.
    QString variable = {};    ///< The link assigns this variable, if gdb has named it.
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
    bool isFinal = false; ///< The value has no origin in the program.
    QString remark = {};  ///< Examples are "index" and "in term 17".

    /// The same operand in the chain of a good run.
    struct Good {
        qsizetype choice = 0;
        QString value;                                 ///< It is empty if the value is equal.
        std::optional<seek::OriginRequest> query = {}; ///< If it is set, it replaces `choice`.
        bool stays = false;                            ///< The good run's chain does not follow.
    };
    std::optional<Good> good = {};
    std::optional<Sender> goodSender = {}; ///< It is set for a contribution.
    bool isNameless = false;               ///< This is an intermediate value.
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
    QString recording;                ///< It is empty if there is no good run.
    std::vector<Sender> senders = {}; ///< There is one for each sender of the bad run.
    bool allDiffer = false;           ///< Each of those senders is known to have sent other data.
    std::function<bool(double good, double bad)> differs = {};
    bool compares = false;  ///< The chain is one of two that are compared.
    bool sameCalls = true;  ///< Both runs make the same calls from their start. It is false for a restart.
    bool sameLayout = true; ///< An element has the same rank and subscripts in both runs.
};

/// The first statement or branch that behaves differently on equal inputs.
struct FaultVerdict {
    struct Source {
        SourceLocation location; ///< It is unknown if that run has no such statement.
        QString text;
    };
    QString function;
    QString reason;
    Source bad;
    Source good;
    /// If it is false, this is only the changed statement nearest to the end of the chain.
    bool certain = true;
    /// The evidence besides changed text. Without any, no experiment can confirm the verdict.
    enum class Basis : std::uint8_t { None, EqualInputs, StaleGhost, WrongElement };
    Basis basis = Basis::None;
    /// This experiment has confirmed the verdict. Without one, the verdict is a lead.
    QString experiment = {};
    QVector<OriginLink> places = {}; ///< The reason names these places. The faulty one is first.
    /// Replaces a reason that calls the inputs equal, unless all of them were compared. Empty for other
    /// reasons.
    QString weakerReason = {};

    [[nodiscard]] QString headline() const;
    /// "confirmed: ..." or "lead: ..."
    [[nodiscard]] QString standing() const;
    /// Returns one line for each run.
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

/// The links of a value so far, and the choices by which a search can go on. It is a plain value.
struct OriginChain {
    QVector<OriginLink> links; ///< They go backwards in time.
    QVector<OriginChoice> choices;
    QString summary;      ///< It describes the choices, as in "a sum of 1000 terms; the largest are listed".
    bool listsAll = true; ///< No operand is missing.
    bool isSelection = false;        ///< The choices are only some of the operands that were found.
    std::vector<double> partialSums; ///< If the last link is one sum, these are its values after each term.
    /// The sum has this many terms. Outside a comparison, only the first ones have partial sums.
    quint64 terms = 0;
    quint64 term = 0;      ///< The operands of this term are listed. With 0, those of the largest are.
    bool compared = false; ///< The choices have been compared with those of a good run.
    std::optional<qsizetype> differing; ///< This choice differs most from the good run.
    QStringList notes;                  ///< They say why the chain may be inexact, or why it has no choices.
    qsizetype newest = 0;               ///< This is the first link of the latest search.
    bool compares = false;              ///< See GoodRun::compares.
    std::optional<FaultVerdict> verdict;
    OriginAnswer answer; ///< This answer has given the last links.
    QString kind;        ///< This is the Scalar::kind of their value.
    /// The search for the last link, if its rank has given no answer.
    std::optional<OriginChoice> unanswered;
    std::optional<RankId> threadedRank; ///< This is the first rank of the chain that has threads.
    bool hasMismatch = false;           ///< A note says that a replay has other values.
    std::set<std::string> notedDoubts;  ///< The texts of the seekers' doubts that `notes` covers.

    /// After a comparison, this is the differing choice. For a NaN or an infinity, it is the first choice
    /// that is one too. For another value, it is the only choice that is no index, or the only one with the
    /// same value.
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
