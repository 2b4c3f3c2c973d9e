#pragma once

#include "replay/debugger/job/rank_view.h"

#include <QObject>
#include <QString>

namespace stopline::app {

/// Returns the name of a command in the tool bar, the menus and the manual.
[[nodiscard]] inline QString actionName(replay::Verb verb) {
    switch (verb) {
    case replay::Verb::Rollback:
        return QObject::tr("Message back");
    case replay::Verb::Forward:
        return QObject::tr("Message forward");
    case replay::Verb::ReverseNext:
        return QObject::tr("Line back");
    default:
        return verbName(verb);
    }
}

/// Returns the object of "Undo". Explain is made of several searches, whose names the user has never seen.
[[nodiscard]] inline QString historyName(replay::Verb verb) {
    using replay::Verb;
    const bool isSearch =
        verb == Verb::Origin || verb == Verb::Values || verb == Verb::FirstNan || verb == Verb::When;
    return isSearch ? QObject::tr("the search") : actionName(verb);
}

} // namespace stopline::app
