// The library functions by which a program writes a buffer to a file.
#pragma once

#include "replay/seeker/mechanisms/search/history_search.h"

#include <functional>

namespace stopline::experiment {

/// A replay that stands at the entry of such a function.
struct FileWrite {
    seek::Address buffer = 0;
    std::optional<std::uint64_t> bytes; ///< Nothing if the arguments do not tell the size.
    bool isIndirect = false;            ///< A library has made the call.
    std::uint64_t call = 0;             ///< It is never zero, and identifies the same call in another run.
};

using FileWriteVisitor = std::function<bool(const FileWrite&, const seek::Hit&, seek::Probe&)>;

/// Visits the rank's writes before the call with this event, until the visitor returns false.
void forEachFileWrite(seek::Inquiry& inquiry, const seek::HistorySearch& search, std::uint64_t endEvent,
                      const FileWriteVisitor& visit);

} // namespace stopline::experiment
