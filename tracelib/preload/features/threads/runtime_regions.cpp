#include "tracelib/preload/features/threads/runtime_regions.h"

#include "tracelib/preload/features/threads/thread_order.h"

namespace stopline::preload {

constinit RuntimeRegions runtimeRegions{};

void RuntimeRegions::enter() {
    if (m_open++ == 0) {
        m_firstCall = rank.dataControl->calls.load();
        m_hasTasks = m_hasCheckpoints = m_hasGap = false;
    }
}

void RuntimeRegions::noteTask() {
    if (!m_hasTasks.load(std::memory_order_relaxed)) {
        m_hasTasks = m_hadTasks = true;
        demoteCheckpoints();
    }
}

void RuntimeRegions::classify(trace::CheckpointInfo& checkpoint) {
    using Kind = trace::CheckpointKind;
    if (m_open != 0 && (checkpoint.kind == Kind::AtEvent || checkpoint.kind == Kind::AfterLocalCall ||
                        checkpoint.afterAssignment != 0)) {
        m_hasGap = true;
    }
    if (m_hasGap && m_open != 0) {
        return;
    }
    if (threadOrder.hasLostTasks() || (holdTasks() && checkpoint.inexact == 0)) {
        checkpoint.inexact = trace::kLastResort;
    } else if (m_open != 0 && checkpoint.inexact == 0) {
        checkpoint.inexact = trace::kBeforeTasks;
    }
}

void RuntimeRegions::checkpointTaken() {
    if (m_open != 0) {
        m_hasCheckpoints = true;
        demoteCheckpoints();
    }
}

/// Threads may have waited in the runtime's barrier at those, and get the region's tasks there.
void RuntimeRegions::demoteCheckpoints() {
    if (const StepScope scope; m_hasTasks && m_hasCheckpoints && !rank.replays()) {
        for (trace::CheckpointSlot& slot : rank.dataControl->slots) {
            if (slot.info.inexact == trace::kBeforeTasks && slot.info.position.calls >= m_firstCall) {
                slot.info.inexact = trace::kLastResort;
            }
        }
    }
}

} // namespace stopline::preload
