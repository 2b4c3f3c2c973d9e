#pragma once

#include "replay/agent/containment/file_target.h"

#include <set>
#include <vector>

namespace stopline::containment {

/// Decides which files a contained job may change: those in its private folders, and the temporary files and
/// shared-memory segments that it has created itself. The supervisor owns it.
class FileRules {
  public:
    /// The paths have no symbolic links.
    FileRules(std::vector<std::filesystem::path> privateFolders, std::filesystem::path temporaryFolder);

    [[nodiscard]] bool isPrivate(const FileTarget& file) const;
    [[nodiscard]] Objection checkOpen(const FileTarget& file, int flags);
    /// For a call that fails if the file exists.
    [[nodiscard]] Objection checkCreation(const FileTarget& file);
    /// Checks a call that fails unless the file exists. `action` is a verb, such as "remove".
    [[nodiscard]] Objection checkChange(const FileTarget& file, const std::string& action) const;
    /// For a rename or a hard link, through which the job could change the old file later.
    [[nodiscard]] Objection checkNewName(const FileTarget& from, const FileTarget& to);
    [[nodiscard]] Objection checkIoctl(const FileTarget& file, std::uint32_t request) const;

    /// Call when the job has ended.
    void removeTemporaryFiles() const;

  private:
    std::vector<std::filesystem::path> m_privateFolders;
    std::filesystem::path m_temporaryFolder;
    std::set<std::filesystem::path> m_temporaryFiles;
};

} // namespace stopline::containment
