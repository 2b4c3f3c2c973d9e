#include "app/window/palette_entries.h"

#include "app/dispatch/line_spelling.h"

#include <QMenu>

namespace stopline::app {

using namespace Qt::StringLiterals;

namespace {

/// Better matches come first.
enum class PaletteMatch { StartOfName, TypedLine, Name, Help, None };

QString withoutMnemonic(const QAction* action) {
    return action->text().remove(u'&');
}

PaletteEntry actionEntry(QAction* action, const QString& prefix) {
    return {.name = prefix + withoutMnemonic(action),
            .help = action->statusTip(),
            .key = action->shortcut().toString(QKeySequence::NativeText),
            .available = action->isEnabled(),
            .action = action};
}

void addMenuEntries(const QMenu* menu, const QString& prefix, QList<PaletteEntry>& entries) {
    for (QAction* action : menu->actions()) {
        if (action->menu() != nullptr) {
            addMenuEntries(action->menu(), withoutMnemonic(action) + u": "_s, entries);
        } else if (!action->isSeparator() && action->isVisible()) {
            entries << actionEntry(action, prefix);
        }
    }
}

PaletteEntry verbEntry(const Command& command) {
    // gdb's defaults for these, such as all breakpoints, are too much for one Enter in a list.
    static const QStringList kAskFirst = u"break tbreak delete enable disable thread"_s.split(u' ');
    return {.name = command.usage.toString().simplified(),
            .help = command.help.toString().simplified(),
            .line = command.name(),
            .incomplete = !command.acceptsCount(0) || kAskFirst.contains(command.name())};
}

/// The text as a command line, if it is a verb with arguments, or an alias.
std::optional<PaletteEntry> typedEntry(const QString& text, Dispatcher& dispatcher) {
    const Registry& registry = dispatcher.registry();
    const Registry::Entry command = registry.find(normalizeLine(registry, text).section(u' ', 0, 0));
    if (!command || text.compare(command->name(), Qt::CaseInsensitive) == 0) {
        return std::nullopt;
    }
    const PaletteEntry verb = verbEntry(*command);
    return PaletteEntry{.name = text, .help = u"%1: %2"_s.arg(verb.name, verb.help), .line = text};
}

PaletteMatch matchOf(const PaletteEntry& entry, const QString& text) {
    const QStringList words = text.split(u' ', Qt::SkipEmptyParts);
    const auto hasAll = [&words](const QString& where) {
        return std::ranges::all_of(
            words, [&](const QString& word) { return where.contains(word, Qt::CaseInsensitive); });
    };
    if (entry.name.startsWith(text, Qt::CaseInsensitive)) {
        return PaletteMatch::StartOfName;
    }
    if (hasAll(entry.name)) {
        return PaletteMatch::Name;
    }
    return hasAll(entry.name + u' ' + entry.help) ? PaletteMatch::Help : PaletteMatch::None;
}

} // namespace

QList<PaletteEntry> paletteEntries(const QString& text, const QList<QAction*>& menus,
                                   const QList<QAction*>& actions, Dispatcher& dispatcher) {
    const QString wanted = text.trimmed();
    QList<PaletteEntry> all;
    for (const QAction* menu : menus) {
        addMenuEntries(menu->menu(), {}, all);
    }
    for (QAction* action : actions) {
        if (std::ranges::none_of(all, [action](const PaletteEntry& one) { return one.action == action; })) {
            all << actionEntry(action, {});
        }
    }
    for (const Registry::Entry& command : dispatcher.registry().commands()) {
        all << verbEntry(*command);
    }
    std::map<PaletteMatch, QList<PaletteEntry>> groups;
    for (const PaletteEntry& entry : std::as_const(all)) {
        groups[matchOf(entry, wanted)] << entry;
    }
    QList<PaletteEntry>& best = groups[PaletteMatch::StartOfName];
    if (const auto typed = typedEntry(wanted, dispatcher)) {
        if (!dispatcher.parse(wanted)) {
            groups[PaletteMatch::Help] << *typed;
        } else if (!wanted.contains(u' ')) { // an alias
            best << *typed;
        } else { // it must not lose against a usage that starts like it
            best.removeIf([](const PaletteEntry& entry) { return !entry.action; });
            groups[PaletteMatch::TypedLine] << *typed;
        }
    }
    std::ranges::stable_partition(
        best, [&](const PaletteEntry& entry) { return !entry.action && entry.line == wanted; });
    groups.erase(PaletteMatch::None);
    QList<PaletteEntry> entries;
    for (const auto& [match, group] : groups) {
        entries += group;
    }
    return entries;
}

} // namespace stopline::app
