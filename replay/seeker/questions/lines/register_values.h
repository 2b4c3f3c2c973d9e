#pragma once

#include "replay/seeker/questions/lines/local_targets.h"
#include "replay/seeker/questions/lines/statement_code.h"

namespace stopline::seek {

/// Finds the values that an optimised function assigns to local variables outside of memory. A variable's
/// location can begin before its value exists. So the value is read after the statement's last instruction
/// that writes the variable's register. A statement without such code is read at its mark. The arguments of
/// the constructor must outlive it.
class RegisterAssignments {
  public:
    /// `scope` is any one in the function.
    RegisterAssignments(const StatementCode& code, const ShownLines& shown, StatementValues& statements,
                        const expression::Scope& scope);

    [[nodiscard]] std::vector<AssignmentSite> find();

  private:
    struct StatementMark {
        Spot statement;
        std::uint64_t view = 0;
    };
    /// What one block of a statement's code does for a target.
    struct Outcome {
        std::optional<AssignmentSite> site = {};
        Address last = 0; ///< The instruction that may give the result, or zero if there is none.
    };

    void readMarks(const expression::Scope& scope);
    [[nodiscard]] bool isAssignedByOther(const Spot& place, const Spot& own, const std::string& name);
    /// The register, by DWARF's number, that a step writes and that then holds the variable.
    [[nodiscard]] std::optional<unsigned> resultOf(std::size_t step, const LocalTarget& target);
    [[nodiscard]] Outcome outcomeOf(const std::vector<std::size_t>& steps, const std::string& name);
    /// `steps` are all those of a statement.
    [[nodiscard]] std::vector<AssignmentSite> afterCode(const std::vector<std::size_t>& steps,
                                                        const std::string& name);
    [[nodiscard]] std::optional<AssignmentSite> atMark(const StatementMark& mark, const std::string& name,
                                                       bool hasCode);

    const StatementCode& m_code;
    const ShownLines& m_shown;
    StatementValues& m_statements;
    std::multimap<Address, StatementMark> m_marks;
};

} // namespace stopline::seek
