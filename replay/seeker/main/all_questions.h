#pragma once

#include "replay/seeker/questions/dispatch/question_table.h"

namespace stopline::seek {

/// The table of all requests that the seeker answers. Its rows own the state that they keep between queries.
/// The arguments must outlive it.
[[nodiscard]] QuestionTable allQuestions(Inquiry& inquiry, const HistorySearch& search);

} // namespace stopline::seek
