#include "replay/seeker/questions/numbers/number_queries.h"

#include "gdbmi/base/diagnostics/debug_log.h"
#include "replay/seeker/mechanisms/scan/translated_replay.h"
#include "replay/seeker/mechanisms/search/call_log.h"
#include "replay/seeker/questions/numbers/counterpart_search.h"
#include "replay/seeker/questions/numbers/operation_reader.h"
#include "replay/seeker/questions/numbers/root_search.h"
#include "replay/seeker/questions/numbers/store_counter.h"

namespace stopline::numbers {

namespace {

struct Collection {
    NumberSet numbers;
    std::uint64_t most;
    void add(const Operation& operation, const Source& /*source*/) { numbers.add(operation); }
    [[nodiscard]] bool hasEnough() const { return numbers.size() >= most; }
};

/// Gives the operations of a replay to a search.
template <typename Search>
class Feeder final : public OperationReader {
  public:
    Feeder(seek::ProgramImage& image, Search& search, std::uint64_t most)
        : OperationReader(image), m_search(search), m_most(most) {}

    [[gnu::flatten]] std::size_t read(std::uint32_t site, const char* parts) override {
        return decode(site, parts, m_search);
    }
    [[nodiscard]] bool hasEnough() const override {
        if constexpr (requires { m_search.hasEnough(); }) {
            return count() >= m_most || m_search.hasEnough();
        } else {
            return count() >= m_most;
        }
    }

  private:
    Search& m_search;
    std::uint64_t m_most;
};

class NumberQuery {
  public:
    NumberQuery(seek::Inquiry& inquiry, const seek::HistorySearch& search, const Parameters& request)
        : m_inquiry(inquiry), m_search(search), m_request(request) {}

    Summary summary() {
        Collection collection{NumberSet(m_request.isCoarse), m_request.mostNumbers};
        const auto reader = feed(collection);
        return {collection.numbers.bytes(), reader.count(),
                reader.hasEnough() ? std::max<std::uint64_t>(reader.event(), 1) : 0};
    }

    Root root() {
        RootSearch search(NumberSet(m_request.known, m_request.isCoarse), m_request.wanted);
        const auto reader = feed(search);
        const std::optional<RootSearch::Found> found = search.best();
        if (!found) {
            return {};
        }
        Root root{found->kind, found->depth, found->reachesWanted,
                  reader.describe(found->operation, found->source)};
        // Marks and addresses hold only in the replays of their own checkpoint.
        const std::uint64_t segment = root.execution.spot.moment.calls;
        PatternSearch around(found->operation);
        Feeder again(m_search.image(), around, UINT64_MAX);
        scan::replaySampled(m_inquiry, m_search, segment, segment + 1, again);
        root.pattern = around.finish();
        if (root.pattern.operations.empty()) { // threads can race
            return {};
        }
        root.execution = again.describe(found->operation, around.source());
        if (found->isFirstForeign || found->isSecondForeign) {
            root.foreignOperand = again.operandOf(found->operation, around.source(), found->isSecondForeign);
        }
        return root;
    }

    std::vector<Counterpart> counterparts() {
        CounterpartSearch search(m_request.pattern, m_request.isCoarse);
        const auto reader = feed(search);
        std::vector<Counterpart> all;
        for (const CounterpartSearch::Found& one : search.finish()) {
            all.push_back({one.score, reader.describe(one.item.operation, one.item.source)});
        }
        return all;
    }

    std::vector<Stores> stores() {
        StoreCounter counter(m_search.image());
        replay(counter);
        return counter.stores();
    }

  private:
    void replay(scan::SampleReader& reader) {
        const seek::CallLog log(m_inquiry, m_search.replays());
        const seek::Root& oldest = m_search.replays().roots().front();
        const auto callOf = [&](std::uint64_t event) {
            return event > oldest.info.event ? log.callOfEvent(event) : oldest.firstSegment;
        };
        scan::replaySampled(m_inquiry, m_search, callOf(m_request.fromEvent),
                            m_request.toEvent != 0 ? callOf(m_request.toEvent) : m_inquiry.context.end.calls,
                            reader);
    }

    template <typename Search>
    Feeder<Search> feed(Search& search) {
        Feeder reader(m_search.image(), search, m_request.mostOperations);
        replay(reader);
        STOPLINE_LOG(reader.count(), " operations from event ", m_request.fromEvent, " to ", reader.event());
        return reader;
    }

    seek::Inquiry& m_inquiry;
    const seek::HistorySearch& m_search;
    const Parameters& m_request;
};

} // namespace

Summary summariseNumbers(seek::Inquiry& inquiry, const seek::HistorySearch& search,
                         const SummaryRequest& request) {
    return NumberQuery(inquiry, search, request.parameters).summary();
}

Root findRoot(seek::Inquiry& inquiry, const seek::HistorySearch& search, const RootRequest& request) {
    return NumberQuery(inquiry, search, request.parameters).root();
}

std::vector<Counterpart> findCounterparts(seek::Inquiry& inquiry, const seek::HistorySearch& search,
                                          const CounterpartsRequest& request) {
    return NumberQuery(inquiry, search, request.parameters).counterparts();
}

std::vector<Stores> countStores(seek::Inquiry& inquiry, const seek::HistorySearch& search,
                                const StoresRequest& request) {
    return NumberQuery(inquiry, search, request.parameters).stores();
}

} // namespace stopline::numbers
