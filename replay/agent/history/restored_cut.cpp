#include "replay/agent/history/restored_cut.h"

#include "gdbmi/base/process/process_tree.h"
#include "replay/agent/images/image_restorer.h"
#include "replay/protocol/history/history_error.h"

#include <csignal>
#include <filesystem>

namespace stopline::agent {

using history::HistoryError;
using trace::CheckpointSlot;

RestoredCut::RestoredCut(const history::ReplayPlan& plan, std::uint64_t set)
    : m_plan(plan), m_set(set), m_state(history::StoredState::read(plan.folder, set, plan.host, plan.rank)) {
    constexpr std::uint64_t kNever = UINT64_MAX / 2;
    if (!m_control.valid()) {
        throw HistoryError::ofSystem("its agent has no memory");
    }
    m_control->version = trace::kDataLogVersion;
    m_control->agent = ::getpid();
    m_control->alone = m_control->fromImages = 1; // no live rank fills the rings of its threads
    m_control->interval = 1;                      // it takes only the checkpoints of the JointControl
    m_control->everyEvents = m_control->logStep = m_control->logCeiling = kNever;
    m_files.create(plan.logDirectory);
}

RestoredCut::~RestoredCut() {
    std::ranges::for_each(m_control->slots, drop);
}

void RestoredCut::restore() {
    const history::SetFile file{.set = m_set, .host = m_plan.host, .kind = history::FileKind::Images};
    const RestorePlan plan{.recording = m_plan.folder.pathOf(file),
                           .images = {{.description = m_state.stored.description,
                                       .pieces = m_state.stored.pieces,
                                       .key = m_plan.folder.imageKey(m_set, m_plan.rank)}},
                           .folder = m_plan.scratch + "/set" + std::to_string(m_set),
                           .program = m_plan.program};
    if (std::error_code error; !std::filesystem::create_directory(plan.folder, error)) {
        throw HistoryError::ofSystem(plan.folder + " cannot be created", error.value());
    }
    if (const std::optional<FaultText> fault =
            restoreCheckpoint(plan, m_plan.libraries, *m_control, m_control.descriptor(), m_files)) {
        throw HistoryError(fault->text + " (" + plan.recording + ")" + (fault->remedy.empty() ? "" : ". ") +
                           fault->remedy);
    }
}

void RestoredCut::drop(CheckpointSlot& slot) {
    if (slot.state.load() == CheckpointSlot::State::Ready && process::isDescendant(slot.pid)) {
        ::kill(slot.pid, SIGKILL);
    }
    slot.request = 0;
    slot.state = CheckpointSlot::State::Free;
}

} // namespace stopline::agent
