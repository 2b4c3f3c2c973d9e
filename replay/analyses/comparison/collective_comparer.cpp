#include "replay/analyses/comparison/collective_comparer.h"

#include "tracelib/format/functions/function_forms.h"

namespace stopline::compare {

using namespace Qt::StringLiterals;
using trace::Movement;

namespace {

/// The rank's number in its own group.
int memberNumber(const StartedPair& member) {
    const std::vector<std::int32_t>& members = member.bad.comm->members;
    return int(std::ranges::find(members, member.rank.value()) - members.begin());
}

const std::vector<std::int32_t>& peersOf(const StartedPair& member) {
    const trace::CommInfo& comm = *member.bad.comm;
    return comm.remote.empty() ? comm.members : comm.remote;
}

} // namespace

bool CollectiveComparer::arrive(StartedPair member) {
    const trace::CommInfo& comm = *member.bad.comm;
    Instance& instance = m_open[{member.bad.key.comm, member.bad.ordinal}];
    instance.size = comm.members.size() + comm.remote.size();
    instance.time = std::max(instance.time, member.time);
    if (member.good && !member.ignored() && member.bad.bytes != member.good->bytes) {
        instance.explained = true;
        if (m_judge.sizeCounts(member.good->call)) {
            instance.reported = true;
            m_judge.add(member.difference(Difference::Kind::Size));
        }
    }
    const RankId rank = member.rank;
    instance.members.emplace(rank, std::move(member));
    return instance.members.size() >= instance.size;
}

bool CollectiveComparer::canComplete(const Operation& result) const {
    const auto found = m_open.find({result.key.comm, result.ordinal});
    const bool isBarrier = result.movement == Movement::None;
    return found == m_open.end() || found->second.members.size() >= found->second.size ||
           (result.blocks.empty() && !isBarrier);
}

const StartedPair* CollectiveComparer::memberOf(RankId rank, const Operation& result) const {
    const auto instance = m_open.find({result.key.comm, result.ordinal});
    return instance != m_open.end() && instance->second.members.contains(rank)
               ? &instance->second.members.at(rank)
               : nullptr;
}

std::uint64_t CollectiveComparer::complete(RankId rank, const Operation& result, RankSource& source,
                                           const GoodResult* good) {
    if (memberOf(rank, result) == nullptr) {
        return 0;
    }
    const auto entry = m_open.find({result.key.comm, result.ordinal});
    Instance& instance = entry->second;
    if (good != nullptr && !result.blocks.empty() && !good->result.blocks.empty()) {
        compareResults(instance, rank, result, source, *good);
    }
    const std::uint64_t time = result.blocks.empty() && result.movement != Movement::None ? 0 : instance.time;
    if (++instance.completed >= instance.size) {
        close(instance);
        m_open.erase(entry);
    }
    return time;
}

void CollectiveComparer::compareResults(Instance& instance, RankId rank, const Operation& result,
                                        RankSource& source, const GoodResult& good) {
    const StartedPair& own = instance.members.at(rank);
    if (own.ignored() || good.result.ignored()) {
        instance.explained = true;
        return;
    }
    if (result.bytes != good.result.bytes) {
        if (!std::exchange(instance.explained, true)) {
            m_resized.insert(functionText(result.call.function) + u" at "_s +
                             siteText(result.call.site->text));
        }
        return;
    }
    m_judge.report().collectives += std::exchange(instance.compared, true) ? 0 : 1;
    if (sameData(result.blocks, good.result.blocks)) {
        return;
    }
    instance.explained = true;
    const auto typed = own.bad.signature.length != 0
                           ? instance.members.find(rank)
                           : std::ranges::find_if(instance.members, [](const auto& member) {
                                 return member.second.bad.signature.length != 0;
                             });
    const auto fields = (typed != instance.members.end() ? typed->second : own).fields();
    const auto values =
        m_judge.compare({good.source, good.result.blocks}, {source, result.blocks}, fields, good.result.call);
    if (!values) {
        return;
    }
    const std::uint64_t offset = values->first.offset;
    Difference difference = replay::reduces(result.movement) ? ofReduction(instance, own, result, offset)
                                                             : ofBlock(instance, own, result, offset);
    if (difference.call.rank == rank || !difference.good.known()) {
        difference.good = CallSpot::of(good.rank, good.result.call);
    }
    difference.fields = fields;
    difference.values = values;
    difference.bytes = difference.goodBytes = result.bytes;
    difference.receiver = CallSpot::of(rank, result.call);
    difference.delivery = EventIndex(result.event);
    difference.repeats = std::exchange(instance.reported, true) ? 0 : 1;
    m_judge.add(difference);
    m_judge.addDelivery(difference);
}

Difference CollectiveComparer::ofReduction(const Instance& instance, const StartedPair& own,
                                           const Operation& result, std::uint64_t offset) const {
    std::vector<const StartedPair*> differing;
    std::vector<const StartedPair*> unknown;
    for (const auto& [rank, member] : instance.members) {
        if (member.sendsOtherData()) {
            differing.push_back(&member);
        } else if (!member.good || totalBytes(member.good->blocks) < result.bytes) {
            unknown.push_back(&member);
        }
    }
    std::vector<const StartedPair*> suspects = differing.empty() ? unknown : differing;
    if (suspects.empty()) {
        suspects.push_back(&own);
    }
    const auto [first, last] = std::ranges::minmax_element(suspects, {}, &StartedPair::time);
    Difference difference = (*first)->difference(Difference::Kind::Value);
    // A suspect may be innocent, unless hashes prove otherwise. The latest time is after all possible causes.
    difference.time = m_judge.isExact() && !differing.empty() ? (*first)->time : (*last)->time;
    difference.reduction = true;
    difference.senders.clear();
    for (const StartedPair* member : suspects) {
        difference.senders.push_back(
            {member->rank,
             {member->bad.call.event, offset, result.bytes, memberNumber(*member), memberNumber(own), 0}});
        difference.goodEvents.emplace_back(member->good ? member->good->call.event : 0);
        if (!differing.empty()) {
            difference.contributors << member->rank.value();
        }
    }
    return difference;
}

Difference CollectiveComparer::ofBlock(const Instance& instance, const StartedPair& own,
                                       const Operation& result, std::uint64_t offset) {
    const std::vector<std::int32_t>& peers = peersOf(own);
    const bool neighbours =
        result.movement == Movement::NeighborGather || result.movement == Movement::NeighborAlltoall;
    std::size_t index = 0;
    for (; offset >= result.blocks[index].bytes; ++index) {
        offset -= result.blocks[index].bytes;
    }
    Block block = result.blocks[index];
    const auto holdsBlock = [&block](const auto& member) {
        return std::ranges::count(member.second.bad.blocks, block.hash, &Block::hash) != 0;
    };
    auto sender = instance.members.end();
    if (result.movement == Movement::Broadcast || result.movement == Movement::Scatter) {
        sender = instance.members.find(RankId(own.bad.key.peer));
    } else if (!neighbours && result.blocks.size() == peers.size()) {
        sender = instance.members.find(RankId(peers[index]));
    } else if (trace::hasListOfPieces(result.call.function)) { // empty blocks are not logged
        sender = std::ranges::find_if(instance.members, holdsBlock);
    } else if (!neighbours && !peers.empty() && block.bytes >= peers.size()) {
        block.bytes /= peers.size();
        sender = instance.members.find(RankId(peers[std::min(offset / block.bytes, peers.size() - 1)]));
        offset %= block.bytes;
    }
    if (sender == instance.members.end()) {
        Difference difference = own.difference(Difference::Kind::Value);
        difference.time = instance.time;
        difference.senders.clear();
        return difference;
    }
    const StartedPair& member = sender->second;
    Difference difference = member.difference(Difference::Kind::Value);
    difference.senders = {
        {member.rank,
         {member.bad.call.event, offset, block.bytes, memberNumber(member), memberNumber(own), 0}}};
    if (neighbours) { // the edge is unknown
        difference.senders.clear();
    }
    return difference;
}

void CollectiveComparer::close(const Instance& instance) {
    if (instance.explained) {
        return;
    }
    for (const auto& [rank, member] : instance.members) {
        if (!member.ignored() && member.sendsOtherData() &&
            m_judge.hashCounts(member.fields(), member.good->call)) {
            Difference difference = member.difference(Difference::Kind::Data);
            difference.reduction = instance.compared && replay::reduces(member.bad.movement);
            m_judge.add(difference);
        }
    }
}

void CollectiveComparer::finish() {
    for (const auto& [key, instance] : std::exchange(m_open, {})) {
        close(instance);
    }
}

} // namespace stopline::compare
