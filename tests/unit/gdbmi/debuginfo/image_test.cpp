#include "gdbmi/base/process/process_maps.h"
#include "gdbmi/debuginfo/debug_file.h"
#include "gdbmi/debuginfo/elf_file.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <fstream>
#include <random>
#include <sstream>
#include <sys/mman.h>
#include <unistd.h>

namespace stopline::debuginfo {
namespace {

constexpr std::string_view kMaps = "00400000-00401000 r-xp 00002000 08:01 77      /opt/my app (deleted)\n"
                                   "7f00-7f80 rw-s 00000000 00:05 3 /dev/shm/x\n"
                                   "7f80-7fa0 rw-p 00000000 00:00 0 \n"
                                   "broken\n"
                                   "7ffc-7fff rw-p 00000000 00:00 0   [stack]";

TEST(ProcessMaps, ParsesEachKindOfLine) {
    const std::vector<process::Mapping> expected{
        {0x400000, 0x401000, 0x2000, false, true, false, true, "/opt/my app"},
        {0x7f00, 0x7f80, 0, true, false, true, false, "/dev/shm/x"},
        {0x7f80, 0x7fa0, 0, true, false, false, false, ""},
        {0x7ffc, 0x7fff, 0, true, false, false, false, "[stack]"}};
    EXPECT_TRUE(process::parseMaps(kMaps) == expected);
    EXPECT_FALSE(process::mapsOf(::getpid()).empty());
    EXPECT_TRUE(process::mapsOf(-1).empty());
}

TEST(ProcessMaps, SurvivesMutation) {
    std::mt19937 random(1); // NOLINT(bugprone-random-generator-seed): repeatable
    for (int round = 0; round < 5000; ++round) {
        std::string text(kMaps.substr(0, 1 + random() % kMaps.size()));
        text[random() % text.size()] = " -\nf/"[random() % 6];
        for (const process::Mapping& mapping : process::parseMaps(text)) {
            ASSERT_LT(mapping.begin, mapping.end) << text;
        }
    }
}

TEST(ElfFile, ReadsAProgram) {
    const ElfFile file(FAKE_RANK);
    EXPECT_EQ(file.kind(), ElfFile::Kind::Program);
    EXPECT_EQ(file.architecture().name(), "x86-64");
    EXPECT_EQ(file.buildId(), "0123456789abcdef");
    EXPECT_TRUE(file.interpreter().ends_with("/ld-linux-x86-64.so.2"));
    EXPECT_EQ(std::ranges::count(file.neededLibraries(), "libc.so.6"), 1);
    EXPECT_TRUE(file.definesFunction("main"));
    EXPECT_FALSE(file.definesFunction("fork"));
    EXPECT_EQ(ElfFile(FAKE_RANK_SOURCE).kind(), ElfFile::Kind::None);
}

TEST(ElfFile, SurvivesTruncationAndMutation) {
    std::ostringstream whole;
    whole << std::ifstream(FAKE_RANK).rdbuf();
    std::mt19937 random(1); // NOLINT(bugprone-random-generator-seed): repeatable
    int identified = 0;
    for (int round = 0; round < 500; ++round) {
        std::string bytes = whole.str();
        bytes.resize(round % 4 == 0 ? 1 + random() % bytes.size() : bytes.size());
        for (int i = 0; i < 8; ++i) { // the headers are at both ends
            const std::size_t at = random() % std::min<std::size_t>(bytes.size(), 2048);
            bytes[i % 2 == 0 ? at : bytes.size() - 1 - at] = static_cast<char>(random());
        }
        FileDescriptor descriptor(::memfd_create("elf", MFD_CLOEXEC));
        ASSERT_EQ(::write(descriptor.get(), bytes.data(), bytes.size()), std::ssize(bytes));
        const ElfFile file(std::move(descriptor));
        identified += file.buildId() == "0123456789abcdef" ? 1 : 0;
        std::ignore = std::tuple(file.interpreter(), file.neededLibraries(), file.functions(),
                                 file.hasSection(".text"));
    }
    EXPECT_GT(identified, 250);
}

TEST(DebugFile, IsSharedByAllWhoOpenIt) {
    const auto file = DebugFile::atPath(FAKE_RANK);
    ASSERT_NE(file, nullptr);
    EXPECT_EQ(file, DebugFile::atPath(FAKE_RANK));
}

TEST(ElfFile, TheAgentLoadsNoLibdw) {
    const std::vector<std::string> needed = ElfFile(AGENT).neededLibraries();
    EXPECT_EQ(std::ranges::count(needed, "libelf.so.1"), 1);
    EXPECT_EQ(std::ranges::count(needed, "libdw.so.1"), 0);
}

} // namespace
} // namespace stopline::debuginfo
