#include "gdbmi/gdb/resume_gate.h"

#include <utility>

namespace stopline::mi {

void ResumeGate::release() {
    if (--m_holds == 0) {
        for (const auto& resume : std::exchange(m_waiting, {})) {
            resume();
        }
    }
}

void ResumeGate::pass(std::function<void()> resume) {
    if (m_holds == 0) {
        resume();
    } else {
        m_waiting.push_back(std::move(resume));
    }
}

} // namespace stopline::mi
