// The rows of the command palette.
#pragma once

#include "app/dispatch/dispatcher.h"

#include <QAction>
#include <QPointer>

namespace stopline::app {

/// An item of the menus, or a line for the command registry.
struct PaletteEntry {
    QString name;
    QString help; ///< The help text, or the reason why the entry is not available.
    QString key{};
    bool available = true;
    QPointer<QAction> action{};
    QString line{};          ///< It is used if there is no action.
    bool incomplete = false; ///< It is true if `line` needs arguments.
};

/// Returns the entries that match `text`, best first. An empty text matches all. `actions` may be in no menu.
[[nodiscard]] QList<PaletteEntry> paletteEntries(const QString& text, const QList<QAction*>& menus,
                                                 const QList<QAction*>& actions, Dispatcher& dispatcher);

} // namespace stopline::app
