#pragma once

#include "replay/seeker/mechanisms/expression/types.h"

#include <span>

namespace stopline::expression {

/// GCC's companion to a location list. For each of its entries it has two numbers: the views at which the
/// entry begins and ends. libdw does not read them. It points into the debug information, which must outlive
/// it.
class ViewList {
  public:
    [[nodiscard]] static std::optional<ViewList> of(Dwarf_Die variable);
    /// Returns 0 beyond the end of the section.
    std::uint64_t next();

  private:
    explicit ViewList(std::span<const unsigned char> bytes) : m_bytes(bytes) {}

    std::span<const unsigned char> m_bytes;
};

} // namespace stopline::expression
