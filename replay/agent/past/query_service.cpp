#include "replay/agent/past/query_service.h"

#include "replay/protocol/background_protocol.h"
#include "replay/protocol/debug_build_protocol.h"
#include "replay/protocol/search_requests.h"
#include "replay/protocol/verify_protocol.h"
#include "replay/protocol/wire.h"

namespace stopline::agent {

void QueryService::ask(std::uint64_t number, std::string_view query, pid_t live) {
    m_rank.checkpoints.retainAll();
    seek::Query asked = wire::decode<seek::Query>(query).value_or(seek::Query());
    if (const auto log = asked.as<seek::LogRequest>()) {
        m_rank.sendData({DataHeader::Kind::Answer, number}, wire::encode(m_rank.files.answer(*log)));
        return;
    }
    if (asked.is<verify::Request, verify::CancelRequest>()) {
        m_budgets.measure();
        m_budgets.shareMemory();
        m_replays.verifier.ask({number, m_rank.files.flush(), live}, asked, m_budgets.memory(),
                               m_rank.control.spareBytes.load());
        return;
    }
    const auto background = asked.as<seek::BackgroundRequest>();
    if (!background) {
        m_replays.shadow.stop();
    }
    m_budgets.measure();
    const bool hasSamples = asked.is<debug_build::Request, debug_build::CompareRequest>();
    std::uint64_t probes = 3;
    if (asked.is<seek::AddressRequest>() || (background && background->inner.name().empty())) {
        probes = 0;
    } else if (hasSamples || asked.is<seek::StepRequest, seek::CheckpointRequest>()) {
        probes = 2;
    }
    const std::uint64_t bytes = probes * m_budgets.memory().rankBytes();
    seek::Answer refusal;
    refusal.error = background ? m_budgets.memory().shortage(bytes, 1) : m_budgets.makeRoom(bytes, 1);
    if (refusal.error.empty()) {
        refusal.error = m_replays.debugBuild.select(asked, m_budgets.limits());
    }
    if (!refusal.error.empty()) {
        m_rank.sendData({DataHeader::Kind::Answer, number}, wire::encode(refusal));
        return;
    }
    m_rank.control.searchBytes = m_budgets.memory().hasAmpleProcesses()
                                     ? (m_budgets.memory().roomBytes() - bytes) / 2 / m_rank.localRanks
                                     : 0;
    const int samples = hasSamples ? m_replays.debugBuild.get()->samplesDescriptor() : 0;
    const ReplayProcess* shown = m_replays.past.process();
    const pid_t past = shown != nullptr && m_replays.past.build() == asked.mark.build ? shown->pid() : 0;
    if (asked.mark.build != 0) {
        m_replays.debugBuild.get()->ask({number, m_rank.files.flush(), 0, past, samples}, asked);
    } else {
        // A rank that replays a stored log can hold at the end of a call, which it has not counted yet.
        trace::LogPosition end = m_rank.files.flush();
        if (asked.mark.calls == end.calls + 1 && end.calls < m_rank.control.replay.end.calls) {
            ++end.calls;
        }
        m_replays.seeker.ask({number, end, live, past, samples}, wire::encode(asked));
    }
}

} // namespace stopline::agent
