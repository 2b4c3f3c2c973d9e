// The accounts of several ranks exchange their counts through real files. A model that forgets nothing is the
// truth.
#include "replay/agent/ledger/message_accounts.h"
#include "replay/protocol/history/history_error.h"
#include "replay/protocol/history/incoming_counts.h"
#include "replay/protocol/positional.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <deque>
#include <filesystem>
#include <random>

namespace stopline::history {
namespace {

class AccountedJob {
  public:
    static constexpr std::int32_t kRanks = 3;
    static constexpr std::size_t kHandoverSize = 8;
    static constexpr std::array<std::uint32_t, kRanks> kHostOfRank{0, 0, 1};
    /// By receiver and channel. No count is 0.
    using Balance = std::map<std::pair<std::uint32_t, trace::MessageChannel>, std::int64_t>;

    explicit AccountedJob(unsigned seed) : m_random(seed) {
        m_folder = {.path = testing::TempDir() + "accounts-XXXXXX", .key = "key"};
        EXPECT_NE(::mkdtemp(m_folder.path.data()), nullptr);
        for (std::int32_t rank = 0; rank < kRanks; ++rank) {
            m_accounts.emplace_back(RankSettings{.folder = m_folder,
                                                 .rank = rank,
                                                 .ranks = kRanks,
                                                 .host = kHostOfRank.at(std::size_t(rank))},
                                    kHandoverSize);
        }
    }
    ~AccountedJob() {
        std::error_code error;
        std::filesystem::remove_all(m_folder.path, error);
    }
    AccountedJob(const AccountedJob&) = delete;
    AccountedJob& operator=(const AccountedJob&) = delete;

    /// Half of the messages have a new tag, and each stays in flight for a while.
    void communicate(int steps) {
        constexpr std::size_t kMostInFlight = 12;
        for (int step = 0; step < steps; ++step) {
            if (m_inFlight.empty() || (m_inFlight.size() < kMostInFlight && m_random() % 2 == 0)) {
                send();
            } else {
                receive(m_random() % m_inFlight.size());
            }
            m_accounts[m_random() % kRanks].trim(m_abandoned);
        }
    }

    /// The ranks make their cuts at different times. If the set is given up, the last rank makes none.
    void writeSet(bool isGivenUp) {
        ++m_set;
        m_atCuts.clear();
        for (std::int32_t rank = 0; rank < (isGivenUp ? kRanks - 1 : kRanks); ++rank) {
            cut(rank);
            EXPECT_FALSE(m_accounts[std::size_t(rank)].settle());
            communicate(int(m_random() % 200));
        }
        if (isGivenUp) {
            m_abandoned = m_set;
            std::ranges::for_each(m_accounts, &MessageAccounts::abandonCut);
            return;
        }
        routeCounts(m_folder, m_set, kHostOfRank, m_random() % 2 == 0 ? 1 : kMostUnroutedCounts);
        for (std::int32_t rank = 0; rank < kRanks; ++rank) {
            EXPECT_TRUE(m_accounts[std::size_t(rank)].settle());
            expectSameAsFromSenders(rank);
        }
        removeHandovers(m_folder, m_set);
        EXPECT_TRUE(storedBalance() == m_atCuts);
        m_sentAtSet = m_sentAtCuts;
    }

    void expectOwedChannels() {
        for (std::uint32_t rank = 0; rank < kRanks; ++rank) {
            std::vector<trace::MessageChannel> owed;
            for (const auto& [key, sent] : m_sentAtSet) {
                if (key.first == rank && sent > m_received[key]) {
                    owed.push_back(key.second);
                }
            }
            EXPECT_TRUE(m_accounts[rank].owedChannels() == owed);
        }
    }

    [[nodiscard]] std::size_t largestAccount() const {
        return std::ranges::max_element(m_accounts, {}, &MessageAccounts::size)->size();
    }
    [[nodiscard]] const HistoryFolder& folder() const { return m_folder; }
    [[nodiscard]] MessageAccounts& accountsOf(std::size_t rank) { return m_accounts[rank]; }

  private:
    static void add(Balance& balance, const Balance::key_type& key, std::int64_t count) {
        balance[key] += count;
        if (balance[key] == 0) {
            balance.erase(key);
        }
    }

    void expectSameAsFromSenders(std::int32_t rank) const {
        const IncomingCounts routed =
            readIncomingCounts(m_folder, m_set, kHostOfRank.at(std::size_t(rank)), rank)
                .value_or(IncomingCounts());
        const IncomingCounts searched = searchIncomingCounts(m_folder, m_set, 2, kRanks, rank);
        EXPECT_EQ(positional::encode(routed.counts), positional::encode(searched.counts));
        EXPECT_EQ(routed.handovers, searched.handovers);
    }

    void send() {
        const std::int32_t tag = m_random() % 2 == 0 ? std::int32_t(m_random() % 2) : ++m_lastTag;
        const trace::MessageLabel label{
            .channel = {.communicator = 7, .source = std::int32_t(m_random() % kRanks), .tag = tag},
            .partner = std::uint32_t(m_random() % kRanks)};
        m_accounts[std::size_t(label.channel.source)].note(label);
        ++m_sent[{label.partner, label.channel}];
        m_inFlight.push_back(label);
    }

    void receive(std::size_t index) {
        const trace::MessageLabel sent = m_inFlight[index];
        m_inFlight.erase(m_inFlight.begin() + std::ptrdiff_t(index));
        m_accounts[sent.partner].note({.channel = sent.channel, .kind = trace::MessageLabel::Kind::Absent});
        ++m_received[{sent.partner, sent.channel}];
    }

    void cut(std::int32_t rank) {
        m_accounts[std::size_t(rank)].cut(m_set);
        m_accounts[std::size_t(rank)].storeCounts();
        for (const auto& [key, count] : m_sent) {
            if (key.second.source == rank) {
                add(m_atCuts, key, count);
                m_sentAtCuts[key] = count;
            }
        }
        for (const auto& [key, count] : m_received) {
            if (std::int32_t(key.first) == rank) {
                add(m_atCuts, key, -count);
            }
        }
    }

    /// The messages that cross the cut, as a replay finds them in the set's files.
    [[nodiscard]] Balance storedBalance() const {
        Balance balance;
        const auto take = [&](RecordKind kind, std::int32_t rank, std::string_view payload) {
            if (kind == RecordKind::Counts) {
                for (const ChannelCount& sent :
                     positional::decode<SentCounts>(payload).value_or(SentCounts())) {
                    add(balance, {sent.receiver, sent.channel}, sent.count);
                }
            } else if (kind == RecordKind::Ledger) {
                const ReceiveState state = positional::decode<ReceiveState>(payload).value_or(ReceiveState());
                for (const ChannelCount& received : state.counts) {
                    add(balance, {std::uint32_t(rank), received.channel}, -received.count);
                }
            }
            return true;
        };
        for (const std::uint64_t host : {0U, 1U}) {
            for (const FileKind kind : {FileKind::Counts, FileKind::States}) {
                m_folder.read({.set = m_set, .host = host, .kind = kind}, HistoryFolder::kAllRanks, take);
            }
        }
        return balance;
    }

    std::mt19937 m_random;
    HistoryFolder m_folder;
    std::deque<MessageAccounts> m_accounts;
    std::vector<trace::MessageLabel> m_inFlight;
    Balance m_sent;
    Balance m_received;
    Balance m_atCuts;
    Balance m_sentAtCuts;
    Balance m_sentAtSet; ///< At the latest complete one.
    std::int32_t m_lastTag = 1;
    std::uint64_t m_set = 0;
    std::uint64_t m_abandoned = 0;
};

TEST(MessageAccounts, StoreTheMessagesThatCrossEachCutAlthoughTheyForgetChannels) {
    for (unsigned seed = 0; seed < 20; ++seed) {
        SCOPED_TRACE(seed);
        AccountedJob job(seed);
        for (unsigned set = 0; set < 6; ++set) {
            job.writeSet((seed + set) % 3 == 0);
            job.expectOwedChannels();
            job.communicate(5);
            job.expectOwedChannels();
            job.communicate(300);
            job.expectOwedChannels();
        }
    }
}

TEST(MessageAccounts, StaySmallWithEverNewTags) {
    AccountedJob job(1);
    job.writeSet(false);
    for (const bool isGivenUp : {true, false}) {
        job.communicate(20'000);
        EXPECT_LT(job.largestAccount(), 16 * AccountedJob::kHandoverSize);
        job.writeSet(isGivenUp);
    }
}

TEST(MessageAccounts, SettleNoCutAfterAHandoverIsLost) {
    AccountedJob job(2);
    job.writeSet(false);
    for (std::int32_t tag = 100; tag < 120; ++tag) {
        job.accountsOf(0).note({.channel = {.tag = tag}, .partner = 1});
    }
    job.accountsOf(0).trim(0);
    removeHandovers(job.folder());
    for (std::size_t rank = 0; rank < AccountedJob::kRanks; ++rank) {
        job.accountsOf(rank).cut(2);
        job.accountsOf(rank).storeCounts();
    }
    routeCounts(job.folder(), 2, AccountedJob::kHostOfRank);
    EXPECT_TRUE(job.accountsOf(0).settle());
    EXPECT_FALSE(job.accountsOf(1).settle());
}

TEST(MessageAccounts, SettleNoCutThatLacksASender) {
    AccountedJob job(3);
    job.communicate(50);
    for (std::size_t rank = 0; rank + 1 < AccountedJob::kRanks; ++rank) {
        job.accountsOf(rank).cut(1);
        job.accountsOf(rank).storeCounts();
    }
    EXPECT_THROW(routeCounts(job.folder(), 1, AccountedJob::kHostOfRank, 1), HistoryError);
    EXPECT_FALSE(job.accountsOf(0).settle());
}

} // namespace
} // namespace stopline::history
