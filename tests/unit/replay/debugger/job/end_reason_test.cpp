#include "replay/protocol/end_reason.h"

#include <gtest/gtest.h>

namespace stopline::agent {

TEST(EndReason, ReadsTheTextsOfReleasedLibraries) {
    const std::string otherCall = "diverged after event 7: it calls MPI_Send, and the log has MPI_Recv";
    EXPECT_EQ(endCauseOf(otherCall), EndCause::DivergedByItself);
    EXPECT_EQ(endCauseOf(otherCall + "; before that it sends other data in MPI_Send than it did live"),
              EndCause::DivergedByItself);
    EXPECT_EQ(endCauseOf(otherCall + "; before that it reads a file"), EndCause::Diverged);
    EXPECT_EQ(endCauseOf("diverged after event 7: it asks for fewer random bytes"), EndCause::Diverged);
    EXPECT_EQ(endCauseOf("reads a diverged file, which is not in the data log"), EndCause::Other);
    EXPECT_EQ(endCauseOf("rank 2 " + otherCall), EndCause::DivergedByItself);
    EXPECT_EQ(endCauseOf("diverged at event 7: MPI_Send sends other data than in the recorded run"),
              EndCause::Diverged);
    EXPECT_EQ(endCauseOf(""), EndCause::Other);
}

} // namespace stopline::agent
