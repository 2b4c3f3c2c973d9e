// Performs the MPI-IO writes of a VariedReplay on its copies of the files.
#pragma once

#include "tracelib/preload/logs/data/replayed_types.h"

namespace stopline::preload {

/// Follows the handles, views and positions of the open files. The process has one instance, `mpiFileCopies`.
class MpiFileCopies {
  public:
    /// Call it after each successful call.
    void note(const LoggedCall& call);

  private:
    struct File {
        Word handle = 0;
        std::uint64_t copy = 0;
        ReplayedTypes::Id tile = 0;
        std::int64_t displacement = 0;
        std::int64_t unit = 1;
        std::int64_t position = 0; ///< It counts in bytes of the view, and is negative if it is unknown.
    };

    File* find(Word handle);
    void open(const LoggedCall& call);
    void use(File& file, std::string_view name, const LoggedCall& call);
    void access(File& file, std::string_view name, const LoggedCall& call);
    bool write(const File& file, std::int64_t position, Word buffer, ReplayedTypes::Id type,
               std::int64_t bytes);

    ReplayedTypes m_types;
    Pool<File, 2> m_files;
    std::size_t m_count = 0;
};
extern MpiFileCopies mpiFileCopies;

} // namespace stopline::preload
