// The messages of compilers' run-time checks, from the standard error of a debug build.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace stopline::agent {

inline constexpr std::string_view kAddressSanitizer = "AddressSanitizer";
inline constexpr std::string_view kUndefinedSanitizer = "UBSan";

struct CheckMessage {
    std::string tool;
    std::string text; ///< one line, without its place
    friend bool operator==(const CheckMessage&, const CheckMessage&) = default;
};

/// In the order of the output, whose other lines are skipped.
[[nodiscard]] std::vector<CheckMessage> parseCheckMessages(std::string_view output);

/// Follows the memory file that a past process of a debug build has as its standard error. The owner of that
/// replay keeps one for it.
class ErrorOutput {
  public:
    /// The new complete lines. It frees the memory of older output.
    std::string take(int pid);
    /// The message at the end of the lines so far, if there is one that precedes an abort.
    [[nodiscard]] std::optional<CheckMessage> lastWords() const;
    [[nodiscard]] std::string lastLine() const;

  private:
    std::int64_t m_position = 0;
    std::string m_tail;
};

} // namespace stopline::agent
