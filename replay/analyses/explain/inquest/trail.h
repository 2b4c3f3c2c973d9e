// Follows values for the rules.
#pragma once

#include "replay/analyses/explain/inquest/inquest.h"
#include "replay/debugger/chains/sent_choice.h"
#include "replay/protocol/search_requests.h"

namespace stopline::replay {

/// A chain, with what an experiment at its last link needs.
struct Trail {
    OriginChain chain = {};
    OriginChoice last = {}; ///< The choice whose search has given the last link.
    /// The place where the value has left the rank of that link, or where the chain began.
    experiment::Witness witness = {};
    std::uint64_t readIn = 0; ///< The segment in which the last link's value was used.

    [[nodiscard]] const OriginLink& end() const { return chain.links.last(); }
    /// Returns the operands that are neither indices nor addresses.
    [[nodiscard]] QVector<OriginChoice> values() const;
    /// Returns the choice that is suggested, or else the most conspicuous one.
    [[nodiscard]] std::optional<OriginChoice> suspect() const;
    /// Returns a text such as "i = 4, middle = 4".
    [[nodiscard]] QString operandsText() const;
    /// Gives the store of the last link another value; without one, it undoes the store.
    [[nodiscard]] experiment::Change changeOfStore(const std::string& value) const;
};

/// Returns the choice for the operands of the instruction at a moment.
[[nodiscard]] OriginChoice instructionAt(RankId rank, const seek::Mark& moment);
/// Returns the choice for the origin of the value that a cell has at a moment.
[[nodiscard]] OriginChoice valueAt(RankId rank, const seek::Mark& moment, const seek::Cell& cell,
                                   bool isReal = true, const QString& name = {});

/// Adds the links of one choice. No rank moves, so the operands have only the names that the seeker knows.
Task<> extend(Inquest& inquest, Trail& trail, OriginChoice choice);
/// Begins a trail with the links of one choice.
Task<Trail> trailOf(Inquest& inquest, OriginChoice choice);
/// Works as extend() does, but without notes, for a search whose dead ends are of no interest.
Task<> extendQuietly(Inquest& inquest, Trail& trail, OriginChoice choice);
/// Follows the suspects for at most so many searches.
Task<> extendFurther(Inquest& inquest, Trail& trail, int searches);
/// Takes the rank to the last link, where gdb names the operands.
Task<> nameOperands(Inquest& inquest, Trail& trail);
/// Returns the instruction at a moment as a link with named operands.
Task<Trail> examineInstruction(Inquest& inquest, RankId rank, const seek::Mark& moment);
/// Adds the origins of the first few choices to a verdict.
Task<> addInputs(Inquest& inquest, explain::Verdict& verdict, QVector<OriginChoice> choices, int searches);
/// Makes a branch the cause, and the origins of its operands the inputs.
Task<> addBranch(Inquest& inquest, explain::Verdict& verdict, const Trail& branch, int searches);
/// Does the same for the branch at a moment.
Task<Trail> blameBranch(Inquest& inquest, explain::Verdict& verdict, RankId rank, const seek::Mark& moment,
                        int searches);

struct PrintedValue {
    OriginChoice choice;
    explain::Step step;
    QStringList commands = {}; ///< The commands that lead to the step, and follow the value.

    [[nodiscard]] static PrintedValue of(const Inquest& inquest, RankId rank, const seek::Operand& argument,
                                         const seek::Spot& statement, const QString& number);
};
/// Returns `goto-output` for a text, and the commands that follow a value from there. `where` is the verb's
/// last words.
[[nodiscard]] QStringList commandsForOutput(const QString& text, const QString& where);
/// `line` is a query for a line of output.
Task<PrintedValue> locatePrinted(Inquest& inquest, RankId rank, seek::OutputRequest line, QString number,
                                 parting::Run run = parting::Run::Bad);

} // namespace stopline::replay
