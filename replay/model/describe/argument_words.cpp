#include "replay/model/describe/argument_words.h"

#include "replay/model/describe/words.h"

#include <array>

using namespace Qt::StringLiterals;

namespace stopline::replay {

namespace {

QString kindText(trace::CommKind kind) {
    static constexpr std::array<const char16_t*, 14> kNames{u"world",
                                                            u"self",
                                                            u"dup",
                                                            u"split",
                                                            u"split by type",
                                                            u"created",
                                                            u"created by a group",
                                                            u"intercommunicator",
                                                            u"merged",
                                                            u"topology",
                                                            u"other",
                                                            u"with another job",
                                                            u"window",
                                                            u"file"};
    const auto at = std::size_t(kind);
    return at < kNames.size() ? QString::fromUtf16(kNames[at]) : QString();
}

QString commKindText(trace::CommKind kind) {
    switch (kind) {
    case trace::CommKind::Window:
        return QStringLiteral("window");
    case trace::CommKind::File:
        return QStringLiteral("file");
    default:
        return QStringLiteral("communicator");
    }
}

} // namespace

QString tagText(std::int32_t tag) {
    return tag == kAnyTag ? QStringLiteral("any tag") : QStringLiteral("tag %1").arg(tag);
}

QString tagArgumentText(std::int32_t tag) {
    return tag == kAnyTag ? QStringLiteral("MPI_ANY_TAG") : QString::number(tag);
}

std::int32_t worldRank(const Timeline& timeline, RankId rank, CommIndex comm, std::int32_t peer) {
    if (peer < 0 || comm == kNoComm) {
        return -1;
    }
    const trace::CommInfo& info = timeline.comm(rank, comm);
    const auto& group = info.remote.empty() ? info.members : info.remote;
    if (std::size_t(peer) < group.size()) {
        return group[std::size_t(peer)];
    }
    return comm == kCommWorld ? peer : -1;
}

QString peerText(const Timeline& timeline, RankId rank, CommIndex comm, std::int32_t peer) {
    switch (peer) {
    case kAnySource:
        return u"any source"_s;
    case kProcNull:
        return u"nobody (MPI_PROC_NULL)"_s;
    case kRootInter:
        return u"this group (MPI_ROOT)"_s;
    case kNoPeer:
        return {};
    default:
        break;
    }
    const std::int32_t world = worldRank(timeline, rank, comm, peer);
    if (world < 0) {
        return u"rank %1 of its communicator"_s.arg(peer);
    }
    return world == peer ? u"rank %1"_s.arg(rankText(RankId{world}))
                         : u"rank %1 (%2 of its communicator)"_s.arg(rankText(RankId{world})).arg(peer);
}

QString peerArgumentText(std::int32_t peer) {
    switch (peer) {
    case kAnySource:
        return QStringLiteral("MPI_ANY_SOURCE");
    case kProcNull:
        return QStringLiteral("MPI_PROC_NULL");
    case kRootInter:
        return QStringLiteral("MPI_ROOT");
    default:
        return QStringLiteral("rank %1").arg(peer);
    }
}

QString commText(CommIndex comm) {
    if (comm == kCommWorld) {
        return QStringLiteral("MPI_COMM_WORLD");
    }
    if (comm == kCommSelf) {
        return QStringLiteral("MPI_COMM_SELF");
    }
    if (comm == kNoComm) {
        return QStringLiteral("none");
    }
    return QStringLiteral("communicator %1").arg(comm.value());
}

QString commText(const Timeline& timeline, RankId rank, CommIndex comm) {
    if (comm == kNoComm) {
        return {};
    }
    if (comm == kCommWorld || comm == kCommSelf) {
        return commText(comm);
    }
    return u"communicator %1 (%2)"_s.arg(comm.value()).arg(kindText(timeline.comm(rank, comm).kind));
}

QString commMembersText(const Timeline& timeline, RankId rank, CommIndex index) {
    if (index == kNoComm) {
        return {};
    }
    if (index == kCommWorld || index == kCommSelf) {
        return commText(index);
    }
    const trace::CommInfo& info = timeline.comm(rank, index);
    QVector<int> members(info.members.begin(), info.members.end());
    const QString what = commKindText(info.kind);
    QString text = QStringLiteral("%1 %2 of ranks %3").arg(what).arg(index.value()).arg(rankSetText(members));
    if (!info.remote.empty()) {
        text += QStringLiteral(" with ranks %1")
                    .arg(rankSetText(QVector<int>(info.remote.begin(), info.remote.end())));
    }
    return text;
}

} // namespace stopline::replay
