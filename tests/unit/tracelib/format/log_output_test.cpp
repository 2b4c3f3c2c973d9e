#include "tracelib/format/logs/log_output.h"

#include <gtest/gtest.h>

#include <cstring>
#include <memory>
#include <random>
#include <vector>

namespace {

using namespace stopline::trace;

/// A file whose writes take a chosen time. It rejects direct writes as Linux does.
struct Disk {
    std::int64_t cachedNsPerByte = 0;
    std::int64_t directNsPerByte = 0;
    bool allowsDirect = true;
    std::uint64_t capacity = UINT64_MAX;
    std::vector<std::byte> contents;
    std::uint64_t directBytes = 0;
    std::int64_t now = 0;
    bool direct = false;

    long call(long /*number*/, clockid_t /*clock*/, timespec* time) const {
        *time = {now / 1'000'000'000, now % 1'000'000'000};
        return 0;
    }
    long call(long number, long /*file*/, long /*argument*/, int flags) {
        if (number == SYS_lseek) {
            return std::ssize(contents);
        }
        direct = flags == O_DIRECT;
        return 0;
    }
    long call(long /*number*/, long /*file*/, const std::byte* bytes, std::uint64_t size,
              std::uint64_t offset) {
        if (direct) {
            EXPECT_EQ((reinterpret_cast<std::uintptr_t>(bytes) | size | offset) % kDirectAlignment, 0U);
            EXPECT_GE(offset, contents.size());
        }
        if (direct && !allowsDirect) {
            return -EINVAL;
        }
        if (offset + size > capacity) {
            return -ENOSPC;
        }
        contents.resize(std::max<std::size_t>(contents.size(), offset + size));
        std::memcpy(contents.data() + offset, bytes, size);
        directBytes += direct ? size : 0;
        now += static_cast<std::int64_t>(size) * (direct ? directNsPerByte : cachedNsPerByte);
        return static_cast<long>(size);
    }
};

class LogOutputs : public testing::Test {
  protected:
    static constexpr std::uint64_t kBytes = 16 << 20;
    struct alignas(kDirectAlignment) Source {
        std::byte bytes[kBytes];
    };

    /// Writes the source in pieces of random sizes. Now and then a piece overtakes the one before it.
    int writeAll() {
        std::mt19937 random(1); // NOLINT(bugprone-random-generator-seed): a failure must repeat
        for (std::uint64_t i = 0; i < kBytes; i += 61) {
            m_source->bytes[i] = static_cast<std::byte>(random());
        }
        LogOutput output(3, m_route, [this](auto... arguments) { return m_disk.call(arguments...); });
        int error = 0;
        for (std::uint64_t at = 0; at < kBytes && error == 0;) {
            const std::uint64_t size = std::min<std::uint64_t>(kBytes - at, 1 + random() % (1 << 20));
            const std::uint64_t late = random() % 4 == 0 ? size / 4 : 0;
            error = output.write(m_source->bytes + at + late, size - late, at + late);
            error = error != 0 ? error : output.write(m_source->bytes + at, late, at);
            at += size;
        }
        return error;
    }
    void expectWhole() {
        ASSERT_EQ(writeAll(), 0);
        ASSERT_EQ(m_disk.contents.size(), kBytes);
        EXPECT_EQ(std::memcmp(m_disk.contents.data(), m_source->bytes, kBytes), 0);
        EXPECT_FALSE(m_disk.direct);
    }

    std::unique_ptr<Source> m_source = std::make_unique<Source>();
    WriteRoute m_route{};
    Disk m_disk;
};

TEST_F(LogOutputs, CheapPagesStayInTheCache) {
    expectWhole();
    EXPECT_EQ(m_disk.directBytes, 0U);
}

TEST_F(LogOutputs, CostlyPagesAreBypassed) {
    m_disk.cachedNsPerByte = 3;
    expectWhole();
    EXPECT_GT(m_disk.directBytes, kBytes * 3 / 4);
    EXPECT_TRUE(m_route.isDirect());
}

TEST_F(LogOutputs, ASlowDiskIsGivenUp) {
    m_disk.cachedNsPerByte = 3;
    m_disk.directNsPerByte = 100;
    expectWhole();
    EXPECT_LT(m_disk.directBytes, kBytes / 4);
    EXPECT_FALSE(m_route.isDirect());
}

TEST_F(LogOutputs, ARefusalLosesNothing) {
    m_disk.cachedNsPerByte = 3;
    m_disk.allowsDirect = false;
    expectWhole();
    EXPECT_FALSE(m_route.isDirect());
}

TEST_F(LogOutputs, AFullDiskIsReported) {
    m_disk.cachedNsPerByte = 3;
    m_disk.capacity = kBytes / 2;
    EXPECT_EQ(writeAll(), ENOSPC);
}

} // namespace
