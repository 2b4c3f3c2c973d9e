#include "replay/session/explain/nan_signs.h"

#include "replay/causes/explanation/printed_numbers.h"
#include "replay/session/search/nan_scan.h"

namespace stopline::replay {

using namespace Qt::StringLiterals;

std::vector<PrintedNan> printedNans(const Inquest& inquest, const char* word, std::size_t most) {
    const OutputMoments& output = inquest.searches.output();
    std::vector<PrintedNan> found;
    for (std::size_t i = 0; i < output.lines().size() && found.size() < most; ++i) {
        const OutputMoments::Printed& line = output.lines()[i];
        if (!inquest.isProgramOutput(line) || !line.text.toLower().contains(word)) {
            continue;
        }
        const QString text = QString::fromUtf8(line.text);
        const auto numbers = explain::numbersIn(text);
        const auto number = std::ranges::find_if(
            numbers, [word](const auto& one) { return one.text.contains(QLatin1String(word)); });
        if (number != numbers.end()) {
            found.push_back({i, line.rank, number->text,
                             u"%1 prints \"%2\"."_s.arg(
                                 line.rank.value() < 0 ? u"The job"_s : u"Rank "_s + rankText(line.rank),
                                 text.simplified())});
        }
    }
    return found;
}

namespace {

Task<> scanForNans(Inquest& inquest, NanScan& scan) {
    co_await inquest.beginQueries();
    const Result<qsizetype> first = co_await attempt(scan.run(NanList::Request::First));
    co_return first || scan.list().complete ? Status(Unit{}) : first.error();
}

} // namespace

Task<NanList> findFirstNans(Inquest& inquest) {
    constexpr double kShareOfBudget = 0.2;
    inquest.setActivity(u"looking for an earlier NaN"_s);
    NanScan scan(inquest.ranks, inquest.recording, inquest.searches.operation());
    const Status scanned = co_await inquest.within(kShareOfBudget, scanForNans(inquest, scan));
    NanList list = scan.list();
    list.notes = scanned ? list.notes : QStringList{scanned.error().text};
    co_return list;
}

Task<NanList> addFirstNanFact(Inquest& inquest) {
    constexpr qsizetype kMostLines = 3;
    const NanList list = co_await findFirstNans(inquest);
    explain::Fact fact{explain::Fact::Kind::Nan,
                       u"A NaN or an infinity arose earlier, first here. It can be a harmless one."_s};
    QSet<QString> seen;
    for (const NanOperation& one : list.operations) {
        const OriginLink& link = one.link;
        if (!seen.contains(link.placeText()) && fact.frames.size() < kMostLines) {
            fact.frames.append({u"[%1]"_s.arg(rankText(link.rank)),
                                link.location,
                                inquest.statementAt(link.location),
                                {{link.what, link.value}}});
        }
        seen << link.placeText();
    }
    if (!fact.frames.isEmpty()) {
        inquest.result.facts.push_back(fact);
        co_return list;
    }
    explain::Coverage coverage{
        u"an earlier operation that made a NaN or an infinity, as far as the processor's flags tell"_s};
    for (const QString& reason : list.notes) {
        coverage.gaps.push_back({reason});
    }
    inquest.result.coverage.push_back(coverage);
    co_return list;
}

} // namespace stopline::replay
