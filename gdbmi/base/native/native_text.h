// The border between Qt's text and the bytes of file names, arguments and variables.
//
// Qt takes these bytes for UTF-8, and replaces those that are not. Such a name can still be shown, but no
// longer names its file. Code that protects the job's files therefore keeps their names as bytes.
#pragma once

#include <QString>

#include <string>
#include <string_view>

namespace stopline {

[[nodiscard]] QString fromNative(std::string_view bytes);
[[nodiscard]] std::string toNative(const QString& text);

} // namespace stopline
