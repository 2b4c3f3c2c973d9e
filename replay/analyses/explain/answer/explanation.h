// The answer of `explain`.
#pragma once

#include "replay/analyses/checks/findings/finding.h"
#include "replay/analyses/explain/answer/exclusion.h"
#include "replay/analyses/explain/answer/fact.h"
#include "replay/debugger/chains/origin_chain.h"

#include <memory>

namespace stopline::dependences {
enum class Kind : std::uint8_t;
}

namespace stopline::explain {

enum class Symptom : std::uint8_t {
    None,
    Difference,
    Failure,
    Killed,
    Deadlock,
    Nan,
    Misuse,
    Unfinished,
    Number
};

/// A place in the run.
struct Step {
    enum class Role : std::uint8_t {
        Cause, ///< The place that the claim is about; Verdict::blame tells whether it is a mistake.
        Input, ///< A value that the cause has used, or what another rank has done instead.
        Effect,
    };
    Role role = Role::Effect;
    RankId rank{0};
    EventIndex event{0};
    replay::SourceLocation location = {};
    QString text = {};
    std::optional<replay::Target> target = {};
    /// The access of a memory error or race. It takes the place of the target.
    std::optional<replay::FindingSide> access = {};
    QString source = {};
    int repeats = 1;                       ///< The number of links at this line that the step stands for.
    std::optional<seek::Mark> moment = {}; ///< It is empty at an MPI call.
    /// The innermost caller comes first. It is empty if the callers were not looked up.
    std::optional<QVector<replay::SourceLocation>> callers = {};
    std::vector<int> otherLines = {}; ///< It is as in OriginLink.

    [[nodiscard]] static Step of(const replay::OriginLink& link, Role role);
    [[nodiscard]] bool isReachable() const { return target || access; }
    /// Takes the frames outside its own. A stack without its function gives none.
    void setCallers(const replay::CallStack& stack);
};

struct GrowthPlot;

/// A claim about the cause of the symptom, with the steps that support it.
struct Verdict {
    enum class Blame : std::uint8_t {
        None,   ///< The search has led there, but the code can be correct.
        Either, ///< Two places disagree.
        Cause,
    };
    QString claim;
    QVector<Step> steps = {}; ///< The cause, its inputs, and then the way to the symptom.
    /// The experiment in which the symptom has disappeared. If it is empty, the verdict is a lead.
    QString experiment = {};
    QString evidence = {}; ///< An experiment that supports a lead, but does not confirm it.
    Blame blame = Blame::None;
    /// The rank that has contributed to the first reduction that its inputs have passed.
    std::optional<RankId> contributor = {};
    std::shared_ptr<const GrowthPlot> plot = {}; ///< The plot of a blow-up.
    /// If it is false, the verdict is shown as a fact with steps, and is no lead.
    bool reachesSymptom = true;
    QStringList commands = {}; ///< It is as in Fact.
    QString finding = {};      ///< The text of the finding that it states.

    [[nodiscard]] bool isConfirmed() const { return !experiment.isEmpty(); }
    /// A step at the line of an earlier one with its role is folded into that.
    void add(const Step& step);
    /// `links` go backwards in time, as in a chain. The earliest becomes the cause if there is none yet.
    void addEffects(const QVector<replay::OriginLink>& links);
    /// Drops steps from the middle until they fit a screen.
    void shorten();
};

/// A source line on which the symptom depends.
struct Dependence {
    RankId rank; ///< The rank of its nearest execution.
    replay::SourceLocation location;
    dependences::Kind kind;
    int distance; ///< The distance is counted in statements.
};

struct Explanation {
    Symptom kind = Symptom::None;
    QString symptom;
    std::vector<std::pair<Symptom, QString>> otherSymptoms;
    std::vector<Fact> facts;
    std::vector<Verdict> verdicts; ///< The best one first.
    std::vector<Exclusion> exclusions;
    std::vector<Dependence> dependences;
    QStringList notes;        ///< Notes on what could not be searched.
    QString interruption;     ///< Why the search has ended early, or could not decide.
    bool isUndecided = false; ///< It is true if there is no symptom, but some results may be wrong.

    [[nodiscard]] bool hasSymptom() const { return kind != Symptom::None; }
    [[nodiscard]] bool isConfirmed() const { return !verdicts.empty() && verdicts.front().isConfirmed(); }
    /// Returns the first verdict that reaches the symptom, or null.
    [[nodiscard]] const Verdict* lead() const;
    /// Returns the steps of all verdicts, in the order of their numbers.
    [[nodiscard]] QVector<Step> steps() const;
};

/// Returns false if the line is unknown.
[[nodiscard]] bool isSameLine(const replay::SourceLocation& one, const replay::SourceLocation& other);
[[nodiscard]] QString elided(const QString& text, qsizetype width);
/// Returns the first lines, and the number of the others.
[[nodiscard]] QStringList firstLinesOf(const QStringList& lines, qsizetype most);

} // namespace stopline::explain
