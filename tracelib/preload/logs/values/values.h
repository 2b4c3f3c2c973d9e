// Times and random bytes that the program asks for: noted, and given back in a re-execution.
#pragma once

#include "tracelib/format/mapping.h"
#include "tracelib/format/logs/values.h"
#include "tracelib/preload/logs/values/clock_shift.h"

#include <ctime>

namespace stopline::preload {

/// The log of the execution that is followed, if one is.
struct Following {
    bool on; ///< false from where the program has asked for something else
    trace::MappingHeader* header; ///< of this execution, once values are noted
    trace::ValueReader log;
    trace::ValueReader fromStart;

    void next() {
        log.next();
        passFindings();
    }
    void passFindings();
};

struct ValueLog {
    bool noting;
    bool early;      ///< MPI is not loaded yet, so this process may or may not become the rank
    bool busy;       ///< a signal handler that asks meanwhile gets what is true
    bool hashesSent; ///< the log gets hashes of what the rank sends
    Following following;
};
extern ValueLog valueLog;

/// Begins to note, and to give back, as the agent wants; `openFile(number)` opens a file of the agent.
void openValues(trace::MappingHeader& header, int (*openFile)(std::int32_t number, int flags));
/// The same for a process that may load MPI later. Its values stay private until openValues().
void openEarlyValues(const trace::MappingHeader& header, int (*openFile)(std::int32_t number, int flags));
/// Notes what the library has found out itself: ValueKind::Raced, Guarded, RacesEnd, Base, Heap and Buffer.
void noteFinding(trace::ValueKind kind, std::int64_t value);
/// Notes a record of check_log.h. Any thread may call it.
void noteCheck(std::span<const std::byte> record);

/// Makes the log inaccessible, in a process that replays the data log instead.
void hideValueLog();

/// True where what is asked for now is noted: by the main thread, outside of MPI.
bool valuesConcernHere();
/// The same of a call that returns to `caller`: not for MPI's own code.
bool valuesConcern(const void* caller);
/// The same of getpid, where the recording of an earlier release has each answer. See process_id.h otherwise.
bool pidsConcern(const void* caller);
/// True if the code at `caller` reads clocks that a replay has shifted, in any thread.
bool usesShiftedClocks(const void* caller);

/// Notes a value. The readings end where one does not fit, because later ones could not be given back in their order.
/// Findings go on after that.
void noteValue(trace::ValueKind kind, std::int64_t value, const std::byte* random = nullptr);
/// The room that samples of the sent data may take.
std::uint64_t mostSampleBytes();
/// Grows with each value, also after the log is full.
std::uint64_t valuesNoted();
/// True if the log that is followed has the value that is asked for here: takeGiven() is it. Where the program asks for
/// something else it has gone another way: from there on it gets what is true now.
bool isGiven(trace::ValueKind kind);
std::int64_t takeGiven();

/// Passes the hashes in front of another value in the log that is followed: all that they are of has been sent. Those to come
/// stay, if they are to be compared.
void passHashes();
/// The hash of what has been sent, where the main thread is in a call; into the log.
void noteSent(std::uint64_t hash);
/// Compares it with those in the log that is followed which were put there before now, `after` the data of the call whose
/// begin has just been recorded were added, or before that. What differs is published.
void compareSent(std::uint64_t hash, bool after);

} // namespace stopline::preload
