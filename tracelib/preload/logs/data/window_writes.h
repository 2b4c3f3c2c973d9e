// Both ends of a one-sided access: the origin describes it, and the target logs the memory that it has
// written.
#pragma once

#include "tracelib/preload/logs/data/window_output.h"
#include "tracelib/preload/logs/data/write_board.h"

namespace stopline::preload {

/// Logs which memory of the target a successful call accesses, and announces a write. Returns false if the
/// datatype's layout is unknown.
bool describeAccess(const LoggedCall& call, std::uint64_t window, WriteBoard& board, EffectList& record);

/// Call it before a call that ends an epoch. The writes that were announced meanwhile may have landed
/// already, so a program that reads them early sees other data in a replay. This marks a sample of them as
/// Unwatched.
void markEarlyWrites(std::uint64_t window, const WriteBoard& board, EffectList& record);

/// Logs the announced writes to this rank's regions of a window.
void logAnnouncedWrites(std::uint64_t window, WriteBoard& board, WriteBoard::Occasion occasion,
                        WindowOutput& output);

} // namespace stopline::preload
