#include "replay/debugger/session/core/job_scope.h"

#include <utility>

namespace stopline::replay {

void JobScope::begin(const JobStart& how) {
    emit beginning(how);
    renew(how);
    emit begun(how);
}

void JobScope::clear() {
    renew({});
}

void JobScope::renew(const JobStart& how) {
    m_start = how;
    ++m_serial;
    // A destructor may use other state, which then belongs to the new job.
    std::exchange(m_states, {}).clear();
    emit renewed();
}

} // namespace stopline::replay
