#include "replay/debugger/session/record/execution_doubts.h"

#include "replay/debugger/queries/rank_sentence.h"
#include "replay/debugger/session/core/core.h"
#include "replay/debugger/session/record/current_recording.h"
#include "replay/debugger/session/record/source_locator.h"
#include "replay/model/describe/words.h"
#include "replay/model/recording/recorded_pids.h"

#include <map>
#include <set>

namespace stopline::replay {

using namespace Qt::StringLiterals;

struct ExecutionDoubts::JobState {
    std::optional<PidChoice> pids;
    std::vector<trace::PidUse> recorded; ///< It is indexed by rank.
    std::map<RankId, ExecutionDoubt> doubts;
    std::set<ExecutionDoubt::Kind> said;
};

ExecutionDoubts::ExecutionDoubts(Core& core, const CurrentRecording& recording, const SourceLocator& sources)
    : m_core(core), m_recording(recording), m_sources(sources), m_job(core.job) {}

ExecutionDoubts::~ExecutionDoubts() = default;

std::uint32_t ExecutionDoubts::bitsForStart() {
    if (!m_job->pids) {
        for (std::int32_t rank = 0; rank < m_recording.timeline().rankCount(); ++rank) {
            const QByteArray values = m_recording.execution().values.of(RankId(rank));
            m_job->recorded.push_back(pidUseIn({values.constData(), std::size_t(values.size())}));
        }
        m_job->pids = choosePids(m_job->recorded);
    }
    return m_job->pids == PidChoice::Recorded ? trace::kGivesPids : 0;
}

void ExecutionDoubts::examine(RankId rank, const trace::MappingHeader& header) {
    using Kind = ExecutionDoubt::Kind;
    const std::uint32_t bits = header.alsoNoted.load(std::memory_order_relaxed);
    const std::uint64_t events = header.eventCount.load(std::memory_order_relaxed);
    const auto index = std::size_t(rank.value());
    const trace::PidUse use = index < m_job->recorded.size() ? m_job->recorded[index] : trace::PidUse();
    if (use.pid != 0 && (bits & trace::kHasRecordedPid) == 0 &&
        events >= std::max<std::uint64_t>(use.event, 1)) {
        raise(
            {.kind = Kind::OtherPid,
             .rank = rank,
             .event = EventIndex(use.event),
             .reason = u"reads its process id, and gets another one than in the recording"_s},
            m_job->pids == PidChoice::Real
                ? u"The ranks keep their real ids, because the job can pass ids to other processes or to the system."_s
                : u"Another process of its host has the recorded id now."_s);
    }
    if ((bits & trace::kRefusedPid) != 0) {
        raise(
            {.kind = Kind::RefusedPid,
             .rank = rank,
             .event = EventIndex(events),
             .reason = u"was refused a signal, a command or a file in /proc that names a process"_s},
            u"The ranks know their recorded process ids, which can mean other processes now. Restart runs the job with real ones."_s);
    }
    // With --check-data, other data is a departure.
    const EventIndex differs(header.sentDiffers.load(std::memory_order_relaxed));
    if (differs.value() != 0 && (bits & trace::kNoteSent) == 0) {
        raise(
            {.kind = Kind::OtherData, .rank = rank, .event = differs, .reason = otherDataText(rank, differs)},
            u"Only samples are compared, so an earlier message can differ too. The usual causes are an unrecorded input, the order of threads, and uninitialised bytes."_s);
    }
}

QString ExecutionDoubts::otherDataText(RankId rank, EventIndex event) const {
    const Timeline& timeline = m_recording.timeline();
    const bool isKnown = rank.value() < timeline.rankCount() && event >= timeline.firstEvent(rank) &&
                         event <= timeline.lastEvent(rank);
    const auto call = isKnown ? timeline.callAt(rank, event) : std::nullopt;
    const SourceLocation place = call ? m_sources.sourceOf(*call) : SourceLocation();
    return u"sends other data than in the recording at event %1%2"_s.arg(
        QString::number(event.value()), place.known() ? u" (%1)"_s.arg(lineText(place)) : QString());
}

void ExecutionDoubts::raise(const ExecutionDoubt& doubt, const QString& remedy) {
    const auto [known, isNew] = m_job->doubts.try_emplace(doubt.rank, doubt);
    if (!isNew && known->second.kind < doubt.kind) {
        known->second = doubt;
    }
    if (m_job->said.insert(doubt.kind).second) {
        m_core.notices.say(Severity::Warning,
                           u"The re-execution may show other values than the recorded run: %1."_s.arg(
                               rankSentence(doubt.rank, doubt.reason.toStdString())),
                           remedy);
    }
}

std::optional<ExecutionDoubt> ExecutionDoubts::of(RankId rank) const {
    const auto found = m_job->doubts.find(rank);
    return found != m_job->doubts.end() ? std::optional(found->second) : std::nullopt;
}

} // namespace stopline::replay
