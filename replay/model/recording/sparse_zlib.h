#pragma once

#include <string>
#include <string_view>

namespace stopline::replay {

/// Returns a zlib stream in which only the long runs of zeros are compressed. It takes about as long as a
/// copy.
[[nodiscard]] std::string sparseZlibStream(std::string_view bytes);

} // namespace stopline::replay
