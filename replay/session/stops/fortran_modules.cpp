#include "replay/session/stops/fortran_modules.h"

#include "replay/job/countdown.h"

#include <QRegularExpression>

namespace stopline::replay {

using namespace Qt::StringLiterals;

namespace {

QString moduleName(const QString& handle) {
    return handle.section(u' ', 1);
}

} // namespace

FortranModules& FortranModules::of(mi::GdbSession& gdb) {
    auto* modules = gdb.findChild<FortranModules*>();
    return modules != nullptr ? *modules : *new FortranModules(gdb);
}

void FortranModules::list(mi::Scope scope, const ResultHandler<QVector<mi::Variable>>& handler) {
    m_scope = scope;
    mi::callHelper(m_gdb, scope, "fortran.modules", {}, [handler](const Result<QJsonValue>& found) {
        if (!found) {
            handler(found.error());
            return;
        }
        QVector<mi::Variable> rows;
        for (const QString& name : found.value().toObject().keys()) {
            const qsizetype count = found.value()[name].toArray().size();
            rows.append({u"module "_s + name,
                         {},
                         count == 1 ? u"1 variable"_s : u"%1 variables"_s.arg(count),
                         false,
                         true});
        }
        handler(rows);
    });
}

void FortranModules::qualify(mi::Scope scope, const QString& expression,
                             const ResultHandler<QString>& handler) {
    static const QRegularExpression runtime(u"fortran|libifcore|libflang|libmpi_mpifh|libmpi(ch)?fort"_s);
    const QVector<mi::Library> libraries = m_gdb.libraries();
    if (std::none_of(libraries.begin(), libraries.end(),
                     [](const mi::Library& library) { return library.path.contains(runtime); })) {
        handler(expression);
        return;
    }
    mi::callHelper(m_gdb, scope, "fortran.qualify", {expression},
                   [expression, handler](const Result<QJsonValue>& found) {
                       if (found) {
                           handler(found.value().toString());
                       } else {
                           handler(found.error().code == ErrorCode::Unavailable ? Result<QString>(expression)
                                                                                : found.error());
                       }
                   });
}

void FortranModules::open(mi::Scope scope, const QString& name, const ResultHandler<mi::ValueTree>& handler) {
    m_scope = scope;
    mi::callHelper(m_gdb, scope, "fortran.layout", {moduleName(name)},
                   [this, name, handler](const Result<QJsonValue>& found) {
                       if (!found) {
                           handler(found.error());
                           return;
                       }
                       m_opened[name].layout = found.value().toArray();
                       handler(mi::ValueTree{name, name, {}, {}, int(m_opened[name].layout.size())});
                   });
}

void FortranModules::parts(const QString& name, int from, int to,
                           const ResultHandler<QVector<mi::ValueTree>>& handler) {
    const QJsonArray layout = m_opened[name].layout;
    const auto rows =
        std::make_shared<QVector<mi::ValueTree>>(std::max(0, std::min(to, int(layout.size())) - from));
    const auto cancelled = std::make_shared<std::optional<Error>>();
    const Countdown opened([rows, cancelled, handler] {
        handler(*cancelled ? Result<QVector<mi::ValueTree>>(**cancelled) : *rows);
    });
    for (int row = 0; row < rows->size(); ++row) {
        const QString variable = layout[from + row][0].toString();
        opened.begin();
        m_gdb.openValue(
            moduleName(name) + u"::"_s + variable, m_scope.thread, m_scope.frame,
            [this, name, variable, rows, row, cancelled, opened](const Result<mi::ValueTree>& value) {
                mi::ValueTree& part = (*rows)[row];
                if (value) {
                    part = value.value();
                    m_opened[name].handles << part.handle;
                } else if (value.error().code == ErrorCode::GdbError) {
                    part.value = value.error().text;
                } else {
                    *cancelled = value.error();
                }
                part.name = variable;
                opened();
            });
    }
    QMetaObject::invokeMethod(this, opened, Qt::QueuedConnection);
}

void FortranModules::update(const std::function<void(const QVector<mi::ValueChange>&)>& handler) {
    const auto changes = std::make_shared<QVector<mi::ValueChange>>();
    const Countdown compared([changes, handler] { handler(*changes); });
    for (const auto& entry : m_opened) {
        compared.begin();
        mi::callHelper(m_gdb, m_scope, "fortran.layout", {moduleName(entry.first)},
                       [entry, changes, compared](const Result<QJsonValue>& now) {
                           if (now && now.value().toArray() != entry.second.layout) {
                               changes->append({entry.first, {}, {}, 1});
                           }
                           compared();
                       });
    }
    compared();
}

void FortranModules::close(const QString& name) {
    if (const auto entry = m_opened.extract(name)) {
        for (const QString& handle : std::as_const(entry.mapped().handles)) {
            m_gdb.closeValue(handle);
        }
    }
}

} // namespace stopline::replay
