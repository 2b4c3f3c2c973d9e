#pragma once

#include "replay/protocol/checkpoint_image.h"
#include "tracelib/format/control/pause_control.h"

#include <functional>
#include <span>

namespace stopline::agent {

/// The shared memory and the mapped files of a rank that waits for its image. Its fork has no copy of them,
/// and other processes can change them while they are read. The writer of a SetImage owns it. See
/// resources/docs/internals/pauses.md.
class LentMemory {
  public:
    /// The image's data begins a new piece at each such block of a mapping, so the ranks have equal pieces.
    static constexpr std::uint64_t kBlockBytes = std::uint64_t{512} << 10;

    struct Part {
        ImageRange range;
        std::uint64_t mapping = 0; ///< the address at which its mapping begins
        /// Equal for the ranks of a host that have lent the same pages of a large mapping. Otherwise empty.
        std::string source = {};
        std::vector<std::uint64_t> hashes = {}; ///< of its pages in the image; 0 for zeros
    };
    /// Fills the bytes, and returns how many it has read.
    using Reader = std::function<std::size_t(std::uint64_t address, std::span<char> bytes)>;

    /// Reads the rank's list. Throws ImageError.
    LentMemory(pid_t rank, const trace::PauseControl& control);

    /// The parts ascend and do not overlap.
    [[nodiscard]] const std::vector<Part>& parts() const { return m_parts; }
    /// Null if the address is not lent.
    [[nodiscard]] const Part* partAt(std::uint64_t address) const;
    /// The image has these whole pages of one part.
    void noteStored(std::uint64_t address, std::string_view pages);
    /// Reads the memory again, and tells the rank where it differs from the image.
    void publishChanges(const Reader& read, trace::PauseControl& control) const;

  private:
    void nameSources(pid_t rank);

    std::vector<Part> m_parts;
};

} // namespace stopline::agent
