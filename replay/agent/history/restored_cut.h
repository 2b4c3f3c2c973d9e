#pragma once

#include "gdbmi/base/process/shared_block.h"
#include "replay/agent/logs/data_log_files.h"
#include "replay/protocol/history/history_protocol.h"
#include "replay/protocol/history/stored_state.h"

namespace stopline::agent {

/// A rank's image in one set, as the first checkpoint of a control block of its own. All members throw
/// HistoryError. The replay of that rank owns it, and the plan must outlive it.
class RestoredCut {
  public:
    RestoredCut(const history::ReplayPlan& plan, std::uint64_t set);
    /// Ends all checkpoints of the block.
    ~RestoredCut();
    RestoredCut(const RestoredCut&) = delete;
    RestoredCut& operator=(const RestoredCut&) = delete;

    void restore();
    static void drop(trace::CheckpointSlot& slot);

    [[nodiscard]] const history::StoredState& state() const { return m_state; }
    [[nodiscard]] const trace::CheckpointInfo& place() const { return m_state.image.checkpoint; }
    [[nodiscard]] trace::CheckpointSlot& checkpoint() const { return m_control->slots[0]; }
    [[nodiscard]] trace::DataControl& control() const { return *m_control; }
    [[nodiscard]] DataLogFiles& files() { return m_files; }

  private:
    const history::ReplayPlan& m_plan;
    std::uint64_t m_set;
    history::StoredState m_state;
    process::SharedBlock<trace::DataControl> m_control{"stopline-data"};
    DataLogFiles m_files{*m_control};
};

} // namespace stopline::agent
