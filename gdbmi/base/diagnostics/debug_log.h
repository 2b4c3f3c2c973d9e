// The log behind --debug-log. The debugger writes the file. A seeker sends its lines to its agent, and an
// agent to the debugger. Code that has Qt uses logging categories, whose messages end up here too.
#pragma once

#include <functional>
#include <string>
#include <string_view>
#include <type_traits>

namespace stopline::diagnostics {

/// `source` is empty for the lines of this process itself.
using LogSink = std::function<void(std::string_view source, std::string_view text)>;

/// Changes only while the process has one thread that logs.
inline bool logIsOn = false;

/// An empty sink switches the log off.
void setLogSink(LogSink sink);
/// Makes an open file the sink, and writes the title by which a later run recognises it. The descriptor stays
/// open until the process ends.
void logToFile(int file);
/// The file will show a placeholder for this text.
void hideInLog(std::string secret);
void writeLog(std::string_view source, std::string_view text);

/// A source and a text as the body of a frame, and back.
[[nodiscard]] std::string encodeLogLine(std::string_view source, std::string_view text);
void relayLogLine(std::string_view sender, std::string_view body);

/// Numbers and enumerators are written in decimal.
template <typename... Parts>
[[nodiscard]] std::string joinText(const Parts&... parts) {
    std::string text;
    const auto add = [&text]<typename Part>(const Part& part) {
        if constexpr (std::is_enum_v<Part>) {
            text += std::to_string(static_cast<long long>(part));
        } else if constexpr (std::is_arithmetic_v<Part>) {
            text += std::to_string(part);
        } else {
            text += part;
        }
    };
    (add(parts), ...);
    return text;
}

} // namespace stopline::diagnostics

/// The arguments are not evaluated while the log is off.
#define STOPLINE_LOG(...)                                                                                    \
    (::stopline::diagnostics::logIsOn                                                                        \
         ? ::stopline::diagnostics::writeLog({}, ::stopline::diagnostics::joinText(__VA_ARGS__))             \
         : void())
