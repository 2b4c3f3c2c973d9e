// Logs the live job's changes to regular files in the store's write log, and notices writes that fail.
#pragma once

#include "tracelib/files/write_log.h"

namespace stopline::preload::files {

/// Surrounds one call that changes the contents or attributes of an open file. It keeps errno. Construct it
/// before the call, and pass the call's result to done().
class OwnWrite {
  public:
    enum class Effect : std::uint8_t { Data, Other };
    explicit OwnWrite(int fd, Effect effect = Effect::Data);
    OwnWrite(const OwnWrite&) = delete;
    OwnWrite& operator=(const OwnWrite&) = delete;

    /// Takes and returns the call's result. A result below `expected` means that the file is incomplete.
    template <typename Result>
    Result done(Result result, std::size_t expected = 0) {
        finish(result, expected);
        return result;
    }

  private:
    void finish(long result, std::size_t expected);

    int m_fd;
    bool m_logs = false;
    bool m_inBurst = false; ///< The record is that of the descriptor's burst, not m_single.
    stopline::files::WriteRecord m_single;
};

/// Call before a descriptor is closed or replaced, and after it is opened.
void endOwnWrites(int fd);
/// Does the same for all descriptors, before the process ends.
void endOwnWrites();
/// Call it at unload. libc flushes its streams after this, so later writes are logged one by one.
void endAllWrites();
/// Passes on the result of closing or flushing a file. Network file systems report a full disk only then.
int checkedForLateError(int result);

/// Stores to a shared mapping and asynchronous writes cannot be seen. All changes between these two calls
/// count as the job's, if the file does not grow beyond `largestSize`. `key` is the mapping or the request.
void beginUnseenWrites(const void* key, int fd, std::uint64_t largestSize);
void endUnseenWrites(const void* key);

/// Call it when a call has changed or created the file `changed`, which the program sees at `path`. `before`
/// is its state at `beginNs`.
void logOwnChange(const stopline::files::Path& path, const char* changed,
                  const stopline::files::FileState& before, std::int64_t beginNs);
/// Call it when the job reads a file that it has changed, and may copy into its output what another program
/// put there.
void logOwnRead(const stopline::files::Path& path, const stopline::files::FileState& state);

} // namespace stopline::preload::files
