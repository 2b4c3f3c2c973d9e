// The file of a library that the program loads by its path. JIT compilers delete or overwrite such files, so
// the data log keeps their contents.
#pragma once

#include <atomic>
#include <cstdint>
#include <span>

namespace stopline::preload {

/// One such file. It lives on the stack for one call of dlopen. `name` and `path` must outlive it.
class LoggedLibrary {
  public:
    /// Logs the file, or finds it in the log. `name` is the program's argument, and `path` leads to the file.
    LoggedLibrary(const char* name, const char* path);
    ~LoggedLibrary();
    LoggedLibrary(const LoggedLibrary&) = delete;
    LoggedLibrary& operator=(const LoggedLibrary&) = delete;

    /// Returns true in a replay that knows the file as the live rank found it: its contents, or its error().
    [[nodiscard]] bool isKnown() const { return m_replayed && (m_file.error != 0 || !m_contents.empty()); }
    /// Returns true if the live rank had loaded a library under this name before, and has not opened the file
    /// again.
    [[nodiscard]] bool wasLoaded() const { return m_replayed && m_file.loaded != 0; }
    [[nodiscard]] int error() const { return m_file.error; }
    /// Returns true if the path still leads to the logged contents.
    [[nodiscard]] bool isUnchanged() const;
    /// Returns 0 or an errno.
    [[nodiscard]] int writeTo(long descriptor) const;

    /// Call it with the result of dlopen. A replay is marked if the live rank had another one.
    void finish(void* handle) const;
    /// Returns how many of the libraries loaded so far are not installed, such as plugins and generated code.
    [[nodiscard]] static std::uint32_t ownCount() { return ownLibraries.load(std::memory_order_relaxed); }

  private:
    struct File {
        std::int64_t bytes = 0;
        std::int64_t modifiedNs = 0;
        std::int32_t error = 0;
        std::uint8_t loaded = 0;
        std::uint8_t generated = 0; ///< It is younger than the rank.
        std::uint8_t kept = 0;      ///< The contents follow in the log.
        std::uint8_t unused = 0;
    };

    [[nodiscard]] File examine() const;

    static inline std::atomic<std::uint32_t> ownLibraries = 0;

    const char* m_name;
    const char* m_path;
    File m_file;
    std::span<std::byte> m_contents;
    bool m_active = false;
    bool m_replayed = false;
};

} // namespace stopline::preload
