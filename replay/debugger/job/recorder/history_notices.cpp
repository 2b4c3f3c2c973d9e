#include "replay/debugger/job/recorder/history_notices.h"

#include "replay/model/describe/words.h"
#include "replay/protocol/wire.h"

namespace stopline::replay {

using agent::KeptHistory;

namespace {

QString keptSecondsText(std::chrono::nanoseconds time) {
    const double seconds = std::chrono::duration<double>(time).count();
    return (seconds >= 10 ? QString::number(seconds, 'f', 0) : QString::number(seconds, 'g', 2)) +
           QStringLiteral(" s");
}

/// Rounded up, in the form that options take.
QString sizeOptionText(std::uint64_t bytes) {
    constexpr std::uint64_t kMebibyte = 1 << 20;
    constexpr std::uint64_t kGibibyte = 1 << 30;
    const bool isLarge = bytes >= 4 * kGibibyte;
    const std::uint64_t unit = isLarge ? kGibibyte : kMebibyte;
    return QString::number((bytes + unit - 1) / unit) + (isLarge ? u'G' : u'M');
}

} // namespace

void HistoryNotices::watch(RankId rank, agent::AgentLink* link) {
    QObject::connect(link, &agent::AgentLink::rewindStateChanged, &m_connections,
                     [this, rank, link] { onLimit(rank, link->rewindState()); });
    QObject::connect(link, &agent::AgentLink::dataReceived, &m_connections,
                     [this, rank](agent::DataHeader header, const QByteArray& bytes) {
                         if (header.kind != agent::DataHeader::Kind::KeptHistory) {
                             return;
                         }
                         if (const auto kept = wire::decode<KeptHistory>(bytes.toStdString())) {
                             onReport(rank, *kept);
                         }
                     });
}

void HistoryNotices::onLimit(RankId rank, const agent::RewindState& state) {
    using trace::DataLimit;
    const bool isRefused = state.limit == DataLimit::None && state.checkpoints.empty();
    const DataLimit limit = isRefused ? state.refusal : state.limit;
    // A report of the agent covers the budget.
    if (limit != DataLimit::None && limit != DataLimit::Budget && m_toldLimits.insert(limit).second) {
        m_say(tr("The job goes on, but only the final state of rank %1 will be kept: it %2.")
                  .arg(rankText(rank), state.explain(limit)));
    }
}

void HistoryNotices::onReport(RankId rank, const KeptHistory& kept) {
    const QString memory = tr("it has reached %1, and its share of the memory for checkpoints is %2")
                               .arg(bytesText(kept.rankBytes), bytesText(kept.memoryShare));
    if (kept.cause == KeptHistory::Cause::TooLarge) {
        if (kept.rankBytes <= KeptHistory::withGrowth(m_toldRankBytes)) {
            return;
        }
        m_toldRankBytes = kept.rankBytes;
        m_say(
            tr("Rank %1 is too large for checkpoints: %2. Once it has lost its earlier ones, only its final "
               "state will be kept.%3")
                .arg(rankText(rank), memory, remedyText(kept, tr("some of its past"))));
        return;
    }
    if (!m_toldLosses.emplace(kept.cause, kept.shortestNs == 0).second) {
        return;
    }
    const QString log = tr("it logs %1 per second, and its share of the log is %2")
                            .arg(bytesText(kept.logBytesPerSecond), bytesText(kept.logShare));
    QString text = tr("Rank %1 keeps between %2 and %3 of its past instead of %4: %5.")
                       .arg(rankText(rank), keptSecondsText(std::chrono::nanoseconds(kept.shortestNs)),
                            keptSecondsText(std::chrono::nanoseconds(kept.longestNs)),
                            keptSecondsText(m_wanted), kept.cause == KeptHistory::Cause::Log ? log : memory);
    if (kept.shortestNs == 0) {
        text += tr(" Until its next checkpoint, only its final state will be kept.");
    }
    m_say(text + remedyText(kept, keptSecondsText(m_wanted)));
}

QString HistoryNotices::remedyText(const KeptHistory& kept, const QString& goal) {
    QStringList steps;
    if (kept.neededCheckpointMemory != 0) {
        steps << tr("pass --checkpoint-memory %1").arg(sizeOptionText(kept.neededCheckpointMemory));
    }
    if (kept.neededLog != 0) {
        steps << tr("pass --log-size %1 with a --log-directory that has this room on a disk")
                     .arg(sizeOptionText(kept.neededLog));
    }
    if (kept.missingMemory != 0) {
        steps << tr("give the job %1 more memory per host").arg(sizeOptionText(kept.missingMemory));
    }
    return steps.isEmpty() ? QString() : tr(" To keep %1, %2.").arg(goal, steps.join(tr(", and ")));
}

} // namespace stopline::replay
