#include "replay/model/coverage/coverage.h"

#include "replay/model/describe/words.h"

#include <QJsonArray>
#include <QStringList>

#include <algorithm>
#include <array>

namespace stopline::replay {

using namespace Qt::StringLiterals;

namespace {

constexpr QLatin1StringView kPartlyExamined("not all of the run was examined: ");

/// The lists ascend, so that adding all ranks of a large job does not search them again and again.
void insertRank(QVector<RankId>& ranks, RankId rank) {
    if (ranks.isEmpty() || ranks.constLast().value() < rank.value()) {
        ranks << rank;
    } else if (const auto at = std::lower_bound(ranks.cbegin(), ranks.cend(), rank); *at != rank) {
        ranks.insert(at, rank);
    }
}

QVector<int> numbersOfRanks(const QVector<RankId>& ranks) {
    QVector<int> numbers;
    for (const RankId rank : ranks) {
        numbers << rank.value();
    }
    return numbers;
}

QJsonArray arrayOfRanks(const QVector<RankId>& ranks) {
    QJsonArray array;
    for (const RankId rank : ranks) {
        array << rank.value();
    }
    return array;
}

QString textOfGap(const Coverage::Gap& gap) {
    if (gap.ranks.isEmpty()) {
        return gap.reason;
    }
    return u"on %1 %2, %3"_s.arg(gap.ranks.size() == 1 ? u"rank"_s : u"ranks"_s,
                                 rankSetText(numbersOfRanks(gap.ranks)), gap.reason);
}

} // namespace

Coverage Coverage::whole() {
    Coverage coverage;
    coverage.m_isRankless = true;
    return coverage;
}

Coverage Coverage::none(Limit limit, const QString& reason) {
    Coverage coverage;
    coverage.addGap(limit, reason);
    return coverage;
}

void Coverage::addRank(RankId rank) {
    insertRank(m_ranks, rank);
}

void Coverage::addGap(Limit limit, const QString& reason, const QVector<RankId>& ranks) {
    auto same = std::ranges::find_if(m_gaps, [&](const Gap& one) {
        return one.limit == limit && one.reason == reason && one.ranks.isEmpty() == ranks.isEmpty();
    });
    if (same == m_gaps.end()) {
        same = m_gaps.insert(same, {.limit = limit, .reason = reason});
    }
    for (const RankId rank : ranks) {
        insertRank(same->ranks, rank);
    }
}

void Coverage::dropRank(RankId rank, Limit limit, const QString& reason) {
    m_ranks.removeAll(rank);
    addGap(limit, reason, {rank});
}

Coverage::Extent Coverage::extent() const {
    if (!m_isRankless && m_ranks.isEmpty()) {
        return Extent::None;
    }
    return m_gaps.empty() ? Extent::Whole : Extent::Partial;
}

QVector<RankId> Coverage::completeRanks() const {
    QVector<RankId> complete = m_ranks;
    for (const Gap& gap : m_gaps) {
        complete.removeIf([&gap](RankId rank) { return gap.ranks.isEmpty() || gap.ranks.contains(rank); });
    }
    return complete;
}

QString Coverage::gapText() const {
    const bool isOfOneRank = m_ranks.size() == 1 && std::ranges::all_of(m_gaps, [this](const Gap& one) {
                                 return one.ranks.isEmpty() || one.ranks == m_ranks;
                             });
    QStringList parts;
    for (const Gap& gap : m_gaps) {
        parts << (isOfOneRank ? gap.reason : textOfGap(gap));
    }
    return parts.join(u"; ");
}

QJsonObject Coverage::toJson() const {
    static constexpr std::array kExtents{"none", "partial", "whole"};
    static constexpr std::array kLimits{"before-init",  "lost-start", "lost-end", "absent-rank",
                                        "missing-data", "unfinished", "skipped"};
    static_assert(kLimits.size() == std::size_t(Limit::Skipped) + 1);
    QJsonArray gaps;
    for (const Gap& gap : m_gaps) {
        gaps << QJsonObject{{u"limit"_s, QString::fromLatin1(kLimits.at(std::size_t(gap.limit)))},
                            {u"reason"_s, gap.reason},
                            {u"ranks"_s, arrayOfRanks(gap.ranks)}};
    }
    QJsonObject json{{u"extent"_s, QString::fromLatin1(kExtents.at(std::size_t(extent())))},
                     {u"ranks"_s, arrayOfRanks(m_ranks)},
                     {u"gaps"_s, gaps}};
    if (!m_range.isEmpty()) {
        json[u"range"] = m_range;
    }
    return json;
}

QString negativeAnswer(const QString& claim, const Coverage& coverage) {
    switch (coverage.extent()) {
    case Coverage::Extent::Whole:
        return claim;
    case Coverage::Extent::Partial:
        return u"%1 in %2 (%3)"_s.arg(claim,
                                      coverage.range().isEmpty() ? u"the examined part"_s : coverage.range(),
                                      coverage.gapText());
    case Coverage::Extent::None:
        break;
    }
    return coverage.gaps().empty() ? u"nothing was examined"_s
                                   : u"nothing was examined: "_s + coverage.gapText();
}

QStringList negativeAnswerLines(const QString& claim, const Coverage& coverage, QStringList notes) {
    for (const Coverage::Gap& gap : coverage.gaps()) {
        if (!notes.contains(textOfGap(gap))) {
            notes << textOfGap(gap);
        }
    }
    QStringList lines{claim + u'.'};
    for (const QString& note : std::as_const(notes)) {
        lines << u"Note: %1."_s.arg(note);
    }
    return lines;
}

QString noteOnCoverage(const Coverage& coverage) {
    return coverage.gaps().empty() ? QString() : kPartlyExamined + coverage.gapText();
}

QStringList notesOnGaps(const Coverage& coverage) {
    QStringList notes;
    for (const Coverage::Gap& gap : coverage.gaps()) {
        if (gap.limit == Coverage::Limit::BeforeInit || gap.limit == Coverage::Limit::LostEnd) {
            notes << kPartlyExamined + textOfGap(gap);
        }
    }
    return notes;
}

} // namespace stopline::replay
