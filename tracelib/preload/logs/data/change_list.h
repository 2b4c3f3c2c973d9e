// RacePass::ListChanges: lists the memory that has changed in the live rank at a moment which the log lacks.
#pragma once

#include "tracelib/format/control/trust_control.h"
#include "tracelib/format/control/watch_file.h"
#include "tracelib/preload/logs/data/effects.h"

namespace stopline::preload {

/// Writes that memory as watches into a watch file. The process has one instance, `changeList`, which is off
/// until open().
class ChangeList {
  public:
    void open(trace::WatchHeader* file) { m_watches = trace::WatchTables(file).watches; }
    [[nodiscard]] bool isOn() const { return !m_watches.empty(); }
    /// Call it before the call has its effects and its events.
    void note(const LoggedCall& call, std::span<const std::byte> effects,
              std::span<const std::byte> contents);

  private:
    void noteWindow(const Effect& effect, const std::byte* logged);
    void noteBuffer(trace::RaceGroup group, const Effect& effect, Word start, const std::byte* logged,
                    std::uint64_t since);
    void add(trace::RaceGroup group, const trace::Region& region, std::uint64_t since);

    std::span<trace::Watch> m_watches;
    std::uint32_t m_left = 0; ///< This many watches are left for the present effect.
};
extern ChangeList changeList;

} // namespace stopline::preload
