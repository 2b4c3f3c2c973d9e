#pragma once

#include <condition_variable>
#include <mutex>
#include <thread>
#include <vector>

namespace stopline::agent {

/// Writes growing files to disk at once and frees their cached pages, which further writes then reuse. It has
/// a thread, because it waits for the disk. If that cannot start, it does nothing.
class PageRecycler {
  public:
    /// The descriptors must outlive it.
    explicit PageRecycler(std::vector<int> files);
    ~PageRecycler();
    PageRecycler(const PageRecycler&) = delete;
    PageRecycler& operator=(const PageRecycler&) = delete;

  private:
    void run();

    std::vector<int> m_files;
    std::mutex m_mutex;
    std::condition_variable m_changed;
    bool m_stopping = false;
    std::thread m_thread;
};

} // namespace stopline::agent
