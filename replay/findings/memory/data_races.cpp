#include "replay/findings/memory/data_races.h"

#include "replay/describe/words.h"
#include "replay/findings/memory/memory_place.h"

#include <QRegularExpression>

namespace stopline::replay {

using namespace Qt::StringLiterals;

namespace {

using RacePattern = memory::Race::Pattern;

QString racedMemoryText(const memory::Problem& problem, const MemoryPlace& allocation) {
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
    }
    if (const MemoryPlace region(evidence, rank, race.region); region.known) {
        sides.emplace_back(region.side).action = u"parallel region"_s;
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

QString dataRaceKey(const Finding& finding, const memory::Problem& problem) {
    static const QRegularExpression subscripts(uR"([\[(][-\d, ]*[\])])"_s);
    QStringList parts{finding.sides[0].source.shortText(), finding.sides[1].source.shortText()};
    parts.sort();
    parts << QString::fromStdString(problem.element).remove(subscripts)
          << QString::number(int(finding.level));
    return parts.join(u'\n');
}

} // namespace

std::vector<Finding> dataRaceFindings(const Evidence& evidence, std::span<const RankMemory> ranks) {
    std::vector<Finding> findings;
    std::map<QString, std::size_t> known;
    for (const RankMemory& rank : ranks) {
        for (const memory::Problem& problem : rank.problems) {
            if (problem.race.accesses.size() != 2) {
                continue;
            }
            Finding finding = dataRaceFinding(evidence, rank.rank, problem);
            const auto [entry, isNew] = known.try_emplace(dataRaceKey(finding, problem), findings.size());
            if (isNew) {
                findings.push_back(std::move(finding));
            } else if (findings[entry->second].ranks.last() != rank.rank) {
                findings[entry->second].ranks << rank.rank;
            }
        }
    }
    return findings;
}

} // namespace stopline::replay
