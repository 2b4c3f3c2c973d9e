// Programs of two ranks whose tags and sizes change in every step, as recordings.
#pragma once

#include "tests/bench/timeline/halo.h"

#include "replay/model/recording/recording.h"

#include <array>

namespace stopline::bench {

enum class Varying {
    Repeating,  ///< the same as Halo, with one tag and one size
    Halo,       ///< two Irecv, two Isend and a Waitall; the tags come round after 16,000 steps
    NewTags,    ///< a Send and a Recv; the tag is the step
    RandomTags, ///< the same, with one of 2^30 tags
    Probed,     ///< a Send, a Probe and a Recv; the tag is the step
};

inline std::uint64_t mixed(std::uint64_t x) {
    x = (x + 1) * 0x9e3779b97f4a7c15ULL;
    return (x ^ x >> 29U) * 0xbf58476d1ce4e5b9ULL >> 32U;
}

/// The events of a rank in one step.
inline std::vector<trace::EventDetails> varyingStep(Varying program, std::int32_t rank, std::uint64_t step) {
    using trace::FunctionId;
    const std::int32_t peer = 1 - rank;
    step = program == Varying::Repeating ? 0 : step;
    const auto bytesFrom = [step](std::int32_t sender, std::int32_t way) {
        return 8 + mixed(step * 4 + std::uint64_t(sender * 2 + way)) % 4096 * 8;
    };
    std::vector<trace::EventDetails> events;
    const auto call = [&](FunctionId function, std::int32_t tag, std::int32_t way) {
        trace::EventDetails begin;
        begin.function = function;
        begin.site = CodeAddress{0x555555551000 + events.size() * 0x40};
        trace::EventDetails end = begin;
        end.kind = trace::EventKind::End;
        begin.comm = function == FunctionId::Waitall ? kNoComm : kCommWorld;
        if (function == FunctionId::Send || function == FunctionId::Isend) {
            std::tie(begin.sendPeer, begin.sendTag, begin.sendBytes) =
                std::tuple(peer, tag, bytesFrom(rank, way));
        } else if (function != FunctionId::Waitall) {
            std::tie(begin.recvPeer, begin.recvTag, begin.recvBytes) = std::tuple(peer, tag, 32768);
            end.status = function == FunctionId::Irecv ? trace::Status()
                                                       : trace::Status{peer, tag, bytesFrom(peer, way)};
        }
        events.insert(events.end(), {begin, end});
    };
    if (program > Varying::Halo) {
        const auto tag = std::int32_t(program == Varying::RandomTags ? mixed(step) % (1U << 30U) : step);
        call(FunctionId::Send, tag, 0);
        if (program == Varying::Probed) {
            call(FunctionId::Probe, tag, 0);
        }
        call(FunctionId::Recv, tag, 0);
        return events;
    }
    const auto tag = std::int32_t(step % 16000 * 2);
    for (const std::int32_t way : {0, 1}) {
        call(FunctionId::Irecv, tag + way, way);
        call(FunctionId::Isend, tag + way, way);
    }
    call(FunctionId::Waitall, 0, 0);
    for (std::uint32_t index = 0; index < 4; ++index) {
        const auto way = std::int32_t(index / 2);
        events[8].requests.push_back({3 - index});
        events[9].completions.push_back(
            {{3 - index},
             index,
             index % 2 == 0 ? trace::Status{peer, tag + way, bytesFrom(peer, way)} : trace::Status()});
    }
    return events;
}

using ImagePair = std::array<trace::RankImage, 2>;

inline ImagePair varyingImages(Varying program, std::uint64_t steps) {
    const auto imageOf = [&](std::int32_t rank) {
        return recordWith(2, [&](trace::Recorder& recorder) {
            TimeNs time = 0;
            for (std::uint64_t step = 0; step < steps; ++step) {
                for (const trace::EventDetails& details : varyingStep(program, rank, step)) {
                    time += 1000 + TimeNs(mixed(std::uint64_t(time)) % 1000);
                    recorder.append(trace::viewOf(details), time);
                }
            }
        });
    };
    return {imageOf(0), imageOf(1)};
}

/// Takes the ranks in by turns, as a session does. False after a difference or an error.
inline bool takeInTurns(replay::Recording& recording, const ImagePair& images) {
    do {
        for (const std::int32_t rank : {0, 1}) {
            if (!recording.read(RankId(rank), images.at(std::size_t(rank)), 1 << 15).isEmpty() ||
                recording.take(RankId(rank), std::chrono::hours(1)).difference) {
                return false;
            }
        }
        if (recording.startDue()) {
            recording.startAnew();
        }
    } while (recording.behind(RankId(0)) || recording.behind(RankId(1)));
    return true;
}

} // namespace stopline::bench
