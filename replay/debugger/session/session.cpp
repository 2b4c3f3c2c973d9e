#include "replay/debugger/session/session.h"

#include "replay/debugger/session/subsystems.h"

namespace stopline::replay {

Session::Session() : m_systems(std::make_unique<Subsystems>()) {}

Session::~Session() {
    m_systems->shutDown(); // while the receivers of its last events can still call api()
}

const Implementations& Session::api() const {
    return m_systems->api;
}

} // namespace stopline::replay
