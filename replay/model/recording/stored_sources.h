// The program's source files in a recording, for showing and comparing them after they have been edited.
#pragma once

#include "replay/model/recording/recording_writer.h"

#include <set>

namespace stopline::replay {

/// Collects the texts of source files by their paths, up to 32 MiB in all. ProgramKeeper owns it.
class SourceTexts {
  public:
    void read(const std::set<std::string>& paths);
    /// Returns the contents of a Source chunk for each file.
    [[nodiscard]] std::vector<std::string> chunks() const;

  private:
    std::map<std::string, std::string> m_texts;
    std::uintmax_t m_room = 32 << 20;
};

} // namespace stopline::replay
