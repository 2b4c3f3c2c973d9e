#pragma once

#include "replay/debugger/session/api/interface.h"
#include "replay/debugger/session/api/session_types.h"

namespace stopline::replay {

/// The last value that a variable, or a member of one, had in this call before it was optimised out.
struct LastValue {
    QString name;
    int hiddenBy = 0;   ///< This many variables in inner blocks have the same name.
    QString value = {}; ///< If it is empty, there is no value, and `remark` says why.
    QString file = {};
    int line = 0;
    bool earlierIteration = false;
    QString remark = {};

    /// "last value 2.5, at line 31"
    [[nodiscard]] QString text() const;
};

/// A variable that has the location of others.
struct MergedVariable {
    QString name;
    QString place; ///< It is a text such as "register rbx" or "memory".
    QStringList others;

    [[nodiscard]] QString text() const;
};

struct OptimisedVariables {
    QVector<LastValue> last = {};
    QVector<MergedVariable> merged = {};
    QStringList notes = {};

    /// The entries of a variable and of its members.
    [[nodiscard]] QVector<LastValue> lastOf(const QString& name, int hiddenBy = 0) const;
    /// Returns null unless the variable is merged.
    [[nodiscard]] const MergedVariable* mergedOf(const QString& name, int hiddenBy = 0) const;
    /// Returns the results of lastOf() and mergedOf() as text. Only the lines about members begin with a
    /// name.
    [[nodiscard]] QStringList linesAbout(const QString& name, int hiddenBy = 0) const;
};

[[nodiscard]] bool hasOptimisedOut(const QVector<mi::Variable>& variables);
/// LastValue::hiddenBy for one of the variables of a frame.
[[nodiscard]] int hiddenByOf(const QVector<mi::Variable>& variables, qsizetype index);

/// Recovers the variables of optimised code from the past. Its searches are no operations: they move no rank,
/// and other ranks go on running.
class LastValueApi : public Interface {
  public:
    using Progress = std::function<void(const QString&)>;

    /// `expression` names a local variable or a member of one; if it is empty, all are meant. A failed replay
    /// becomes the remark of each value.
    virtual Task<OptimisedVariables> find(RankId rank, FrameId frame, QString expression,
                                          Progress progress) = 0;
    /// Ends the replays of find() for a rank. Its tasks still give a result. Call it before destroying one.
    virtual void cancel(RankId rank) = 0;
};

} // namespace stopline::replay
