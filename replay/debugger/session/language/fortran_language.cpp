// Fortran adds modules to gdb's values. A module is a value whose expression and handle are both "module
// NAME".
#include "gdbmi/base/diagnostics/assertion.h"
#include "replay/debugger/job/countdown.h"
#include "replay/debugger/session/language/language.h"
#include "replay/debugger/session/language/open_modules.h"

namespace stopline::replay {

using namespace Qt::StringLiterals;

namespace {

OpenModules& modulesIn(FrameContext in) {
    STOPLINE_ASSERT(in.openModules != nullptr, "a request for values names the open modules of its gdb");
    return *in.openModules;
}

QString moduleName(const QString& handle) {
    return handle.section(u' ', 1);
}

Result<QVector<mi::Variable>> variableRows(const QJsonValue& rows) {
    QVector<mi::Variable> variables;
    for (const QJsonValue row : rows.toArray()) {
        variables.append({row[u"name"].toString(), row[u"type"].toString(), row[u"value"].toString(),
                          row[u"argument"].toBool(), row[u"composite"].toBool()});
    }
    return variables;
}

class FortranLanguage final : public Language {
  public:
    /// gdb has no keyword arguments, and would assign to `dim` in size(a, dim=1). For the intrinsics that are
    /// skipped here, source/keywords.py removes the keywords. Parentheses count as subscripts.
    FortranLanguage()
        : Language(
              {.literal = uR"( "[^"]*+" | '[^']*+' )"_s,
               .skipped =
                   uR"( [=/<>]= | => | \b(?i:real|integer|logical|complex|character) \s*\(\s*(?i:kind)\s*=
                        | (?<![\w%$]) (?i:size|[lu]bound|shape|allocated|associated|kind|rank|loc|sizeof|abs|sqrt|mod
                                          |modulo|floor|ceiling|cmplx|maxval|minval|sum|any)
                          \s* (?<list> \( (?: (?&text) | (?&list) | [^()'"]++ )*+ \) ) )"_s,
               .assignment = u"="_s,
               .call = u"(*FAIL)"_s,
               .wholeAssignment = uR"( (?:[\w$%:\s]|\(\))++ = )"_s,
               .operatorWord = uR"( \.[A-Za-z]+\. | sizeof\b )"_s,
               .path = uR"( (?<![\w%])(?<!\d\.) (?: [A-Za-z_]\w* (?:\([-+*\w, ]+\))? % )* )"_s,
               .handlePrefix = u"module "_s,
               .hasModules = true}) {}

    /// gdb lists them unless the code is optimised or parallel, or one of them spoils its list.
    void variables(FrameContext in, const Handler<QVector<mi::Variable>>& handler) const override {
        mi::callHelper(in.gdb, in.scope, "fortran.variables", {false},
                       [=, this](const Result<QJsonValue>& found) {
                           if (found && found.value().isArray()) {
                               handler(variableRows(found.value()));
                               return;
                           }
                           Language::variables(in, [=](const Result<QVector<mi::Variable>>& listed) {
                               if (listed || listed.error().code != ErrorCode::GdbError) {
                                   handler(listed);
                                   return;
                               }
                               mi::callHelper(in.gdb, in.scope, "fortran.variables", {true},
                                              [=](const Result<QJsonValue>& rows) {
                                                  handler(rows ? variableRows(rows.value()) : listed);
                                              });
                           });
                       });
    }

    /// Adds "module::" to the names of modules' variables, and replaces those that gdb cannot evaluate.
    void qualify(FrameContext in, const QString& expression, const Handler<QString>& handler) const override {
        if (ownsHandle(expression)) {
            handler(expression);
            return;
        }
        Language::qualify(in, expression, handler);
    }

    /// gdb would show polymorphic objects and strings of deferred length as pointers.
    void evaluate(FrameContext in, const QString& expression,
                  const Handler<QString>& handler) const override {
        mi::callHelper(in.gdb, in.scope, "fortran.text", {expression},
                       [=, this](const Result<QJsonValue>& text) {
                           if (text && text.value().isString()) {
                               handler(text.value().toString());
                           } else if (text || text.error().code == ErrorCode::GdbError) {
                               Language::evaluate(in, expression, handler);
                           } else {
                               handler(text.error());
                           }
                       });
    }

    void assign(FrameContext in, const QString& expression, const Handler<QString>& handler) const override {
        Language::evaluate(in, expression, handler);
    }

    void modules(FrameContext in, const Handler<QVector<mi::Variable>>& handler) const override {
        modulesIn(in).scope = in.scope;
        mi::callHelper(in.gdb, in.scope, "fortran.modules", {}, [handler](const Result<QJsonValue>& found) {
            QVector<mi::Variable> rows;
            for (const QString& name : found ? found.value().toObject().keys() : QStringList()) {
                const qsizetype count = found.value()[name].toArray().size();
                const QString summary = count == 1 ? u"1 variable"_s : u"%1 variables"_s.arg(count);
                rows.append({u"module "_s + name, {}, summary, false, true});
            }
            handler(found ? Result<QVector<mi::Variable>>(rows) : found.error());
        });
    }

    void open(FrameContext in, const QString& name, const Handler<mi::ValueTree>& handler) const override {
        if (!ownsHandle(name)) {
            Language::open(in, name, handler);
            return;
        }
        modulesIn(in).scope = in.scope;
        mi::callHelper(
            in.gdb, in.scope, "fortran.layout", {moduleName(name)}, [=](const Result<QJsonValue>& found) {
                if (!found) {
                    handler(found.error());
                    return;
                }
                const QJsonArray layout = modulesIn(in).byHandle[name].layout = found.value().toArray();
                handler(mi::ValueTree{name, name, {}, {}, int(layout.size())});
            });
    }

    void parts(FrameContext in, const QString& name, int from, int to,
               const Handler<QVector<mi::ValueTree>>& handler) const override {
        OpenModules& open = modulesIn(in);
        const QJsonArray layout = open.byHandle[name].layout;
        const auto rows =
            std::make_shared<QVector<mi::ValueTree>>(std::max(0, std::min(to, int(layout.size())) - from));
        const auto cancelled = std::make_shared<std::optional<Error>>();
        const Countdown opened([rows, cancelled, handler] {
            handler(*cancelled ? Result<QVector<mi::ValueTree>>(**cancelled) : *rows);
        });
        for (int row = 0; row < rows->size(); ++row) {
            const QString variable = layout[from + row][0].toString();
            const auto take = [=, &open](const Result<mi::ValueTree>& value) {
                mi::ValueTree& part = (*rows)[row];
                if (value) {
                    part = value.value();
                    open.byHandle[name].handles << part.handle;
                } else if (value.error().code == ErrorCode::GdbError) {
                    part.value = value.error().text;
                } else {
                    *cancelled = value.error();
                }
                part.name = variable;
                opened();
            };
            opened.begin();
            Language::open({in.gdb, open.scope}, moduleName(name) + u"::"_s + variable, take);
        }
        QMetaObject::invokeMethod(&open, opened, Qt::QueuedConnection);
    }

    /// Reports the open modules in which an array was allocated or resized, which gdb does not notice.
    void update(FrameContext in, const Handler<QVector<mi::ValueChange>>& handler) const override {
        const OpenModules& open = modulesIn(in);
        const auto changes = std::make_shared<QVector<mi::ValueChange>>();
        const Countdown compared([changes, handler] { handler(*changes); });
        for (const auto& entry : open.byHandle) {
            compared.begin();
            mi::callHelper(in.gdb, open.scope, "fortran.layout", {moduleName(entry.first)},
                           [entry, changes, compared](const Result<QJsonValue>& now) {
                               if (now && now.value().toArray() != entry.second.layout) {
                                   changes->append({entry.first, {}, {}, 1});
                               }
                               compared();
                           });
        }
        compared();
    }

    void close(FrameContext in, const QString& name) const override {
        const auto entry = modulesIn(in).byHandle.extract(name);
        for (const QString& handle : entry ? entry.mapped().handles : QStringList()) {
            in.gdb.closeValue(handle);
        }
    }
};

} // namespace

const Language& fortranLanguage() {
    static const FortranLanguage language;
    return language;
}

} // namespace stopline::replay
