#include "replay/debugger/session/record/value_logs.h"

#include "replay/debugger/job/rank_table.h"
#include "replay/debugger/session/core/core.h"
#include "replay/debugger/session/record/current_recording.h"
#include "replay/debugger/session/record/recording_opener.h"

namespace stopline::replay {

ValueLogs::ValueLogs(Core& core, const CurrentRecording& recording, const RecordingOpener& opener)
    : m_ranks(core.ranks), m_recording(recording), m_opener(opener) {
    connect(&core.events, &SessionEvents::timelineReplaced, this, [this] { m_communicators.clear(); });
}

const LoadedRecording* ValueLogs::endedJob() const {
    return m_ranks.restored() ? m_opener.file() : m_opener.opened();
}

QByteArray ValueLogs::of(RankId rank) const {
    if (const LoadedRecording* opened = endedJob()) {
        const auto index = std::size_t(rank.value());
        return index < opened->file.ranks.size() ? QByteArray::fromStdString(opened->file.ranks[index].values)
                                                 : QByteArray();
    }
    const RankProcess* live = m_ranks.live(rank);
    const bool isBeyondRecording =
        live != nullptr && m_recording.get().executed(rank) > m_recording.get().recordedBefore(rank);
    return isBeyondRecording ? live->link()->values() : m_recording.execution().values.of(rank);
}

const CommunicatorLog& ValueLogs::communicators(RankId rank) {
    const RankProcess* live = m_ranks.live(rank);
    const QByteArray names = of(rank);
    const QByteArray handles = live != nullptr ? live->link()->values() : names;
    const Extent extent{.nameBytes = names.size(),
                        .handleBytes = handles.size(),
                        .pid = live != nullptr ? qint64(live->link()->status().pid) : 0};
    auto known = m_communicators.find(rank);
    if (known == m_communicators.end() || known->second.extent != extent) {
        known = m_communicators.insert_or_assign(rank, Communicators{extent, {names, handles}}).first;
    }
    return known->second.log;
}

} // namespace stopline::replay
