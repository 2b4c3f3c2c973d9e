// File names, arguments and variables are bytes, but Qt takes them for UTF-8 and replaces whatever is not.
//
// Inside the debugger, each such byte is therefore *escaped* as the private-use character U+10FE00 + byte,
// which survives all of Qt's conversions. app/libc_border undoes this for calls of libc. Text that leaves in
// another way (to an agent, to gdb, into a recording or a system call) needs toNative(), and text from there
// needs fromNative().
#pragma once

#include <QString>

#include <string>
#include <string_view>

namespace stopline {

/// Valid UTF-8, from which unescapeBytes() gives back exactly these bytes.
[[nodiscard]] std::string escapeBytes(std::string_view bytes);
[[nodiscard]] bool hasEscapes(std::string_view text);
/// Returns the number of bytes written, which is at most the size of `text`. It is safe between fork and
/// exec.
std::size_t unescapeBytes(std::string_view text, char* out);
[[nodiscard]] std::string unescapeBytes(std::string_view text);

[[nodiscard]] QString fromNative(std::string_view bytes);
[[nodiscard]] std::string toNative(const QString& text);

} // namespace stopline
