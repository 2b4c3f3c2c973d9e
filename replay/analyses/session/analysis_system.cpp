#include "replay/analyses/session/analysis_system.h"

#include "replay/analyses/session/good_run/good_run_reader.h"

namespace stopline::replay {

AnalysisSystem::AnalysisSystem(Debugger& debugger, const GoodChain::SessionFactory& sessions)
    : m_comparison(debugger.core, debugger.record, debugger.search.operation(),
                   debugger.search.originCommands(), sessions),
      m_evidence(debugger.core, debugger.record),
      m_findings(debugger.core, debugger.record, m_evidence, debugger.messages.raceFinder()),
      m_memory(debugger.core, debugger.record, debugger.search.operation(), m_evidence, m_findings) {
    Core& core = debugger.core;
    QObject::connect(&m_findings, &FindingMonitor::changed, &core.events, &SessionEvents::findingsChanged);
    QObject::connect(&m_findings, &FindingMonitor::progressed, &core.events,
                     &SessionEvents::findingsProgressed);
    QObject::connect(&m_findings, &FindingMonitor::problem,
                     [&core](const QString& text) { core.notices.say(Severity::Warning, text); });

    debugger.search.pastValues().scans().setReaders([this, &debugger, sessions] {
        return std::make_shared<GoodRunReader>(debugger.core.ranks, debugger.search.operation(), m_comparison,
                                               sessions);
    });
    debugger.api.findings = &m_findings;
    debugger.api.comparison = &m_comparison;
    debugger.api.memory = &m_memory;
}

} // namespace stopline::replay
