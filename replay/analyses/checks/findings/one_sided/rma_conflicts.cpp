#include "replay/analyses/checks/findings/one_sided/rma_conflicts.h"

#include "replay/model/describe/words.h"

#include <bit>

namespace stopline::replay {

using namespace Qt::StringLiterals;

namespace {

/// MPI_REPLACE, MPI_NO_OP and MPI_Compare_and_swap are mixed with the others in many correct programs.
bool isReduction(std::uint8_t operation) {
    const std::string_view name = trace::operationNames()[operation];
    return !name.empty() && name != "REPLACE" && name != "NO_OP";
}

std::optional<trace::Region> firstCommonBlock(const trace::Region& one, const trace::Region& other) {
    const auto first = one.firstShared(other);
    if (!first) {
        return {};
    }
    const auto blockEnd = [&first](const trace::Region& region) {
        return region.block(region.firstAfter(*first)) + region.bytes;
    };
    return trace::Region{*first, std::min(blockEnd(one), blockEnd(other)) - *first, 1, 0};
}

bool isSameUse(const WindowAccess& one, const WindowAccess& other) {
    const auto traits = [](const WindowAccess& access) {
        const WindowFacts::Use& use = *access.use;
        return std::tuple(access.call.rank, access.window, access.lock, use.writes, use.operation, use.type);
    };
    return traits(one) == traits(other);
}

} // namespace

QString windowBytesText(const WindowFacts::Window* window, RankId owner, trace::Region block) {
    const WindowFacts::Memory* memory = window != nullptr ? window->memoryAt(block.begin) : nullptr;
    std::int64_t first = block.begin;
    if (memory != nullptr) {
        first -= memory->address;
    } else if (window != nullptr) {
        first -= window->memory.address;
    }
    const QString bytes = block.bytes == 1 ? u"byte %1"_s.arg(first)
                                           : u"bytes %1 to %2"_s.arg(first).arg(first + block.bytes - 1);
    return (window != nullptr && window->dynamic ? u"%1 of memory that rank %2 has attached"_s
                                                 : u"%1 of rank %2's window"_s)
        .arg(bytes, rankText(owner));
}

std::optional<QString> RmaConflicts::whyConflicting(const Entry& earlier, const Entry& later) const {
    const WindowAccess& a = earlier.access;
    const WindowAccess& b = later.access;
    const bool sameRank = a.call.rank == b.call.rank;
    if ((!a.use->writes && !b.use->writes) || (a.use->local && b.use->local) || a.call == b.call) {
        return {};
    }
    if (!sameRank && ((a.lockedWindow == b.lockedWindow && excludeEachOther(a.lock, b.lock)) ||
                      (!m_comparesLocked && std::max(a.lock, b.lock) != HeldLock::None))) {
        return {};
    }
    if (!a.atomic || !b.atomic) {
        return QString();
    }
    // Accumulations are atomic per element of one predefined datatype, and one rank's are ordered.
    if (a.use->type == 0 || b.use->type == 0 || a.use->typeBytes == 0) {
        return {};
    }
    const trace::BasicType& typeA = trace::basicTypes()[a.use->type];
    const trace::BasicType& typeB = trace::basicTypes()[b.use->type];
    if (typeA.values != typeB.values || a.use->typeBytes != b.use->typeBytes) {
        return u" They are not atomic, because their datatypes differ."_s;
    }
    if (typeA.shape == trace::BasicType::Shape::One &&
        (earlier.region.begin - later.region.begin) % a.use->typeBytes != 0) {
        return u" They are not atomic, because their elements overlap in part."_s;
    }
    if (!sameRank && a.use->operation != b.use->operation && isReduction(a.use->operation) &&
        isReduction(b.use->operation)) {
        return u" They are not atomic, because their operations differ."_s;
    }
    return {};
}

bool RmaConflicts::isObsolete(Entry& entry) const {
    constexpr std::size_t kRanksPerVisit = 8;
    if (++entry.idleVisits * kRanksPerVisit < m_owners.size()) {
        return false;
    }
    entry.idleVisits = 0;
    const WindowAccess& access = entry.access;
    for (std::int32_t i = 0; i < std::ssize(m_owners); ++i) {
        if (!m_clocks.knows(RankId(i), access.doneAtOrigin) &&
            !m_clocks.knows(RankId(i), access.doneAtOwner)) {
            return false;
        }
    }
    return true;
}

void RmaConflicts::add(const WindowAccess& access, FindingList& findings) {
    Entries& classes = m_owners[std::size_t(access.owner.value())];
    const CodeAddress site = m_evidence.siteOf(access.call);
    std::vector<CallRef> reported;
    for (const trace::Region& relative : access.use->regions) {
        const Entry later{access, access.absolute(relative), site};
        const trace::Region& region = later.region;
        for (auto& [extentBits, entries] : classes) {
            for (auto one = entries.upper_bound(region.begin - (std::int64_t{1} << extentBits));
                 one != entries.end() && one->first < region.end();) {
                const Entry& earlier = one->second;
                const bool done = earlier.access.isDoneFor(m_clocks, access.call.rank);
                const auto common = done ? std::nullopt : firstCommonBlock(earlier.region, region);
                if (const auto why = common ? whyConflicting(earlier, later) : std::nullopt;
                    why && std::ranges::count(reported, earlier.access.call) == 0) {
                    reported.push_back(earlier.access.call);
                    report(earlier, later, *common, *why, findings);
                }
                // A repetition completes no earlier, so it stands for both.
                const bool repeated =
                    earlier.site == site && earlier.region == region && isSameUse(earlier.access, access);
                one = repeated || (done && isObsolete(one->second)) ? entries.erase(one) : std::next(one);
            }
        }
        classes[std::bit_width(std::uint64_t(region.end() - region.begin - 1))].emplace(region.begin, later);
    }
}

void RmaConflicts::report(const Entry& earlier, const Entry& later, trace::Region common, const QString& why,
                          FindingList& findings) {
    std::uint32_t& repeats = m_repeats[{earlier.site, later.site}];
    if (repeats == trace::kMostRepeats) {
        return;
    }
    const auto [a, b] = std::minmax(earlier.access, later.access,
                                    [](const auto& one, const auto& other) { return one.call < other.call; });
    const auto verb = [this](const WindowAccess& one) {
        const QString name = m_evidence.nameOf(one.call);
        const QString ofBuffer = one.use->writes ? u"receives into"_s : u"sends from"_s;
        const QString ofWindow = one.use->writes ? u"writes"_s : u"reads"_s;
        return u"%1 of rank %2 %3"_s.arg(name, rankText(one.call.rank), one.use->local ? ofBuffer : ofWindow);
    };
    const WindowFacts::Window* window =
        m_facts[std::size_t(a.owner.value())].window(a.use->local ? b.window : a.window);
    findings
        .add(FindingKind::RmaConflict,
             u"%1 %2, and %3 the same bytes concurrently.%4"_s.arg(
                 verb(a), windowBytesText(window, a.owner, common), verb(b), why),
             {m_evidence.side(a.call), m_evidence.side(b.call)})
        .mayBeMore |= ++repeats == trace::kMostRepeats;
}

} // namespace stopline::replay
