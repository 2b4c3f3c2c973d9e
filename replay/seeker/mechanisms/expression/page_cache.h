#pragma once

#include "replay/seeker/mechanisms/expression/thread_view.h"

#include <unordered_map>

namespace stopline::expression {

/// Serves many small reads of a stopped thread's memory. The view must outlive it, and the thread must not
/// run meanwhile, because the pages are not read again.
class PageCache {
  public:
    explicit PageCache(const ThreadView& thread) : m_thread(thread) {}

    /// As ThreadView::read.
    [[nodiscard]] std::string read(std::uint64_t address, std::uint64_t size) {
        constexpr std::uint64_t kPage = 4096;
        constexpr std::size_t kMostPages = 4096;
        const std::uint64_t offset = address % kPage;
        if (offset + size > kPage) {
            return m_thread.read(address, size);
        }
        if (m_pages.size() == kMostPages) {
            m_pages.clear();
        }
        const auto [page, added] = m_pages.try_emplace(address - offset);
        if (added) {
            page->second = m_thread.read(address - offset, kPage);
        }
        return page->second.substr(std::min<std::uint64_t>(offset, page->second.size()), size);
    }

  private:
    const ThreadView& m_thread;
    std::unordered_map<std::uint64_t, std::string> m_pages;
};

} // namespace stopline::expression
