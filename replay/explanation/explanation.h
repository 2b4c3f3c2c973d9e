// The answer of `explain`.
#pragma once

#include "replay/findings/finding.h"
#include "replay/reverse/origin_chain.h"

namespace stopline::explain {

/// A place in the run.
struct Step {
    enum class Role : std::uint8_t {
        Cause,
        Input, ///< a value that the cause has used, or what another rank has done instead
        Effect,
    };
    Role role = Role::Effect;
    RankId rank{0};
    EventIndex event{0};
    replay::SourceLocation location = {};
    QString text = {};
    std::optional<replay::Target> target = {};
    std::optional<replay::FindingSide> access = {}; ///< of a memory error or race, in place of the target
    QString source = {};
    int repeats = 1; ///< the links at this line that it stands for

    [[nodiscard]] static Step of(const replay::OriginLink& link, Role role);
    [[nodiscard]] bool isReachable() const { return target || access; }
};

struct Verdict {
    QString claim;
    QVector<Step> steps = {}; ///< the cause, its inputs, and then the way to the symptom
    QString experiment = {};  ///< that has confirmed it; empty: it is a lead

    [[nodiscard]] bool isConfirmed() const { return !experiment.isEmpty(); }
    /// A step at the line of an earlier one with its role is folded into that.
    void add(const Step& step);
    /// `links` go backwards in time, as in a chain. The earliest becomes the cause if there is none yet.
    void addEffects(const QVector<replay::OriginLink>& links);
    /// Drops steps from the middle until they fit a screen.
    void shorten();
};

struct Explanation {
    QString kind; ///< of the symptom, as listed in the manual; empty: there is none
    QString symptom;
    std::vector<Verdict> verdicts; ///< the best one first
    QStringList ruledOut;
    QStringList notes;    ///< on what could not be searched
    QString interruption; ///< why the search has ended early

    [[nodiscard]] bool isConfirmed() const { return !verdicts.empty() && verdicts.front().isConfirmed(); }
    /// Those of all verdicts, in the order of their numbers.
    [[nodiscard]] QVector<Step> steps() const;
};

} // namespace stopline::explain
