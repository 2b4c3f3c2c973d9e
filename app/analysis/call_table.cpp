#include "app/analysis/call_table.h"

#include "app/script/analysis_text.h"
#include "app/script/text.h"
#include "replay/model/describe/argument_words.h"
#include "replay/model/describe/time_words.h"

namespace stopline::app {

using namespace Qt::StringLiterals;
using namespace replay;

void CallTable::setCalls(std::vector<CallRef> calls) {
    beginResetModel();
    m_calls = std::move(calls);
    endResetModel();
}

std::optional<CallRef> CallTable::callAt(const QModelIndex& index) const {
    return index.isValid() ? std::optional(m_calls[std::size_t(index.row())]) : std::nullopt;
}

QModelIndex CallTable::indexOf(std::optional<CallRef> call) const {
    return index(int(std::find(m_calls.begin(), m_calls.end(), call) - m_calls.begin()), 0);
}

QVariant CallTable::headerData(int section, Qt::Orientation /*orientation*/, int role) const {
    const QStringList names{tr("Start"), tr("Duration"), tr("Rank"), tr("Event"),        tr("Call"),
                            tr("Peer"),  tr("Tag"),      tr("Size"), tr("Communicator"), tr("Source")};
    return role == Qt::DisplayRole ? names.value(section) : QVariant();
}

QVariant CallTable::data(const QModelIndex& index, int role) const {
    return role == Qt::DisplayRole && index.isValid() ? text(*callAt(index), Column(index.column()))
                                                      : QVariant();
}

QString CallTable::text(CallRef ref, Column column) const {
    constexpr TimeNs kMicrosecond = 1000;
    constexpr TimeNs kSecond = 1'000'000'000;
    const Timeline& timeline = m_session.recording().timeline();
    const Call call = timeline.call(ref);
    const trace::EventDetails& begin = timeline.details(ref.rank, call.beginDetails);
    switch (column) {
    case Start:
        return timeLabel(timeline.axisTime(ref.rank, call.begin), kMicrosecond, kSecond);
    case Duration:
        return call.end.value() == 0 ? tr("unfinished") : durationText(call.endTime - call.beginTime);
    case Rank:
        return rankText(ref.rank);
    case Event:
        return QString::number(call.begin.value());
    case Function:
        return functionText(begin.function);
    case Communicator:
        return commText(timeline, ref.rank, begin.comm);
    case Source:
        return siteText(m_session, ref);
    default:
        break;
    }
    if (!timeline.messagesOf(ref).empty()) {
        return messagesText(ref, column);
    }
    // Collectives, probes and one-sided calls have only their arguments.
    if (column == Peer) {
        return begin.root != kNoPeer
                   ? tr("root: %1").arg(peerText(timeline, ref.rank, begin.comm, begin.root))
                   : peerText(timeline, ref.rank, begin.comm,
                              begin.sendPeer != kNoPeer ? begin.sendPeer : begin.recvPeer);
    }
    if (column == Tag) {
        return begin.recvTag != kNoTag ? tagArgumentText(begin.recvTag) : QString();
    }
    const std::uint64_t bytes = std::max(begin.sendBytes, begin.recvBytes);
    return bytes > 0 ? bytesText(bytes) : QString();
}

QString CallTable::messagesText(CallRef ref, Column column) const {
    constexpr qsizetype kMostListed = 4;
    const Timeline& timeline = m_session.recording().timeline();
    QStringList parts;
    std::uint64_t bytes = 0;
    for (const MessageIndex index : timeline.messagesOf(ref)) {
        const Message message = timeline.messages()[index.value()];
        bytes += message.bytes;
        QString part;
        if (column == Tag) {
            part = tagArgumentText(message.tag);
        } else if (message.sender == ref.rank) {
            part = tr("to %1").arg(rankText(message.receiver));
        } else if (message.sender.value() < 0) {
            part = tr("from any");
        } else {
            part = tr("from %1").arg(rankText(message.sender));
        }
        if (parts.size() <= kMostListed && !parts.contains(part)) {
            parts << (parts.size() < kMostListed ? part : u"…"_s);
        }
    }
    return column == Size ? bytesText(bytes) : parts.join(u", "_s);
}

} // namespace stopline::app
