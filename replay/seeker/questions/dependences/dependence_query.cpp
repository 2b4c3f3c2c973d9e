#include "replay/seeker/questions/dependences/dependence_query.h"

#include "gdbmi/base/diagnostics/debug_log.h"
#include "gdbmi/base/process/process_memory.h"
#include "replay/seeker/mechanisms/flow/arithmetic.h"
#include "replay/seeker/mechanisms/scan/translated_replay.h"
#include "replay/seeker/mechanisms/search/code_map.h"
#include "replay/seeker/mechanisms/search/stops/thread_search.h"
#include "replay/seeker/questions/dependences/sweep.h"

#include <ranges>

namespace stopline::dependences {

namespace {

/// Records and sweeps ever earlier windows of the history.
class DependenceQuery {
  public:
    DependenceQuery(seek::Inquiry& inquiry, const seek::HistorySearch& search, const std::vector<Seed>& seeds)
        : m_inquiry(inquiry), m_search(search), m_seeds(seeds),
          m_checkpoint(search.replays().roots().back().slot->pid.load()),
          m_sites(search.image(), m_checkpoint), m_graph(m_sites, seeds.size()) {}

    Graph run() && {
        for (std::uint32_t i = 0; i < m_seeds.size(); ++i) {
            m_unswept.insert(i);
            attempt([&] { m_starts.push_back(locate(i)); });
        }
        std::ranges::sort(m_starts, {}, &Start::segment);
        while (!m_starts.empty() && m_words < kMostSweptWords) {
            attempt([this] { sweepStretch(); });
            endStretch();
        }
        Graph graph = std::move(m_graph).result();
        graph.unswept.assign(m_unswept.begin(), m_unswept.end());
        return graph;
    }

  private:
    static constexpr std::uint64_t kMostSweptWords = 3 * Record::kMostWords;
    static constexpr std::size_t kMostWantedPages = 4096;

    /// The answer lists what remains, and watchpoints then follow it.
    static void attempt(const std::function<void()>& work) try {
        work();
    } catch (const seek::SearchError& error) {
        STOPLINE_LOG("no record: the rank ", error.what());
    }

    /// Any kind of hop can lead to a seed, but the record counts only visits.
    Start locate(std::uint32_t number) {
        const Place& place = m_seeds[number].place;
        seek::Mark moment = seek::ThreadSearch(m_inquiry, m_search).inOwnThread(place.moment);
        if (m_seeds[number].awaitsStore && !place.moment.endsWith(seek::Trigger::Kind::Store)) {
            moment = moment.then(seek::writeTriggers(place.address, place.size).front());
        }
        auto probe = m_search.replays().reach(moment);
        const Address pointer = probe->registers().threadPointer();
        Start start{number, moment.calls, probe->tracee().followsWorker() ? pointer : 0,
                    probe->registers().pc(), 1};
        m_mainPointer = start.thread == 0 ? pointer : m_mainPointer;
        probe.reset();
        const seek::Mark own = seek::inThread(moment.calls, pointer);
        m_search.forEach({seek::Position::on(own.leadsTo(moment) ? own : seek::Mark{moment.calls}), moment},
                         {{.code = {start.code}, .skims = true}},
                         [&start](const seek::Hit& hit, seek::Probe&) {
                             start.visit += hit.times;
                             return start.visit < Record::kMostWords;
                         });
        if (start.visit >= Record::kMostWords) {
            throw seek::SearchError("computes too long between two calls");
        }
        return start;
    }

    /// From the latest seed back to its checkpoint at most, where the heap's addresses change.
    void sweepStretch() {
        constexpr std::uint64_t kGrowth = 8;
        std::uint64_t end = m_starts.back().segment + 1;
        const std::uint64_t oldest = m_search.replays().rootOf(end - 1).firstSegment;
        for (std::uint64_t length = 2; end > oldest && m_words < kMostSweptWords;) {
            const std::uint64_t first = end - std::min(length, end - oldest);
            const auto inside = std::ranges::lower_bound(m_starts, first, {}, &Start::segment);
            Record record(m_sites, {inside, m_starts.end()}, m_threads.empty());
            m_starts.erase(inside, m_starts.end());
            scan::replaySampled(m_inquiry, m_search, first, end, record);
            STOPLINE_LOG("recorded ", record.words(), " words of the segments from ", first, " to ", end);
            m_words += std::min(record.words(), Record::kMostWords);
            if (end > m_inquiry.context.end.calls) {
                record.endAtCrash();
            }
            if (record.isTooLong() || !sweep(record)) {
                return;
            }
            length = std::clamp<std::uint64_t>(length * Record::kMostWords / (2 * record.words() + 1), 1,
                                               length * kGrowth);
            end = first;
        }
        m_isAtStart = end == 0;
    }

    /// False if it cannot go on in an earlier window.
    bool sweep(const Record& record) {
        for (const Record::Run& run : std::views::reverse(record.runs())) {
            const Address pointer = run.context.thread;
            Sweep& thread =
                m_threads
                    .try_emplace(pointer, m_sites, m_graph, m_memory, pointer != 0 ? pointer : m_mainPointer)
                    .first->second;
            for (const std::uint32_t number : run.seeds) {
                const Place& place = m_seeds[number].place;
                Want want = Want::of(m_seeds[number].path);
                want.reader = number;
                want.realWords = place.real ? place.size / 4 : 0;
                thread.want(place.address, place.size, want);
                m_unswept.erase(number);
            }
            thread.pass(run);
            m_inquiry.tick();
            if (m_memory.pages() > kMostWantedPages) {
                return false;
            }
        }
        return !record.hasLostItsStart();
    }

    void endStretch() {
        const std::vector<process::ProcessMemory::Region> writable =
            process::ProcessMemory(m_checkpoint).regions();
        std::pair<Address, bool> page; // the latest one, and whether it has constants
        m_memory.takeAll([&](Address at, std::uint64_t size, Want) {
            if (page.first != at >> 12) {
                page = {at >> 12, m_search.image().files().isInSegment(at) &&
                                      std::ranges::none_of(writable, [at](const auto& one) {
                                          return one.begin <= at && at < one.end;
                                      })};
            }
            if (!page.second && !m_isAtStart) {
                m_graph.addSources(Source::Why::Earlier, at, size);
            }
        });
        for (auto& thread : m_threads) {
            thread.second.end();
        }
        m_threads.clear();
        m_memory = {};
        m_graph.forgetReads();
    }

    seek::Inquiry& m_inquiry;
    const seek::HistorySearch& m_search;
    const std::vector<Seed>& m_seeds;
    int m_checkpoint;
    SiteTable m_sites;
    FoldedGraph m_graph;
    std::vector<Start> m_starts; ///< that no window has had yet, the latest last
    std::set<std::uint32_t> m_unswept;
    Address m_mainPointer = 0;
    std::uint64_t m_words = 0;
    // Of the present stretch.
    WantedBytes m_memory;
    std::map<Address, Sweep> m_threads;
    bool m_isAtStart = false;
};

bool multipliesByZero(seek::Probe& probe, const std::string& factor) {
    seek::CodeMap code;
    const flow::Instruction* instruction = code.at(probe.memory(), probe.registers().pc());
    if (instruction == nullptr) {
        return false;
    }
    bool isUsed = false;
    for (const flow::Flow& one : flow::flowsOf(*instruction, probe.tracee().machine())) {
        const bool multiplies = one.real && (one.operation == flow::Operation::Multiply ||
                                             one.operation == flow::Operation::MultiplyAdd);
        for (std::size_t i = 0; i < one.from.size(); ++i) {
            if (one.from[i].value != factor || one.operation == flow::Operation::Copy) {
                continue;
            }
            if (!multiplies || i > 1 || flow::realOf(one.from.at(1 - i).value) != 0) {
                return false;
            }
            isUsed = true;
        }
    }
    return isUsed;
}

} // namespace

Graph findGraph(seek::Inquiry& inquiry, const seek::HistorySearch& search, const Request& request) {
    return DependenceQuery(inquiry, search, request.seeds).run();
}

std::string readBytes(seek::Inquiry& /*inquiry*/, const seek::HistorySearch& search,
                      const BytesRequest& request) {
    const Place& place = request.read;
    return search.replays().reach(place.moment)->tracee().machine().read(place.address, place.size);
}

bool testZeroFactor(seek::Inquiry& /*inquiry*/, const seek::HistorySearch& search,
                    const ZeroFactorRequest& request) {
    return multipliesByZero(*search.replays().reach(request.moment), request.number);
}

} // namespace stopline::dependences
