#include "gdbmi/mi/parsed_lines.h"

#include "gdbmi/mi/mi_parser.h"

#include <charconv>

namespace stopline::mi {

ParsedLines& ParsedLines::ofThisThread() {
    thread_local ParsedLines lines;
    return lines;
}

Record ParsedLines::parse(std::string_view line) {
    constexpr std::size_t kLongestKept = 64 << 10;
    constexpr std::size_t kMostBytes = 512 << 10;
    constexpr std::size_t kMostLines = 4096;
    std::uint64_t token = 0;
    const auto [tokenEnd, error] = std::from_chars(line.data(), line.data() + line.size(), token);
    const std::string_view rest(tokenEnd, line.data() + line.size());
    const bool hasToken = rest.size() != line.size();
    // The parser decides which other records may have a token.
    if (line.size() > kLongestKept || (hasToken && (error != std::errc() || !rest.starts_with('^')))) {
        return parseLine(line);
    }
    if (const auto known = m_records.find(rest); known != m_records.end()) {
        Record record = known->second;
        record.token = hasToken ? std::optional(token) : std::nullopt;
        return record;
    }
    Record record = parseLine(line);
    if (record.type == RecordType::Malformed) {
        return record; // Its text and its column include the token.
    }
    if (m_bytes + rest.size() > kMostBytes || m_records.size() == kMostLines) {
        m_records.clear();
        m_bytes = 0;
    }
    m_records.emplace(rest, record);
    m_bytes += rest.size();
    return record;
}

} // namespace stopline::mi
