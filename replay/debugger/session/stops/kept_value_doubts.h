#pragma once

#include "replay/debugger/session/language/language.h"

#include <QJsonObject>

namespace stopline::replay {

/// Sets the doubts of the values that one gdb keeps, and of their parts. It is a member of KeptValues.
class KeptValueDoubts final : public QObject {
  public:
    using Values = QVector<mi::ValueTree>;
    using Changes = QVector<mi::ValueChange>;

    explicit KeptValueDoubts(mi::GdbSession& gdb) : m_gdb(gdb) {}

    void markOpened(const mi::ValueTree& value, const QString& expression, mi::Scope scope, bool fortran,
                    const std::function<void(Values)>& done);
    void markParts(const QString& whole, const Values& parts, const std::function<void(Values)>& done);
    /// A value whose doubt comes or goes counts as changed.
    void markChanges(const Changes& changes, const std::function<void(Changes)>& done);
    void close(const QString& handle);

  private:
    struct Kept {
        QString root; ///< This is the handle of the opened value.
        /// It has the names that lead to the value. All subscripts are 0, so that elements share a question.
        QString expression;
        mi::Scope scope;
        bool fortran = false;
        bool hasParts = false; ///< If the value has parts, only they are marked.
        QString value = {};
        QString doubt = {};
    };

    void mark(const Values& values, const std::function<void(Values)>& done);
    /// Renews the doubts of these values, and passes on the handles of those that now have another one.
    void renew(const QStringList& handles, const std::function<void(const QStringList&)>& done);
    [[nodiscard]] QString doubtOf(const QString& handle, const QString& value) const;

    mi::GdbSession& m_gdb;
    std::map<QString, Kept> m_kept; ///< The keys are gdb's handles.
};

} // namespace stopline::replay
