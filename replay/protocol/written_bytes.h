// The search for the type of some bytes of a raw file, in the buffers that a rank has written.
#pragma once

#include "replay/protocol/data_file_protocol.h"

#include <string_view>

namespace stopline::experiment {

/// The declared type of the variable that has held a byte when the rank wrote it.
struct WrittenType {
    /// How many adjacent bytes of the file the buffer has too. It is zero if no write fits.
    std::uint64_t matchingBytes = 0;
    /// None unless the byte belongs to a float or a double.
    data_files::Element::Type type = data_files::Element::Type::None;
    std::uint64_t offsetInNumber = 0;
    auto fields() { return std::tie(matchingBytes, type, offsetInNumber); }
};

struct WrittenBytes {
    static constexpr std::string_view kName = "written bytes";
    using Result = WrittenType;
    data_files::RawSpot spot;
    std::uint64_t endEvent = 0; ///< The search ends before the call with this event.
    auto fields() { return std::tie(spot, endEvent); }
};

} // namespace stopline::experiment
