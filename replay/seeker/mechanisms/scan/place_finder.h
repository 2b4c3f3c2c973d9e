#pragma once

#include "replay/protocol/reading_protocol.h"

#include <optional>
#include <utility>

namespace stopline::scan {

/// Finds a WantedPlace among the passes of a call. `isShown` is the result of ShownIterations for the pass.
/// The reader of the call owns it, and gives it the passes in their order.
class PlaceFinder {
  public:
    explicit PlaceFinder(seek::WantedPlace wanted) : m_wanted(std::move(wanted)) {}

    /// `spotOf` is called only for the few passes that matter.
    template <typename SpotOf>
    void arrive(int line, bool isShown, const SpotOf& spotOf) {
        if (std::exchange(m_awaitsNext, false)) {
            m_found = spotOf();
        }
        if (std::exchange(m_previous, line) != line && line == m_wanted.line && isShown) {
            m_visit = spotOf();
            if (m_wanted.target.empty()) {
                m_found = m_visit;
            }
        }
    }

    void assign(int line, const std::string& target, bool isShown) {
        if (line == m_wanted.line && isShown && target == m_wanted.target) {
            m_awaitsNext = m_wanted.isAfter;
            m_found = m_wanted.isAfter ? seek::Spot() : m_visit;
        }
    }

    void fill(seek::CallReading& reading) const {
        if (m_found) {
            reading.place = {*m_found};
        }
    }

  private:
    seek::WantedPlace m_wanted;
    int m_previous = 0;
    bool m_awaitsNext = false;
    std::optional<seek::Spot> m_visit; ///< The start of the wanted line's latest visit.
    std::optional<seek::Spot> m_found;
};

} // namespace stopline::scan
