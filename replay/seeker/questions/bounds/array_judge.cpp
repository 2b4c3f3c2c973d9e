#include "replay/seeker/questions/bounds/array_judge.h"

#include <algorithm>
#include <dwarf.h>
#include <utility>

namespace stopline::bounds {

namespace {

constexpr Address kEndOfMemory = Address{1} << 62;

Address anchorOf(const Attempt& attempt) {
    return attempt.base + Address(attempt.site.access.address.offset);
}

/// Old programs reach the heap through huge subscripts of a small array.
bool isNear(const Array& array, Address address) {
    const std::uint64_t reach = std::max<std::uint64_t>(array.range.size(), 4096);
    return address - (array.range.begin - reach) < array.range.size() + 2 * reach;
}

bool touches(const Array& array, Range bytes) {
    return bytes.begin < array.range.end && bytes.end > array.range.begin;
}

std::uint64_t overlapOf(const Array& array, Range bytes) {
    return std::min(array.range.end, bytes.end) - std::max(array.range.begin, bytes.begin);
}

Range sideOf(const Array& array, Address address) {
    return address < array.range.begin ? Range{0, array.range.begin} : Range{array.range.end, kEndOfMemory};
}

/// A compiler may load a whole aligned vector of which it needs a part.
bool mayOverread(const Attempt& attempt, const Array& array) {
    return !attempt.site.access.writes && !attempt.site.access.block && !attempt.isUnalignedVector &&
           touches(array, attempt.bytes) && attempt.bytes.begin % attempt.bytes.size() == 0;
}

/// Code may cross the parts of a variable, unless its statement names one of them. A block of a fixed size
/// may stand for several statements.
bool isBinding(const Attempt& attempt, const Array& array) {
    const Access& access = attempt.site.access;
    const bool isMerged = access.block && (access.hasFixedSize || attempt.bytes.size() >= array.owner.size());
    // A loop that exchanges two pointers looks like one that advances by the distance of their arrays.
    constexpr std::uint64_t kWidestStep = 64;
    const bool maySwap =
        access.address.step >= array.range.size() || (access.address.step > kWidestStep && !array.isNamed);
    return !maySwap && isNear(array, anchorOf(attempt)) &&
           (array.isPart() ? array.isNamed && array.isLive && !isMerged : array.isNamed || array.isLive);
}

bool isNamesake(const Array& one, const Array& other) {
    return debuginfo::nameOf(one.declaration) == debuginfo::nameOf(other.declaration);
}

/// The array of the statement whose start is nearest to the site's constant.
const Array* intendedAmong(const Attempt& attempt, const std::vector<Array>& arrays) {
    const auto rank = [&attempt](const Array& one) {
        return std::pair(one.distanceFromOrigin(anchorOf(attempt)), !one.covers(attempt.bytes));
    };
    const Array* best = nullptr;
    for (const Array& one : arrays) {
        if (isBinding(attempt, one) && isNear(one, attempt.bytes.begin) &&
            (one.isNamed || rank(one).first == 0) && (best == nullptr || rank(one) < rank(*best))) {
            best = &one;
        }
    }
    return best;
}

/// The constant is the start of the array that the statement names, and explains no other memory.
bool isEvident(const Attempt& attempt, const Array& intended, const std::vector<Array>& arrays) {
    const bool isOptimised = attempt.site.isOptimised;
    const Address anchor = anchorOf(attempt);
    const std::uint64_t distance = intended.distanceFromOrigin(anchor);
    const bool isInRecord =
        debuginfo::tagOf(intended.declaration) != DW_TAG_member || intended.owner.holds(attempt.bytes.begin);
    const bool isExplained = std::ranges::any_of(arrays, [&](const Array& one) {
        return one.covers(attempt.bytes) && !one.covers(intended.range) &&
               (isOptimised || one.range.holds(anchor) ||
                one.distanceFromOrigin(anchor) <= 2 * one.elementBytes());
    });
    return intended.isNamed && isInRecord && !isExplained && anchor < intended.range.end &&
           (attempt.bytes.begin >= intended.range.end ? intended.isNearOrigin(anchor)
                                                      : distance == 0 && !isOptimised);
}

} // namespace

Verdict ArrayJudge::judge(const Attempt& attempt) {
    const Site& site = attempt.site;
    if (site.kind == Site::Kind::Passed) {
        return judgePassed(attempt);
    }
    const Verdict::Key key{&site, 0};
    const std::vector<Array> arrays =
        m_finder.near(site, attempt.registers, attempt.base, attempt.bytes.begin);
    if (site.isUnrolled()) {
        return judgeUnrolled(attempt, arrays);
    }
    if (const auto suspect = m_suspects.find(key); suspect != m_suspects.end()) {
        if (std::ranges::any_of(arrays, [&](const Array& one) {
                return one.declaration.addr == suspect->second && one.covers(attempt.bytes);
            })) {
            m_homes[&site] = {}; // another translation of it must not blame the neighbour
            return {Verdict::Kind::Confirmed, {}, {}, key};
        }
    }
    const auto home = m_homes.find(&site);
    return home != m_homes.end() ? judgeLater(attempt, arrays, home->second) : judgeFirst(attempt, arrays);
}

ArrayJudge::Witness ArrayJudge::witnessOf(const Attempt& attempt, const Array& array) const {
    const seek::Function* function = m_catalog.image().functionAt(attempt.site.instruction);
    return {array.declaration.addr, function,
            function != nullptr ? function->rowAt(attempt.site.instruction).line : 0,
            attempt.site.access.writes};
}

/// The address never changes, so one verdict suffices. Parts of a variable get none, because a compiler
/// merges the accesses of several statements there.
Verdict ArrayJudge::judgeUnrolled(const Attempt& attempt, const std::vector<Array>& arrays) {
    const Range bytes = attempt.bytes;
    const Range run{attempt.base + Address(attempt.site.runBegin),
                    attempt.base + Address(attempt.site.runEnd)};
    const auto isMeant = [](const Array& one) { return one.isNamed && one.isLive; };
    bool isInside = false;
    for (const Array& one : arrays) {
        if (isMeant(one) && (one.covers(bytes) || mayOverread(attempt, one))) {
            m_witnesses.emplace(witnessOf(attempt, one));
            isInside = true;
        }
    }
    if (isInside) {
        return {};
    }
    // A statement can mean a whole neighbour under another name, but hardly one element of a larger array.
    const ProgramFile* file = m_catalog.fileAt(bytes.begin);
    const bool isForeign = (file != nullptr && file->objectAt(bytes.begin).size() == 0) ||
                           std::ranges::any_of(arrays, [&](const Array& one) {
                               return !one.isPart() && one.covers(bytes) && one.range.size() > bytes.size();
                           });
    const Array* left = nullptr;
    for (const Array& one : arrays) {
        const bool endsOutside = (bytes.begin == one.range.end && bytes.end == run.end) ||
                                 (bytes.end == one.range.begin && bytes.begin == run.begin);
        const bool hasLeft =
            touches(one, bytes) || (isForeign && endsOutside && run.size() > 2 * bytes.size());
        // Between two arrays of the statement, the access belongs to the one with more of the run.
        if (hasLeft && isMeant(one) && !one.isPart() && touches(one, run) &&
            (left == nullptr || overlapOf(one, run) > overlapOf(*left, run))) {
            left = &one;
        }
    }
    return left != nullptr ? Verdict{Verdict::Kind::Overrun, {}, *left} : Verdict();
}

Verdict ArrayJudge::judgeFirst(const Attempt& attempt, const std::vector<Array>& arrays) {
    Home home{{}, attempt.base};
    std::ranges::copy_if(arrays, std::back_inserter(home.arrays), [&](const Array& one) {
        return one.covers(attempt.bytes) && isBinding(attempt, one);
    });
    Verdict verdict{.key = {&attempt.site, 0}};
    if (!home.arrays.empty()) {
        verdict.window = home.arrays.back().range;
        m_homes[&attempt.site] = home;
    }
    for (const Array& one : arrays) {
        if (one.range.holds(attempt.bytes.begin) && !one.covers(attempt.bytes) && isBinding(attempt, one) &&
            home.arrays.empty() && (!one.isPart() || attempt.site.access.block) &&
            !mayOverread(attempt, one)) {
            return {Verdict::Kind::Overrun, {}, one};
        }
    }
    const Array* intended = intendedAmong(attempt, arrays);
    if (intended == nullptr) {
        return verdict;
    }
    // The rest of a vectorised loop has instructions of its own.
    const Witness witness = witnessOf(attempt, *intended);
    if (intended->range.holds(attempt.bytes.begin) || mayOverread(attempt, *intended)) {
        m_witnesses.emplace(witness);
        return verdict;
    }
    const bool goesOn = m_witnesses.contains(witness) && attempt.bytes.begin == intended->range.end &&
                        intended->isNearOrigin(anchorOf(attempt)) &&
                        std::ranges::none_of(home.arrays, &Array::isNamed);
    if (goesOn || isEvident(attempt, *intended, arrays)) {
        return {Verdict::Kind::Overrun, {}, *intended};
    }
    // An underrun starts near the end of the neighbour.
    constexpr std::uint64_t kNearElements = 4;
    const bool isAtHome =
        !home.arrays.empty() && home.arrays.back().isNamed &&
        intended->range.begin - attempt.bytes.begin > kNearElements * intended->elementBytes();
    if (!isAtHome && m_suspects.try_emplace(verdict.key, intended->declaration.addr).second) {
        verdict.kind = Verdict::Kind::Suspect;
        verdict.array = *intended;
    }
    if (home.arrays.empty() || home.arrays.back().covers(intended->range)) {
        const Range side = sideOf(*intended, attempt.bytes.begin);
        verdict.window = home.arrays.empty() ? side
                                             : Range{std::max(side.begin, verdict.window.begin),
                                                     std::min(side.end, verdict.window.end)};
    }
    return verdict;
}

Verdict ArrayJudge::judgeLater(const Attempt& attempt, const std::vector<Array>& arrays, Home& home) {
    constexpr int kMostMoves = 16;
    const Address shift = attempt.base - std::exchange(home.base, attempt.base);
    for (Array& array : home.arrays) {
        array.range = {array.range.begin + shift, array.range.end + shift};
    }
    for (Array& array : home.arrays) {
        const auto same = std::ranges::find_if(arrays, [&](const Array& one) {
            return isNamesake(one, array) && (one.covers(attempt.bytes) || mayOverread(attempt, one));
        });
        if (same != arrays.end()) {
            array = *same;
            continue;
        }
        // The earlier accesses may have been the wrong ones.
        const Array* intended = intendedAmong(attempt, arrays);
        const bool hasArrived =
            intended != nullptr && touches(*intended, attempt.bytes) && !touches(*intended, array.range);
        if (hasArrived || !isNear(array, attempt.bytes.begin) || !isBinding(attempt, array)) {
            return {};
        }
        const auto inRecord = std::ranges::find(arrays, array.declaration.addr,
                                                [](const Array& one) { return one.declaration.addr; });
        const bool isAdjacent = touches(array, {attempt.bytes.begin - 1, attempt.bytes.end + 1});
        return {Verdict::Kind::Overrun, {}, isAdjacent || inRecord == arrays.end() ? array : *inRecord};
    }
    if (++home.moves % kMostMoves == 0 && !home.arrays.empty()) {
        home.arrays.pop_back();
    }
    return {.window = home.arrays.empty() ? Range() : home.arrays.back().range};
}

/// The pointer may reach all of the variable, which allows Fortran's sequence association. It may also lie
/// outside its own array: at its end, or before its start to shift the subscripts.
Verdict ArrayJudge::judgePassed(const Attempt& attempt) {
    const std::optional<Array> array = m_finder.holding(attempt.registers, attempt.base);
    if (!array || array->isPart() || !isNear(*array, attempt.bytes.begin)) {
        return {};
    }
    const Verdict::Key key{&attempt.site, attempt.base};
    if (array->covers(attempt.bytes) || mayOverread(attempt, *array)) {
        const auto suspect = m_suspects.extract(key);
        const bool confirms = suspect && suspect.mapped() == array->declaration.addr;
        return {confirms ? Verdict::Kind::Confirmed : Verdict::Kind::Lawful, array->range, {}, key};
    }
    if (attempt.granted == array->range || touches(*array, attempt.bytes)) {
        return {Verdict::Kind::Overrun, array->range, *array};
    }
    const bool isNew = m_suspects.try_emplace(key, array->declaration.addr).second;
    return {isNew ? Verdict::Kind::Suspect : Verdict::Kind::Lawful, sideOf(*array, attempt.bytes.begin),
            *array, key};
}

} // namespace stopline::bounds
