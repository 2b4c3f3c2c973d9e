#include "tests/e2e/scale/simulated/long_halo.h"

#include "tests/bench/timeline/halo.h"

#include "replay/protocol/peek_protocol.h"
#include "replay/protocol/wire.h"

namespace stopline::simulated {

namespace {

constexpr std::uint64_t kEventsOfInit = 2;
constexpr std::uint64_t kEventsPerStep = 12;
constexpr std::uint64_t kRequestsPerStep = 4;
constexpr std::uint64_t kTimeUnitsPerEvent = 3; ///< This is 49 microseconds.

trace::MappingHeader& haloHeader(trace::RankImage& image) {
    return *reinterpret_cast<trace::MappingHeader*>(image.header.data());
}

/// Returns the events of MPI_Init, of one step, and the begin of the last call.
std::vector<trace::EventDetails> haloEvents(int rank, int ranks) {
    constexpr std::uint64_t kFirstSite = 0x401000;
    constexpr std::uint64_t kSiteBytes = 16;
    std::vector<trace::EventDetails> events(kEventsOfInit);
    events.back().kind = trace::EventKind::End;
    events.append_range(bench::iteration(rank, ranks));
    trace::EventDetails last = events[events.size() - 2];
    if (rank + 1 == ranks) {
        last = {};
        last.function = trace::FunctionId::Recv;
        last.comm = kCommWorld;
        last.recvPeer = 0;
        last.recvTag = 7;
    }
    events.push_back(last);
    for (trace::EventDetails& event : events) {
        event.site = CodeAddress(kFirstSite + kSiteBytes * std::uint64_t(event.function));
    }
    return events;
}

trace::StartState haloStart(int rank, int ranks, std::uint64_t steps) {
    using trace::Counted;
    const int left = (rank + ranks - 1) % ranks;
    const int right = (rank + 1) % ranks;
    return {.firstEvent = kEventsOfInit + steps * kEventsPerStep + 1,
            .requests = steps * kRequestsPerStep,
            .counts = {{1, Counted::Init, 0, kNoPeer, kNoTag},
                       {steps, Counted::Receive, 0, left, 0},
                       {steps, Counted::Receive, 0, right, 1},
                       {steps, Counted::Send, 0, right, 0},
                       {steps, Counted::Send, 0, left, 1},
                       {steps, Counted::Collective, 0, kNoPeer, kNoTag}}};
}

} // namespace

LongHalo::LongHalo(int ranks, std::uint64_t steps) : m_steps(steps) {
    for (int rank = 0; rank < ranks; ++rank) {
        trace::RankImage image = bench::recordWith(ranks, [&](trace::Recorder& recorder) {
            for (const trace::EventDetails& event : haloEvents(rank, ranks)) {
                recorder.append(trace::viewOf(event), 0);
            }
        });
        trace::RankReader reader;
        reader.update(image);
        std::vector<std::uint32_t>& ids = m_ids.emplace_back();
        for (const trace::DecodedEvent& event : reader.events()) {
            ids.push_back(event.details.value() + 1);
        }
        haloHeader(image).eventCount = 0;
        haloHeader(image).stagedIds = 0;
        haloHeader(image).stagedTimes = 0;
        packImage(image);
        m_images.push_back(std::move(image));
    }
}

bool LongHalo::advance(std::chrono::milliseconds time) {
    constexpr std::chrono::seconds kTimeToAskForExcerpts{10};
    m_givesAllEvents = m_givesAllEvents || time > kTimeToAskForExcerpts;
    m_lastEvent = kEventsOfInit + m_steps * kEventsPerStep + 1;
    for (trace::RankImage& image : m_images) {
        haloHeader(image).eventCount = m_lastEvent;
    }
    return true;
}

std::string LongHalo::blocksFrom(int rank, std::uint64_t first) const {
    constexpr std::uint64_t kEventsPerBlock = 16'384;
    const std::vector<std::uint32_t>& ids = m_ids[std::size_t(rank)];
    const auto idOf = [&](std::uint64_t event) {
        if (event <= kEventsOfInit) {
            return ids[event - 1];
        }
        return event == m_lastEvent ? ids.back()
                                    : ids[kEventsOfInit + (event - kEventsOfInit - 1) % kEventsPerStep];
    };
    std::string blocks;
    for (; first <= m_lastEvent; first += kEventsPerBlock) {
        std::vector<trace::EncodedEvent> events;
        for (std::uint64_t event = first; event < std::min(first + kEventsPerBlock, m_lastEvent + 1);
             ++event) {
            events.push_back(
                {.stream = {.id = idOf(event), .code = trace::kExactTime, .exact = kTimeUnitsPerEvent}});
        }
        blocks += trace::blockOfEvents(events, first, TimeNs(first - 1) * events.front().delay());
    }
    return blocks;
}

const trace::RankImage& LongHalo::wholeImageOf(int rank) {
    m_whole = imageOf(rank);
    // A real job does not make all its events while a pull is on its way.
    if (!m_givesAllEvents && !m_excerpted.contains(rank)) {
        haloHeader(m_whole).eventCount = 0;
        return m_whole;
    }
    const std::string blocks = blocksFrom(rank, 1);
    m_whole.blocks.assign_range(std::as_bytes(std::span(blocks)));
    haloHeader(m_whole).blockLength = blocks.size();
    return m_whole;
}

std::optional<trace::TraceExcerpt> LongHalo::excerptOf(int rank, std::uint64_t known, std::uint64_t most) {
    m_excerpted.insert(rank);
    if (m_lastEvent - known <= most) {
        return trace::TraceExcerpt{.blocks = blocksFrom(rank, known + 1), .lastEvent = m_lastEvent};
    }
    const trace::StartState start = haloStart(rank, ranks(), m_steps - (most - 1) / kEventsPerStep);
    const std::vector<std::byte> packed = start.packed();
    return trace::TraceExcerpt{.start = {reinterpret_cast<const char*>(packed.data()), packed.size()},
                               .blocks = blocksFrom(rank, start.firstEvent),
                               .lastEvent = m_lastEvent};
}

std::string LongHalo::stackOf(int rank) const {
    const bool isOdd = rank + 1 == ranks();
    return wire::encode(peek::Answer{
        {{0x7200, isOdd ? "PMPI_Recv" : "PMPI_Allreduce", "", 0, "/usr/lib/x86_64-linux-gnu/libmpi.so.40"},
         {0x1200, "main", "/src/solver.c", isOdd ? 31 : 38}}});
}

} // namespace stopline::simulated
