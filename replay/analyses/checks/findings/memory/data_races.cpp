#include "replay/analyses/checks/findings/memory/data_races.h"

#include "replay/analyses/checks/findings/memory/memory_place.h"
#include "replay/model/describe/words.h"

#include <QRegularExpression>

namespace stopline::replay {

using namespace Qt::StringLiterals;

namespace {

using RacePattern = memory::Race::Pattern;

QString racedMemoryText(const memory::Problem& problem, const MemoryPlace& allocation) {
    if (!problem.race.expression.empty()) {
        return u"`%1`"_s.arg(QString::fromStdString(problem.race.expression));
    }
    if (!problem.element.empty()) {
        return u"`%1`"_s.arg(QString::fromStdString(problem.element));
    }
    if (problem.block.bytes == 0) {
        return u"a variable"_s;
    }
    const QString variable = blockVariable(problem.block, allocation);
    return u"offset %1 of %2"_s.arg(QString::number(problem.offset),
                                    variable.isEmpty() ? u"a heap block"_s : u"`%1`"_s.arg(variable));
}

QString racePatternText(RacePattern pattern) {
    switch (pattern) {
    case RacePattern::Temporary:
        return u" Each thread sets it before using it, so a `private` clause may be missing."_s;
    case RacePattern::Accumulator:
        return u" Each thread updates it, so a `reduction` clause or `atomic` may be missing."_s;
    case RacePattern::EqualStores:
        return u" The sampled stores all had the same value."_s;
    case RacePattern::Flag:
        return u" It serves as a flag, which is correct if the variable is atomic."_s;
    case RacePattern::Other:
        break;
    }
    return {};
}

QString dataRaceText(RankId rank, const memory::Race& race, const QString& variable) {
    const memory::RacingAccess& first = race.accesses.front();
    const memory::RacingAccess& second = race.accesses.back();
    const QString verb = second.writes ? u"writes"_s : u"reads"_s;
    if (first.thread != second.thread) {
        return u"Thread %1 of rank %2 writes %3 and thread %4 %5 it, without synchronisation."_s.arg(
            QString::number(first.thread), rankText(rank), variable, QString::number(second.thread), verb);
    }
    return u"One %1 of rank %2 writes %3 and another %4 it, without synchronisation. Thread %5 ran both this time."_s
        .arg(race.inTask ? u"task"_s : u"part of the shared work"_s, rankText(rank), variable, verb,
             QString::number(first.thread));
}

Finding dataRaceFinding(const Evidence& evidence, RankId rank, const memory::Problem& problem) {
    const memory::Race& race = problem.race;
    std::vector<FindingSide> sides;
    for (const memory::RacingAccess& access : race.accesses) {
        FindingSide& side = sides.emplace_back(MemoryPlace(evidence, rank, access.stack, access.event).side);
        side.sighting = access.sighting;
        side.action = u"%1%2 by thread %3%4"_s.arg(
            access.isAtomic ? u"atomic "_s : QString(), access.writes ? u"write"_s : u"read"_s,
            QString::number(access.thread),
            QString::fromStdString(access.function.empty() ? "" : " in " + access.function));
        side.source.line = race.assignmentLine != 0 ? race.assignmentLine : side.source.line;
    }
    if (race.readLine != 0) {
        FindingSide& read = sides.emplace_back(sides.back());
        read.source.line = race.readLine;
        read.stack = {read.source};
        read.sighting.clear();
        read.action = u"read, which this build takes from a register"_s;
    }
    if (const MemoryPlace region(evidence, rank, race.region); region.known) {
        sides.emplace_back(region.side).action = u"parallel region"_s;
    }
    for (const memory::RacingAccess& access : race.further) {
        sides.emplace_back(MemoryPlace(evidence, rank, access.stack).side).action =
            access.writes ? u"another racing write"_s : u"another racing read"_s;
    }
    const MemoryPlace allocation(evidence, rank, problem.block.allocation);
    if (allocation.known && problem.element.empty()) {
        sides.emplace_back(allocation.side).action = u"allocation"_s;
    }
    return {.kind = FindingKind::DataRace,
            .level = race.pattern >= RacePattern::EqualStores ? FindingLevel::Note : FindingLevel::Error,
            .text = dataRaceText(rank, race, racedMemoryText(problem, allocation)) +
                    racePatternText(race.pattern),
            .sides = std::move(sides),
            .ranks = {rank},
            .waits = {},
            .strictLevel = {}};
}

/// Tells whether two ranks, or two replays, have found the same race.
struct RaceKey {
    RaceKey(const Finding& finding, const memory::Problem& problem)
        : lines{finding.sides[0].source.shortText(), finding.sides[1].source.shortText()} {
        static const QRegularExpression subscripts(uR"([\[(][-\d, ]*[\])])"_s);
        lines.sort();
        variable = QString::fromStdString(problem.element).remove(subscripts);
    }
    QStringList lines;
    QString variable; ///< empty: any
};

/// The best description of a race speaks for the others.
auto raceFlawsOf(const memory::Problem& problem) {
    return std::tuple(problem.race.draft != 0, problem.race.pattern >= RacePattern::EqualStores,
                      problem.element.empty());
}

} // namespace

std::vector<Finding> dataRaceFindings(const Evidence& evidence, std::span<const RankMemory> ranks) {
    std::vector<Finding> findings;
    std::vector<std::pair<RaceKey, const memory::Problem*>> known;
    for (const RankMemory& rank : ranks) {
        for (const memory::Problem& problem : rank.problems) {
            if (problem.race.accesses.size() != 2) {
                continue;
            }
            Finding finding = dataRaceFinding(evidence, rank.rank, problem);
            const RaceKey key(finding, problem);
            const auto same = std::ranges::find_if(known, [&key](const auto& one) {
                return one.first.lines == key.lines &&
                       (one.first.variable == key.variable || one.first.variable.isEmpty() ||
                        key.variable.isEmpty());
            });
            if (same == known.end()) {
                known.emplace_back(key, &problem);
                findings.push_back(std::move(finding));
                continue;
            }
            Finding& merged = findings[std::size_t(same - known.begin())];
            if (merged.ranks.last() != rank.rank) {
                merged.ranks << rank.rank;
            }
            if (raceFlawsOf(problem) < raceFlawsOf(*same->second)) {
                *same = {key, &problem};
                finding.ranks = merged.ranks;
                merged = std::move(finding);
            }
        }
    }
    return findings;
}

} // namespace stopline::replay
