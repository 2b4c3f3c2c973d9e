#include "replay/debugger/session/stops/late_ranks.h"
#include "tests/unit/replay/debugger/session/session_fixture.h"

namespace stopline::replay::test {
namespace {

TEST(LateRanks, ShareOneNoticeThatFollowsTheirAnswers) {
    SessionEvents events;
    JobScope job;
    Notices notices(events, job);
    const UserLog log(events);
    LateRanks late(notices, events);
    std::array<QObject, 4> processes;
    for (std::size_t rank = 0; rank < processes.size(); ++rank) {
        late.add(&processes[rank], RankId(int(rank)),
                 rank < 3 ? LateRanks::Part::Agent : LateRanks::Part::Gdb);
    }
    const QStringList all{u"The agents of ranks 0-2 do not answer the request to stop. "
                          "The gdb of rank 3 does not answer the request to stop."_s};
    ASSERT_TRUE(eventually([&] { return !log.messages.isEmpty(); }));
    EXPECT_EQ(log.messages, all);

    for (const std::size_t rank : {0U, 2U, 3U}) {
        late.remove(&processes[rank]);
    }
    ASSERT_TRUE(eventually([&] { return log.messages != all; }));
    EXPECT_EQ(log.messages, QStringList{u"The agent of rank 1 does not answer the request to stop."_s});

    late.remove(&processes[1]);
    EXPECT_EQ(log.messages, QStringList());
}

} // namespace
} // namespace stopline::replay::test
