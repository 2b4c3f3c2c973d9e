// The program's descriptors, whose results are in the data log. In a replay they are placeholders with the
// same numbers. Descriptors that libc, the loader or MPI open for themselves are not logged.
#pragma once

#include "tracelib/preload/base/pages.h"
#include "tracelib/preload/features/inputs/input_call.h"
#include "tracelib/preload/features/inputs/operations.h"

#include <sys/uio.h>

namespace stopline::preload {

/// Keeps the kind and the identity of each descriptor, and logs or replays the calls on it. The process has
/// one instance, `loggedDescriptors`. All descriptors count as unlogged before start().
class LoggedDescriptors {
  public:
    enum class Kind : std::uint32_t {
        Unlogged,
        File,
        LargeFile, ///< The file is older than the job, and only hashes of its contents are logged.
        Directory,
        Stream,
    };

    /// Takes over the descriptors that are open.
    void start();
    [[nodiscard]] Kind kindOf(int fd) const {
        return m_entries != nullptr && fd >= 0 && fd < kEntries ? m_entries[fd].kind : Kind::Unlogged;
    }

    /// Runs a call that returns a descriptor. `at` names its file, if it has one.
    int open(InputCall& input, Call<> call, files::At at = {AT_FDCWD, ""});
    /// Does the same for a stream. `call` returns its descriptor. A replay lets `substitute` open another
    /// path.
    FILE* openStream(InputCall& input, const char* path, FILE*& stream, Call<> call,
                     Call<const char*> substitute);
    /// Call it after a call that has made `fd`. Returns its number in this process.
    int add(InputCall& input, int fd, files::At at = {AT_FDCWD, ""});
    /// Runs dup or a relative of it.
    int duplicate(int fd, Call<> call);
    void close(int fd);

    /// Makes the call specific to the descriptor. `consumes` says that the next such call gets another
    /// answer.
    InputCall& concern(InputCall& input, int fd, bool consumes = false);
    /// `offset` is -1 for the descriptor's own.
    long read(int fd, const iovec* parts, int count, off_t offset, Call<> call);
    long read(int fd, void* buffer, std::size_t length, off_t offset, Call<> call) {
        const iovec part{buffer, length};
        return read(fd, &part, 1, offset, call);
    }
    /// `usual` is the result of a complete write.
    long write(int fd, std::size_t usual, std::span<const iovec> data, Call<> call);
    long ask(const char* function, int fd, long argument, Call<> call, Filled filled = {});
    long seek(int fd, long argument, Call<> call);
    /// Runs a change of the file that a replay must not make.
    long change(const char* function, int fd, Call<> call);
    void* map(std::size_t length, int protection, int flags, int fd, off_t offset, Call<> call);
    static void unmap(AddressRange range);
    [[nodiscard]] bool hasChangedInRun(const struct stat& file) const;

  private:
    static constexpr int kEntries = 1 << 16;
    struct Entry {
        std::uint64_t identity; ///< It identifies this opening, in the live rank and in a replay.
        std::uint64_t reads;
        std::uint32_t writes;
        Kind kind;
    };

    [[nodiscard]] Kind classify(int fd) const;
    static long mapSharedMemory(std::size_t length, int protection, int flags, Call<> call);
    [[nodiscard]] int place(long placeholder, int number) const;

    Entry* m_entries = nullptr;
    std::atomic<std::uint64_t> m_openings{0};
    std::int64_t m_startNs = 0;
};
extern LoggedDescriptors loggedDescriptors;

/// Returns true for the kernel's names of memory that has no file on a disk.
[[nodiscard]] bool isSharedMemory(std::string_view path);

} // namespace stopline::preload
