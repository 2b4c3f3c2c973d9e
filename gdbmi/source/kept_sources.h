// Sources that have been edited since a recording was made are read from the recording's copies.
#pragma once

#include <string>

namespace stopline::source {

/// Tells the helpers of a restored rank the folder.
inline constexpr const char* kKeptSourcesVariable = "STOPLINE_KEPT_SOURCES";

/// Below `folder`, each copy has the whole path of its original. An empty folder means that there are no
/// copies. It is thread-safe.
void setKeptSources(const std::string& folder);
[[nodiscard]] std::string keptSources();
/// The copy of a source file if there is one, or else `path`.
[[nodiscard]] std::string keptPathOf(const std::string& path);

} // namespace stopline::source
