#pragma once

#include "gdbmi/gdb/gdb_requests.h"

#include <QJsonArray>
#include <QObject>
#include <QStringList>

#include <map>

namespace stopline::replay {

/// The Fortran modules that are open as values in one gdb. It is a member of KeptValues, and must last as
/// long as that gdb can answer.
struct OpenModules : QObject {
    struct Module {
        QJsonArray layout;
        QStringList handles; ///< The handles of the module's variables.
    };

    mi::Scope scope; ///< The frame that was last looked at.
    std::map<QString, Module> byHandle;
};

} // namespace stopline::replay
