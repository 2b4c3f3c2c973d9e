#include "tracelib/preload/logs/data/absolute_addresses.h"

#include "tracelib/preload/logs/data/data_log.h"

#include <algorithm>

namespace stopline::preload {

void AbsoluteAddresses::exchange(LoggedCall& call) {
    constexpr std::uint64_t kKey = 0x6162'736f'6c75'7465;
    constexpr Word kLowestAddress = 1 << 16;
    const std::uint32_t argument = call.argument(Role::Displacements);
    const std::span own(call.get<const Word*>(Role::Displacements),
                        static_cast<std::size_t>(std::max<Word>(call.words[0], 0)));
    if ((call.spec->wide >> argument & 1) == 0 || own.empty() ||
        !rank.readable.has(call.words[argument], own.size_bytes()) || own.front() < kLowestAddress) {
        return;
    }
    trace::InputRecord record{};
    record.key = kKey ^ dataLog.state.position.calls;
    if (!rank.replays()) {
        if (ReadableMemory::hasNow(own.front())) {
            dataLog.logger.input(record, std::as_bytes(own));
        }
        return;
    }
    std::uint64_t cursor = 0;
    const trace::InputRecord* found =
        dataLog.replayer.findInput({.key = record.key, .mainThread = true, .onlyFailure = true}, cursor);
    if (found == nullptr || found->data().size() != own.size_bytes()) {
        return;
    }
    const std::span live(reinterpret_cast<const Word*>(found->data().data()), own.size());
    if (m_count != 0 || !std::ranges::equal(live, own)) {
        for (std::size_t i = 0; i < own.size(); ++i) {
            learn({live[i], own[i]});
        }
        call.words[argument] = toWord(live.data());
    }
}

/// A block belongs to the nearest displacement below it.
Word AbsoluteAddresses::translate(Word live) {
    const std::span pairs(m_pairs.data(), m_count);
    const auto after = std::ranges::upper_bound(pairs, live, {}, &Pair::live);
    const Pair& nearest = after == pairs.begin() ? *after : after[-1];
    return nearest.own + (live - nearest.live);
}

void AbsoluteAddresses::learn(Pair pair) {
    if (!m_pairs.reserve(m_count + 1)) {
        dataLog.replayer.end(trace::PastEnd::Failed, "has no memory for the addresses of a datatype");
    }
    Pair* const end = m_pairs.data() + m_count;
    Pair* const place = std::ranges::lower_bound(m_pairs.data(), end, pair.live, {}, &Pair::live);
    if (place == end || place->live != pair.live) {
        std::move_backward(place, end, end + 1);
        ++m_count;
    }
    *place = pair;
}

} // namespace stopline::preload
