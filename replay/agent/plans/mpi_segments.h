// The files that MPI_Init creates in /dev/shm. MPI removes them in MPI_Finalize, which a killed rank never
// reaches.
#pragma once

#include <ctime>
#include <string>

namespace stopline::agent {

/// The preloaded library lists the files, so their names do not matter and the program's own files are never
/// touched. The agent's Session owns it.
class MpiSegments {
  public:
    MpiSegments();
    ~MpiSegments();
    MpiSegments(const MpiSegments&) = delete;
    MpiSegments& operator=(const MpiSegments&) = delete;

    /// The entry for the rank's environment that tells the library where to write the list.
    [[nodiscard]] std::string environmentEntry() const;
    /// Removes the listed files, except those that are older than this object.
    void remove() const;

  private:
    int m_list;
    timespec m_start{};
};

} // namespace stopline::agent
