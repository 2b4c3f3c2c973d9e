#include "app/dispatch/completion.h"

#include "app/dispatch/line_spelling.h"
#include "app/dispatch/script_line.h"

namespace stopline::app {

namespace {

QStringList verbCompletions(const Registry& registry) {
    QStringList words = registry.aliases().keys();
    words.removeIf([](const QString& alias) { return alias.size() <= 2; });
    return registry.names() + words;
}

/// The argument to which the word after `words` belongs; null if the command takes no more.
const Argument* nextArgument(const Command& command, const QStringList& words) {
    for (const Argument& argument : command.arguments) {
        if (!argument.keyword.isEmpty() && !words.isEmpty() && words.last() == argument.keyword) {
            return &argument;
        }
    }
    for (const Argument& argument : command.arguments) { // an expression may have several words
        if (!argument.keyword.isEmpty() && argument.kind == arg::Expression &&
            words.contains(argument.keyword)) {
            return &argument;
        }
    }
    qsizetype index = 0;
    for (const Argument& argument : command.arguments) {
        if (argument.keyword.isEmpty() && (argument.repeats || index++ == words.size())) {
            return &argument;
        }
    }
    return nullptr;
}

} // namespace

QStringList completeLine(const Registry& registry, const QString& before,
                         const std::function<QStringList(ArgumentKind)>& known) {
    QStringList words = splitWords(normalizeLine(registry, before.trimmed()));
    if (words.isEmpty()) {
        return verbCompletions(registry);
    }
    const Registry::Entry command = registry.find(words.takeFirst());
    const Argument* argument = command ? nextArgument(*command, words) : nullptr;
    if (argument == nullptr) {
        return {};
    }
    return (argument->kind == arg::Verb ? verbCompletions(registry) : known(argument->kind)) +
           argument->choiceList();
}

} // namespace stopline::app
