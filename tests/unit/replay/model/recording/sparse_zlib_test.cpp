#include "replay/model/recording/sparse_zlib.h"

#include <gtest/gtest.h>
#include <zlib.h>

namespace stopline::replay {
namespace {

TEST(SparseZlib, ZlibReadsTheStreamAndTheZerosTakeNoRoom) {
    for (const std::size_t zeros : {0U, 1023U, 1024U, 3000U, 65'000U}) {
        const std::string bytes = std::string(300, 'a') + std::string(zeros, '\0') + std::string(236, '\xff');
        const std::string stream = sparseZlibStream(bytes);
        std::string read(bytes.size() + 1, 'x');
        uLongf size = read.size();
        ASSERT_EQ(uncompress(reinterpret_cast<Bytef*>(read.data()), &size,
                             reinterpret_cast<const Bytef*>(stream.data()), stream.size()),
                  Z_OK);
        EXPECT_EQ(read.substr(0, size), bytes);
        EXPECT_LT(stream.size(), 3300U);
    }
}

} // namespace
} // namespace stopline::replay
