#pragma once

#include "replay/debugger/job/launch/seeker_presence.h"

namespace stopline::app {

/// Returns why no search can begin in this installation, as a sentence. Otherwise the result is empty.
[[nodiscard]] inline QString noSeekerSentence() {
    const QString why = replay::whyNoSeeker();
    return why.isEmpty() ? why : why.left(1).toUpper() + why.mid(1) + u'.';
}

/// Enables a button or an action that begins a search. Without the seeker it stays off, and its tip says why.
template <typename Control>
void enableSearchControl(Control* control, bool isPossible = true) {
    const QString why = noSeekerSentence();
    control->setEnabled(isPossible && why.isEmpty());
    if (!why.isEmpty()) {
        control->setToolTip(why);
    }
}

} // namespace stopline::app
