#include "replay/debugger/session/search/search_system.h"

namespace stopline::replay {

SearchSystem::SearchSystem(Core& core, RecordSystem& record, StopSystem& stops, ControlSystem& control)
    : m_search(core, record, stops, control), m_reverse(core, stops, control, m_search),
      m_origin(core, record, stops, m_search), m_output(core, m_search), m_verifier(core, stops, m_search),
      m_service(core.ranks, m_search, m_reverse, m_output, m_verifier),
      m_pastValues(core, record, stops, m_search) {
    QObject::connect(&core.job, &JobScope::renewed, &m_origin, &OriginCommands::clear);
    QObject::connect(&m_origin, &OriginCommands::changed, &core.events, &SessionEvents::originChanged);
}

} // namespace stopline::replay
