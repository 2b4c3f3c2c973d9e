#include "replay/model/describe/call_description.h"
#include "tests/unit/replay/support/script.h"

#include <gtest/gtest.h>

namespace stopline::replay::test {
namespace {

/// Rank 1 sends to rank 2 and receives from rank 0. Only `peer` has made its call.
std::string labelOfExchange(std::uint64_t bytes, int peer) {
    Job job(3);
    job[1].sendrecv(2, 0, 0, bytes);
    job[1].unfinished();
    if (peer == 0) {
        job[0].send(1);
    } else {
        job[2].irecv(1);
    }
    return callLabels(job.timeline(), at(1, 1)).at(1).toStdString();
}

TEST(CallLabels, ASendrecvIsNamedByTheHalfThatItWaitsFor) {
    constexpr std::uint64_t kLarge = 1 << 20;
    EXPECT_EQ(labelOfExchange(kLarge, 2), "Sendrecv from 0");
    EXPECT_EQ(labelOfExchange(kLarge, 0), "Sendrecv to 2");
    EXPECT_EQ(labelOfExchange(8, 0), "Sendrecv from 0") << "a small send needs no receive";
}

} // namespace
} // namespace stopline::replay::test
