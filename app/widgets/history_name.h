#pragma once

#include "replay/job/rank_view.h"

#include <QObject>
#include <QString>

namespace stopline::app {

/// The object of "Undo". Explain is made of several searches, whose names the user has never seen.
[[nodiscard]] inline QString historyName(replay::Verb verb) {
    using replay::Verb;
    const bool isSearch =
        verb == Verb::Origin || verb == Verb::Values || verb == Verb::FirstNan || verb == Verb::When;
    return isSearch ? QObject::tr("the search") : verbName(verb);
}

} // namespace stopline::app
