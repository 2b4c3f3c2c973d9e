#include "replay/analyses/checks/findings/evidence/check_results.h"

#include "replay/model/recording/check_records.h"

namespace stopline::replay {

using namespace Qt::StringLiterals;

CheckResults::CheckResults(const Evidence& evidence, RankId rank) : m_evidence(evidence), m_rank(rank) {
    const EventIndex last = forEachCheckRecord(evidence.valuesOf(rank),
                                               [this](const trace::CheckRecord& record) { add(record); });
    if (!m_changes.empty() && isFullLog(evidence.valuesOf(rank))) {
        m_cutOff = last;
    }
}

void CheckResults::add(const trace::CheckRecord& record) {
    using Kind = trace::CheckRecord::Kind;
    constexpr std::ptrdiff_t kRecentTypes = 64;
    const MaybeCall call =
        record.kind == Kind::Problem || record.kind == Kind::Types ? callOf(record.call) : MaybeCall();
    m_checked = m_checked || record.kind == Kind::Started;
    if (record.kind == Kind::Problem) {
        m_problems.push_back(record);
        if (call && record.problem == trace::RankProblem::InvalidArgument) {
            m_rejected.insert(call->call);
        }
    } else if (record.kind == Kind::Buffer || record.kind == Kind::Place) {
        m_buffers.push_back(record);
    } else if (record.kind >= Kind::End) {
        m_notes.at(std::size_t(record.kind)).push_back({record.call, record.count, record.text});
    } else if (record.kind == Kind::Types && call) {
        const Types types{record.sent, record.received, record.operation, record.text};
        auto known =
            std::find(m_types.end() - std::min(kRecentTypes, std::ssize(m_types)), m_types.end(), types);
        if (known == m_types.end()) {
            known = m_types.insert(known, types);
        }
        m_changes[{m_evidence.arguments(*call).site, record.call.thread}].push_back(
            {call->call, std::uint32_t(known - m_types.begin())});
    }
}

MaybeCall CheckResults::callOf(const trace::CallMark& mark) const {
    const Timeline& timeline = m_evidence.timeline;
    const std::uint64_t last = timeline.lastEvent(m_rank).value();
    if (!mark.traced || mark.event >= last || mark.event + 1 < timeline.firstEvent(m_rank).value()) {
        return {};
    }
    for (std::uint64_t event = mark.event + 1; event <= last; ++event) {
        const DetailsPtr detailsOwner =
            timeline.sharedDetails(m_rank, timeline.eventDetails(m_rank, EventIndex(event)));
        const trace::EventDetails& details = *detailsOwner;
        if (details.kind == trace::EventKind::Begin && details.thread == mark.thread) {
            const auto call = timeline.callAt(m_rank, EventIndex(event));
            return call ? *call : MaybeCall();
        }
    }
    return {};
}

const CheckResults::Types& CheckResults::typesOf(CallRef call) const {
    if (m_changes.empty() || (m_cutOff && m_evidence.timeline.call(call).begin > *m_cutOff)) {
        return m_types.front();
    }
    const trace::EventDetails& arguments = m_evidence.arguments(call);
    const auto site = m_changes.find({arguments.site, arguments.thread});
    if (site == m_changes.end()) {
        return m_types.front();
    }
    const auto next = std::ranges::upper_bound(site->second, call.call, {}, &TypeChange::from);
    return m_types[next == site->second.begin() ? 0 : std::prev(next)->types];
}

FindingSide CheckResults::side(const trace::CallMark& mark) const {
    const MaybeCall call = callOf(mark);
    return call ? m_evidence.side(*call)
                : m_evidence.side(m_rank, EventIndex(mark.event), CodeAddress(mark.site), mark.stack);
}

bool mayGetHelpFromThread(const Evidence& evidence, RankId rank) {
    const auto isPlainInit = [](const trace::EventDetails& details) {
        return details.function == trace::FunctionId::Init;
    };
    // A partial timeline lacks the first call, but has its details.
    if (!evidence.lastCall(rank) || isPlainInit(evidence.arguments({rank, CallIndex(0)})) ||
        (evidence.timeline.isPartial() && evidence.timeline.anyDetails(rank, isPlainInit))) {
        return false;
    }
    bool checked = false;
    bool threads = false;
    forEachCheckRecord(evidence.valuesOf(rank), [&](const trace::CheckRecord& record) {
        checked = checked || record.kind == trace::CheckRecord::Kind::Started;
        threads = threads || record.kind == trace::CheckRecord::Kind::Threads;
    });
    return threads || !checked;
}

trace::PollState pollStateOf(const Evidence& evidence, RankId rank) {
    const MaybeCall last = evidence.lastCall(rank);
    auto state = trace::PollState::Works;
    if (last && trace::isPoll(evidence.classOf(*last)) && !evidence.finished(*last)) {
        forEachCheckRecord(evidence.valuesOf(rank), [&](const trace::CheckRecord& record) {
            if (record.kind == trace::CheckRecord::Kind::Polling) {
                const bool current = record.call.event == evidence.timeline.lastEvent(rank).value();
                state = current ? trace::PollState(record.count) : trace::PollState::Works;
            }
        });
    }
    return state;
}

QString basicTypeName(const trace::TypeSignature::Run& run) {
    return QString::fromLatin1(trace::basicTypes()[run.type].name);
}

} // namespace stopline::replay
