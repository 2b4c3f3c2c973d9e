#include "gdbmi/base/process/host_limits.h"
#include "replay/protocol/host/checkpoint_policy.h"

#include <gtest/gtest.h>

#include <QTemporaryDir>

#include <filesystem>
#include <fstream>

namespace stopline::agent {
namespace {

/// The survivors of one checkpoint of one byte at each of the events 2 to `last`.
std::vector<trace::CheckpointInfo> survivingCheckpoints(std::uint64_t last, const RetentionLimits& limits) {
    std::vector<trace::CheckpointInfo> all;
    for (std::uint64_t event = 2; event <= last; ++event) {
        all.push_back({.event = event, .position = {event, {event, 0}}, .time = TimeNs(event), .bytes = 1});
        while (const auto victim = chooseVictim(all, limits)) {
            all.erase(all.begin() + std::ptrdiff_t(*victim));
        }
    }
    return all;
}

TEST(CheckpointPolicy, TheReplayIsProportionalToTheDistanceGoneBack) {
    constexpr std::uint64_t kLast = 10'000;
    const auto all = survivingCheckpoints(kLast, {.memoryBytes = 1000});
    EXPECT_EQ(all.size(), RetentionLimits().periodic);
    for (std::uint64_t event = 3; event < kLast; ++event) {
        ASSERT_LE(event - all.at(nearestCheckpoint(all, event).value_or(all.size())).event,
                  2 * (kLast - event));
    }
}

TEST(CheckpointPolicy, AReplayOfOneRankKeepsItsStart) {
    const RetentionLimits limits{.memoryBytes = 1000, .replaysAlone = true};
    std::vector<trace::CheckpointInfo> all;
    for (std::uint64_t event = 0; event < 1000; ++event) {
        all.push_back({.replayed = 1, .event = event, .position = {}, .time = TimeNs(event), .bytes = 1});
        while (const auto victim = chooseVictim(all, limits)) {
            all.erase(all.begin() + std::ptrdiff_t(*victim));
        }
    }
    EXPECT_EQ(all.front().event, 0U);
    EXPECT_LE(500 - all.at(nearestCheckpoint(all, 500).value_or(all.size())).event, 50U);
}

TEST(CheckpointPolicy, TheMiddleOfALongRunStaysNearACheckpoint) {
    const auto all = survivingCheckpoints(1000, {.memoryBytes = 1000});
    for (std::uint64_t event = 400; event < 600; ++event) {
        ASSERT_LE(event - all.at(nearestCheckpoint(all, event).value_or(all.size())).event, 50U);
    }
}

TEST(CheckpointPolicy, PinnedCheckpointsLeaveSlotsForStops) {
    constexpr std::size_t kSlots = 128; // of DataControl, whose header clashes with Qt's keywords
    const RetentionLimits limits{.memoryBytes = 1000, .pinnedEvent = 500};
    EXPECT_LE(survivingCheckpoints(1000, limits).size() + limits.stops + limits.replayed, kSlots);
}

TEST(CheckpointPolicy, FullBudgetsDropTheOldestHistory) {
    const auto few = survivingCheckpoints(100, {.memoryBytes = 2});
    ASSERT_EQ(few.size(), 2U);
    EXPECT_EQ(few.front().event, 99U);
    EXPECT_EQ(survivingCheckpoints(100, {.memoryBytes = 1000, .firstLogByte = 60}).front().event, 60U);
    EXPECT_FALSE(nearestCheckpoint(few, 99)) << "the program has run on since that event";
}

TEST(CheckpointPolicy, AProcessLimitThinsCheckpointsOut) {
    const auto few = survivingCheckpoints(100, {.memoryBytes = 1000, .processes = 6});
    ASSERT_EQ(few.size(), 6U);
    EXPECT_EQ(few.front().event, 2U);
}

TEST(CheckpointPolicy, ADestinationCostsNoHistory) {
    std::vector<trace::CheckpointInfo> all(3);
    all[0].bytes = 1;
    all[1].bytes = all[2].bytes = 60;
    EXPECT_EQ(chooseVictim(all, {.memoryBytes = 100}), 1U) << "the tiny one reaches the whole run";
    all[2].kind = trace::CheckpointKind::AtStop;
    all[2].replayed = 1;
    EXPECT_EQ(chooseVictim(all, {.memoryBytes = 100}), 2U);
    EXPECT_EQ(chooseVictim(all, {.memoryBytes = 100, .sparesDestination = true}), std::nullopt);
}

TEST(HostMemory, RespectsTheLimitOfAnEnclosingCgroup) {
    const QTemporaryDir folder;
    const std::filesystem::path root = folder.path().toStdString();
    const auto write = [&root](const char* name, const char* text) {
        std::filesystem::create_directories((root / name).parent_path());
        std::ofstream(root / name) << text;
    };
    write("proc/meminfo", "MemTotal: 100 kB\nMemAvailable: 50 kB\n");
    EXPECT_EQ(process::HostMemory::read(root).total, 102400U);
    write("proc/self/cgroup", "0::/job/step\n");
    write("sys/fs/cgroup/job/step/memory.max", "max\n");
    write("sys/fs/cgroup/job/memory.max", "9000\n");
    write("sys/fs/cgroup/job/memory.stat", "anon 1000\nfile 7000\nshmem 500\n");
    EXPECT_EQ(process::HostMemory::read(root).total, 9000U);
    EXPECT_EQ(process::HostMemory::read(root).available, 7500U);
    write("sys/fs/cgroup/job/pids.max", "50\n");
    write("sys/fs/cgroup/job/pids.current", "43\n");
    EXPECT_EQ(process::freeTasks(100, root), 7U);
    write("proc/self/cgroup", "5:memory:/job\n");
    write("sys/fs/cgroup/memory/job/memory.limit_in_bytes", "4000\n");
    EXPECT_EQ(process::HostMemory::read(root).total, 4000U);
}

} // namespace
} // namespace stopline::agent
