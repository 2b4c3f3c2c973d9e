// A number in the output that the user knows to be wrong.
#include "replay/causes/chains/good_operands.h"
#include "replay/causes/explanation/printed_numbers.h"
#include "replay/session/explain/abnormal_values.h"
#include "replay/session/explain/rules.h"
#include "replay/session/explain/suspicions.h"
#include "replay/session/explain/written_values.h"

#include <QFileInfo>

namespace stopline::replay {

using namespace Qt::StringLiterals;
using explain::Step;

namespace {

bool isInCollective(const Timeline& timeline, const OriginLink& link) {
    const auto call = timeline.callAt(link.rank, link.event);
    return call && timeline.collectiveOf(*call);
}

/// The trail has just passed a message that the statement `reader` has used. Tells whether the owner had
/// assigned the value again when it came to that statement itself.
Task<bool> findStaleGhost(Inquest& inquest, const Trail& trail, qsizetype reader, const Step& printed) {
    const QVector<OriginLink>& links = trail.chain.links;
    const auto sent =
        std::ranges::find(links.begin() + reader, links.end(), seek::Link::Kind::Sent, &OriginLink::kind);
    const OriginLink& read = links[reader];
    if (sent == links.end() || isInCollective(inquest.timeline(), *sent) ||
        trail.end().kind != seek::Link::Kind::Assigned || !read.target ||
        read.target->mark.stops.size() == 0) {
        co_return false;
    }
    experiment::Request request{
        experiment::Request::Kind::NextStore, trail.changeOfStore({}), {}, read.target->mark.stops.back().pc};
    request.change.event = sent->event.value() + 1 + read.event.value() - sent[-1].event.value();
    const seek::Query query = request.query();
    const Result<seek::Answer> answer = co_await attempt(inquest.ask(trail.end().rank, query));
    if (!answer || answer.value().links.empty() ||
        answer.value().links.front().spot.event <= sent->event.value()) {
        co_return false;
    }
    const seek::Link& store = answer.value().links.front();
    explain::Verdict& verdict = inquest.verdicts.emplace_front(explain::Verdict{
        u"This statement reads a stale ghost cell. Its owner has changed the value since the last exchange."_s});
    verdict.blame = Blame::Cause;
    verdict.add(Step::of(read, Step::Role::Cause));
    verdict.add(Step::of(*sent, Step::Role::Input));
    verdict.add(inquest.stepAt(sent->rank, store.spot, Step::Role::Input,
                               u"changed to "_s + trail.last.scalar.format(store.value)));
    verdict.addEffects(links.first(reader));
    verdict.add(printed);
    co_return true;
}

/// A value of another type is right where it is stored, so the cause is its first reader.
explain::Verdict verdictOnAbnormal(const Trail& trail) {
    explain::Verdict verdict{.claim = u"The number depends on %1."_s.arg(abnormalityAt(trail)),
                             .blame = Blame::Cause};
    QVector<OriginLink> links = trail.chain.links;
    while (isReadAsOtherType(trail) && links.size() > 1 && links.last().value == trail.end().value &&
           links.last().kind != seek::Link::Kind::Sent) {
        verdict.add(Step::of(links.takeLast(), Step::Role::Input));
    }
    verdict.addEffects(links);
    return verdict;
}

/// Adds the statements that compute, and leaves out those that only move a value. The first one is the cause.
void addComputation(explain::Verdict& verdict, const Trail& trail, const QString& name) {
    constexpr qsizetype kMostSteps = 9;
    const OriginLink& end = trail.end();
    const auto isHere = [&end](const Step& one) {
        return one.role != Step::Role::Effect && one.location.line == end.location.line &&
               one.location.file == end.location.file;
    };
    if (end.location.known() && verdict.steps.size() < kMostSteps && !trail.chain.copiedChoice() &&
        std::ranges::none_of(verdict.steps, isHere)) {
        const bool isFirst = verdict.steps.size() == 1;
        Step step = Step::of(end, isFirst ? Step::Role::Cause : Step::Role::Input);
        step.text.prepend(isFirst || name.startsWith(u'*') || name.contains(u' ') ? QString()
                                                                                  : name + u": "_s);
        verdict.add(step);
    }
}

/// Follows copies too. Returns the number of searches.
Task<int> extendPastCopies(Inquest& inquest, Trail& trail, const OriginChoice& choice) {
    constexpr int kMostCopies = 12;
    co_await extend(inquest, trail, choice);
    int searches = 1;
    for (; searches < kMostCopies && abnormalityAt(trail).isEmpty() && trail.chain.copiedChoice();
         ++searches) {
        co_await extendFurther(inquest, trail, 1);
    }
    co_return searches;
}

/// One operand of each array, and one contribution to a reduction, go before the others.
QVector<OriginChoice> variedOperands(const Trail& trail) {
    constexpr qsizetype kMostOperands = 6;
    QVector<OriginChoice> all = trail.values();
    if (trail.end().kind == seek::Link::Kind::Received) {
        std::ranges::stable_sort(all, std::greater(), [](const OriginChoice& one) {
            return std::abs(one.scalar.text().toDouble());
        });
        return all.mid(0, 2);
    }
    QVector<OriginChoice> varied;
    QVector<OriginChoice> others;
    QSet<QString> seen;
    for (const OriginChoice& one : std::as_const(all)) {
        const QString array = arrayOf(one);
        (!array.isEmpty() && seen.contains(array) ? others : varied) << one;
        seen << array;
    }
    return (varied + others).mid(0, std::max(varied.size(), kMostOperands));
}

/// Searches the operands breadth first. A line that was seen often is left out, so that the search gets past
/// loops.
Task<> searchOperands(Inquest& inquest, const Trail& start, const Step& printed) {
    constexpr int kMostSearches = 80;
    constexpr int kMostAtOneLine = 3;
    const QDeadlineTimer patience(inquest.deadline.remainingTime() / 4);
    std::deque<Trail> open{start};
    std::map<QString, int> seen;
    int searches = 0;
    for (; !open.empty() && searches < kMostSearches && !patience.hasExpired(); open.pop_front()) {
        if (!abnormalityAt(open.front()).isEmpty()) {
            inquest.verdicts = {verdictOnAbnormal(open.front())};
            inquest.verdicts.front().add(printed);
            co_return Unit{};
        }
        const QVector<OriginChoice> operands = variedOperands(open.front());
        for (const OriginChoice& operand : operands) {
            Trail trail = open.front();
            searches += co_await extendPastCopies(inquest, trail, operand);
            addComputation(inquest.verdicts.front(), trail, operand.scalar.expression);
            const bool isStale =
                co_await findStaleGhost(inquest, trail, open.front().chain.links.size() - 1, printed);
            if (isStale) {
                inquest.verdicts.resize(1);
                co_return Unit{};
            }
            if (!abnormalityAt(trail).isEmpty()) {
                open.insert(open.begin() + 1, trail);
                break;
            }
            if (++seen[trail.end().placeText()] <= kMostAtOneLine) {
                open.push_back(trail);
            }
        }
    }
    if (searches == 0) {
        co_return Unit{};
    }
    inquest.result.coverage.push_back(
        {u"a stale ghost cell, unset memory or an integer overflow"_s,
         {},
         {{u"only the nearest %1 operands were examined, and no library routine. A good run (`--reference`) lets the search choose among all"_s
               .arg(searches)}}});
    co_return Unit{};
}

Task<> explainWrittenNumber(Inquest& inquest) {
    const QString& wanted = inquest.request.output;
    const FileFindings journal = co_await listWrittenFiles(inquest);
    const std::function<explain::FileSearch()> work =
        std::bind_front(explain::findWrittenNumber, journal.outputs, wanted,
                        QDeadlineTimer(inquest.deadline.remainingTime() / 2));
    const explain::FileSearch found = co_await Inquest::inBackground(work);
    if (!found.first && found.gaps.empty()) {
        co_return failure(
            u"no line of the output has `%1` with a number at or after its end, and no file that the job has written has it"_s
                .arg(wanted));
    }
    if (!found.first) {
        const explain::FileGap& gap = found.gaps.front();
        co_return failure(
            u"`%1` was not found in %2: %3"_s.arg(wanted, QFileInfo(gap.file).fileName(), gap.reason));
    }
    const explain::WrittenNumber& written = *found.first;
    inquest.setSymptom(explain::Symptom::Number, written.sentence());
    inquest.setActivity(u"following the number"_s);
    const Result<PrintedValue> printed = co_await attempt(locateWritten(inquest, written));
    co_await followNumber(inquest, printed);
    co_return co_await searchCorruption(inquest, false);
}

} // namespace

Task<> explainNumber(Inquest& inquest) {
    const OutputMoments& output = inquest.searches.output();
    const QString& part = inquest.request.output;
    const auto found = std::ranges::find_if(output.lines(), [&part](const auto& one) {
        return explain::numberAt(QString::fromUtf8(one.text), part).has_value();
    });
    if (found == output.lines().end()) {
        co_return co_await explainWrittenNumber(inquest);
    }
    const RankId rank = found->rank;
    const QString line = QString::fromUtf8(found->text);
    const QString number = explain::numberAt(line, part).value().text;
    inquest.setSymptom(explain::Symptom::Number,
                       u"Rank %1 prints %2 in \"%3\"."_s.arg(rankText(rank), number, line.simplified()));
    inquest.setActivity(u"following the number"_s);
    const seek::Query query = co_await output.queryFor(std::size_t(found - output.lines().begin()));
    const Result<PrintedValue> printed = co_await attempt(locatePrinted(inquest, rank, query, number));
    co_await followNumber(inquest, printed);
    co_return co_await searchCorruption(inquest, false);
}

Task<> followNumber(Inquest& inquest, const Result<PrintedValue>& printed) {
    if (printed) {
        Trail start;
        co_await extendPastCopies(inquest, start, printed.value().choice);
        explain::Verdict& verdict = inquest.addLead(u"The number is computed here, from these inputs."_s);
        verdict.add(printed.value().step);
        addComputation(verdict, start, {});
        co_await searchOperands(inquest, start, printed.value().step);
    } else {
        inquest.note(u"The number was not followed: "_s + printed.error().text);
    }
    co_return Unit{};
}

} // namespace stopline::replay
