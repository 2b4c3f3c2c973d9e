// A staging buffer fills from both ends. A Trace frame leaves out its unused middle.
#pragma once

#include "tracelib/format/mapping.h"

#include <algorithm>
#include <cstring>
#include <string>
#include <string_view>
#include <vector>

namespace stopline::agent {

/// `staging` has kStagingBytes.
inline std::string packStaging(std::string_view staging, const trace::MappingHeader& header) {
    const std::size_t front = std::min<std::size_t>(header.stagedIds.load(), staging.size());
    const std::size_t back = std::min<std::size_t>(header.stagedTimes.load(), staging.size() - front);
    return std::string(staging.substr(0, front)).append(staging.substr(staging.size() - back));
}

/// The middle of `staging` keeps its old bytes. `packed` has at most kStagingBytes.
inline void unpackStaging(std::string_view packed, const trace::MappingHeader& header,
                          std::vector<std::byte>& staging) {
    staging.resize(trace::kStagingBytes);
    const std::size_t front = std::min<std::size_t>(header.stagedIds.load(), packed.size());
    const std::size_t back = packed.size() - front;
    std::memcpy(staging.data(), packed.data(), front);
    std::memcpy(staging.data() + trace::kStagingBytes - back, packed.data() + front, back);
}

} // namespace stopline::agent
