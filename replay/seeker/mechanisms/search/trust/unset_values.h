// MPI leaves other bytes on the dead stack than a replay does, so a variable that the program has not set has
// another value in the past.
#pragma once

#include "replay/protocol/visit_protocol.h"
#include "replay/seeker/mechanisms/probe/inquiry.h"

#include <chrono>

namespace stopline::seek {

/// Keeps the first visits that an inquiry publishes while this object lives. It replaces Inquiry::publish,
/// and the destructor restores that.
class UnsetValues {
  public:
    /// Repeats the search in another inquiry, for so many visits at most.
    using Search = std::function<void(Inquiry&, std::uint64_t)>;

    explicit UnsetValues(Inquiry& inquiry);
    ~UnsetValues() { m_inquiry.publish = m_publish; }
    UnsetValues(const UnsetValues&) = delete;
    UnsetValues& operator=(const UnsetValues&) = delete;

    /// Adds a doubt if the visits change when the dead stack is filled. `code` lies in the visited line.
    void check(const Search& search, Address code);

  private:
    /// The number of the first visit that differs, if the search gets there in time.
    [[nodiscard]] std::optional<std::uint64_t> firstChange(const Search& search, std::uint8_t fill,
                                                           std::chrono::nanoseconds time) const;

    Inquiry& m_inquiry;
    std::function<void(const Answer&)> m_publish;
    std::chrono::steady_clock::time_point m_began = std::chrono::steady_clock::now();
    std::vector<Visit> m_visits;
};

} // namespace stopline::seek
