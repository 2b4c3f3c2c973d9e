#include "gdbmi/base/process/shared_block.h"
#include "replay/agent/logs/data_log_files.h"

#include <gtest/gtest.h>

#include <atomic>
#include <filesystem>
#include <memory>
#include <thread>

namespace {

using namespace stopline;

/// A thread writes an image with its log, while the agent goes on logging a running rank.
TEST(DataLogFiles, AreReadDuringDirectWrites) {
    constexpr std::size_t kWrites = 16;
    struct alignas(trace::kDirectAlignment) Pages {
        char bytes[1 << 20];
    };
    const auto pages = std::make_unique<Pages>();
    const process::SharedBlock<trace::DataControl> control("stopline-test");
    ASSERT_TRUE(control.valid());
    agent::DataLogFiles files(*control);
    files.create(std::filesystem::current_path());
    files.write(trace::kContentStream, 0, "a message");
    control->streams[trace::kContentStream].route.preferDirect();

    std::atomic<bool> isWriting = true;
    std::atomic<bool> isReading = false;
    int wrongReads = 0;
    std::thread reader([&] {
        for (; isWriting; isReading = true) {
            wrongReads += files.read(trace::kContentStream, {2, 7}) == "message" ? 0 : 1;
        }
    });
    while (!isReading) {
        std::this_thread::yield();
    }
    for (std::size_t i = 1; i <= kWrites; ++i) {
        files.write(trace::kContentStream, i * sizeof(Pages), {pages->bytes, sizeof(Pages)});
    }
    isWriting = false;
    reader.join();
    EXPECT_EQ(wrongReads, 0);
    EXPECT_EQ(control->limit.load(), trace::DataLimit::None);
}

} // namespace
