#include "gdbmi/agent/page_recycler.h"

#include "gdbmi/diagnostics/debug_log.h"

#include <algorithm>
#include <fcntl.h>
#include <sys/stat.h>
#include <system_error>

namespace stopline::agent {

namespace {

constexpr off_t kRecycledBytes = off_t{4} << 20;

/// Recycles the next piece of a file, unless it is incomplete. The disk gets the following one meanwhile.
bool recyclePiece(int file, off_t& done) {
    struct stat status {};
    if (::fstat(file, &status) != 0 || status.st_size < done + kRecycledBytes) {
        return false;
    }
    const off_t started = status.st_size < done + 2 * kRecycledBytes ? kRecycledBytes : 2 * kRecycledBytes;
    ::sync_file_range(file, done, started, SYNC_FILE_RANGE_WRITE);
    ::sync_file_range(file, done, kRecycledBytes, SYNC_FILE_RANGE_WAIT_BEFORE);
    ::posix_fadvise(file, done, kRecycledBytes, POSIX_FADV_DONTNEED);
    done += kRecycledBytes;
    return true;
}

} // namespace

PageRecycler::PageRecycler(std::vector<int> files) : m_files(std::move(files)) {
    try {
        m_thread = std::thread([this] { run(); });
        STOPLINE_LOG("new pages are slow, so those of the data log are recycled");
    } catch (const std::system_error& error) {
        STOPLINE_LOG("no thread to recycle the pages of the data log: ", error.what());
    }
}

PageRecycler::~PageRecycler() {
    {
        const std::lock_guard lock(m_mutex);
        m_stopping = true;
    }
    m_changed.notify_one();
    if (m_thread.joinable()) {
        m_thread.join();
    }
}

void PageRecycler::run() {
    using namespace std::chrono_literals;
    std::vector<off_t> done(m_files.size());
    auto pause = 0ms;
    std::unique_lock lock(m_mutex);
    while (!m_changed.wait_for(lock, pause, [this] { return m_stopping; })) {
        lock.unlock();
        pause = std::min(pause + 1ms, 100ms);
        for (std::size_t i = 0; i < m_files.size(); ++i) {
            pause = recyclePiece(m_files[i], done[i]) ? 0ms : pause;
        }
        lock.lock();
    }
}

} // namespace stopline::agent
