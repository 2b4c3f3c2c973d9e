#include "tracelib/reader/history_advance.h"

#include "tracelib/format/trace/history_tracker.h"

#include <cstdlib>
#include <new>

namespace stopline::trace {

namespace {

/// Zeroed pages, of which few are touched.
struct Free {
    void operator()(void* memory) const { std::free(memory); }
};

} // namespace

struct HistoryAdvance::Impl {
    struct Work {
        alignas(16) std::byte bytes[HistoryTracker::kWorkBytes];
    };

    Impl() : memory(static_cast<HistoryMemory*>(std::calloc(1, sizeof(HistoryMemory)))) {
        if (memory == nullptr) {
            throw std::bad_alloc();
        }
    }
    CountRoom makeRoom(std::size_t most) {
        counts.resize(most);
        cells.resize(CountRoom::kCellsPerCount * most);
        return {counts.data(), cells.data(), std::uint32_t(most)};
    }
    static bool grow(void* context, CountRoom& room) {
        Impl& self = *static_cast<Impl*>(context);
        if (room.most >= self.mostCounts) {
            return false;
        }
        room = self.makeRoom(std::min(2 * room.most, self.mostCounts));
        return true;
    }

    std::unique_ptr<HistoryMemory, Free> memory;
    std::vector<StartCount> counts;
    std::vector<std::uint32_t> cells;
    std::uint32_t mostCounts = 0;
    std::unique_ptr<Work> work;
    HistoryTracker tracker;
};

HistoryAdvance::HistoryAdvance(const StartState* from, std::uint32_t mostCounts) : m_impl(std::make_unique<Impl>()) {
    constexpr std::size_t kFewestCounts = 64;
    if (from != nullptr) {
        HistoryStart& start = m_impl->memory->start;
        start.position = from->position;
        start.firstEvent = from->firstEvent;
        start.requests = from->requests;
        start.messages = from->messages;
        start.comms = from->comms;
        start.incomplete = from->isIncomplete ? 1 : 0;
        start.threads = from->hasThreads ? 1 : 0;
        start.callCount = std::uint32_t(from->calls.size());
        start.requestCount = std::uint32_t(from->open.size());
        start.countCount = std::uint32_t(from->counts.size());
        std::ranges::copy(from->calls, start.calls);
        std::ranges::copy(from->open, start.open);
        m_impl->counts = from->counts;
    }
    m_impl->mostCounts = mostCounts;
    const CountRoom room = m_impl->makeRoom(std::max(kFewestCounts, m_impl->counts.size()));
    m_impl->tracker.open(nullptr, m_impl->memory.get(), room, &Impl::grow, m_impl.get());
}

HistoryAdvance::~HistoryAdvance() = default;
HistoryAdvance::HistoryAdvance(HistoryAdvance&&) noexcept = default;

void HistoryAdvance::add(const EventDetails& details) {
    (void)m_impl->tracker.add(encodeDetails(details)); // what we have written ourselves is sound
}

bool HistoryAdvance::addBlock(std::span<const std::byte> bytes, std::span<const std::byte> dictionary) {
    if (!m_impl->work) {
        m_impl->work = std::make_unique_for_overwrite<Impl::Work>();
    }
    m_impl->tracker.setDictionary(dictionary.data());
    return m_impl->tracker.drop(bytes.data(), bytes.size(), dictionary.size(), m_impl->work->bytes) != 0;
}

StartState HistoryAdvance::start() const {
    const HistoryStart& start = m_impl->memory->start;
    StartState state{.position = start.position,
                     .firstEvent = start.firstEvent,
                     .requests = start.requests,
                     .messages = start.messages,
                     .comms = start.comms,
                     .isIncomplete = start.incomplete != 0,
                     .hasThreads = start.threads != 0};
    state.calls.assign_range(std::span(start.calls, start.callCount));
    state.open.assign_range(std::span(start.open, start.requestCount));
    state.counts.assign_range(std::span(m_impl->counts).first(start.countCount));
    return state;
}

bool HistoryAdvance::exceeds(std::uint32_t counts) const {
    return m_impl->memory->start.countCount > counts && m_impl->memory->start.incomplete == 0;
}

void HistoryAdvance::leaveOut(RankImage& image, std::uint64_t keep) {
    const std::optional<StartState> before = image.blocksFrom != 0 ? StartState::unpack(image.start) : StartState();
    if (!before) {
        return;
    }
    HistoryAdvance advance(&*before, HistoryStart::kMaxCounts);
    std::uint64_t events = 0;
    const auto blockAt = [&image](std::size_t at, BlockHeader& header) -> std::uint64_t {
        if (image.blocks.size() - at < sizeof header) {
            return 0;
        }
        std::memcpy(&header, image.blocks.data() + at, sizeof header);
        return sizeof header + ((std::uint64_t{header.compressedBytes} + 7) & ~std::uint64_t{7});
    };
    const auto walk = [&](const auto& visit) {
        for (std::size_t at = 0; at < image.blocks.size();) {
            std::uint64_t bytes = gapAt(image.blocks.data() + at, image.blocks.size() - at);
            BlockHeader header{};
            if (bytes == 0 && ((bytes = blockAt(at, header)) == 0 || header.magic != kBlockMagic ||
                               bytes > image.blocks.size() - at)) {
                return;
            }
            if (header.magic == kBlockMagic && !visit(at, header)) {
                return;
            }
            at += bytes;
        }
    };
    walk([&](std::size_t, const BlockHeader& header) {
        events += header.eventCount;
        return true;
    });
    std::size_t gone = 0;
    walk([&](std::size_t at, const BlockHeader& header) {
        if (events < keep + header.eventCount) {
            return false;
        }
        if (!advance.addBlock(std::span(image.blocks).subspan(at), image.dictionary)) {
            return false;
        }
        events -= header.eventCount;
        BlockHeader again{};
        gone = at + blockAt(at, again);
        return true;
    });
    if (gone == 0) {
        return;
    }
    image.blocks.erase(image.blocks.begin(), image.blocks.begin() + static_cast<std::ptrdiff_t>(gone));
    image.blocksFrom += gone;
    StartState after = advance.start();
    after.position = image.blocksFrom;
    image.start = after.packed();
}

} // namespace stopline::trace
