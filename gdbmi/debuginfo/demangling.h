// Readable forms of the mangled names that are no functions of C++ or Fortran.
#pragma once

#include <string>
#include <string_view>

namespace stopline::debuginfo {

/// Takes the name in a std::type_info. It is returned unchanged if it is not valid.
[[nodiscard]] std::string readableTypeName(const std::string& mangled);

/// Rust mangles as C++ does, but adds a hash and escapes the punctuation. This takes a demangled name, and
/// undoes both. Other names are returned unchanged.
[[nodiscard]] std::string withoutRustEscapes(std::string_view demangled);

} // namespace stopline::debuginfo
