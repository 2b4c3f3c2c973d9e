#pragma once

#include "app/verbs/questions/question.h"

namespace stopline::app {

/// A call that some ranks have made, and others have passed over.
struct PartingCall {
    seek::SourceFrame line;
    QString text;      ///< The text says how the ranks differ there.
    RankRanges ranges; ///< The ranges begin at the last call that the ranks had in common.
};

/// Compares the stacks of the ranks' collective calls, or else those of their last calls.
Task<PartingCall> findPartingCall(Context& c, RankRanges ranges);

} // namespace stopline::app
