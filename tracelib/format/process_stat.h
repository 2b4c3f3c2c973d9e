// The one reader of /proc/PID/stat. The file has the form "PID (NAME) STATE NUMBER...". The name may contain
// spaces, parentheses and newlines, so it ends at the last ')' of the whole file.
#pragma once

#include <algorithm>
#include <charconv>
#include <cstdint>
#include <fcntl.h>
#include <optional>
#include <string>
#include <string_view>
#include <unistd.h>
#include <utility>

namespace stopline::trace {

/// The fields are numbered as in proc(5). Times are in clock ticks.
enum class StatField {
    State = 3,
    Parent = 4,
    Flags = 9,
    UserTime = 14,
    SystemTime = 15,
    StartTime = 22, ///< It counts from the host's start.
    CodeBegin = 26,
    CodeEnd = 27,
    StackBegin = 28,
    BlockedSignals = 32,
    DataBegin = 45,
    DataEnd = 46,
    HeapBegin = 47,
    ArgumentsBegin = 48,
    ArgumentsEnd = 49,
    EnvironmentBegin = 50,
    EnvironmentEnd = 51,
    ExitStatus = 52,
};

/// Parses one reading of the file. The text may be cut off anywhere after the name. It is empty for a process
/// that has gone.
template <typename Text>
class BasicProcessStat {
  public:
    explicit BasicProcessStat(Text text) : m_text(std::move(text)) {}

    [[nodiscard]] bool exists() const { return !word(StatField::State).empty(); }
    /// Returns the kernel's letter for the state, or 'X' (dead) for a process that has gone.
    [[nodiscard]] char state() const { return exists() ? word(StatField::State).front() : 'X'; }
    [[nodiscard]] bool hasEnded() const {
        const char letter = state();
        return letter == 'Z' || letter == 'X' || letter == 'x';
    }

    [[nodiscard]] std::string_view name() const {
        const std::size_t opening = m_text.find('(');
        const std::size_t closing = m_text.rfind(')');
        if (closing == Text::npos || opening > closing) {
            return {};
        }
        return {m_text.data() + opening + 1, closing - opening - 1};
    }

    /// Returns nothing if the field is missing, cut off, or not an unsigned number.
    [[nodiscard]] std::optional<std::uint64_t> find(StatField field) const {
        const std::string_view digits = word(field);
        std::uint64_t value = 0;
        const auto [end, error] = std::from_chars(digits.data(), digits.data() + digits.size(), value);
        if (error != std::errc() || end != digits.data() + digits.size()) {
            return std::nullopt;
        }
        return value;
    }
    [[nodiscard]] std::uint64_t numberOrZero(StatField field) const { return find(field).value_or(0); }
    /// Returns 0 for a process that has gone.
    [[nodiscard]] pid_t parent() const { return static_cast<pid_t>(numberOrZero(StatField::Parent)); }

  private:
    [[nodiscard]] std::string_view word(StatField field) const {
        constexpr int kNameField = 2;
        std::size_t begin = m_text.rfind(')');
        for (int number = kNameField; begin < m_text.size(); ++number) {
            const std::size_t end = m_text.find_first_of(" \n", begin);
            if (end == Text::npos) {
                break;
            }
            if (number == static_cast<int>(field)) {
                return {m_text.data() + begin, end - begin};
            }
            begin = end + 1;
        }
        return {};
    }

    Text m_text;
};

/// The preload library uses this form, because it reads the file with its own system calls. It neither
/// allocates nor throws.
using ProcessStatView = BasicProcessStat<std::string_view>;
using ProcessStat = BasicProcessStat<std::string>;

/// Reads the file in the `folder` of a process or a thread, such as "/proc/self".
[[nodiscard]] inline ProcessStat statInFolder(const std::string& folder) {
    char text[2048]; // 52 numbers of 20 digits and the name fit, and the kernel delivers them in one read
    ssize_t size = 0;
    if (const int file = ::open((folder + "/stat").c_str(), O_RDONLY | O_CLOEXEC); file >= 0) {
        size = std::max<ssize_t>(::read(file, text, sizeof text), 0);
        ::close(file);
    }
    return ProcessStat(std::string(text, static_cast<std::size_t>(size)));
}

[[nodiscard]] inline ProcessStat statOfProcess(std::int64_t pid) {
    return statInFolder("/proc/" + std::to_string(pid));
}

/// The times in the result are those of the thread alone.
[[nodiscard]] inline ProcessStat statOfThread(pid_t thread) {
    const std::string id = std::to_string(thread);
    return statInFolder("/proc/" + id + "/task/" + id);
}

} // namespace stopline::trace
