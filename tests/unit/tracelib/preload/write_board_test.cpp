#include "tracelib/preload/logs/data/write_board.h"

#include <gtest/gtest.h>

#include <random>
#include <vector>

namespace stopline::preload {
namespace {

/// Member 0 is the target of all others. Its replay learns of their writes only through the board.
class BoardModel {
  public:
    static constexpr int kMembers = 3;
    static constexpr std::size_t kCells = 64;

    explicit BoardModel(unsigned seed)
        : m_random(seed), m_memory(WriteBoard::bytesFor(kMembers) / sizeof(Line) + 1) {
        for (int i = 0; i < kMembers; ++i) {
            m_members[i].board = WriteBoard(m_memory.data(), kMembers, i, 1);
        }
    }

    void step() {
        Member& origin = m_members[1 + m_random() % (kMembers - 1)];
        if (m_random() % 3 == 0) {
            synchroniseTarget();
        } else if (origin.completing) {
            origin.board.endCompletion(0);
            origin.completing = false;
        } else if (m_random() % 2 == 0) {
            // Now and then there are more writes than the ring holds. The last one goes elsewhere.
            put(origin, m_random() % 50 == 0 ? 9000 : 1);
            put(origin, 1);
        } else {
            origin.board.beginCompletion(WriteBoard::kAll);
            origin.completing = true;
            for (const std::size_t cell : origin.inFlight) {
                m_window[cell] = m_random();
            }
            origin.inFlight.clear();
        }
    }

    /// Returns the number of ranges that it has read.
    int synchroniseTarget() {
        int ranges = 0;
        m_members[0].board.collect(WriteBoard::Occasion::Ordinary, [&](int, WriteNotice& notice, auto) {
            std::copy_n(m_window.begin() + notice.range.offset, notice.range.bytes,
                        m_replay.begin() + notice.range.offset);
            ++ranges;
        });
        EXPECT_EQ(m_replay, m_window);
        return ranges;
    }

    void completeAll() {
        for (Member& member : m_members) {
            member.board.endCompletion(WriteBoard::kAll);
        }
    }

  private:
    struct alignas(64) Line {
        char bytes[64];
    };
    struct Member {
        WriteBoard board;
        std::vector<std::size_t> inFlight;
        bool completing = false;
    };

    void put(Member& origin, int times) {
        origin.inFlight.push_back(m_random() % kCells);
        for (int i = 0; i < times; ++i) {
            origin.board.announce(0, {{std::int64_t(origin.inFlight.back()), 1, 1, 0}, 1});
        }
    }

    std::mt19937_64 m_random;
    std::vector<Line> m_memory;
    Member m_members[kMembers];
    std::vector<std::uint64_t> m_window = std::vector<std::uint64_t>(kCells);
    std::vector<std::uint64_t> m_replay = m_window;
};

TEST(WriteBoard, TheTargetSeesEveryWriteThatHasLandedAndThenForgetsIt) {
    for (unsigned seed = 1; seed <= 10 && !HasFailure(); ++seed) {
        SCOPED_TRACE(seed);
        BoardModel model(seed);
        for (int i = 0; i < 1000 && !HasFailure(); ++i) {
            model.step();
        }
        model.completeAll();
        model.synchroniseTarget();
        EXPECT_EQ(model.synchroniseTarget(), 0);
    }
}

} // namespace
} // namespace stopline::preload
