#include "gdbmi/debuginfo/build_identity.h"
#include "gdbmi/debuginfo/elf_file.h"

#include <gtest/gtest.h>

#include <string>

namespace stopline::debuginfo {
namespace {

ElfFile lookupProgram(const std::string& name) {
    return ElfFile(STOPLINE_LOOKUP_PROGRAMS "/" + name);
}

TEST(BuildIdentity, IsTheBuildIdIfThereIsOne) {
    EXPECT_EQ(buildOf(lookupProgram("pie")).size(), 40U);
    EXPECT_EQ(buildOf(lookupProgram("stripped")), lookupProgram("pie").buildId());
}

TEST(BuildIdentity, FollowsTheCodeAndTheLinesWithoutAnId) {
    const std::string build = buildOf(lookupProgram("no_id"));
    EXPECT_TRUE(build.ends_with("-content")) << build;
    EXPECT_TRUE(fitsBuild(lookupProgram("no_id_no_aranges"), build));
    EXPECT_FALSE(fitsBuild(lookupProgram("no_id_optimised"), build));
    EXPECT_FALSE(fitsBuild(lookupProgram("no_id_dwarf4"), build)); // Only its line table differs.
}

TEST(BuildIdentity, IsEmptyWithoutAnIdAndLines) {
    EXPECT_EQ(buildOf(lookupProgram("no_id_stripped")), "");
    EXPECT_EQ(buildOf(lookupProgram("missing")), "");
}

TEST(BuildIdentity, AnEmptyRecordedBuildFitsOnlyFilesWithoutAnId) {
    EXPECT_TRUE(fitsBuild(lookupProgram("no_id"), ""));
    EXPECT_FALSE(fitsBuild(lookupProgram("pie"), ""));
}

} // namespace
} // namespace stopline::debuginfo
