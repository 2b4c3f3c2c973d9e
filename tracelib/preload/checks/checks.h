// The checks that run inside a rank, as the entry points see them. They observe and never change a call.
#pragma once

#include "tracelib/preload/datalog/call.h"

#include <initializer_list>

namespace stopline::preload {

class RankChecker;
/// Null unless checks are on. The functions below, except the first, need them to be.
extern RankChecker* rankChecker;

void startChecks();
void checkBefore(const CallSpec& spec, CodeAddress site, const void* frame,
                 std::initializer_list<Word> arguments);
void checkAfter(int result);
/// For a function that is not being traced and needs MPI to be initialised.
void checkInitialised(const char* function, const void* caller);
void noteTypeCommit(const MPI_Datatype* type, const void* caller);
void noteTypeFree(const MPI_Datatype* type);

} // namespace stopline::preload
