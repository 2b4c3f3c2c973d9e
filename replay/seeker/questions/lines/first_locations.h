#pragma once

#include "replay/seeker/questions/lines/local_targets.h"
#include "replay/seeker/questions/lines/statement_code.h"

namespace stopline::seek {

/// Finds the values of local variables whose assignments have no instruction of their own. If only one
/// statement can have assigned a variable, it has that statement's value wherever it first gets a location.
/// The arguments of the constructor must outlive it.
class FirstLocations {
  public:
    using Found = std::set<std::pair<StatementCode::Key, std::string>>;

    FirstLocations(const StatementCode& code, StatementValues& statements);

    /// Finds the sites of the assignments that are not among the `known` ones.
    [[nodiscard]] std::vector<AssignmentSite> find(const Found& known);

  private:
    /// The lines of one function of the source, up to its last one with code.
    struct Body {
        Spot first;
        int lastLine = 0;
        std::map<std::string, std::vector<int>> assignments = {}; ///< by variable
    };

    [[nodiscard]] std::vector<Body> bodies();
    /// The innermost or the outermost one of the source. Null if there is none.
    [[nodiscard]] const expression::Construct* loopAround(const Spot& place, bool isOutermost);
    /// No other assignment can give the variable a value in the statement's loop.
    [[nodiscard]] bool isOnlySource(const Spot& statement, const std::vector<int>& assignments);
    /// Code of the statement's loop, near to the statement.
    [[nodiscard]] Address codeNear(const Spot& statement) const;
    /// The step before which the location has the value.
    [[nodiscard]] const StatementCode::Step* readingStep(const expression::LocationRange& range) const;
    [[nodiscard]] std::optional<AssignmentSite> siteIn(const expression::LocationRange& range, Spot statement,
                                                       const LocalTarget& target);
    [[nodiscard]] std::vector<AssignmentSite> sitesOf(Spot statement, const std::string& name);

    const StatementCode& m_code;
    StatementValues& m_statements;
    std::map<Address, std::size_t> m_stepAt;
};

} // namespace stopline::seek
