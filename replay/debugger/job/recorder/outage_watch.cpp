#include "replay/debugger/job/recorder/outage_watch.h"

#include "replay/model/describe/words.h"

#include <algorithm>

namespace stopline::replay {

namespace {

/// Such as "ranks 2,3 on node2".
template <typename Losses>
QString ranksOnHosts(const Losses& losses) {
    constexpr qsizetype kMostNamed = 4;
    QVector<int> ranks;
    QStringList hosts;
    for (const auto& [rank, loss] : losses) {
        ranks << rank.value();
        hosts << loss.host;
    }
    hosts.removeDuplicates();
    return OutageWatch::tr("%1 %2 on %3")
        .arg(ranks.size() == 1 ? OutageWatch::tr("rank") : OutageWatch::tr("ranks"), rankSetText(ranks),
             hosts.size() > kMostNamed ? OutageWatch::tr("%1 hosts").arg(hosts.size()) : hosts.join(u", "));
}

} // namespace

OutageWatch::OutageWatch() {
    m_clock.start();
    m_delay.setSingleShot(true);
    m_delay.setInterval(std::chrono::seconds(2));
    m_delay.callOnTimeout(this, &OutageWatch::report);
}

void OutageWatch::onAsked(RankId rank) {
    m_askedAt.emplace(rank, m_clock.elapsed());
}

void OutageWatch::onAnswered(RankId rank) {
    m_askedAt.erase(rank);
}

void OutageWatch::onLost(RankId rank, const QString& host) {
    m_lost[rank] = {.host = host, .reported = m_restored.erase(rank) != 0};
    if (!m_delay.isActive()) {
        m_delay.start();
    }
}

void OutageWatch::onRestored(RankId rank) {
    if (auto loss = m_lost.extract(rank); loss && loss.mapped().reported) {
        m_restored.insert(std::move(loss));
    }
    if (!m_delay.isActive()) {
        m_delay.start();
    }
}

void OutageWatch::forget(RankId rank) {
    m_askedAt.erase(rank);
    m_lost.erase(rank);
}

void OutageWatch::report() {
    if (!m_restored.empty()) {
        emit said(tr("The connection to %1 is restored, and the recording continues.")
                      .arg(ranksOnHosts(std::exchange(m_restored, {}))));
    }
    std::map<RankId, Loss> fresh;
    for (auto& [rank, loss] : m_lost) {
        if (!std::exchange(loss.reported, true)) {
            fresh[rank] = loss;
        }
    }
    if (!fresh.empty()) {
        emit said(tr("The connection to %1 is lost. The job goes on, but a rank cannot be saved until it has "
                     "reconnected.")
                      .arg(ranksOnHosts(fresh)));
    }
}

void OutageWatch::onJobOver() {
    m_delay.stop();
    const std::map<RankId, Loss> lost = std::exchange(m_lost, {});
    report();
    m_lost = lost;
    if (!m_lost.empty()) {
        emit said(tr("The job has ended without a connection to %1. The recording lacks the events after the "
                     "loss, and the exit status.")
                      .arg(ranksOnHosts(m_lost)));
    }
}

/// TCP doubles its pauses, so MPI's own connections can stay silent for twice as long as the outage.
bool OutageWatch::mayStallJob() {
    constexpr qint64 kLongestAnswerMs = 2000;
    const qint64 now = m_clock.elapsed();
    for (const auto& [rank, asked] : m_askedAt) {
        if (const qint64 silence = now - asked; silence > kLongestAnswerMs) {
            m_stallsUntil = std::max(m_stallsUntil, now + silence);
        }
    }
    return !m_lost.empty() || now < m_stallsUntil;
}

} // namespace stopline::replay
