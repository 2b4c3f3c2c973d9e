// Times and random bytes that the program asks for: noted, and given back in a re-execution.
#pragma once

#include "tracelib/format/mapping.h"
#include "tracelib/format/logs/values.h"

#include <ctime>

namespace stopline::preload {

/// Finds the functions that are taken the place of. Calls before it go to the kernel.
void findClocks();
/// The system's clock, whatever the program is given.
int realClock(clockid_t clock, timespec* time);
/// Begins to note, and to give back, as the agent wants; `openFile(number)` opens a file of the agent.
void openValues(trace::MappingHeader& header, int (*openFile)(std::int32_t number, int flags));
/// The same for a process that may load MPI later. Its values stay private until openValues().
void openEarlyValues(const trace::MappingHeader& header, int (*openFile)(std::int32_t number, int flags));
/// Notes what the library has found out itself: ValueKind::Raced, Guarded, RacesEnd, Base, Heap and Buffer.
void noteFinding(trace::ValueKind kind, std::int64_t value);
/// Notes a record of check_log.h. Any thread may call it.
void noteCheck(std::span<const std::byte> record);
/// False for code of MPI and of this library.
bool isProgramCode(const void* address);
/// Whether it can be noted.
bool findingsAreNoted();
/// MPI_Wtime: `now` is MPI's own.
double valueOfWtime(double (*now)());

/// Makes the log inaccessible, in a process that replays the data log instead.
void hideValueLog();

} // namespace stopline::preload
