// `values` and `when` without a line. See resources/docs/internals/over-time.md.
#pragma once

#include "app/dispatch/context.h"
#include "app/verbs/questions/question_line.h"

namespace stopline::app {

Task<> listValuesOverTime(Context& c, QuestionLine line);
Task<> findFirstStep(Context& c, QuestionLine line);
/// Lists the curves of the logged reductions. With a number, it lists the points of that curve.
Task<> listCurves(Context& c, QuestionLine line, QString number);

} // namespace stopline::app
