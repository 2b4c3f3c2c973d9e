#pragma once

#include "replay/seeker/mechanisms/scan/place_finder.h"
#include "replay/seeker/mechanisms/scan/shown_iterations.h"
#include "replay/seeker/questions/lines/call_reader.h"

namespace stopline::seek {

/// Records a call for a ReadingRequest: one iteration of each loop, and the operands of the current line. The
/// request must outlive it.
class OpenCallReader final : public CallReader {
  public:
    OpenCallReader(ProgramImage& image, int checkpoint, const std::function<void()>& tick,
                   const ReadingRequest& request)
        : CallReader(image, checkpoint, tick), m_request(request) {}

    /// Call it after the functions have been added, and before the replay.
    void begin(bool isMidway);
    /// Whether the statement of the current line has a row at this address.
    [[nodiscard]] bool isCurrentRow(Address code) const { return m_currentRows.contains(code); }
    /// The replay has ended just before such a row.
    void endBefore(Address code, const expression::ThreadView& thread);
    [[nodiscard]] CallReading finish();

  private:
    [[nodiscard]] bool listsCallees() const override { return false; }
    std::vector<SourceValue> valuesOfRow(const Spot& place) override;

    void record(const scan::Pass& pass, Point& point) override;
    void assign(int line, const NamedValue& assigned);
    [[nodiscard]] bool isInFile(const Spot& place) const;

    const ReadingRequest& m_request;
    std::optional<scan::ShownIterations> m_iterations;
    scan::PlaceFinder m_place{m_request.wanted};
    std::vector<bool> m_isInFile; ///< by site
    std::set<Address> m_currentRows;
    std::vector<NamedValue> m_arguments; ///< if the replay ends before their tap
    std::vector<NamedValue> m_operands;
};

} // namespace stopline::seek
