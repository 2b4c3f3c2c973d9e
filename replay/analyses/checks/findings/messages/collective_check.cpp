#include "replay/analyses/checks/findings/messages/collective_check.h"

#include "replay/analyses/checks/findings/messages/mismatches.h"
#include "replay/model/describe/words.h"
#include "tracelib/format/functions/function_forms.h"

namespace stopline::replay {

using namespace Qt::StringLiterals;

namespace {

/// Who sends and receives, and how many pieces the bytes in the trace stand for.
struct CollectiveShape {
    enum class Who { Nobody, Root, Others, All };
    Who senders = Who::Nobody;
    Who receivers = Who::Nobody;
    bool piecePerReceiver = false;
    bool piecePerSender = false;
};

CollectiveShape shapeOf(trace::FunctionId function) {
    using enum trace::FunctionId;
    using enum CollectiveShape::Who;
    switch (trace::plainFunction(function)) {
    case Bcast:
    case Ibcast:
        return {Root, Others, false, false};
    case Gather:
    case Igather:
    case Gatherv:
    case Igatherv:
        return {All, Root, false, true};
    case Scatter:
    case Iscatter:
    case Scatterv:
    case Iscatterv:
        return {Root, All, true, false};
    case Allgather:
    case Iallgather:
    case Allgatherv:
    case Iallgatherv:
        return {All, All, false, true};
    case Alltoall:
    case Ialltoall:
    case Alltoallv:
    case Ialltoallv:
    case Alltoallw:
    case Ialltoallw:
        return {All, All, true, true};
    default: // reductions, and barriers with their 0 bytes
        return {All, Nobody, false, false};
    }
}

class CollectiveCheck {
  public:
    CollectiveCheck(const Evidence& evidence, const std::vector<CheckResults>& results,
                    const Collective& collective, AgreedLists& agreed, FindingList& findings)
        : m_evidence(evidence), m_results(results), m_collective(collective), m_agreed(agreed),
          m_findings(findings), m_shape(shapeOf(collective.function)) {
        for (const MaybeCall call : collective.arrived) {
            if (call && (results.empty() || !results[std::size_t(call->rank.value())].rejected(*call))) {
                m_calls.push_back(*call);
            }
        }
    }

    void run() {
        if (m_calls.empty() || m_collective.early) {
            return;
        }
        const auto function = [this](CallRef call) {
            return trace::plainFunction(m_evidence.functionOf(call));
        };
        const auto root = [this](CallRef call) { return m_evidence.arguments(call).root; };
        const auto operation = [this](CallRef call) { return typesOf(call).operation; };
        const CallRef first = m_calls.front();
        const trace::CallClass kind = m_evidence.classOf(first);
        if (m_collective.mismatch &&
            differ(function, u"Ranks call different collectives on one communicator"_s,
                   [this](CallRef call) { return m_evidence.nameOf(call); })) {
            return;
        }
        if (kind != trace::CallClass::Collective && kind != trace::CallClass::Icollective) {
            return;
        }
        findAbsent();
        if (!m_evidence.timeline.comm(first.rank, m_evidence.arguments(first).comm).remote.empty()) {
            return;
        }
        const bool knowsOperations = std::ranges::all_of(m_calls, operation);
        if (!differ(root, u"The root of %1 differs"_s,
                    [&](CallRef call) { return QString::number(root(call)); }) &&
            !(knowsOperations && differ(operation, u"The operation of %1 differs"_s,
                                        [&](CallRef call) { return operationText(operation(call)); }))) {
            compareData();
        }
    }

  private:
    struct Piece {
        CallRef call;
        bool sent;
        std::uint64_t bytes;
    };

    static QString operationText(std::uint8_t operation) {
        const std::string_view name = trace::operationNames()[operation];
        return name.empty() ? u"a user-defined one"_s : u"MPI_"_s + QString::fromLatin1(name);
    }

    [[nodiscard]] const CheckResults::Types& typesOf(CallRef call) const {
        static const CheckResults::Types unknown;
        return m_results.empty() ? unknown : m_results[std::size_t(call.rank.value())].typesOf(call);
    }

    /// Reports the members by their value, the smallest group first.
    template <typename Value, typename Text>
    bool differ(Value value, QString subject, Text text) {
        constexpr std::size_t kMostGroups = 4;
        if (std::ranges::count(m_calls, value(m_calls.front()), value) == std::ssize(m_calls)) {
            return false;
        }
        std::vector<FindingSide> groups;
        for (const CallRef call : m_calls) {
            const auto group = std::ranges::find(groups, value(call),
                                                 [&](const FindingSide& one) { return value(*one.call); });
            if (group != groups.end()) {
                group->ranks << call.rank;
            } else if (groups.size() < kMostGroups) {
                groups.push_back(m_evidence.side(call));
            }
        }
        std::ranges::stable_sort(groups, {}, [](const FindingSide& group) { return group.ranks.size(); });
        QStringList parts;
        for (const FindingSide& group : groups) {
            parts << u"%1 on %2"_s.arg(text(*group.call), ranksPhrase(group.ranks));
        }
        m_findings.add(FindingKind::CollectiveMismatch,
                       u"%1: %2."_s.arg(subject.replace(u"%1"_s, name()), parts.join(u", ")), groups);
        return true;
    }

    /// A rank that is still inside the collective is a matter for the deadlock search.
    void findAbsent() {
        QVector<RankId> absent;
        for (std::size_t i = 0; i < m_collective.members.size(); ++i) {
            if (!m_collective.arrived[i] && m_evidence.finalizes(m_collective.members[i])) {
                absent << m_collective.members[i];
            }
        }
        if (!absent.isEmpty() &&
            std::ranges::all_of(m_calls, [this](CallRef call) { return m_evidence.finalizes(call.rank); })) {
            FindingSide missing = m_evidence.lastSide(absent.first());
            missing.ranks = absent;
            missing.action = u"MPI_Finalize"_s;
            m_findings.add(
                FindingKind::CollectiveMismatch,
                u"%1 reached MPI_Finalize without joining this %2."_s.arg(ranksPhrase(absent), name()),
                {m_evidence.side(m_calls.front()), missing});
        }
    }

    void compareData() {
        using Who = CollectiveShape::Who;
        const bool varying =
            trace::hasListOfPieces(m_collective.function) && m_shape.receivers != Who::Nobody;
        std::vector<Piece> pieces;
        for (const bool sent : {true, false}) {
            const Who who = sent ? m_shape.senders : m_shape.receivers;
            const bool divided = !varying && (sent ? m_shape.piecePerReceiver : m_shape.piecePerSender);
            for (const CallRef call : m_calls) {
                if (who == Who::All || who == (m_collective.root == call.rank ? Who::Root : Who::Others)) {
                    const trace::EventDetails& arguments = m_evidence.arguments(call);
                    pieces.push_back({call, sent,
                                      (sent ? arguments.sendBytes : arguments.recvBytes) /
                                          (divided ? m_collective.members.size() : 1)});
                }
            }
        }
        // In MPI_Alltoallv, pairs that exchange nothing need not agree on a type.
        if (pieces.empty() || (!(varying && m_shape.piecePerReceiver && m_shape.piecePerSender) &&
                               compareTypes(pieces, varying))) {
            return;
        }
        if (comparePieceLists(m_evidence, m_results, m_collective, m_agreed, m_findings)) {
            return;
        }
        if (varying) {
            compareTotals(pieces);
        } else if (const auto other = std::ranges::find_if(
                       pieces, [&](const Piece& one) { return one.bytes != pieces.front().bytes; });
                   other != pieces.end()) {
            report(FindingKind::CollectiveMismatch, *other, u"%1 bytes per rank"_s.arg(other->bytes),
                   pieces.front(), QString::number(pieces.front().bytes));
        }
    }

    bool compareTypes(const std::vector<Piece>& pieces, bool varying) {
        const auto signature = [this](const Piece& piece) -> const trace::TypeSignature& {
            return piece.sent ? typesOf(piece.call).sent : typesOf(piece.call).received;
        };
        const auto first =
            std::ranges::find_if(pieces, [&](const Piece& one) { return signature(one).length > 0; });
        for (auto other = first; other != pieces.end(); ++other) {
            if (const auto types = typeDifference(signature(*other), signature(*first),
                                                  varying ? 1 : std::min(first->bytes, other->bytes))) {
                report(FindingKind::TypeMismatch, *other, basicTypeName(types->first), *first,
                       basicTypeName(types->second));
                return true;
            }
        }
        return false;
    }

    /// Without checks, only the sum of a list of counts is known.
    void compareTotals(const std::vector<Piece>& pieces) {
        std::uint64_t sent = 0;
        std::uint64_t received = 0;
        for (const Piece& piece : pieces) {
            (piece.sent ? sent : received) += piece.bytes;
        }
        for (const Piece& piece : pieces) {
            const std::uint64_t expected = m_shape.piecePerReceiver ? received : piece.bytes;
            if (!piece.sent && expected != sent && m_calls.size() == m_collective.members.size()) {
                m_findings.add(
                    FindingKind::CollectiveMismatch,
                    u"The send counts of %1 add up to %2 bytes, but the receive counts to %3."_s.arg(name())
                        .arg(sent)
                        .arg(expected),
                    {m_evidence.side(piece.call)});
                return;
            }
        }
    }

    void report(FindingKind kind, const Piece& one, const QString& its, const Piece& other,
                const QString& theirs) {
        const auto phrase = [](const Piece& piece, const QString& what) {
            return (piece.sent ? u"rank %1 sends %2"_s : u"rank %1 expects %2"_s)
                .arg(rankText(piece.call.rank), what);
        };
        std::vector<FindingSide> sides{m_evidence.side(one.call)};
        if (other.call != one.call) {
            sides.push_back(m_evidence.side(other.call));
        }
        m_findings.add(kind, u"In %1, %2, but %3."_s.arg(name(), phrase(one, its), phrase(other, theirs)),
                       sides);
    }

    [[nodiscard]] QString name() const { return m_evidence.nameOf(m_calls.front()); }

    const Evidence& m_evidence;
    const std::vector<CheckResults>& m_results;
    const Collective& m_collective;
    AgreedLists& m_agreed;
    FindingList& m_findings;
    CollectiveShape m_shape;
    std::vector<CallRef> m_calls;
};

} // namespace

void compareCollective(const Evidence& evidence, const std::vector<CheckResults>& results,
                       const Collective& collective, AgreedLists& agreed, FindingList& findings) {
    CollectiveCheck(evidence, results, collective, agreed, findings).run();
}

} // namespace stopline::replay
