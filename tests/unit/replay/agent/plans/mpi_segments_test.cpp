#include "replay/agent/plans/mpi_segments.h"

#include <QTemporaryDir>
#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>

namespace stopline::agent {
namespace {

TEST(MpiSegments, RemovesOnlyTheFilesOfMpiInit) {
    const MpiSegments segments;
    const QTemporaryDir directory(QStringLiteral("/dev/shm/segments-test-XXXXXX"));
    const std::string base = directory.path().toStdString();
    for (const char* name : {"/any name", "/programs", "/unlisted"}) {
        ASSERT_TRUE(std::ofstream(base + name).good());
    }
    const std::string entry = segments.environmentEntry();
    std::ofstream(entry.substr(entry.find('=') + 1))
        << '-' << base << "/programs\n+" << base << "/programs\n+" << base << "/any name\n";
    segments.remove();
    EXPECT_FALSE(std::filesystem::exists(base + "/any name"));
    EXPECT_TRUE(std::filesystem::exists(base + "/programs"));
    EXPECT_TRUE(std::filesystem::exists(base + "/unlisted"));
}

} // namespace
} // namespace stopline::agent
