#include "replay/model/describe/call_description.h"

#include "replay/model/describe/argument_words.h"
#include "replay/model/describe/call_words.h"
#include "replay/model/describe/completion_words.h"
#include "replay/model/describe/message_words.h"
#include "replay/model/describe/time_words.h"
#include "replay/model/describe/words.h"
#include "tracelib/format/poll_time.h"

#include <algorithm>
#include <limits>

using namespace Qt::StringLiterals;

namespace stopline::replay {

namespace {

QString shortName(const QString& function) {
    return function.startsWith("MPI_"_L1) ? function.mid(4) : function;
}

/// Of a call that both sends and receives, returns whether the other end of its send came last.
bool waitsForItsSend(const Timeline& timeline, CallRef ref, const trace::EventDetails& begin) {
    if (begin.sendPeer == kProcNull || begin.recvPeer == kProcNull) {
        return begin.sendPeer != kProcNull;
    }
    constexpr TimeNs kNever = std::numeric_limits<TimeNs>::max();
    TimeNs sent = kNever;
    TimeNs posted = kNever;
    const auto timeOf = [&timeline](const MaybeCall& call) {
        return call ? timeline.axisTime(call->rank, timeline.call(*call).begin) : kNever;
    };
    for (const MessageIndex index : timeline.messagesOf(ref)) {
        const Message message = timeline.messages()[index.value()];
        if (message.send == MaybeCall(ref)) {
            posted = timeOf(message.post);
        }
        if (message.post == MaybeCall(ref)) {
            sent = timeOf(message.send);
        }
    }
    // A small send returns without its receive.
    return begin.sendBytes > TransportRules().eagerLimit && posted > sent;
}

void addPeers(QStringList& lines, const Timeline& timeline, RankId rank, const trace::EventDetails& begin,
              const trace::EventDetails* end) {
    if (begin.sendPeer != kNoPeer && begin.sendTag != kNoTag) {
        lines << u"to %1, %2, %3"_s.arg(peerText(timeline, rank, begin.comm, begin.sendPeer),
                                        tagText(begin.sendTag), bytesText(begin.sendBytes));
    } else if (begin.sendPeer != kNoPeer) { // one-sided, or its synchronisation
        QString line = u"at "_s + peerText(timeline, rank, begin.comm, begin.sendPeer);
        line += begin.sendBytes > 0 ? u", puts "_s + bytesText(begin.sendBytes) : QString();
        line += begin.recvBytes > 0 ? u", gets "_s + bytesText(begin.recvBytes) : QString();
        lines << line;
    }
    if (!begin.peers.empty()) {
        QVector<int> ranks;
        for (const std::int32_t peer : begin.peers) {
            ranks << worldRank(timeline, rank, begin.comm, peer);
        }
        lines << u"with rank "_s + rankSetText(ranks);
    }
    if (begin.recvPeer != kNoPeer) {
        QString line = u"from %1, %2"_s.arg(peerText(timeline, rank, begin.comm, begin.recvPeer),
                                            tagText(begin.recvTag));
        if (begin.recvBytes > 0) {
            line += u", room for %1"_s.arg(bytesText(begin.recvBytes));
        }
        if (end != nullptr && end->status.source != kNoPeer) {
            line += u"; got %1 from %2, %3"_s.arg(bytesText(end->status.bytes),
                                                  peerText(timeline, rank, begin.comm, end->status.source),
                                                  tagText(end->status.tag));
        }
        if (begin.recvPeer == kAnySource) {
            line += u" (wildcard)"_s;
        }
        lines << line;
    }
}

/// What is known of the data that a one-sided call moves.
void addTransfer(QStringList& lines, const Timeline& timeline, CallRef ref) {
    const auto index = timeline.transferOf(ref);
    if (!index) {
        return;
    }
    const Transfer transfer = timeline.transfer(*index);
    const auto line = [&](const QString& what, const MaybeCall& call, bool end) {
        if (call) {
            lines << what + rankEventText(timeline, *call, end);
        }
    };
    line(u"memory opened by "_s, transfer.exposed, false);
    line(u"complete here with "_s, transfer.local, true);
    line(u"complete at the target with "_s, transfer.remote, true);
    line(u"the target may rely on it after "_s, transfer.seen, true);
    if (!transfer.local && !transfer.remote) {
        lines << u"not complete"_s;
    }
}

/// The requests of a Wait or Test that ended with an error of their own.
void addFailedRequests(QStringList& lines, const trace::EventDetails& end) {
    constexpr int kMost = 4;
    int failed = 0;
    for (const trace::Completion& done : end.completions) {
        if (done.error != trace::ErrorClass::Success && ++failed <= kMost) {
            lines << u"request [%1] failed with %2"_s.arg(done.index)
                         .arg(errorText(done.error, done.errorCode));
        }
    }
    if (failed > kMost) {
        lines << u"and %1 more requests failed"_s.arg(failed - kMost);
    }
}

void addCollective(QStringList& lines, const Timeline& timeline, CallRef ref) {
    const auto index = timeline.collectiveOf(ref);
    if (!index || index->value() >= timeline.collectives().size()) {
        return;
    }
    const Collective& collective = timeline.collectives()[index->value()];
    QStringList missing;
    qsizetype arrived = 0;
    for (std::size_t i = 0; i < collective.members.size(); ++i) {
        if (i < collective.arrived.size() && collective.arrived[i]) {
            ++arrived;
        } else if (missing.size() < 8) {
            missing << rankText(collective.members[i]);
        }
    }
    QString line = u"%1 of %2 members arrived"_s.arg(arrived).arg(collective.members.size());
    if (!missing.isEmpty()) {
        line += (collective.early ? u"; before the start of the history, or missing: rank "_s
                                  : u"; missing: rank "_s) +
                missing.join(u", "_s);
        if (qsizetype(collective.members.size()) - arrived > missing.size()) {
            line += u" and more"_s;
        }
    }
    lines << line;
    if (collective.root) {
        lines << u"root: rank %1"_s.arg(rankText(*collective.root));
    }
    if (collective.mismatch) {
        lines << u"members call different functions or name different roots"_s;
    }
}

} // namespace

QStringList callLabels(const Timeline& timeline, CallRef ref) {
    const trace::EventDetails& begin = timeline.details(ref.rank, timeline.call(ref).beginDetails);
    const QString name = shortName(functionText(timeline, ref));
    QStringList forms;
    const auto peer = [&](std::int32_t p) {
        const std::int32_t world = worldRank(timeline, ref.rank, begin.comm, p);
        if (p == kAnySource) {
            return u"any"_s;
        }
        if (p == kProcNull) {
            return u"nobody"_s;
        }
        if (world >= 0) {
            return rankText(RankId{world});
        }
        return QString::number(p);
    };
    const bool isExchange = begin.sendPeer != kNoPeer && begin.recvPeer != kNoPeer;
    if (begin.sendPeer != kNoPeer && (!isExchange || waitsForItsSend(timeline, ref, begin))) {
        const QString to = u"%1 to %2"_s.arg(name, peer(begin.sendPeer));
        const std::uint64_t bytes = std::max(begin.sendBytes, begin.recvBytes);
        if (begin.sendTag != kNoTag) {
            forms << u"%1, %2, %3"_s.arg(to, tagText(begin.sendTag), bytesText(begin.sendBytes));
        } else if (bytes > 0) {
            forms << u"%1, %2"_s.arg(to, bytesText(bytes));
        }
        forms << to;
    } else if (begin.recvPeer != kNoPeer) {
        const QString from = u"%1 from %2"_s.arg(name, peer(begin.recvPeer));
        forms << u"%1, %2"_s.arg(from, tagText(begin.recvTag)) << from;
    } else if (begin.root != kNoPeer) {
        forms << u"%1, root %2"_s.arg(name, peer(begin.root));
    } else if (begin.requests.size() > 1) {
        forms << u"%1 (%2 requests)"_s.arg(name).arg(begin.requests.size());
    }
    forms << name;
    return forms;
}

QStringList callLines(const Timeline& timeline, CallRef ref, const QString& site) {
    const Call& call = timeline.call(ref);
    const trace::EventDetails& begin = timeline.details(ref.rank, call.beginDetails);
    const bool finished = call.end != EventIndex{0};
    const trace::EventDetails* end = finished ? &timeline.details(ref.rank, call.endDetails) : nullptr;
    QStringList lines;
    lines << functionText(timeline, ref);
    lines << (finished
                  ? u"rank %1, events %2 to %3"_s.arg(rankText(ref.rank))
                        .arg(call.begin.value())
                        .arg(call.end.value())
                  : u"rank %1, event %2, not finished"_s.arg(rankText(ref.rank)).arg(call.begin.value()));
    const TimeNs at = timeline.axisTime(ref.rank, call.begin);
    QString when = u"at "_s + timeLabel(at, std::max<TimeNs>(1, at / 100'000), at);
    if (finished) {
        const TimeNs took = timeline.axisTime(ref.rank, call.end) - at;
        when += took > 0 ? u", takes "_s + durationText(took) : u", too short to tell how long"_s;
    }
    lines << when + u" (approx.)"_s;
    addPeers(lines, timeline, ref.rank, begin, end);
    if (begin.comm != kNoComm) {
        const trace::CommInfo& comm = timeline.comm(ref.rank, begin.comm);
        QString line = commText(timeline, ref.rank, begin.comm);
        const std::size_t members = comm.members.size() + comm.remote.size();
        if (members > 0) {
            line += u", %1 members"_s.arg(members);
        }
        lines << line;
    }
    addCollective(lines, timeline, ref);
    addTransfer(lines, timeline, ref);
    constexpr std::size_t kMost = 4;
    const std::vector<MessageIndex> messages = timeline.messagesOf(ref);
    for (std::size_t i = 0; i < messages.size() && i < kMost; ++i) {
        lines << messageStateText(timeline, timeline.messages()[messages[i].value()], ref);
    }
    if (messages.size() > kMost) {
        lines << u"and %1 more messages"_s.arg(messages.size() - kMost);
    }
    if (end != nullptr) {
        CompletionNames names = completionNames(timeline, ref.rank);
        names.peer = [&](CommIndex comm, std::int32_t peer) {
            return peerText(timeline, ref.rank, comm, peer);
        };
        names.errors = false; // they have lines of their own
        if (const QString completed = completedText(timeline, ref.rank, call.end, names);
            !completed.isEmpty()) {
            lines << completed;
        }
    }
    if (!begin.requests.empty()) {
        lines << u"%n requests"_s.replace(u"%n"_s, QString::number(begin.requests.size()));
    }
    if (call.pollFailures > 0) {
        lines << u"polled %1 times without success"_s.arg(call.pollFailures);
        if (end != nullptr && end->mode != 0) {
            lines << u"about %1% of this time is work between the tries"_s.arg(
                trace::percentOfWork(end->mode));
        }
    }
    if (end != nullptr && end->error != trace::ErrorClass::Success) {
        lines << u"failed with "_s + errorText(end->error, end->errorCode);
    }
    if (end != nullptr) {
        addFailedRequests(lines, *end);
    }
    if (!site.isEmpty()) {
        lines << site;
    }
    return lines;
}

QString accessibleCallText(const Timeline& timeline, CallRef ref) {
    return callLines(timeline, ref, {}).join(u"; "_s);
}

} // namespace stopline::replay
