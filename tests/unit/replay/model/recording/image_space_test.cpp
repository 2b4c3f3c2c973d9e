#include "replay/model/recording/recording_reader.h"
#include "replay/model/recording/recording_writer.h"

#include <gtest/gtest.h>

#include <QTemporaryDir>

#include <filesystem>
#include <fstream>
#include <random>

namespace stopline::replay {
namespace {

/// Two ranks have spaces, and only the second one is filled and described.
class ImageSpaceTest : public testing::Test {
  protected:
    void SetUp() override {
        RecordingWriter writer;
        ASSERT_EQ(writer.open(m_path), "");
        ASSERT_TRUE(writer.addImageSpace(0, 5000, "first"));
        m_space = writer.addImageSpace(1, m_data.size(), "second").value_or(ImageSpace());
        ASSERT_TRUE(writer.add(ChunkType::ImageEnd, 1, "description"));
        ASSERT_TRUE(writer.add(ChunkType::End, -1, ""));
        ASSERT_EQ(writer.finish(), "");
        std::fstream(m_path).seekp(std::streamoff(m_space.offset)).write(m_data.data(), std::ssize(m_data));
    }

    [[nodiscard]] std::string contents() const {
        std::ifstream file(m_path, std::ios::binary);
        return {std::istreambuf_iterator<char>(file), {}};
    }

    QTemporaryDir m_folder;
    std::string m_path = m_folder.filePath(QStringLiteral("run.stopline")).toStdString();
    std::string m_data = std::string(1 << 20, 'a') + "tail";
    ImageSpace m_space;
};

TEST_F(ImageSpaceTest, ItsDataBecomesThePiecesOfTheImage) {
    RecordingFile file;
    ASSERT_EQ(readRecordingFile(m_path, file), "");
    EXPECT_TRUE(file.problems.empty());
    EXPECT_TRUE(file.ranks.at(0).images.empty());
    std::string data;
    for (const BlockPiece& piece : file.ranks.at(1).images.at(0).pieces) {
        data += contents().substr(piece.at, piece.storedBytes);
    }
    EXPECT_EQ(data, m_data);
    EXPECT_EQ(contents().substr(m_space.markOffset, 6), "second");
}

TEST_F(ImageSpaceTest, ACopyGetsOrdinaryChunks) {
    std::string data;
    const auto visit = [&data](const ChunkHeader& header, std::string_view bytes) {
        if (header.type == std::uint32_t(ChunkType::ImageData) && header.rank == 1) {
            EXPECT_EQ(header.position, data.size());
            data += bytes;
        }
    };
    ASSERT_EQ(forEachChunk(m_path, visit), "");
    EXPECT_EQ(data, m_data);
}

TEST_F(ImageSpaceTest, ACutFileHasNoImageBeyondItsEnd) {
    const std::string whole = contents();
    std::mt19937 random(5); // NOLINT(bugprone-random-generator-seed)
    for (int round = 0; round < 50; ++round) {
        RecordingFile file;
        const std::size_t size = sizeof(FileHeader) + random() % m_space.end();
        ASSERT_EQ(parseRecordingFile(std::string_view(whole).substr(0, size), file), "");
        EXPECT_FALSE(file.problems.empty());
        EXPECT_TRUE(file.ranks.size() < 2 || file.ranks[1].images.empty());
    }
}

} // namespace
} // namespace stopline::replay
