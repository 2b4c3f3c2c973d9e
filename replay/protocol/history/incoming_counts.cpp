#include "replay/protocol/history/incoming_counts.h"

#include "replay/protocol/history/history_error.h"
#include "replay/protocol/history/log_packer.h"
#include "replay/protocol/positional.h"

#include <algorithm>
#include <map>
#include <set>
#include <unistd.h>

namespace stopline::history {

namespace {

/// RecordKind::IncomingCounts. A rank's counts are the sum of its parts.
struct IncomingPart {
    std::uint32_t number = 0; ///< The first part has 0.
    bool isLast = false;
    std::uint64_t handovers = 0;
    std::string counts = {}; ///< They are packed as in log_packer.h.

    auto fields() { return std::tie(number, isLast, handovers, counts); }
};

/// Passes on what each sender has stored for the set. Throws HistoryError if a sender is missing.
void readAllSenders(const HistoryFolder& folder, std::uint64_t set, std::uint64_t hosts, std::size_t ranks,
                    const std::function<void(const SentCounts&)>& takeCounts,
                    const std::function<void(const HandoverTotal&)>& takeTotal) {
    std::set<std::int32_t> senders;
    const auto take = [&](RecordKind kind, std::int32_t rank, std::string_view payload) {
        if (kind == RecordKind::HandoverTotals) {
            std::ranges::for_each(
                positional::decode<HandoverTotalList>(payload).value_or(HandoverTotalList()), takeTotal);
        } else if (kind == RecordKind::Counts) {
            takeCounts(positional::decode<SentCounts>(payload).value_or(SentCounts()));
            senders.insert(rank);
        }
        return true;
    };
    for (std::uint64_t host = 0; host < hosts; ++host) {
        folder.read({.set = set, .host = host, .kind = FileKind::Counts}, HistoryFolder::kAllRanks, take);
    }
    if (senders.size() != ranks) {
        throw HistoryError(folder.pathOf({.set = set, .kind = FileKind::Counts}) +
                           (hosts > 1 ? " or its like of another host" : "") + " is missing or damaged");
    }
}

/// Collects the counts of one set by receiver, and writes them in parts.
class CountRouter {
  public:
    CountRouter(const HistoryFolder& folder, std::uint64_t set, std::span<const std::uint32_t> hostOfRank)
        : m_folder(folder), m_set(set), m_incoming(hostOfRank.size()) {
        for (std::size_t rank = 0; rank < hostOfRank.size(); ++rank) {
            m_ranksOfHost[hostOfRank[rank]].push_back(rank);
        }
    }

    [[nodiscard]] std::size_t unwritten() const { return m_unwritten; }
    [[nodiscard]] std::uint64_t writtenBytes() const { return m_writtenBytes; }

    void add(const ChannelCount& sent) {
        if (sent.receiver < m_incoming.size()) {
            m_incoming[sent.receiver].counts.push_back(sent);
            ++m_unwritten;
        }
    }

    void add(const HandoverTotal& total) {
        if (total.receiver < m_incoming.size()) {
            m_incoming[total.receiver].handovers += total.records;
        }
    }

    void writeParts(bool isLast) {
        for (const auto& [host, ranks] : m_ranksOfHost) {
            std::string records;
            for (const std::size_t rank : ranks) {
                const IncomingCounts incoming = std::exchange(m_incoming[rank], {});
                records +=
                    m_folder.frame(m_set, RecordKind::IncomingCounts, std::int32_t(rank),
                                   positional::encode(IncomingPart{.number = m_parts,
                                                                   .isLast = isLast,
                                                                   .handovers = incoming.handovers,
                                                                   .counts = packCounts(incoming.counts)}));
            }
            append(host, records);
        }
        ++m_parts;
        m_unwritten = 0;
    }

  private:
    /// The ranks of the host have finished with the file, so two hosts never append to it at once.
    void append(std::uint64_t host, std::string_view records) {
        const SetFile file{.set = m_set, .host = host, .kind = FileKind::Counts};
        const FileDescriptor opened = m_folder.openToAppend(file);
        appendWhole(opened.get(), records, m_folder.pathOf(file));
        // NFS reports a full disk only when a descriptor is closed.
        if (::close(::dup(opened.get())) != 0) {
            throw HistoryError::ofSystem(m_folder.pathOf(file) + " cannot be written");
        }
        m_writtenBytes += records.size();
    }

    const HistoryFolder& m_folder;
    std::uint64_t m_set;
    std::map<std::uint32_t, std::vector<std::size_t>> m_ranksOfHost;
    std::vector<IncomingCounts> m_incoming; ///< It is indexed by rank.
    std::size_t m_unwritten = 0;
    std::uint32_t m_parts = 0;
    std::uint64_t m_writtenBytes = 0;
};

} // namespace

std::uint64_t routeCounts(const HistoryFolder& folder, std::uint64_t set,
                          std::span<const std::uint32_t> hostOfRank, std::size_t mostInMemory) {
    CountRouter router(folder, set, hostOfRank);
    const auto takeCounts = [&](const SentCounts& counts) {
        for (const ChannelCount& sent : counts) {
            router.add(sent);
        }
        if (router.unwritten() > mostInMemory) {
            router.writeParts(false);
        }
    };
    const std::uint64_t hosts = hostOfRank.empty() ? 0 : std::ranges::max(hostOfRank) + 1;
    readAllSenders(folder, set, hosts, hostOfRank.size(), takeCounts,
                   [&router](const HandoverTotal& total) { router.add(total); });
    router.writeParts(true);
    return router.writtenBytes();
}

std::optional<IncomingCounts> readIncomingCounts(const HistoryFolder& folder, std::uint64_t set,
                                                 std::uint64_t host, std::int32_t rank) {
    IncomingCounts incoming;
    std::uint32_t parts = 0;
    bool isWhole = false;
    const auto take = [&](RecordKind kind, std::int32_t, std::string_view payload) {
        if (kind != RecordKind::IncomingCounts) {
            return true;
        }
        const std::optional<IncomingPart> part = positional::decode<IncomingPart>(payload);
        if (!part || part->number != parts) {
            return false;
        }
        const SentCounts counts = unpackCounts(part->counts);
        incoming.counts.insert(incoming.counts.end(), counts.begin(), counts.end());
        incoming.handovers += part->handovers;
        ++parts;
        isWhole = part->isLast;
        return !isWhole;
    };
    folder.read({.set = set, .host = host, .kind = FileKind::Counts}, rank, take);
    return isWhole ? std::optional(std::move(incoming)) : std::nullopt;
}

IncomingCounts searchIncomingCounts(const HistoryFolder& folder, std::uint64_t set, std::uint64_t hosts,
                                    std::int32_t ranks, std::int32_t rank) {
    const auto own = std::uint32_t(rank);
    IncomingCounts incoming;
    const auto takeCounts = [&](const SentCounts& counts) {
        std::ranges::copy_if(counts, std::back_inserter(incoming.counts),
                             [own](const ChannelCount& sent) { return sent.receiver == own; });
    };
    const auto takeTotal = [&](const HandoverTotal& total) {
        incoming.handovers += total.receiver == own ? total.records : 0;
    };
    readAllSenders(folder, set, hosts, std::size_t(ranks), takeCounts, takeTotal);
    return incoming;
}

} // namespace stopline::history
