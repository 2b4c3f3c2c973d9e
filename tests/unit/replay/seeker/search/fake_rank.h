// A rank without MPI for the seeker's tests. fake_library.cpp plays the preload library's part of the probe
// protocol.
#pragma once

namespace stopline::seek {

struct FakeValues {
    long first;
    long sum;
    long copy;
    long untouched;
};

/// Serves the DataControl with this descriptor, and returns in each probe. DataControl::jobKey gets `values`.
void becomeCheckpoint(const char* descriptor, FakeValues* values);
/// Ends a segment.
void loggedCall();

} // namespace stopline::seek
