// Keeps the write log open while a process writes its files. On a shared file system, each open and close of
// the log would be a request to the server.
#pragma once

#include "tracelib/files/write_log.h"

#include <atomic>

namespace stopline::files {

/// Each process has one instance, in own_writes.cpp. The descriptor has a number far above the program's. The
/// program can still close or replace it unseen, so it is recognised anew before each use. That also keeps
/// the children of fork and vfork right.
class KeptWriteLog {
  public:
    /// Works like appendToWriteLog(). Other hosts may see the record only after close(), or the end of the
    /// process.
    bool append(const Store& store, const WriteRecord& record);
    void close();
    /// Call it when the program opens, closes or replaces this descriptor.
    void makeWayFor(int fd);

  private:
    [[nodiscard]] bool isOpen() const;
    bool openAndAppend(const Store& store, const WriteRecord& record);

    static constexpr int kUndecided = 0;
    static constexpr int kNever = -1;
    std::atomic<int> m_number = kUndecided;
    /// While it is set, another thread or a signal handler opens the log for itself.
    std::atomic<bool> m_busy = false;
};

} // namespace stopline::files
