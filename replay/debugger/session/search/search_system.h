#pragma once

#include "replay/debugger/session/control/control_system.h"
#include "replay/debugger/session/search/good_run/reference_comparison.h"
#include "replay/debugger/session/search/operation/search_operation.h"
#include "replay/debugger/session/search/origin/origin_commands.h"
#include "replay/debugger/session/search/reverse/output_moments.h"
#include "replay/debugger/session/search/reverse/reverse_commands.h"
#include "replay/debugger/session/search/search_service.h"
#include "replay/debugger/session/search/values/past_value_search.h"

namespace stopline::replay {

/// Searches of the past: reverse execution, the origin of a value, and the statement that printed a line.
class SearchSystem {
  public:
    SearchSystem(Core& core, RecordSystem& record, StopSystem& stops, ControlSystem& control,
                 GoodChain::SessionFactory sessions);

    [[nodiscard]] SearchApi& searchApi() { return m_service; }
    [[nodiscard]] OriginApi& originApi() { return m_origin; }
    [[nodiscard]] ComparisonApi& comparisonApi() { return m_comparison; }
    [[nodiscard]] PastValuesApi& pastValuesApi() { return m_pastValues; }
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
    ReferenceComparison m_comparison;
    PastValueSearch m_pastValues;
};

} // namespace stopline::replay
