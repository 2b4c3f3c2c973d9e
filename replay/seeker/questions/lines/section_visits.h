#pragma once

#include "replay/protocol/visit_protocol.h"
#include "replay/seeker/mechanisms/expression/section.h"
#include "replay/seeker/questions/lines/line_code.h"

namespace stopline::seek {

/// The section of a VisitRequest at each address of its line. The workers of one search share it, and the
/// request must outlive it.
class SectionVisits {
  public:
    /// Throws SearchError.
    SectionVisits(const LineCode& code, const VisitRequest& request);

    /// Whether the request has a use for visits from the first segment to the last.
    [[nodiscard]] bool wantsSegments(std::uint64_t first, std::uint64_t last) const;
    [[nodiscard]] bool wants(const Mark& moment) const;
    /// `tick` is called often, and may throw. This may run on any thread.
    [[nodiscard]] VisitValue valueAt(Address pc, const expression::ThreadView& thread,
                                     const std::function<void()>& tick) const;

  private:
    const SectionRequest& m_request;
    std::map<Address, expression::Section> m_sections;
};

} // namespace stopline::seek
