// The entries of a directory as an execution sees it.
#pragma once

#include "tracelib/preload/features/files/view.h"

namespace stopline::preload::files {

/// A snapshot of one directory, with "." and "..". It owns mapped memory for the entries, so the program's
/// heap stays as it was recorded.
class Listing {
  public:
    Listing(const View& view, const Path& directory);
    ~Listing();
    Listing(const Listing&) = delete;
    Listing& operator=(const Listing&) = delete;

    /// Returns true if the execution may see other entries than the real directory has.
    static bool differsFromReal(const View& view, const Path& directory);

    /// Returns null at the end.
    dirent* next();
    [[nodiscard]] bool isEmpty() const { return !m_hasFiles; }
    [[nodiscard]] std::size_t position() const { return m_position; }
    void seek(std::size_t position) { m_position = position; }

  private:
    void addVisible(const View& view, const Path& directory, const char* namesFrom);
    void add(const char* name, const FileState& state);

    dirent* m_entries = nullptr;
    std::size_t m_capacity = 0;
    std::size_t m_count = 0;
    std::size_t m_position = 0;
    bool m_hasFiles = false;
};

} // namespace stopline::preload::files
