#pragma once

#include "replay/protocol/dependence_protocol.h"

#include <algorithm>
#include <array>
#include <bit>
#include <memory>
#include <unordered_map>

namespace stopline::dependences {

/// A Path in one word. Of two wants, the greater one has the better path.
struct Want {
    static constexpr std::uint32_t kMostStatements = 1 << 19;
    static constexpr std::uint32_t kFarthest = 255;

    std::uint32_t reader : 19 = 0;
    std::uint32_t realWords : 2 = 0; ///< of four bytes, if it is read as a floating-point number
    std::uint32_t nearness : 8 = 0;
    std::uint32_t isPlain : 1 = 0;
    std::uint32_t strength : 2 = 0; ///< It holds a Kind, and is zero if the value is not wanted.

    [[nodiscard]] static Want of(const Path& path) {
        return {path.reader, 0, kFarthest - std::min(std::uint32_t(path.distance), kFarthest),
                !path.isScrambled, std::uint32_t(path.kind)};
    }
    [[nodiscard]] Path path() const { return {kind(), int(kFarthest - nearness), reader, isPlain == 0}; }
    [[nodiscard]] Kind kind() const { return Kind(strength); }
    /// Returns the want after an edge of this kind.
    [[nodiscard]] Want through(Kind edge) const {
        return {reader, 0, nearness, isPlain, std::min<std::uint32_t>(strength, std::uint32_t(edge))};
    }
    [[nodiscard]] std::uint32_t bits() const { return std::bit_cast<std::uint32_t>(*this); }
    explicit operator bool() const { return strength != 0; }
    friend bool operator<(Want one, Want other) { return one.bits() < other.bits(); }
};

/// The bytes whose writers are still to be found, each with its best want. The query owns the one for memory,
/// and each Sweep has one for its registers.
class WantedBytes {
  public:
    [[nodiscard]] std::size_t pages() const { return m_pages.size(); }

    void add(std::uint64_t at, std::uint64_t size, Want want) {
        forEachLine(at, size, true,
                    [want](Line& line, std::uint64_t begin, std::uint64_t bytes, std::uint64_t mask) {
                        for (std::uint64_t i = begin % kLineBytes; bytes-- > 0; ++i) {
                            line.wants[i] = (line.mask >> i & 1) != 0 ? std::max(line.wants[i], want) : want;
                        }
                        line.mask |= mask;
                    });
    }

    /// Removes the range, and calls `visit(at, size, want)` for the runs of wanted bytes in it.
    template <typename Visit>
    void take(std::uint64_t at, std::uint64_t size, Visit visit) {
        forEachLine(at, size, false,
                    [&visit](Line& line, std::uint64_t begin, std::uint64_t, std::uint64_t mask) {
                        std::uint64_t left = line.mask & mask;
                        for (line.mask &= ~mask; left != 0;) {
                            const auto first = std::uint64_t(std::countr_zero(left));
                            std::uint64_t end = first;
                            for (; end < kLineBytes && (left >> end & 1) != 0 &&
                                   line.wants[end].bits() == line.wants[first].bits();
                                 ++end) {
                                left &= left - 1;
                            }
                            visit(begin - begin % kLineBytes + first, end - first, line.wants[first]);
                        }
                    });
    }

    template <typename Visit>
    void takeAll(Visit visit) {
        for (const auto& page : m_pages) {
            take(page.first * kPageBytes, kPageBytes, visit);
        }
    }

  private:
    static constexpr std::uint64_t kLineBytes = 64;
    static constexpr std::uint64_t kPageBytes = 4096;
    struct Line {
        std::uint64_t mask = 0;
        Want wants[kLineBytes];
    };
    using Page = std::array<Line, kPageBytes / kLineBytes>;

    Page* pageAt(std::uint64_t number, bool creates) {
        auto& [key, page] = m_recent[number % m_recent.size()];
        if (key != number) {
            const auto found = m_pages.find(key = number);
            page = found != m_pages.end() ? &found->second : nullptr;
        }
        return page = page == nullptr && creates ? &m_pages[number] : page;
    }

    template <typename Visit>
    void forEachLine(std::uint64_t at, std::uint64_t size, bool creates, Visit visit) {
        while (size > 0) {
            Page* page = pageAt(at / kPageBytes, creates);
            const std::uint64_t bytes =
                std::min(size, page != nullptr ? kLineBytes - at % kLineBytes : kPageBytes - at % kPageBytes);
            if (page != nullptr) {
                visit((*page)[at % kPageBytes / kLineBytes], at, bytes,
                      UINT64_MAX >> (kLineBytes - bytes) << at % kLineBytes);
            }
            at += bytes;
            size -= bytes;
        }
    }

    std::unordered_map<std::uint64_t, Page> m_pages;
    std::array<std::pair<std::uint64_t, Page*>, 256> m_recent = {};
};

} // namespace stopline::dependences
