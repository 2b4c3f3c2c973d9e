#pragma once

#include "replay/seeker/mechanisms/flow/flow.h"

#include <map>

namespace stopline::flow {

/// Follows up to 64 values forwards through instructions. Each value is one bit of the labels.
class Taint {
  public:
    using Labels = std::uint64_t;

    void mark(const Part& part, Labels labels);
    [[nodiscard]] Labels in(const Part& part) const;
    /// Works like in(), and also removes the labels.
    Labels take(const Part& part);
    /// Returns the labels of all that the instruction names.
    [[nodiscard]] Labels around(const Instruction& instruction, const Machine& machine) const;
    [[nodiscard]] Labels all() const { return in({0, UINT64_MAX}); }

    /// Returns the labels that have decided an address, a branch or a choice, or that cannot be followed
    /// further.
    Labels pass(const Instruction& instruction, const std::vector<Flow>& flows, const Machine& machine);

    friend bool operator==(const Taint&, const Taint&) = default;

  private:
    [[nodiscard]] Labels inSources(const Flow& flow) const;

    std::map<Location, Labels> m_bytes;
};

} // namespace stopline::flow
