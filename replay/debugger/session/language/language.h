#pragma once

#include "gdbmi/gdb/gdb_requests.h"
#include "replay/debugger/job/frames/frame_id.h"

#include <QRegularExpression>

namespace stopline::replay {

struct OpenModules;

/// The frame of a request. The level in `scope` is that of a FrameId. Requests with a handle ignore it.
struct FrameContext {
    mi::GdbSession& gdb;
    mi::Scope scope;
    /// These are the open modules of `gdb`. Only modules(), open(), parts(), update() and close() need them.
    OpenModules* openModules = nullptr;
};

/// The expressions, locations and values of a language. The default requests leave the work to gdb. All
/// sessions share the objects that cLanguage(), fortranLanguage() and pythonLanguage() return.
class Language {
  public:
    template <typename T>
    using Handler = mi::GdbSession::Handler<T>;

    /// The strings are regular expressions, in which spaces are ignored.
    struct Traits {
        QString literal; ///< It matches a string or a character.
        QString skipped; ///< It matches further tokens in which assignments and calls are not looked for.
        QString assignment;
        QString call;
        QString wholeAssignment; ///< It sees () in the place of each literal and each pair of brackets.
        QString operatorWord;
        /// It matches the path from a variable to one of its members, without the member's name.
        QString path;
        QString handlePrefix = {};
        bool hasModules = false;
    };

    explicit Language(const Traits& traits);
    virtual ~Language() = default;

    /// Returns true if an operator in the expression would change the rank.
    [[nodiscard]] bool assigns(const QString& expression) const;
    /// Returns true if the whole expression is an assignment or an increment, so `print` may perform it.
    [[nodiscard]] bool isAssignment(const QString& expression) const;
    /// Returns true if the expression may run a function of the program in the rank itself.
    [[nodiscard]] bool calls(const QString& expression) const;
    [[nodiscard]] bool startsWithOperatorWord(const QString& text) const {
        return text.contains(m_operatorWord);
    }
    /// The variable at a column of a source line, with the path to it: "cells[i].mass". It neither assigns
    /// nor calls.
    [[nodiscard]] QString variableAt(const QString& line, qsizetype column) const;
    [[nodiscard]] bool hasModules() const { return m_traits.hasModules; }
    [[nodiscard]] bool ownsHandle(const QString& handle) const {
        return handle.startsWith(m_traits.handlePrefix);
    }

    /// Where gdb's own commands run.
    [[nodiscard]] virtual mi::Scope gdbScope(mi::Scope scope) const { return scope; }
    /// Calls a helper that finds memory, such as "arrays.describe", or the language's counterpart of it.
    virtual void locate(FrameContext in, const char* helper, const QJsonArray& arguments,
                        const Handler<QJsonValue>& handler) const;
    /// Completes the names in an expression for evaluate() and open(), and fails if it would assign. It may
    /// answer at once, as may update().
    virtual void qualify(FrameContext in, const QString& expression, const Handler<QString>& handler) const;
    /// Like qualify(), for assign().
    virtual void qualifyChange(FrameContext in, const QString& expression,
                               const Handler<QString>& handler) const;
    // These are as in InspectorApi.
    virtual void variables(FrameContext in, const Handler<QVector<mi::Variable>>& handler) const {
        in.gdb.variables(in.scope.thread, in.scope.frame, handler);
    }
    virtual void modules(FrameContext in, const Handler<QVector<mi::Variable>>& handler) const;
    virtual void evaluate(FrameContext in, const QString& expression, const Handler<QString>& handler) const {
        in.gdb.evaluate(expression, in.scope.thread, in.scope.frame, handler);
    }
    virtual void assign(FrameContext in, const QString& expression, const Handler<QString>& handler) const {
        evaluate(in, expression, handler);
    }
    virtual void open(FrameContext in, const QString& expression,
                      const Handler<mi::ValueTree>& handler) const {
        in.gdb.openValue(expression, in.scope.thread, in.scope.frame, handler);
    }
    virtual void parts(FrameContext in, const QString& handle, int from, int to,
                       const Handler<QVector<mi::ValueTree>>& handler) const {
        in.gdb.valueParts(handle, from, to, handler);
    }
    virtual void update(FrameContext in, const Handler<QVector<mi::ValueChange>>& handler) const {
        in.gdb.updateValues(handler);
    }
    virtual void close(FrameContext in, const QString& handle) const { in.gdb.closeValue(handle); }

  private:
    Traits m_traits;
    QRegularExpression m_assignment, m_call, m_enclosed, m_wholeAssignment, m_operatorWord, m_path;
};

[[nodiscard]] const Language& cLanguage();
[[nodiscard]] const Language& fortranLanguage();
[[nodiscard]] const Language& pythonLanguage();

/// The error for an expression that assigns where it may only look.
[[nodiscard]] Error refusedAssignment(const QString& expression);

/// An unknown language counts as C.
[[nodiscard]] const Language& languageOf(FrameId frame);
[[nodiscard]] const Language& languageOfHandle(const QString& handle);
/// As languageOf(), but asks gdb about an unknown one in a process that has Fortran code.
void findLanguage(FrameContext in, LanguageId known, const std::function<void(const Language&)>& then);

} // namespace stopline::replay
