#pragma once

#include "replay/protocol/path_protocol.h"
#include "replay/seeker/mechanisms/probe/program_image.h"

namespace stopline::path {

using seek::Address;

/// Translates between code addresses and the program's own source lines. PathQueries owns it.
class SourcePlaces {
  public:
    explicit SourcePlaces(seek::ProgramImage& image) : m_image(image) {}

    /// The function with the calls that are inlined there. Empty in code that is not the author's.
    [[nodiscard]] const seek::SourceStack& framesAt(Address code);
    [[nodiscard]] seek::SourceStack framesOf(const seek::Stack& stack);
    /// The functions that have code of these lines.
    [[nodiscard]] std::vector<const seek::Function*> functionsWith(const seek::LineRange& lines) const;
    /// The function in whose source the lines lie. If they have no code, that of the nearest line counts.
    [[nodiscard]] std::string ownerOf(const seek::LineRange& lines);
    [[nodiscard]] seek::ProgramFiles files(int pid) const;
    /// The function itself, unless the compiler has split it off from another one.
    [[nodiscard]] const seek::Function* hotPartOf(const seek::Function& function) const;

  private:
    [[nodiscard]] std::vector<const seek::Function*> functions() const;

    seek::ProgramImage& m_image;
    std::map<Address, seek::SourceStack> m_frames;
};

} // namespace stopline::path
