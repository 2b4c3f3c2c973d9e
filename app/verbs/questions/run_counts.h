#pragma once

#include "app/verbs/questions/question.h"

namespace stopline::app {

/// Prints the lines that a rank has run only in this run, or only in the good one.
Task<> compareCountsWithGoodRun(Context& c, const QuestionLine& line, RankId rank, seek::ScanRange range);

} // namespace stopline::app
