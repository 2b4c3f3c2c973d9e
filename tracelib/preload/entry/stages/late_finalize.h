// A program may call MPI_Finalize after main has returned, from a static destructor or an exit handler.
#pragma once

namespace stopline::preload {

/// Call it when main has returned this code without MPI_Finalize. It stops, unless that call can still come.
void stopAfterMain(int code);
/// Call it from the library's destructor. A deferred stop then follows the destructors of all other
/// libraries, and so does the wait for a flight recorder.
void scheduleDeferredStop();

} // namespace stopline::preload
