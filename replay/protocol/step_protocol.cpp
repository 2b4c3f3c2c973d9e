#include "replay/protocol/step_protocol.h"

#include <charconv>
#include <optional>

namespace stopline::agent {

namespace {

// A line has this prefix, the rank, the letter of the kind, and the bytes in hexadecimal.
constexpr std::string_view kStepPrefix = "stopline:";
constexpr std::string_view kStepKinds = "fgmsde";
constexpr std::string_view kStepDigits = "0123456789abcdef";
constexpr std::size_t kStepPieceBytes = 480;
constexpr std::size_t kLongestStepLine = 1000;

std::optional<StepMessage> parseStepLine(std::string_view line) {
    if (!line.starts_with(kStepPrefix) || line.size() > kLongestStepLine) {
        return std::nullopt;
    }
    StepMessage message;
    const auto [end, error] =
        std::from_chars(line.data() + kStepPrefix.size(), line.data() + line.size(), message.rank);
    line.remove_prefix(std::size_t(end - line.data()));
    if (error != std::errc() || message.rank < 0 || line.size() % 2 == 0 ||
        kStepKinds.find(line[0]) == std::string_view::npos ||
        line.find_first_not_of(kStepDigits, 1) != std::string_view::npos) {
        return std::nullopt;
    }
    message.kind = StepMessage::Kind(line[0]);
    for (std::size_t at = 1; at < line.size(); at += 2) {
        message.bytes += char(kStepDigits.find(line[at]) << 4 | kStepDigits.find(line[at + 1]));
    }
    return message;
}

} // namespace

std::string encodeStepMessage(const StepMessage& message) {
    std::string lines;
    for (std::size_t at = 0; at == 0 || at < message.bytes.size(); at += kStepPieceBytes) {
        lines.append(kStepPrefix).append(std::to_string(message.rank)).push_back(char(message.kind));
        for (const char byte : std::string_view(message.bytes).substr(at, kStepPieceBytes)) {
            lines += {kStepDigits[static_cast<unsigned char>(byte) >> 4], kStepDigits[byte & 15]};
        }
        lines += '\n';
    }
    return lines;
}

std::vector<StepMessage> StepReader::take(std::string_view bytes) {
    std::vector<StepMessage> messages;
    for (const char byte : bytes) {
        if (byte == '\n') {
            if (auto message = parseStepLine(m_line)) {
                messages.push_back(*std::move(message));
            }
            m_line.clear();
        } else if (m_line.size() <= kLongestStepLine) {
            m_line += byte;
        }
    }
    return messages;
}

} // namespace stopline::agent
