#pragma once

#include "replay/seeker/mechanisms/probe/probe.h"

namespace stopline::seek {

/// Hands a probe over to a new gdb, and calls a helper in gdb that returns a number. `arguments` is
/// a JSON array. The probe is of no use afterwards.
std::uint64_t callGdbHelper(Inquiry& inquiry, Probe& probe, const std::string& name,
                            const std::string& arguments);

/// Works like callGdbHelper(), for a helper that returns any JSON. The result is an array with that one
/// element.
[[nodiscard]] std::string askGdbHelper(Inquiry& inquiry, Probe& probe, const std::string& name,
                                       const std::string& arguments);

} // namespace stopline::seek
