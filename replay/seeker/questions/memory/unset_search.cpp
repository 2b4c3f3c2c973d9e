#include "replay/seeker/questions/memory/unset_search.h"

#include <algorithm>
#include <utility>

namespace stopline::memory {

using namespace std::chrono_literals;
using translation::Checks;

namespace {

constexpr std::uint64_t kFrameBytes = trace::MemoryArea::kFrameBytes;
constexpr std::uint64_t kUnit = sizeof trace::kUnsetWord;

/// A frame is filled from the end of MemoryArea::selectedFrame, below the return address.
Address frameOrigin(const seek::StackFrame& frame) {
    return frame.cfa - sizeof(Address) - kFrameBytes;
}

/// In the probe's addresses.
Address entryOf(CodeLayout& layout, const seek::StackFrame& frame) {
    return frame.function != nullptr ? frame.function->begin + frame.code - layout.liveAddress(frame.code)
                                     : 0;
}

Effect::Kind effectOf(const Ending& filled, const Ending& baseline) {
    using enum Ending::Kind;
    const auto either = [&](Ending::Kind kind) { return filled.kind == kind || baseline.kind == kind; };
    if (filled.kind == OtherMessage) {
        return Effect::Kind::Message;
    }
    if (filled.kind == OtherOutput) {
        return Effect::Kind::Output;
    }
    if (filled.kind == OtherFile) {
        return Effect::Kind::File;
    }
    if (either(Hang)) {
        return Effect::Kind::Hang;
    }
    if (either(Crash) || either(Swollen)) {
        return Effect::Kind::Crash;
    }
    if (either(Failed) || filled.calls != baseline.calls || filled.lastCall != baseline.lastCall) {
        return Effect::Kind::Calls;
    }
    return Effect::Kind::Output; // some of it is missing
}

} // namespace

Baseline recordBaseline(Stretch& stretch, bool coarse) {
    CheckedReplay replay(stretch, {{stretch.cheapest}, {}, coarse});
    replay.finish();
    return replay.baseline();
}

/// An unset value can be the size of a block or the bound of a loop.
Setup UnsetSearch::setupFor(Selection selection, bool listsReads) const {
    constexpr std::uint64_t kSpareBytes = std::uint64_t{512} << 20;
    const Use& usual = m_baseline.use;
    const Use limit{5 * usual.time + 1s, 2 * usual.bytes + kSpareBytes};
    return {{listsReads ? Checks::UnsetReads : m_stretch.cheapest},
            std::move(selection),
            m_coarse,
            &m_baseline,
            m_effect ? &*m_effect : nullptr,
            m_baseline.ending.isCutOff() ? m_stretch.limit : limit};
}

bool UnsetSearch::departs(const Ending& ending) const {
    return ending.kind != Ending::Kind::Enough && !ending.isLike(m_baseline.ending);
}

bool UnsetSearch::differs(Selection selection) {
    m_stretch.inquiry.activity = m_effect
                                     ? "narrowing down an unset value, replay " + std::to_string(++m_replays)
                                     : "looking for unset values";
    const bool isFilled = !selection.sources.empty();
    CheckedReplay replay(m_stretch, setupFor(std::move(selection)));
    const bool result = departs(replay.finish());
    if (result && !m_effect) {
        m_effect = replay.ending();
    } else if (!m_effect && isFilled) {
        m_carried = replay.carried();
    }
    return result;
}

bool UnsetSearch::isSteady() {
    const int repeats = m_stretch.hasThreads ? 3 : 1;
    for (int repeat = 0; repeat < repeats; ++repeat) {
        if (differs({})) {
            return false;
        }
    }
    return true;
}

/// A few observations can vary, by a process id for instance, and are then left out. If many do, racing
/// threads round their sums in other ways.
bool UnsetSearch::steadyBaseline() {
    constexpr int kMostRepeats = 3;
    constexpr std::size_t kRare = 20;
    if (m_coarse) {
        return false;
    }
    Baseline again = recordBaseline(m_stretch, false);
    const bool isAlike =
        again.ending.isLike(m_baseline.ending) && again.digests.size() == m_baseline.digests.size();
    for (std::size_t i = 0; isAlike && i < again.digests.size(); ++i) {
        again.digests[i] = again.digests[i] == m_baseline.digests[i] ? again.digests[i] : 0;
    }
    ++m_repeats;
    m_coarse = m_repeats > kMostRepeats || (!isAlike && m_repeats > 1) ||
               std::size_t(std::ranges::count(again.digests, 0U)) > 1 + again.digests.size() / kRare;
    m_baseline = m_coarse ? recordBaseline(m_stretch, true) : std::move(again);
    return true;
}

void UnsetSearch::run() {
    constexpr std::size_t kMostFound = 4;
    std::set<Source> found;
    while (found.size() < kMostFound) {
        std::vector<Source> sources = m_baseline.sources;
        std::erase_if(sources, [&found](const Source& one) { return found.contains(one); });
        m_effect.reset();
        if (sources.empty() || !differs({sources})) {
            break;
        }
        bool steady = isSteady();
        const std::optional<Selection> culprit = steady ? narrow(sources) : std::nullopt;
        steady = steady && (!m_stretch.hasThreads || (culprit && isSteady() && differs(*culprit)));
        if (steady && culprit) {
            report(*culprit);
            found.insert(culprit->sources.front());
        } else if (steady || !steadyBaseline()) {
            m_summary.gaps.push_back((steady ? "behaves differently with other contents of its unset memory, "
                                               "but no single variable explains that"
                                             : "differs between equal replays (try --serial-threads), so "
                                               "unset values could not be searched") +
                                     (" after event " + std::to_string(m_effect.value_or(Ending()).event)));
            return;
        }
    }
    if (std::max(m_carried.size(), m_stretch.received.size()) >= trace::MemoryArea::kMostMessages) {
        m_summary.gaps.push_back("has more messages with unset bytes than the " +
                                 std::to_string(trace::MemoryArea::kMostMessages) + " that were followed");
    }
    std::ranges::move(m_carried, std::back_inserter(m_summary.sent));
    if (found.size() == kMostFound) {
        m_summary.gaps.push_back("may have more unset values than the first " + std::to_string(kMostFound));
    }
    if (const auto varying = std::ranges::count(m_baseline.digests, 0U); varying != 0) {
        m_summary.gaps.push_back(
            "has messages or writes that vary between equal replays, so unset values were not searched in " +
            std::to_string(varying) + " of " + std::to_string(m_baseline.digests.size()));
    }
    if (m_coarse) {
        m_summary.gaps.emplace_back(
            "sends or prints other numbers in each replay, so only unset values with a gross effect "
            "were searched (try --serial-threads)");
    }
}

/// The memory that the program was seen to read is tried first, which usually saves most replays.
std::optional<Selection> UnsetSearch::narrow(const std::vector<Source>& sources) {
    const std::vector<Read> reads = listReads(sources);
    std::vector<Source> likely;
    for (const Read& read : reads) {
        if (std::ranges::count(likely, read.source) == 0 && std::ranges::count(sources, read.source) != 0) {
            likely.push_back(read.source);
        }
    }
    std::optional<Source> source = narrowSources(likely);
    source = source ? source : narrowSources(sources);
    return source ? std::optional(narrowBytes(*source, reads)) : std::nullopt;
}

std::optional<UnsetSearch::Read> UnsetSearch::classify(CheckedReplay& replay, const Pause& pause) {
    const seek::Stack stack = replay.stack();
    const std::uint64_t bytes = pause.alarm.address + pause.alarm.bytes - pause.address;
    const seek::StackFrame* frame = seek::frameHolding(stack, replay.registers().sp(), pause.address);
    if (frame != nullptr && frame->cfa != UINT64_MAX) {
        return Read{{Source::Kind::Frame, entryOf(replay.stretch().layout, *frame)},
                    pause.address - frameOrigin(*frame),
                    bytes};
    }
    const std::optional<HeapBlock> block = replay.heap().blockHolding(pause.address);
    return block ? std::optional(Read{{Source::Kind::Heap, replay.heap().site(block->allocation).key},
                                      pause.address - block->range.begin,
                                      bytes})
                 : std::nullopt;
}

std::vector<UnsetSearch::Read> UnsetSearch::listReads(const std::vector<Source>& sources) {
    constexpr std::size_t kMostReads = 500;
    CheckedReplay replay(m_stretch, setupFor({sources}, true));
    std::vector<Read> reads;
    std::set<Address> seen;
    for (Pause pause = replay.next(); pause.kind != Pause::Kind::End && seen.size() < kMostReads;
         pause = replay.next()) {
        if (pause.kind != Pause::Kind::Alarm) {
            continue;
        }
        if (const std::optional<Read> read =
                seen.insert(pause.alarm.site).second ? classify(replay, pause) : std::nullopt) {
            reads.push_back(*read);
        }
        replay.dismiss(pause.alarm);
    }
    m_largestBlock = 0;
    for (const trace::HeapSite& site : replay.heap().sites(replay.control().sites)) {
        m_largestBlock = std::max(m_largestBlock, site.largest);
    }
    return reads;
}

std::optional<Source> UnsetSearch::narrowSources(std::vector<Source> sources) {
    bool confirmed = false;
    while (sources.size() > 1) {
        const auto middle = sources.begin() + std::ssize(sources) / 2;
        confirmed = differs({{sources.begin(), middle}});
        confirmed ? sources.erase(middle, sources.end()) : sources.erase(sources.begin(), middle);
    }
    return !sources.empty() && (confirmed || differs({sources})) ? std::optional(sources.front())
                                                                 : std::nullopt;
}

Selection UnsetSearch::narrowBytes(Source source, const std::vector<Read>& reads) {
    constexpr std::size_t kMostGuesses = 3;
    std::vector<std::pair<std::uint64_t, std::uint64_t>> guesses;
    for (const Read& read : reads) {
        const std::pair range(read.offset / kUnit * kUnit,
                              (read.offset + std::min(read.bytes, 2 * kUnit) + kUnit - 1) / kUnit * kUnit);
        if (read.source == source && guesses.size() < kMostGuesses &&
            std::ranges::count(guesses, range) == 0) {
            guesses.push_back(range);
        }
    }
    if (source.isFrame()) {
        guesses.emplace_back(0, kUnit); // variable-length arrays
    }
    for (const auto& [from, to] : guesses) {
        if (differs({{source}, from, to})) {
            return {{source}, from, to};
        }
    }
    // In units: the shortest start of the memory that has an effect, and then the shortest end of that.
    std::uint64_t bytes = 0;
    if (source.isFrame()) {
        bytes = kFrameBytes;
    } else if (source.kind == Source::Kind::Heap) {
        bytes = m_largestBlock;
    } else {
        bytes = m_stretch.received.at(source.key).bytes;
    }
    const auto shortest = [](std::uint64_t enough, bool isLikelyShort,
                             const std::function<bool(std::uint64_t)>& suffices) {
        for (std::uint64_t tooShort = 0; enough - tooShort > 1;) {
            const std::uint64_t half = (tooShort + enough) / 2;
            const std::uint64_t middle = isLikelyShort ? std::min(half, 4 * tooShort + 1) : half;
            (suffices(middle) ? enough : tooShort) = middle;
        }
        return enough;
    };
    const std::uint64_t to =
        kUnit * shortest((bytes + kUnit - 1) / kUnit, !source.isFrame(), [&](std::uint64_t units) {
            return differs({{source}, 0, units * kUnit});
        });
    const std::uint64_t length = kUnit * shortest(to / kUnit, true, [&](std::uint64_t units) {
                                     return differs({{source}, to - units * kUnit, to});
                                 });
    return {{source}, to - length, to};
}

/// For a value that the checked code has not read where it lies, because libc or MPI has.
void UnsetSearch::describeSource(CheckedReplay& replay, const Selection& culprit, Problem& problem) {
    const Source source = culprit.sources.front();
    const std::uint64_t offset = culprit.from;
    if (source.kind == Source::Kind::Message) {
        return;
    }
    if (!source.isFrame()) {
        const Address block = replay.control().lastSelected;
        return describeMemory(replay, block + offset, replay.heap().blockStartingAt(block), problem);
    }
    for (const seek::StackFrame& frame : replay.stack()) {
        if (entryOf(replay.stretch().layout, frame) == source.key) {
            return describeMemory(replay, frameOrigin(frame) + offset, std::nullopt, problem);
        }
    }
}

void UnsetSearch::report(const Selection& culprit) {
    const Source source = culprit.sources.front();
    const bool isReceived = source.kind == Source::Kind::Message;
    Problem::Kind kind = Problem::Kind::UnsetHeap;
    if (isReceived) {
        kind = Problem::Kind::UnsetMessage;
    } else if (source.isFrame()) {
        kind = Problem::Kind::UnsetStack;
    }
    Problem problem{kind};
    problem.function = source.isFrame() ? m_stretch.layout.functionName(source.key) : "";
    CheckedReplay replay(m_stretch, setupFor(culprit, true));
    bool isExact = false;
    for (Pause pause = replay.next(); pause.kind != Pause::Kind::End; pause = replay.next()) {
        if (pause.kind != Pause::Kind::Alarm) {
            continue;
        }
        const std::optional<Read> read = isExact ? std::nullopt : classify(replay, pause);
        const bool isDynamic = source.isFrame() && culprit.from == 0;
        if (isReceived ? !isExact && pause.alarm.bytes >= kUnit
                       : read && read->source == source &&
                             (isDynamic || read->offset - culprit.from < culprit.to - culprit.from)) {
            isExact = true;
            problem.bytes = pause.alarm.bytes;
            describeAccess(replay, replay.stack(), problem);
            describeMemory(replay, pause.address,
                           read && !read->source.isFrame() ? replay.heap().blockHolding(pause.address)
                                                           : std::nullopt,
                           problem);
        } else if (problem.access.empty() &&
                   pause.alarm.bytes >= kUnit) { // a copy, since one byte can be chance
            describeAccess(replay, replay.stack(), problem);
            describeSource(replay, culprit, problem);
        }
        replay.dismiss(pause.alarm);
    }
    const bool recurs = departs(replay.ending()); // racing threads can prevent that
    const Ending ending = recurs ? replay.ending() : m_effect.value_or(replay.ending());
    problem.effect = {effectOf(ending, m_baseline.ending), ending.event};
    if (recurs && !ending.isCutOff()) {
        problem.effect.stack = m_stretch.layout.liveStack(replay.stack());
        if (problem.access.empty()) {
            problem.event = ending.event;
            describeSource(replay, culprit, problem);
        }
    }
    for (const trace::HeapSite& site : replay.heap().sites(replay.control().sites)) {
        if (source.kind == Source::Kind::Heap && site.key == source.key) {
            problem.block.allocation = m_stretch.layout.liveStack(site.stack);
        }
    }
    if (isReceived) {
        problem.received = source.key;
        // Only the upper half of a double may have had an effect.
        problem.offset =
            std::int64_t(problem.bytes >= 2 * kUnit ? culprit.from / (2 * kUnit) * 2 * kUnit : culprit.from);
    }
    m_publish(std::move(problem));
}

} // namespace stopline::memory
