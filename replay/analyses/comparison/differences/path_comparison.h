#pragma once

#include "replay/analyses/comparison/differences/run_pair.h"
#include "replay/debugger/chains/origin_chain.h"

namespace stopline::parting {

/// Describes what the other run has done in place of an instruction of one run.
struct PathOutcome {
    enum class Kind : std::uint8_t {
        Unclear,
        Aligned,     ///< It has executed the instruction that was suggested as the partner.
        Counterpart, ///< It has executed the same instruction elsewhere.
        Parted,      ///< A branch has led it another way.
        Missing,     ///< Its program lacks the statement, or one of the calls that lead to it.
    };
    Kind kind = Kind::Unclear;
    Run run = Run::Bad;
    seek::SourceStack stack = {}; ///< The stack of that instruction.
    std::size_t level = 0;        ///< The level of the missing statement.
    Both<seek::Decision> decisions = {};
    Both<seek::SourceStack> branches = {}; ///< All on which it depends in its own function.
    bool sameCode = false;                 ///< It is true if both builds have the same branches on the way.
    bool followsPartner = false;           ///< It is true if the counterpart lies after the partner.
    /// Finds the branches, or the instruction and its counterpart.
    std::function<std::optional<Both<seek::Mark>>()> moments = {};
};

/// Compares the branches that lead to an instruction with those of the other run. `partner` can be null.
[[nodiscard]] PathOutcome comparePaths(RunPair& runs, Run run, const seek::ExecutedPlace& place,
                                       const seek::ExecutedPlace* partner);

/// Returns the indices of its decisions. The result is empty if they cannot be read.
[[nodiscard]] std::vector<quint16> sequenceOf(const seek::Path& path);

struct TakenBranch {
    seek::Decision decision;
    std::function<std::optional<seek::Mark>()> moment;
};
/// Returns the last branches on which an instruction depends, the latest first.
[[nodiscard]] std::vector<TakenBranch> branchesBefore(RunPair& runs, Run run,
                                                      const seek::ExecutedPlace& place);

/// Leads both chains to the inputs of an instruction. `outcomes` become the values of those links.
[[nodiscard]] replay::OriginChoice choiceOfInstruction(RankId rank, const Both<seek::Mark>& moments,
                                                       const QString& name,
                                                       const Both<QString>& outcomes = {});
[[nodiscard]] replay::OriginChoice choiceOfBranch(RankId rank, const Both<seek::Mark>& moments,
                                                  const Both<seek::Decision>& decisions);
/// Returns a text such as "solver.c:12".
[[nodiscard]] QString placeText(const seek::SourceFrame& frame);

} // namespace stopline::parting
