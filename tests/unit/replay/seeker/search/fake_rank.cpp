// The only file of the fake rank with source lines. The tests name lines by their comments.
#include "tests/unit/replay/seeker/search/fake_rank.h"

#include <cstring>

using stopline::seek::loggedCall;

namespace {

stopline::seek::FakeValues values = {0, 0, 0, 42};
volatile std::size_t copiedBytes = sizeof(long); // keeps memcpy a call

long square(long x) {
    const long y = x * x; // SQUARE
    return y;             // RETURN
} // END

} // namespace

int main(int /*argc*/, char** argv) {
    stopline::seek::becomeCheckpoint(argv[1], &values);
    values.first = 7;                 // FIRST
    loggedCall();                     // CALL1
    for (long i = 1; i <= 200; ++i) { // LOOP
        values.sum += square(i);      // ADD
    }
    loggedCall();                                        // CALL2
    std::memcpy(&values.copy, &values.sum, copiedBytes); // COPY
    square(3);                                           // LAST
    loggedCall();                                        // CALL3
    return 0;
}
