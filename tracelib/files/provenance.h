// Decides from the write logs whether a real file holds anything but the job's own work.
#pragma once

#include "tracelib/files/write_log.h"

#include <map>
#include <set>
#include <vector>

namespace stopline::files {

/// Returns the records in the bytes of a log. Damaged parts are skipped.
std::vector<WriteRecord> parseWriteLog(std::string_view bytes);

/// Tells who wrote a file, from the write logs as they were at its construction. The Publisher owns it. A
/// file is the job's if every version of it that was ever seen, since it was last empty, is its journaled
/// original or the result of a logged write, and it has not grown by more than those writes. So a gap in the
/// logs never makes a file the job's.
class Provenance {
  public:
    enum class Author : std::uint8_t {
        Job,
        Unknown, ///< The logs are too coarse to tell.
        Other,
    };
    explicit Provenance(const Store& store);

    [[nodiscard]] Author authorOf(const FileState& real) const;
    /// Returns true if the job has given the file its present permissions by chmod.
    [[nodiscard]] bool hasRequestedMode(const FileState& file) const;
    /// Returns true if the job has requested the file's permissions, or has created or found the file with
    /// them.
    [[nodiscard]] bool hasKnownMode(const FileState& file) const;

  private:
    struct History {
        std::vector<WriteRecord> writes; ///< They are ordered by their beginning.
        std::set<Version> versions;      ///< These are the original and the results of writes.
        std::optional<FileState> original;
        /// The latest record that found the file empty or made all of it. The flags describe the time since.
        std::optional<WriteRecord> freshStart;
        bool originalIsLost = false; ///< A replay cannot reproduce it.
        bool mixed = false;          ///< The job has found another program's change in it.
        bool derived = false; ///< It was written after reading a mixed file, whose change no replay sees.

        [[nodiscard]] bool isResult(Version version) const;
        [[nodiscard]] bool explains(const WriteRecord& observer) const;
    };
    void add(std::vector<WriteRecord> records);
    void findForeignContents(const std::vector<WriteRecord>& records);

    std::uint16_t m_host; ///< This is the host of the files that are asked about.
    /// They are indexed by host and inode.
    std::map<std::pair<std::uint16_t, std::uint64_t>, History> m_histories;
};

} // namespace stopline::files
