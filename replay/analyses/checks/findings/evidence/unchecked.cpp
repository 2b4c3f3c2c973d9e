#include "replay/analyses/checks/findings/evidence/unchecked.h"

namespace stopline::replay {

void UncheckedFeatures::addCall(const Timeline& timeline, RankId rank, const trace::EventDetails& begin) {
    using enum trace::CallClass;
    const std::string_view name = trace::functionName(begin.function);
    const auto addIf = [this](bool used, Feature feature) { m_used[feature] = m_used[feature] || used; };
    addIf(begin.thread != 0, Threads);
    switch (trace::functionClass(begin.function)) {
    case Rma:
    case RmaRequest:
        return add(OneSided);
    case WinCreate:
        return addIf(name.starts_with("MPI_Win_allocate_shared"), SharedWindows);
    case Neighbor:
    case Ineighbor:
    case NeighborInit:
        return add(Neighbours);
    case CollectiveInit:
        return add(PersistentCollectives);
    case Collective:
    case Icollective:
        return addIf(begin.comm != kNoComm && !timeline.comm(rank, begin.comm).remote.empty(),
                     Intercommunicators);
    case Irecv:
    case Imrecv:
    case Isendrecv:
        return add(PendingReceives);
    case RecvInit:
    case SendInit:
        addIf(begin.recvPeer != kNoPeer, PendingReceives);
        return addIf(name.starts_with("MPI_P"), Partitions);
    case Grequest:
        return add(GeneralisedRequests);
    case FileCall:
    case FileRequest:
    case FileCollective:
    case FileIcollective:
    case FileBegin:
        addIf(begin.recvBytes > 0, FileReads);
        return addIf(name.find("_shared") != std::string_view::npos ||
                         name.find("_ordered") != std::string_view::npos,
                     SharedFilePointers);
    default:
        return;
    }
}

QString UncheckedFeatures::textOf(Feature feature) {
    constexpr std::array<QStringView, Count> kTexts{
        u"loads and stores that race with one-sided calls (see --deep)",
        u"races between the loads and stores of several ranks in a shared window",
        u"the counts and types of neighbourhood collectives",
        u"the counts and types of persistent collectives",
        u"the counts and types of collectives on intercommunicators",
        u"the buffers of partitioned messages",
        u"overlaps of writes through a shared file pointer",
        u"the order of file reads and writes",
        u"generalised requests",
        u"loads and stores in the buffers of pending receives (see --deep)",
        u"deadlocks of ranks with several MPI threads",
        u"messages and requests in callbacks",
        u"other outcomes of races (see --explore)",
        u"data races between threads (see --threads)"};
    return kTexts.at(feature).toString();
}

QStringList UncheckedFeatures::texts() const {
    QStringList texts;
    for (std::size_t i = 0; i < Count; ++i) {
        if (m_used[i]) {
            texts << textOf(Feature(i));
        }
    }
    return texts;
}

} // namespace stopline::replay
