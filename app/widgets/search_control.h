#pragma once

#include "replay/job/launch/seeker_presence.h"

namespace stopline::app {

/// Enables a button or an action that begins a search. Without the seeker it stays off, and its tip says why.
template <typename Control>
void enableSearchControl(Control* control, bool isPossible = true) {
    const QString why = replay::whyNoSeeker();
    control->setEnabled(isPossible && why.isEmpty());
    if (!why.isEmpty()) {
        control->setToolTip(why.left(1).toUpper() + why.mid(1) + u'.');
    }
}

} // namespace stopline::app
