#include "replay/debugger/rewind/domino_log.h"

#include "replay/model/describe/words.h"

#include <QTimer>

namespace stopline::replay {

using agent::DataHeader;
using agent::LoggedMessage;

DominoLog::DominoLog(const RankTable& ranks, PastProcesses& pasts, std::function<const Timeline&()> timeline)
    : m_ranks(ranks), m_pasts(pasts), m_timeline(std::move(timeline)) {
    connect(&pasts, &PastProcesses::contentsMissing, this, &DominoLog::regenerate);
}

void DominoLog::watch(RankProcess* live) {
    const RankId rank = live->rank();
    connect(live->link(), &agent::AgentLink::dataReceived, this,
            [this, rank](DataHeader header, const QByteArray& bytes) { onData(rank, header, bytes); });
    connect(live->link(), &agent::AgentLink::closed, this, [this, rank] { onListed(rank); });
}

void DominoLog::prune(std::function<void()> done) {
    if (m_ranks.inPast() || !m_pasts.whyUnusable().isEmpty()) {
        done();
        return;
    }
    if (!m_listing.empty()) { // the lists under way may be out of date
        m_whenPruned.emplace_back([this, done] { prune(done); });
        return;
    }
    m_whenPruned.push_back(std::move(done));
    for (const RankProcess* live : m_ranks.liveProcesses()) {
        m_listing.insert(live->rank());
        live->link()->requestRewind(agent::commands::ListMessages());
    }
}

void DominoLog::onData(RankId rank, DataHeader header, const QByteArray& bytes) {
    const std::string_view view(bytes.constData(), std::size_t(bytes.size()));
    if (header.kind == DataHeader::Kind::Messages) {
        for (const LoggedMessage& message : agent::decodeEntries<LoggedMessage>(view)) {
            m_logs[rank].unmatched.push_back(message);
            if (message.contents.position != LoggedMessage::kSent) {
                ++m_received.messages;
                m_received.bytes += message.contents.bytes;
            }
        }
        if (header.value != 0) {
            onListed(rank);
        }
    } else if (header.kind == DataHeader::Kind::Regenerated && m_ranks.job() != nullptr) {
        while (const auto request = m_requested.extract(header.value)) {
            Stored& stored = m_stored[request.mapped()];
            stored.contents = Contents::Logged;
            linkOf(m_messages[request.mapped()].receiver)
                ->sendData({DataHeader::Kind::Contents, stored.logged.contents.position}, view);
        }
    } else if (header.kind == DataHeader::Kind::RegenerationEnd && !bytes.isEmpty()) {
        fail(tr("rank %1 %2").arg(rankText(rank), QString::fromUtf8(bytes)));
    }
}

void DominoLog::onListed(RankId rank) {
    if (m_listing.erase(rank) == 0 || !m_listing.empty()) {
        return;
    }
    if (!m_ranks.inPast() && m_pasts.whyUnusable().isEmpty()) {
        cancelRegeneration();
        match();
        drop();
    }
    for (const auto& done : std::exchange(m_whenPruned, {})) {
        done();
    }
}

/// A message can be regenerated only if its send has logged the very bytes that arrived.
void DominoLog::match() {
    const Timeline& timeline = m_timeline();
    const auto loggedBy = [&](CallRef call) {
        return std::ranges::equal_range(m_logs[call.rank].unmatched, timeline.call(call).end.value(), {},
                                        &LoggedMessage::event);
    };
    const auto isSend = [](const LoggedMessage& one) {
        return one.contents.position == LoggedMessage::kSent;
    };
    for (const Message& message : timeline.messages()) {
        if (message.state != MessageState::Matched || !message.send || !message.done || message.bytes == 0 ||
            message.bytes > agent::kMostRegeneratedBytes) {
            continue;
        }
        for (LoggedMessage& receive : loggedBy(*message.done)) {
            const auto sends = loggedBy(*message.send);
            const auto send = std::ranges::find_if(sends, [&](const LoggedMessage& one) {
                return isSend(one) && one.hash == receive.hash && one.contents.bytes == message.bytes;
            });
            if (isSend(receive) || receive.contents.bytes != message.bytes || send == sends.end()) {
                continue;
            }
            m_logs[message.receiver].byPosition[receive.contents.position] = m_messages.size();
            m_messages.push_back({message.sender.value(), timeline.call(*message.send).begin.value(),
                                  message.receiver.value(), receive.event});
            m_stored.push_back({receive});
            receive.contents.bytes = send->contents.bytes = 0;
            break;
        }
    }
    for (auto& [rank, log] : m_logs) {
        std::erase_if(log.unmatched, [](const LoggedMessage& one) { return one.contents.bytes == 0; });
    }
}

DominoGraph DominoLog::graph() const {
    std::vector<std::vector<std::uint64_t>> checkpoints(std::size_t(m_ranks.count()));
    for (const RankProcess* live : m_ranks.liveProcesses()) {
        std::set<std::uint64_t> events;
        for (const trace::CheckpointInfo& one : live->link()->rewindState().checkpoints) {
            if (one.kind != trace::CheckpointKind::AtStop && one.replayed == 0) {
                events.insert(one.event);
            }
        }
        checkpoints[std::size_t(live->rank().value())].assign(events.begin(), events.end());
    }
    return {std::move(checkpoints), m_messages};
}

void DominoLog::drop() {
    constexpr std::size_t kRangesPerFrame = 65536;
    DominoGraph judged = graph();
    judged.dropRegenerable();
    m_messages.assign(judged.messages().begin(), judged.messages().end());
    for (const auto& [rank, log] : m_logs) {
        // Neighbours are joined, because only whole blocks of a file can be freed.
        std::vector<agent::ContentRange> ranges;
        agent::ContentRange run{0, 0};
        for (const auto& [position, index] : log.byPosition) {
            if (!m_messages[index].dropped) {
                continue;
            }
            if (run.position + run.bytes != position) {
                run = {position, 0};
            }
            run.bytes += m_stored[index].logged.contents.bytes;
            const bool isNew =
                std::exchange(m_stored[index].contents, Contents::Dropped) != Contents::Dropped;
            if (!ranges.empty() && ranges.back().position == run.position) {
                ranges.back() = run;
            } else if (isNew) {
                ranges.push_back(run);
            }
        }
        for (std::size_t at = 0; at < ranges.size(); at += kRangesPerFrame) {
            linkOf(rank.value())
                ->sendData({DataHeader::Kind::Drop, 0},
                           agent::entryBytes<agent::ContentRange>(
                               {&ranges[at], std::min(kRangesPerFrame, ranges.size() - at)}));
        }
    }
}

DominoLog::Counts DominoLog::kept() const {
    Counts counts = m_received;
    for (std::size_t i = 0; i < m_messages.size(); ++i) {
        if (m_messages[i].dropped) {
            --counts.messages;
            counts.bytes -= m_stored[i].logged.contents.bytes;
        }
    }
    return counts;
}

void DominoLog::regenerate(RankId rank, quint64 position) {
    const auto found = m_logs[rank].byPosition.find(position);
    if (found == m_logs[rank].byPosition.end() || !m_messages[found->second].dropped) {
        fail(tr("rank %1 has a damaged data log").arg(rankText(rank)));
        return;
    }
    if (m_stored[found->second].contents != Contents::Dropped) {
        return; // it is on its way
    }
    const DominoGraph now = graph();
    std::map<CheckpointInterval, std::uint64_t> replays;
    for (const std::size_t index :
         now.dependences(now.intervalOf(rank.value(), m_messages[found->second].receiveEvent)).messages) {
        if (m_stored[index].contents == Contents::Dropped) {
            m_stored[index].contents = Contents::Requested;
            m_requested.emplace(m_stored[index].logged.hash, index);
            std::uint64_t& last =
                replays[now.intervalOf(m_messages[index].sender, m_messages[index].sendEvent)];
            last = std::max(last, m_messages[index].sendEvent);
        }
    }
    for (const auto& [interval, last] : replays) {
        linkOf(interval.rank)
            ->requestRewind(agent::commands::Regenerate{.from = now.firstEvent(interval), .to = last});
    }
}

void DominoLog::cancelRegeneration() {
    for (const auto& [hash, index] : std::exchange(m_requested, {})) {
        m_stored[index].contents = Contents::Dropped;
    }
    for (const RankProcess* live : m_ranks.liveProcesses()) {
        live->link()->requestRewind(agent::commands::CancelRegenerations());
    }
}

void DominoLog::fail(const QString& why) {
    cancelRegeneration();
    for (RankProcess* rank : m_ranks.processes()) {
        if (rank->view().past && !rank->stopped()) {
            m_pasts.endLater(rank, trace::PastEnd::Failed,
                             tr("needs a message that cannot be regenerated: %1").arg(why));
        }
    }
}

} // namespace stopline::replay
