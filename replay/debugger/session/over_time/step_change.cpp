#include "replay/debugger/session/over_time/step_change.h"

#include "gdbmi/base/tasks/task_group.h"
#include "replay/debugger/queries/rank_sentence.h"
#include "replay/debugger/session/over_time/isolated_change.h"
#include "replay/debugger/session/over_time/loop_question.h"
#include "replay/debugger/session/steps/patient_query.h"
#include "replay/model/describe/words.h"

#include <QRegularExpression>

#include <cmath>

namespace stopline::replay {

using namespace Qt::StringLiterals;

namespace {

constexpr std::size_t kListedCells = 5;
constexpr std::size_t kIsolatedCells = 3;

/// The elements of one rank at both ends of the step.
struct StepEnds {
    std::vector<double> before;
    std::vector<double> after;
    states::ElementsRead read;
};

Task<const StepLoop*> measuredLoop(RankPast::Access session, RankId rank, StepNeeds needs) {
    needs.isPatient = true;
    co_await session.timeSteps().prepare(rank, needs);
    const StepLoop* loop = session.timeSteps().chosen(rank);
    if (loop == nullptr) {
        co_return failure(rankSentence(rank, "has reached no time loop; `time-steps` lists its loops"));
    }
    co_return loop;
}

bool standsAt(const RankView& view, const seek::Mark& mark, const std::optional<seek::Spot>& spot) {
    if (!spot || view.place.event.value() != spot->event) {
        return false;
    }
    const bool hasSameMark =
        mark.pending().empty() && mark.calls == spot->moment.calls && mark.hops == spot->moment.hops;
    return spot->pc == 0 || hasSameMark || view.location.line == spot->line;
}

Task<StepNumber> shownStep(RankPast::Access session, RankId rank) {
    const seek::Mark mark = co_await RankPast(session, rank).shownMark();
    const StepNeeds none;
    const StepLoop* loop = co_await measuredLoop(session, rank, none);
    const RankView view = session.ranks().rank(rank);
    const Timeline& timeline = session.recording().timeline();
    if (loop->exit && standsAt(view, mark, spotOfBorder(*loop, lastBorderOf(*loop), timeline))) {
        co_return loop->last();
    }
    const StepSpan here = session.timeSteps().stepsOf(view);
    if (here.last < here.first) {
        co_return failure(
            rankSentence(rank, "stands outside the time loop; `goto-time-step` takes it to a step"));
    }
    const StepPass* pass = loop->find(here.last);
    if (pass == nullptr || pass == &loop->passes.front() || !standsAt(view, mark, pass->head.spot)) {
        co_return here.first;
    }
    // The pass before it may not have been scanned yet.
    const StepNeeds earlier{.steps = {here.last - 1}};
    loop = co_await measuredLoop(session, rank, earlier);
    co_return std::prev(std::ranges::lower_bound(loop->passes, here.last, {}, &StepPass::number))->number;
}

Task<seek::Query> queryForChange(RankPast::Access session, RankId rank, QString expression,
                                 StepChange& change) {
    const StepNeeds needs{.steps = {change.step}};
    const StepLoop* loop = co_await measuredLoop(session, rank, needs);
    const StepPass* pass = loop->find(change.step);
    if (pass == nullptr || !pass->head.spot) {
        co_return failure(
            rankSentence(rank, "has no start of time step " + std::to_string(change.step) + " in its past"));
    }
    const StepNumber end = pass == &loop->passes.back() ? change.step + 1 : std::next(pass)->number;
    const states::ChangeRequest request{.question = questionInLoop(expression, loop),
                                        .before = *pass->head.spot,
                                        .after = spotOfBorder(*loop, end, session.recording().timeline())};
    seek::Query query = request;
    if (!request.after) {
        change.isUnfinished = true;
        query.mark = co_await RankPast(session, rank).shownMark();
    }
    co_return query;
}

Task<StepEnds> readStepEnds(RankPast::Access session, RankId rank, QString expression, StepChange& change) {
    const seek::Query query = co_await queryForChange(session, rank, expression, change);
    const auto ends = std::make_shared<StepEnds>();
    const PartHandler collect = [ends](const seek::Answer& part) {
        const auto block = part.result.as<states::ElementBlock>().value_or(states::ElementBlock());
        std::vector<double>& values = block.isAfter ? ends->after : ends->before;
        values.resize(block.first); // the query may have begun again
        values.insert(values.end(), block.values.begin(), block.values.end());
    };
    const seek::Answer answer = co_await askAfterOthers(session.searches(), rank, query, collect);
    if (!answer.error.empty()) {
        co_return failure(rankSentence(rank, answer.error));
    }
    ends->read = answer.resultOf<states::ChangeRequest>();
    co_return std::move(*ends);
}

double weightOf(const ChangedCell& cell) {
    return std::isnan(cell.change()) ? INFINITY : std::fabs(cell.change());
}

bool isGhostCell(const ArrayBlock& block, qint64 element) {
    for (std::size_t axis = 0; axis < block.extent.size(); ++axis) {
        const qint64 inner = element % block.lengthWithGhosts(axis) - block.ghosts[axis];
        if (inner < 0 || inner >= block.extent[axis]) {
            return true;
        }
        element /= block.lengthWithGhosts(axis);
    }
    return false;
}

QString nameOfCell(const QString& expression, const ArrayLayout& layout, qint64 element,
                   const states::ElementsRead& read) {
    const QStringList all = layout.subscripts(element);
    QStringList varying;
    for (qsizetype i = 0; i < all.size(); ++i) {
        if (std::size_t(i) < read.origins.size()) {
            const states::SliceOrigin& origin = read.origins[std::size_t(i)];
            varying << QString::number(origin.first + all[i].toLongLong() * origin.step);
            continue;
        }
        const ArrayLayout::Axis& axis = layout.axes[layout.fortran ? i : all.size() - 1 - i];
        if (axis.fixed) {
            continue;
        }
        if (axis.width != 0 && !varying.isEmpty()) { // Flat storage has only one subscript.
            varying << QString::number(std::exchange(varying.last(), QString()).toLongLong() * axis.width +
                                       all[i].toLongLong());
        } else {
            varying << all[i];
        }
    }
    return withSubscripts(expression, varying, layout.fortran, read.isPython).remove(u"[]"_s);
}

/// Notes a cell of the block if it is among the largest changes, or among the most isolated ones.
void rankCell(const ArrayBlock& block, std::span<const double> changes, ChangedCell cell,
              StepChange& change) {
    if (isGhostCell(block, cell.element)) {
        return;
    }
    std::vector<ChangedCell>& largest = change.largest;
    if (weightOf(cell) > (largest.size() < kListedCells ? 0 : weightOf(largest.back()))) {
        largest.insert(std::ranges::upper_bound(largest, weightOf(cell), std::greater(), weightOf), cell);
        largest.resize(std::min(largest.size(), kListedCells));
    }
    std::vector<ChangedCell>& isolated = change.isolated;
    const double least = isolated.size() < kIsolatedCells ? 0 : isolated.back().isolation;
    cell.isolation = isolationOf(block, changes, cell.element, least);
    if (cell.isolation > least) {
        isolated.insert(
            std::ranges::upper_bound(isolated, cell.isolation, std::greater(), &ChangedCell::isolation),
            cell);
        isolated.resize(std::min(isolated.size(), kIsolatedCells));
    }
}

/// Replaces the block's values by their changes, and adds its remarkable cells to `change`.
Task<> subtractEnds(ArrayBlock& block, const StepEnds& ends, QString expression, StepChange& change) {
    constexpr qint64 kElementsPerTurn = 100'000;
    const RankId rank = block.data->rank();
    const ArrayLayout shown = block.data->layout();
    if (std::ssize(ends.before) != shown.count() || std::ssize(ends.after) != shown.count()) {
        co_return failure(u"rank %1 has %2 elements here, but %3 at the start of the step and %4 at its end"_s
                              .arg(rankText(rank))
                              .arg(shown.count())
                              .arg(ends.before.size())
                              .arg(ends.after.size()));
    }
    ArrayLayout layout = shown;
    layout.element = ArrayLayout::Element::Real;
    layout.size = sizeof(double);
    const auto difference = std::make_shared<ArrayData>(rank, layout);
    const auto cellAt = [&](qint64 element) {
        return ChangedCell{.rank = rank,
                           .element = element,
                           .before = ends.before[std::size_t(element)],
                           .after = ends.after[std::size_t(element)]};
    };
    std::vector<double> changes;
    changes.reserve(ends.before.size());
    for (qint64 first = 0; first < shown.count(); first += kElementsPerTurn) {
        const qint64 end = std::min(first + kElementsPerTurn, shown.count());
        for (qint64 i = first; i < end; ++i) {
            changes.push_back(cellAt(i).change());
        }
        difference->append(reinterpret_cast<const char*>(&changes[std::size_t(first)]), end - first);
        co_await nextTurn();
    }
    for (qint64 first = 0; first < shown.count(); first += kElementsPerTurn) {
        for (qint64 i = first; i < std::min(first + kElementsPerTurn, shown.count()); ++i) {
            rankCell(block, changes, cellAt(i), change);
        }
        co_await nextTurn();
    }
    const auto nameIfOwn = [&](ChangedCell& cell) {
        if (cell.rank == rank) {
            cell.name = nameOfCell(expression, shown, cell.element, ends.read);
        }
    };
    std::ranges::for_each(change.largest, nameIfOwn);
    std::ranges::for_each(change.isolated, nameIfOwn);
    block.data = difference;
    co_return Unit{};
}

} // namespace

double ChangedCell::change() const {
    return before == after || (std::isnan(before) && std::isnan(after)) ? 0 : after - before;
}

bool StepChange::hasOtherIsolated() const {
    return !std::ranges::all_of(isolated, [this](const ChangedCell& cell) {
        return std::ranges::any_of(largest, [&cell](const ChangedCell& one) {
            return one.rank == cell.rank && one.element == cell.element;
        });
    });
}

QString StepChange::text() const {
    return u"within time step %1%2"_s.arg(step).arg(isUnfinished ? u" so far"_s : QString());
}

Task<StepChange> findStepChange(RankPast::Access session, RankId shown, WholeArrayPtr whole,
                                QString expression) {
    const auto isOfShown = [shown](const ArrayBlock& block) { return block.data->rank() == shown; };
    const RankId leader =
        std::ranges::any_of(whole->blocks, isOfShown) ? shown : whole->blocks.front().data->rank();
    StepChange change;
    change.step = co_await shownStep(session, leader);
    std::vector<Task<StepEnds>> replays;
    for (const ArrayBlock& block : whole->blocks) {
        replays.push_back(readStepEnds(session, block.data->rank(), expression, change));
    }
    const std::vector<Result<StepEnds>> ends = co_await allOf(replays);
    const auto result = std::make_shared<WholeArray>(*whole);
    for (std::size_t i = 0; i < ends.size(); ++i) {
        if (!ends[i]) {
            co_return ends[i].error();
        }
        co_await subtractEnds(result->blocks[i], ends[i].value(), expression, change);
    }
    change.array = result;
    co_return change;
}

bool takeChangeClause(QString& text) {
    // A variable may have that name, so an operator beside the word rules it out.
    static const QRegularExpression clause(
        uR"((?<=[\w)\]])(?<!offset)\s+change(?=$|\s+(grid|ghost|offset|transposed)\b))"_s);
    const bool hasClause = text.contains(clause);
    text.remove(clause);
    return hasClause;
}

QString withSubscripts(const QString& slice, QStringList subscripts, bool isFortran, bool isPython) {
    static const QRegularExpression scope(uR"((?<=[A-Za-z_])::(?=[A-Za-z_]))"_s);
    QString text;
    QString subscript;
    int depth = 0;
    bool isRange = false;
    const QString masked = QString(slice).replace(scope, u"__"_s);
    for (qsizetype i = 0; i < slice.size(); ++i) {
        const QChar c = masked[i];
        const bool closes = c == u')' || c == u']';
        if (depth == 1 && (closes || c == u',')) {
            text += (isRange && !subscripts.isEmpty() ? subscripts.takeFirst() : subscript) + c;
            subscript.clear();
            isRange = false;
        } else {
            (depth == 0 ? text : subscript) += slice[i];
            isRange = isRange || (depth == 1 && c == u':');
        }
        depth += int(c == u'(' || c == u'[') - int(closes);
    }
    if (subscripts.isEmpty()) {
        return text;
    }
    return isFortran ? text + u'(' + subscripts.join(u',') + u')'
                     : text + u'[' + subscripts.join(isPython ? u"," : u"][") + u']';
}

} // namespace stopline::replay
