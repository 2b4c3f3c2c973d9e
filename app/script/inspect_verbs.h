// The verbs for views across ranks, threads, frames and groups.
#pragma once

#include "app/script/verb_context.h"

namespace stopline::app {

Status performInspectVerb(const VerbContext& context);
/// Removes a trailing "rank RANKS" from `text` and returns RANKS, or nothing.
QString takeRankSuffix(QString& text);

} // namespace stopline::app
