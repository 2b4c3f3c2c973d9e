#include "replay/analyses/comparison/data_files/raw_file.h"

#include <algorithm>
#include <bit>
#include <cmath>
#include <stdexcept>

namespace stopline::data_files {

std::size_t widthOf(Element::Type type) {
    return type == Element::Type::Float ? sizeof(float) : sizeof(double);
}

double realAt(std::string_view bytes, std::size_t offset, Element::Type type, bool isSwapped) {
    return type == Element::Type::Float ? double(numberAt<float>(bytes, offset, isSwapped))
                                        : numberAt<double>(bytes, offset, isSwapped);
}

bool isDefaultNan(double value) {
    return std::bit_cast<std::uint64_t>(std::abs(value)) == 0x7ff8'0000'0000'0000;
}

RawFile::RawFile(const std::string& path) : m_stream(path, std::ios::binary | std::ios::ate) {
    if (!m_stream) {
        throw std::runtime_error("it cannot be opened");
    }
    m_position = m_size = std::uint64_t(std::streamoff(m_stream.tellg()));
}

std::string RawFile::read(std::uint64_t offset, std::uint64_t bytes) {
    if (offset >= m_size) {
        return {};
    }
    std::string data(std::min(bytes, m_size - offset), '\0');
    if (offset != m_position) {
        m_stream.seekg(std::streamoff(offset));
    }
    if (!m_stream.read(data.data(), std::ssize(data))) {
        throw std::runtime_error("it cannot be read to its end");
    }
    m_position = offset + data.size();
    return data;
}

Element RawFile::elementAt(std::uint64_t offset, Element::Type type, bool isSwapped) {
    const std::size_t width = widthOf(type);
    const auto valueAt = [&](std::uint64_t at) { return realAt(read(at, width), 0, type, isSwapped); };
    return {type,          {}, offset, valueAt(offset), valueAt(offset - width), valueAt(offset + width),
            m_size / width};
}

std::uint64_t RawFile::leadingHole() {
    constexpr std::uint64_t kRawPieceBytes = 32 << 10;
    for (std::uint64_t at = 0; at < m_size; at += kRawPieceBytes) {
        if (const std::size_t zeros = read(at, kRawPieceBytes).find_first_not_of('\0');
            zeros != std::string::npos) {
            return at + zeros - zeros % sizeof(double);
        }
    }
    return m_size;
}

} // namespace stopline::data_files
