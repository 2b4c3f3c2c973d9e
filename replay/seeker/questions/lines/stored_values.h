// The values that statements store to memory.
#pragma once

#include "replay/seeker/questions/lines/statement_code.h"

namespace stopline::seek {

/// It writes one piece of memory that an expression can name, and is no branch.
[[nodiscard]] bool isTappableStore(const flow::Instruction& instruction);

/// The targets whose address is known. Each has a value only if the store covers it, so a value is never
/// taken from another store.
[[nodiscard]] std::vector<SourceValue> targetsCoveredBy(const flow::Instruction& store,
                                                        const std::vector<std::string>& targets,
                                                        const expression::Scope& scope);

/// The stores of an optimised function. A target without a known address gets the lanes of its line's store.
/// The arguments of the constructor must outlive it.
class OptimisedStores {
  public:
    OptimisedStores(ProgramImage& image, const StatementCode& code, StatementValues& statements);

    /// `store` must be a tappable store among the code's steps.
    [[nodiscard]] std::vector<AssignmentSite> sitesOf(const StatementCode::Step& store);

  private:
    /// The assignments next to a statement that have no store, and so may share its store.
    [[nodiscard]] std::vector<Spot> neighboursWithoutStore(const Spot& statement);
    /// Another branch assigns one of the targets and has no store, so this statement's stores serve both.
    [[nodiscard]] bool storesForOtherBranch(const Spot& statement, const std::vector<std::string>& targets);
    /// Like storesForOtherBranch(), for a conditional assignment that follows.
    [[nodiscard]] bool storesForCorrection(const Spot& statement,
                                           const std::vector<std::string>& targets) const;
    [[nodiscard]] std::vector<SourceValue> lanesOf(const StatementCode::Step& store,
                                                   const expression::Scope& scope);

    ProgramImage& m_image;
    const StatementCode& m_code;
    StatementValues& m_statements;
    std::map<StatementCode::Key, std::multiset<std::size_t>> m_storingBlocks;
};

} // namespace stopline::seek
