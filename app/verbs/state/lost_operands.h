#pragma once

#include "app/dispatch/context.h"

namespace stopline::app {

/// Returns the value of an expression that gdb cannot evaluate, if a replay finds its lost operands and they
/// cannot have changed since. Otherwise the text is empty.
Task<replay::EvaluatedValue> recoverValue(Context& c, RankId rank, replay::FrameId frame, QString expression);

/// Use it for an expression that gdb cannot evaluate. If integers in it are optimised out, this prints its
/// value with their last values, and returns the reason for the failure. Otherwise the text is empty.
Task<QString> reportLostOperands(Context& c, RankId rank, replay::FrameId frame, QString expression);

} // namespace stopline::app
