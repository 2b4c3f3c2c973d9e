#pragma once

#include "replay/seeker/mechanisms/scan/tap_reader.h"
#include "replay/seeker/questions/lines/visit_list.h"
#include "replay/seeker/questions/lines/visited_line.h"

namespace stopline::seek {

/// The value of a term at a pass. It reuses the memory of `value`.
void readTappedValue(const expression::Term::Node& term, std::optional<std::uint64_t> bits,
                     VisitValue& value);

/// Lists the visits of a busy line from translated code.
class VisitTaps final : public scan::TapReader {
  public:
    /// By thread and address.
    using Counts = std::map<std::pair<Address, Address>, std::uint64_t>;

    /// The list has the first `known` visits of the replay already.
    VisitTaps(const VisitedLine& line, const VisitRequest& request, Counts known, VisitList& list);
    [[nodiscard]] bool hasEnough() const override { return m_list.hasEnough(); }
    /// Call it after the replay.
    void finish() { m_list.keepLast(m_last); }

  private:
    struct Copy {
        Address code = 0;
        std::vector<const expression::Term::Node*> terms = {};
    };

    void onPass(const scan::Pass& pass) override;
    [[nodiscard]] bool isKnown(const scan::Pass& pass);
    void moveTo(const scan::Pass& pass);

    std::vector<Copy> m_copies; ///< by site
    std::size_t m_expressions;
    Counts m_known;
    VisitList& m_list;
    ThreadVisit m_last{}; ///< The last visit at which the condition held.
    ThreadVisit m_unwanted{};
    std::uint64_t m_lastOrdinal = 0;
};

} // namespace stopline::seek
