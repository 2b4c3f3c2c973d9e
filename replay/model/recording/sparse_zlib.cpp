#include "replay/model/recording/sparse_zlib.h"

#include <zlib.h>

#include <array>

namespace stopline::replay {

namespace {

constexpr std::array<char, 1024> kZeroPiece{};

/// The deflated kZeroPiece. It ends at a byte's border and refers to no earlier bytes, so it fits anywhere in
/// a stream. It is empty if zlib has no memory.
std::string deflateZeroPiece() {
    constexpr int kRawWindowBits = -15;
    constexpr int kMemoryLevel = 8;
    std::array<char, kZeroPiece.size()> zeros = kZeroPiece;
    std::string deflated(zeros.size(), '\0');
    z_stream stream{};
    if (deflateInit2(&stream, Z_BEST_COMPRESSION, Z_DEFLATED, kRawWindowBits, kMemoryLevel, Z_FIXED) !=
        Z_OK) {
        return {};
    }
    stream.next_in = reinterpret_cast<Bytef*>(zeros.data());
    stream.avail_in = uInt(zeros.size());
    stream.next_out = reinterpret_cast<Bytef*>(deflated.data());
    stream.avail_out = uInt(deflated.size());
    deflated.resize(deflate(&stream, Z_FULL_FLUSH) == Z_OK ? stream.total_out : 0);
    deflateEnd(&stream);
    return deflated;
}

/// A stored block has its flag, its length, the length's complement and its bytes.
void appendStoredBlock(std::string& stream, std::string_view bytes, bool isLast) {
    const std::size_t length = bytes.size();
    stream += {char(isLast), char(length), char(length >> 8U), char(~length), char(~length >> 8U)};
    stream += bytes;
}

} // namespace

std::string sparseZlibStream(std::string_view bytes) {
    static const std::string deflatedZeros = deflateZeroPiece();
    std::string stream = "\x78\x01"; // This header announces deflate with a window of 32 KiB.
    for (std::size_t at = 0; at < bytes.size(); at += kZeroPiece.size()) {
        const std::string_view piece = bytes.substr(at, kZeroPiece.size());
        if (!deflatedZeros.empty() && piece == std::string_view(kZeroPiece.data(), kZeroPiece.size())) {
            stream += deflatedZeros;
        } else {
            appendStoredBlock(stream, piece, false);
        }
    }
    appendStoredBlock(stream, {}, true);
    const uLong sum = adler32_z(1, reinterpret_cast<const Bytef*>(bytes.data()), bytes.size());
    stream += {char(sum >> 24U), char(sum >> 16U), char(sum >> 8U), char(sum)};
    return stream;
}

} // namespace stopline::replay
