// Decides which of the loops around some sampled calls is the time loop, and which integers may count it.
#pragma once

#include "replay/debugger/session/steps/loop_text.h"
#include "replay/protocol/path_protocol.h"

#include <cstdint>
#include <functional>
#include <map>
#include <set>
#include <span>

namespace stopline::replay {

struct CallSample {
    std::uint32_t call = 0;
    double weight = 0; ///< This is the share of the calls and of the time for which it stands.
    seek::SourceStack stack = {};
};

/// The values of an integer, by the sampled calls at which it could be read.
using IntegerSeries = std::map<std::uint32_t, std::int64_t>;

struct SampledLoop {
    seek::SourceFrame head = {};
    SourceLoop source = {};
    LoopText text = {};
    double weight = 0;
    std::uint32_t firstCall = 0; ///< This and `lastCall` are the sampled calls in it.
    std::uint32_t lastCall = 0;
    int firstCallLine = 0;
    bool isOpen = false; ///< It holds the latest sample.
    bool hasInner = false;
    bool isSetup = false;
    std::set<std::pair<std::string, int>> outerHeads = {}; ///< Some of its samples lie in these loops too.
    bool isInBlocks = false; ///< A loop around it advances by several of its passes.
    std::map<QString, IntegerSeries> integers = {};
    QStringList noCounters = {}; ///< These are known not to count its passes, whatever the samples show.

    [[nodiscard]] seek::LineRange lines() const {
        return {.file = head.file, .first = source.first, .last = source.last};
    }
    [[nodiscard]] bool liesIn(const SampledLoop& outer) const {
        return outerHeads.contains({outer.head.file, outer.head.line});
    }
    /// Returns the integers that never decrease, and that grow or are incremented in the source. The likely
    /// counter comes first.
    [[nodiscard]] QStringList candidates() const;
    /// Returns the integers that are lower at a later sample.
    [[nodiscard]] QStringList restartingIntegers() const;
};

using LoopsOfFile = std::function<std::vector<SourceLoop>(const std::string& file)>;

/// The samples must ascend. The result has no texts and no integers.
[[nodiscard]] std::vector<SampledLoop> loopsAround(std::span<const CallSample> samples,
                                                   const LoopsOfFile& loopsOf);
/// Adds the variable of each inner loop to the `noCounters` of the loops around it. The loops need their
/// texts.
void excludeInnerVariables(std::vector<SampledLoop>& loops);
/// Unless the run `isOver`, its time loop may have only begun.
void sortByLikelihood(std::vector<SampledLoop>& loops, bool isOver);

} // namespace stopline::replay
