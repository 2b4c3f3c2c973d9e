#include "replay/analyses/checks/findings/messages/piece_lists.h"

#include "replay/analyses/checks/findings/messages/mismatches.h"
#include "replay/model/describe/words.h"
#include "replay/model/recording/check_records.h"
#include "tracelib/format/functions/function_forms.h"

namespace stopline::replay {

using namespace Qt::StringLiterals;

namespace {

enum class ListShape { Gather, Scatter, Allgather, Alltoall, ReduceScatter };

ListShape listShapeOf(trace::FunctionId function) {
    const std::string_view name = trace::functionName(function);
    const auto has = [name](std::string_view part) { return name.find(part) != std::string_view::npos; };
    if (has("educe")) {
        return ListShape::ReduceScatter;
    }
    if (has("lltoall")) {
        return ListShape::Alltoall;
    }
    if (has("llgather")) {
        return ListShape::Allgather;
    }
    if (has("ather")) {
        return ListShape::Gather;
    }
    return ListShape::Scatter;
}

/// What one member says about its exchange with each other member.
class MemberPieces {
  public:
    struct Piece {
        std::uint64_t bytes = 0;
        trace::TypeSignature::Run own; ///< the first basic type, if each piece has its own datatype
    };

    MemberPieces(CallRef call, const CheckResults::Types& types) : m_call(call), m_types(&types) {
        const std::vector<std::int64_t> numbers = numbersOf(types.pieces);
        m_inPlace = !numbers.empty() && numbers.front() != 0;
        for (std::size_t at = 1; at + trace::kPieceFields <= numbers.size(); at += trace::kPieceFields) {
            const std::int64_t* field = &numbers[at];
            const bool typed = std::uint64_t(field[trace::kPieceType]) < trace::basicTypes().size();
            m_pieces[{field[trace::kPieceReceived] != 0, std::size_t(field[trace::kPiecePeer])}] = {
                std::uint64_t(field[trace::kPieceBytes]),
                {std::uint8_t(typed ? field[trace::kPieceType] : 0),
                 std::uint8_t(field[trace::kPieceTypeBytes]), 1}};
        }
    }

    [[nodiscard]] CallRef call() const { return m_call; }
    [[nodiscard]] bool inPlace() const { return m_inPlace; }
    [[nodiscard]] Piece listed(bool received, std::size_t peer) const {
        const auto found = m_pieces.find({received, peer});
        return found != m_pieces.end() ? found->second : Piece();
    }
    [[nodiscard]] trace::TypeSignature signature(bool received, const Piece& piece) const {
        if (piece.own.bytes != 0) {
            return trace::TypeSignature{1, true, {piece.own}};
        }
        return received ? m_types->received : m_types->sent;
    }

  private:
    CallRef m_call;
    const CheckResults::Types* m_types;
    bool m_inPlace;
    std::map<std::pair<bool, std::size_t>, Piece> m_pieces;
};

class PairComparison {
  public:
    PairComparison(const Evidence& evidence, const Collective& collective, FindingList& findings)
        : m_evidence(evidence), m_collective(collective), m_findings(findings),
          m_shape(listShapeOf(collective.function)) {}

    /// `members` is by position. True if all pairs agree.
    bool run(const std::map<std::size_t, MemberPieces>& members) {
        for (const auto& [from, sender] : members) {
            for (const auto& [to, receiver] : members) {
                if (exchange(sender, receiver) && !agree(from, sender, to, receiver)) {
                    return false;
                }
            }
        }
        return true;
    }

  private:
    [[nodiscard]] bool exchange(const MemberPieces& sender, const MemberPieces& receiver) const {
        if (&sender == &receiver && sender.inPlace()) {
            return false;
        }
        switch (m_shape) {
        case ListShape::Gather:
            return m_collective.root == receiver.call().rank;
        case ListShape::Scatter:
            return m_collective.root == sender.call().rank;
        default:
            return true;
        }
    }

    bool agree(std::size_t from, const MemberPieces& sender, std::size_t to, const MemberPieces& receiver) {
        using enum ListShape;
        using Piece = MemberPieces::Piece;
        // In place, and in MPI_Reduce_scatter, the receive list also says what is sent.
        const bool reused =
            m_shape == ReduceScatter || (sender.inPlace() && (m_shape == Alltoall || m_shape == Allgather));
        const Piece sent = m_shape == Gather || (m_shape == Allgather && !reused)
                               ? Piece{m_evidence.arguments(sender.call()).sendBytes, {}}
                               : sender.listed(reused, m_shape == Allgather ? from : to);
        const Piece expected = m_shape == Scatter
                                   ? Piece{m_evidence.arguments(receiver.call()).recvBytes, {}}
                                   : receiver.listed(true, m_shape == ReduceScatter ? to : from);
        const auto report = [&](FindingKind kind, const QString& its, const QString& theirs) {
            std::vector<FindingSide> sides{m_evidence.side(receiver.call())};
            if (from != to) {
                sides.push_back(m_evidence.side(sender.call()));
            }
            m_findings.add(kind,
                           u"In %1, rank %2 sends %3 to rank %4, which expects %5."_s.arg(
                               m_evidence.nameOf(sender.call()), rankText(sender.call().rank), its,
                               rankText(receiver.call().rank), theirs),
                           sides);
            return false;
        };
        if (const auto types =
                typeDifference(sender.signature(reused, sent), receiver.signature(true, expected),
                               std::min(sent.bytes, expected.bytes))) {
            return report(FindingKind::TypeMismatch, basicTypeName(types->first),
                          basicTypeName(types->second));
        }
        return sent.bytes == expected.bytes ||
               report(FindingKind::CollectiveMismatch, u"%1 bytes"_s.arg(sent.bytes),
                      QString::number(expected.bytes));
    }

    const Evidence& m_evidence;
    const Collective& m_collective;
    FindingList& m_findings;
    ListShape m_shape;
};

} // namespace

bool comparePieceLists(const Evidence& evidence, const std::vector<CheckResults>& results,
                       const Collective& collective, AgreedLists& agreed, FindingList& findings) {
    if (results.empty()) {
        return false;
    }
    std::map<std::size_t, std::pair<CallRef, const CheckResults::Types*>> present;
    std::size_t hash = qHashMulti(0, int(collective.function), collective.root.value_or(RankId(-1)).value());
    for (std::size_t i = 0; i < collective.members.size(); ++i) {
        const MaybeCall call = collective.arrived[i];
        if (!call || results[std::size_t(call->rank.value())].rejected(*call)) {
            continue;
        }
        const CheckResults::Types& types = results[std::size_t(call->rank.value())].typesOf(*call);
        if (types.pieces.empty()) {
            return false;
        }
        present[i] = {*call, &types};
        hash = qHashMulti(hash, i, &types, evidence.arguments(*call).sendBytes,
                          evidence.arguments(*call).recvBytes);
    }
    if (!agreed.contains(hash)) {
        std::map<std::size_t, MemberPieces> members;
        for (const auto& [position, member] : present) {
            members.try_emplace(position, member.first, *member.second);
        }
        if (PairComparison(evidence, collective, findings).run(members)) {
            agreed.insert(hash);
        }
    }
    return true;
}

} // namespace stopline::replay
