#include "replay/model/summaries/loop_finder.h"

#include "gdbmi/base/diagnostics/assertion.h"

#include <algorithm>
#include <cmath>
#include <utility>

namespace stopline::replay {

namespace {

/// Of two nested loops that cover about the same calls, the inner one is the time step, and the outer one
/// something periodic such as output.
double loopScore(const Loop& loop) {
    return loop.coverage + 0.002 * std::log2(loop.iterations);
}

/// The same loop, cut at another call of its body.
bool sameLoop(const Loop& a, const Loop& b) {
    const auto [fewer, more] = std::minmax(a.iterations, b.iterations);
    return a.firstCall < b.lastCall && b.firstCall < a.lastCall &&
           (a.length == b.length || more - fewer <= 2 + fewer / 8);
}

/// Some iterations may skip the first call of the body. A later call that all of them make then counts them.
Loop withSteadiestMarker(const Loop& top, const std::vector<Loop>& candidates) {
    Loop loop = top;
    for (const Loop& other : candidates) {
        const std::uint32_t offset = other.firstCall - top.firstCall;
        if (other.length == top.length && offset > 0 && offset < top.length &&
            other.lastPiece >= top.length - offset && other.iterations > loop.iterations + 1 &&
            other.coverage >= top.coverage) {
            loop.site = other.site;
            loop.pause = other.pause;
            loop.iterations = other.iterations;
            loop.tail = top.length - offset;
            loop.lastPiece = other.lastPiece;
            loop.lastCall = other.lastCall - other.lastPiece + loop.tail;
        }
    }
    return loop;
}

/// A function that each iteration calls several times cuts it into unequal parts, and the longest can look
/// like a loop. This finds the earliest cut into whole iterations, or returns null.
const Loop* wholeOf(const Loop& part, const std::vector<Loop>& candidates, std::uint32_t calls) {
    constexpr double kSlack = 2; // iterations at the ends of the run
    const double typical = part.coverage * calls / part.length;
    const Loop* whole = nullptr;
    for (const Loop& other : candidates) {
        const double parts = std::round(double(part.iterations) / other.iterations);
        if (parts >= 2 && std::abs(part.iterations / parts - other.iterations) <= kSlack &&
            typical <= other.iterations + kSlack && other.length > part.length &&
            other.coverage >= part.coverage / 2 && other.firstCall < part.lastCall &&
            part.firstCall < other.lastCall && (whole == nullptr || other.firstCall < whole->firstCall)) {
            whole = &other;
        }
    }
    return whole;
}

} // namespace

std::uint64_t mixHash(std::uint64_t hash, std::uint64_t value) {
    constexpr std::uint64_t kGoldenRatio = 0x9e3779b97f4a7c15;
    hash = (hash * kGoldenRatio + value + 1) * kGoldenRatio;
    return hash ^ (hash >> 29);
}

std::uint64_t siteKey(const trace::EventDetails& begin) {
    return mixHash(begin.site.value(), std::uint64_t(begin.function));
}

LoopFinder::LoopFinder(const Timeline& timeline, RankId rank)
    : m_reader(timeline, rank), m_calls(timeline.callCount(rank)) {}

bool LoopFinder::advance(Deadline deadline) {
    constexpr std::uint64_t kCallsPerCheck = 4096;
    while (m_position < 2 * std::uint64_t{m_calls}) {
        if (m_position < m_calls) {
            measurePause(std::uint32_t(m_position));
        } else {
            cutAt(std::uint32_t(m_position - m_calls));
        }
        if (++m_position % kCallsPerCheck == 0 && deadline.passed()) {
            return false;
        }
    }
    return true;
}

LoopFinder::Site& LoopFinder::siteOf(std::uint32_t call) {
    constexpr std::size_t kMostCached = 1 << 16; // a program with ever new tags has details for every call
    const std::size_t id = std::min<std::size_t>(m_reader.id(call).value(), kMostCached);
    if (id >= m_siteOfDetails.size()) {
        m_siteOfDetails.resize(id + 1);
    }
    Site*& site = m_siteOfDetails[id];
    if (site == nullptr || id == kMostCached) {
        const std::uint64_t key = siteKey(m_reader.details(call));
        site = &m_sites[key];
        site->key = key;
    }
    return *site;
}

void LoopFinder::measurePause(std::uint32_t call) {
    Site& site = siteOf(call);
    const std::uint32_t pause = call - std::exchange(site.lastCall, call);
    // An inner loop of two rounds has as many long pauses as short ones: the shorter one wins the tie.
    if (pause <= site.pause.leader) {
        site.pause.add(pause);
    }
    site.pause.add(pause);
}

void LoopFinder::cutAt(std::uint32_t call) {
    Site& site = siteOf(call);
    m_prefixHash += mixHash(std::exchange(m_previousSite, site.key), site.key);
    if (site.everyCall.cuts == 0 || call - site.everyCall.lastCall > site.pause.leader) {
        site.afterPause.cut(call, m_prefixHash);
    }
    site.everyCall.cut(call, m_prefixHash);
}

void LoopFinder::Cutting::cut(std::uint32_t call, std::uint64_t prefixHash) {
    if (cuts > 0) {
        const std::uint64_t hash = prefixHash - lastHash;
        if (auto* known = std::ranges::find(shapes, hash, &Shape::hash); known != shapes.end()) {
            ++known->count;
        } else {
            const auto worth = [](const Shape& shape) { return std::pair(shape.count, shape.firstCall); };
            *std::ranges::min_element(shapes, {}, worth) = {hash, 1, call - lastCall, lastCall, cuts - 1};
        }
    }
    firstCall = cuts++ == 0 ? call : firstCall;
    lastPiece = call - std::exchange(lastCall, call);
    lastHash = prefixHash;
}

std::optional<Loop> LoopFinder::loopOf(const Cutting& cutting, std::uint64_t site,
                                       std::uint32_t pause) const {
    const Shape& typical = *std::ranges::max_element(cutting.shapes, {}, &Shape::count);
    if (typical.count < 2) {
        return std::nullopt;
    }
    // Leading pieces are setup unless they keep recurring. A warm-up run repeats the setup once.
    const Shape* first = &typical;
    for (const Shape& shape : cutting.shapes) {
        if (shape.count >= 3 && shape.firstCall < first->firstCall) {
            first = &shape;
        }
    }
    const double covered =
        double(typical.count) * typical.length + std::min(typical.length, m_calls - cutting.lastCall);
    return Loop{site,
                pause,
                first->firstCall,
                cutting.lastCall,
                cutting.cuts - first->firstPiece,
                typical.firstCall,
                typical.length,
                covered / m_calls,
                cutting.lastPiece};
}

std::optional<Loop> LoopFinder::varyingLoopAround(const Loop& inner) const {
    constexpr std::uint32_t kFewestIterations = 4;
    constexpr std::uint32_t kFewestInner = 3;
    std::optional<Loop> best;
    for (const auto& [key, site] : m_sites) {
        const Cutting& cut = site.everyCall;
        if (cut.cuts < kFewestIterations || cut.cuts > inner.iterations / kFewestInner) {
            continue;
        }
        const std::uint32_t span = cut.lastCall - cut.firstCall;
        const bool isRegular = std::ranges::any_of(cut.shapes, [&](const Shape& shape) {
            return 4 * shape.count >= 3 * (cut.cuts - 1) || (shape.count > 1 && shape.length <= inner.length);
        });
        if (isRegular || span < m_calls / 2 ||
            (best && std::pair(cut.cuts, best->firstCall) < std::pair(best->iterations, cut.firstCall))) {
            continue;
        }
        best = Loop{.site = key,
                    .firstCall = cut.firstCall,
                    .lastCall = cut.lastCall,
                    .iterations = cut.cuts,
                    .typicalCall = cut.firstCall,
                    .length = span / (cut.cuts - 1),
                    .coverage = double(span) / m_calls,
                    .lastPiece = cut.lastPiece,
                    .varies = true};
    }
    if (best && best->firstCall > inner.firstCall + inner.length) { // the marker ends its iteration
        best->tail = 1;
        best->firstCall = best->typicalCall = inner.firstCall;
        best->lastCall -= best->lastPiece - 1;
    }
    return best;
}

std::vector<Loop> LoopFinder::loops() const {
    STOPLINE_ASSERT(m_position == 2 * std::uint64_t{m_calls},
                    "both passes are complete before the loops are read");
    constexpr std::size_t kMostLoops = 6;
    constexpr double kLeastCoverage = 0.05;
    std::vector<Loop> candidates;
    for (const auto& [key, site] : m_sites) {
        for (const auto& loop : {loopOf(site.everyCall, key, 0),
                                 loopOf(site.afterPause, key, std::uint32_t(site.pause.leader))}) {
            if (loop && loop->coverage >= kLeastCoverage) {
                candidates.push_back(*loop);
            }
        }
    }
    std::ranges::sort(candidates, {}, &Loop::typicalCall);
    std::vector<Loop> found;
    while (!candidates.empty() && found.size() < kMostLoops) {
        const Loop best = *std::ranges::max_element(candidates, {}, loopScore);
        if (const Loop* whole = found.empty() ? wholeOf(best, candidates, m_calls) : nullptr) {
            found.push_back(*whole);
            std::erase_if(candidates, [&](const Loop& other) {
                return sameLoop(best, other) || sameLoop(found.back(), other);
            });
            continue;
        }
        // Of the cuts through one loop, the earliest is at the top of its body.
        const Loop* top = &best;
        for (const Loop& other : candidates) {
            if (sameLoop(best, other) && other.length == best.length && other.firstCall < top->firstCall &&
                other.coverage >= 0.8 * best.coverage) {
                top = &other;
            }
        }
        found.push_back(withSteadiestMarker(*top, candidates));
        std::erase_if(candidates, [&](const Loop& other) { return sameLoop(best, other); });
    }
    if (const auto outer = found.empty() ? std::nullopt : varyingLoopAround(found.front());
        outer &&
        std::ranges::none_of(found, [&](const Loop& one) { return one.iterations == outer->iterations; })) {
        found.push_back(*outer);
    }
    return found;
}

} // namespace stopline::replay
