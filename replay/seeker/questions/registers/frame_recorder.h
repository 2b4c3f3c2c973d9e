#pragma once

#include "replay/protocol/register_protocol.h"
#include "replay/seeker/mechanisms/expression/frame_code.h"
#include "replay/seeker/mechanisms/search/code_map.h"
#include "replay/seeker/mechanisms/search/history_search.h"
#include "replay/seeker/questions/registers/location_check.h"

namespace stopline::seek {

/// A stretch of the instructions of a frame, without those of its calls.
struct FramePath {
    struct Sighting {
        std::size_t step = 0;
        std::uint64_t view = 0;
        HeldValue held;
        std::optional<std::size_t> otherValueAt = {}; ///< the last step at which it was seen with another one
    };
    std::vector<Address> steps = {};
    std::vector<std::optional<Sighting>> sightings = {}; ///< the last one of each part
    bool reachesStop = false;                            ///< the last step is the stop itself
    Address returnsTo = 0;                               ///< it ends inside the call that returns here
    std::optional<Hit> inLoop = {};                      ///< it ends here, because a loop goes on and on
    bool lost = false;                                   ///< the frame is not on the stack, or was left
};

/// Single-steps one activation of a function, and reads its variables wherever they lose their locations. The
/// search for last values owns it, and the arguments of the constructor must outlive it.
class FrameRecorder {
  public:
    /// `variables` has one entry for each of the `parts`. Values that need the registers at the function's
    /// entry are read only if `usesEntry`.
    FrameRecorder(const HistorySearch& search, const expression::FrameCode& code, const StackFrame& frame,
                  std::span<const expression::FrameVariable> variables, std::span<const LocalPart> parts,
                  bool usesEntry)
        : m_search(search), m_code(code), m_frame(frame), m_variables(variables), m_parts(parts),
          m_usesEntry(usesEntry) {}

    /// The frame exists in the whole window. `endsAtStop`: the window ends at the stop, and the frame is the
    /// innermost one there.
    [[nodiscard]] FramePath record(const Window& window, bool endsAtStop);

  private:
    /// The frame is the innermost one afterwards. Nothing if the window ends first.
    std::optional<Position> returnToFrame(Probe& probe, const Window& window, FramePath& path) const;
    std::optional<Position> runTo(Probe& probe, Address pc, Address sp, const Window& window) const;
    [[nodiscard]] bool isStuckAt(Address pc, const FramePath& path, int visits) const;
    void addStep(const Probe& probe, const ThreadMachine& machine, const Mark& moment, FramePath& path);
    [[nodiscard]] std::optional<HeldValue> read(std::size_t part, expression::LocationRange::Point point,
                                                const Probe& probe, const ThreadMachine& machine);

    const HistorySearch& m_search;
    const expression::FrameCode& m_code;
    StackFrame m_frame;
    std::span<const expression::FrameVariable> m_variables;
    std::span<const LocalPart> m_parts;
    bool m_usesEntry;
    CodeMap m_instructions;
    LocationCheck m_check{m_code, m_instructions};
    /// By part. A false value stays false when it moves to other locations.
    std::set<std::pair<std::size_t, std::string>> m_falseValues;
    std::map<std::size_t, std::string> m_lastBytes; ///< by part; a location that repeats them is trusted
    std::optional<expression::ThreadView> m_entry;
};

} // namespace stopline::seek
