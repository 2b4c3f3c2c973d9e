#pragma once

#include "replay/debugger/session/control/control_system.h"
#include "replay/debugger/session/search/operation/search_operation.h"
#include "replay/debugger/session/search/origin/origin_commands.h"
#include "replay/debugger/session/search/reverse/output_moments.h"
#include "replay/debugger/session/search/reverse/reverse_commands.h"
#include "replay/debugger/session/search/search_service.h"
#include "replay/debugger/session/search/values/past_value_search.h"

namespace stopline::replay {

/// The subsystem that searches the past: reverse execution, the origin of a value, and the statement that
/// printed a line. Debugger owns it.
class SearchSystem {
  public:
    SearchSystem(Core& core, RecordSystem& record, StopSystem& stops, ControlSystem& control);

    [[nodiscard]] SearchApi& searchApi() { return m_service; }
    [[nodiscard]] OriginApi& originApi() { return m_origin; }
    [[nodiscard]] PastValueSearch& pastValues() { return m_pastValues; }
    [[nodiscard]] const OutputMoments& output() const { return m_output; }
    [[nodiscard]] OriginCommands& originCommands() { return m_origin; }
    [[nodiscard]] SearchOperation& operation() { return m_search; }
    [[nodiscard]] ReplayVerifier& verifier() { return m_verifier; }

  private:
    SearchOperation m_search;
    ReverseCommands m_reverse;
    OriginCommands m_origin;
    OutputMoments m_output;
    ReplayVerifier m_verifier;
    SearchService m_service;
    PastValueSearch m_pastValues;
};

} // namespace stopline::replay
