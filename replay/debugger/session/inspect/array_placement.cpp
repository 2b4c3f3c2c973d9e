#include "replay/debugger/session/inspect/array_placement.h"

#include "replay/debugger/session/inspect/placement_search.h"
#include "replay/debugger/session/inspect/rank_queries.h"
#include "replay/debugger/session/language/language.h"
#include "replay/model/describe/words.h"
#include "replay/model/recording/communicator_log.h"

#include <QRegularExpression>

#include <numeric>

namespace stopline::replay {

using namespace Qt::StringLiterals;

namespace {

constexpr qint64 kLargestSubscript = qint64(1) << 40;

Error badPlacement(const QString& text) {
    return {ErrorCode::Unavailable, text};
}

/// Nothing if one is no number, or below `least`.
std::optional<std::vector<qint64>> readNumbers(const QString& text, QChar separator, int least) {
    std::vector<qint64> numbers;
    for (const QString& word : text.split(separator)) {
        bool ok = false;
        if (numbers.emplace_back(word.trimmed().toInt(&ok)) < least || !ok) {
            return std::nullopt;
        }
    }
    return numbers;
}

/// At the commas outside brackets.
QStringList splitExpressions(const QString& text) {
    QStringList parts(1);
    int depth = 0;
    for (const QChar letter : text) {
        if (u"([{"_s.contains(letter)) {
            ++depth;
        } else if (u")]}"_s.contains(letter)) {
            --depth;
        }
        if (letter == u',' && depth == 0) {
            parts << QString();
        } else {
            parts.last() += letter;
        }
    }
    return parts;
}

Status cutBlocks(WholeArray& whole, const Arrays& arrays, const QString& ghostText) {
    auto ghosts = ghostText.isEmpty() ? std::vector<qint64>{0} : readNumbers(ghostText, u',', 0);
    if (!ghosts || (ghosts->size() != 1 && ghosts->size() != whole.dimensions)) {
        return badPlacement(u"Give one ghost width, or one for each of the %1 ranges, as in 2 or 2,0."_s.arg(
            whole.dimensions));
    }
    ghosts->resize(whole.dimensions, ghosts->front());
    for (const auto& array : arrays) {
        const QVector<ArrayLayout::Axis> ranges = rangesOf(*array);
        if (std::size_t(ranges.size()) != whole.dimensions) {
            return badPlacement(
                u"The slice of rank %1 has another number of ranges. Choose ranks with the same array."_s.arg(
                    rankText(array->rank())));
        }
        if (array->count() == 0) {
            continue;
        }
        ArrayBlock& block = whole.blocks.emplace_back(ArrayBlock{array});
        for (std::size_t axis = 0; axis < whole.dimensions; ++axis) {
            block.ghosts[axis] = block.upperGhosts[axis] = (*ghosts)[whole.subscriptOf(axis)];
            block.extent[axis] = ranges[qsizetype(axis)].length - 2 * block.ghosts[axis];
            if (block.extent[axis] < 1) {
                return badPlacement(
                    u"The ghost cells cover all of %1 on rank %2. Give a smaller width."_s.arg(
                        array->layout().shapeText(), rankText(array->rank())));
            }
        }
    }
    return whole.blocks.empty() ? Status(badPlacement(u"The slice is empty on all ranks."_s)) : Unit{};
}

Status placeByOffsets(WholeArray& whole, const PlacementFacts& facts) {
    for (ArrayBlock& block : whole.blocks) {
        const auto offsets = facts.offsets.find(block.data->rank());
        if (offsets == facts.offsets.end() || offsets->second.size() != whole.dimensions) {
            return badPlacement(
                u"Give one offset for each of the %1 ranges, separated by commas."_s.arg(whole.dimensions));
        }
        if (std::ranges::any_of(rangesOf(*block.data), [](const auto& axis) { return axis.step != 1; })) {
            return badPlacement(
                u"Offsets do not fit a slice with a step. Leave the step out, or give a grid."_s);
        }
        for (std::size_t axis = 0; axis < whole.dimensions; ++axis) {
            block.origin[axis] = offsets->second[whole.subscriptOf(axis)];
        }
    }
    whole.placement = u"placed by offsets"_s;
    for (auto one = whole.blocks.begin(); one != whole.blocks.end() && whole.doubts.isEmpty(); ++one) {
        const auto other = std::find_if(one + 1, whole.blocks.end(),
                                        [&](const auto& block) { return one->overlaps(block); });
        if (other != whole.blocks.end()) {
            whole.doubts << u"The blocks of ranks %1 and %2 overlap. Check the offsets and the ghost width."_s
                                .arg(rankText(one->data->rank()), rankText(other->data->rank()));
        }
    }
    return Unit{};
}

/// `extents` has one entry for each axis. `members` are numbered along axis 0 first, or else along it last.
void placeOnGrid(WholeArray& whole, const std::vector<qint64>& extents, const QVector<RankId>& members,
                 bool fastestFirst) {
    std::map<RankId, qint64> positions;
    for (const RankId member : members) {
        positions.emplace(member, std::ssize(positions));
    }
    qint64 ranksPerStep = 1;
    for (std::size_t turn = 0; turn < whole.dimensions; ++turn) {
        const std::size_t axis = fastestFirst ? turn : whole.dimensions - 1 - turn;
        const auto coordinate = [&](const ArrayBlock& block) {
            return std::size_t(positions[block.data->rank()] / ranksPerStep % extents[axis]);
        };
        const auto count = std::size_t(extents[axis]);
        std::vector<qint64> widths(count);
        bool uneven = false;
        for (const ArrayBlock& block : whole.blocks) {
            qint64& width = widths[coordinate(block)];
            uneven = uneven || (width != 0 && width != block.extent[axis]);
            width = std::max(width, block.extent[axis]);
        }
        if (uneven && std::exchange(whole.fits, false)) {
            whole.doubts
                << u"The blocks do not fit this grid. Transpose it, or give another grid or offsets."_s;
        }
        std::ranges::replace(widths, 0, qint64(std::ranges::max(widths))); // leaves room for missing ranks
        std::exclusive_scan(widths.begin(), widths.end(), widths.begin(), qint64(whole.fortran ? 1 : 0));
        for (ArrayBlock& block : whole.blocks) {
            block.origin[axis] = widths[coordinate(block)];
        }
        ranksPerStep *= extents[axis];
    }
}

Status placeByGrid(WholeArray& whole, const PlacementRequest& request, const PlacementFacts& facts) {
    const bool cartesian = request.grid.isEmpty() && facts.cartesian;
    const QVector<RankId> members = cartesian ? facts.cartesian->members : facts.ranks;
    std::optional<std::vector<qint64>> extents;
    if (cartesian) {
        extents = facts.cartesian->extents;
    } else if (request.grid.isEmpty()) {
        extents = std::vector<qint64>{members.size()};
    } else {
        extents = readNumbers(request.grid.toLower(), u'x', 1);
    }
    if (!extents ||
        std::accumulate(extents->begin(), extents->end(), 1.0, std::multiplies()) != double(members.size())) {
        return badPlacement(u"The grid must have %1 ranks, as in %1x1."_s.arg(members.size()));
    }
    const QString given = gridText(*extents);
    if (extents->size() > whole.dimensions) {
        std::erase(*extents, 1);
    }
    if (extents->size() > whole.dimensions) {
        return badPlacement(
            u"The grid %1 has more dimensions than the slice has ranges. Take the whole array, or give "
            u"another grid or offsets."_s.arg(given));
    }
    if (cartesian && request.transposed) {
        std::ranges::reverse(*extents);
    }
    if (!whole.fortran) {
        std::ranges::reverse(*extents);
    }
    extents->insert(extents->begin(), whole.dimensions - extents->size(),
                    1); // a smaller grid divides the slowest
    placeOnGrid(whole, *extents, members, (!cartesian || !whole.fortran) != request.transposed);
    whole.placement = u"grid "_s + given + (cartesian ? u" of "_s + facts.cartesian->name : QString()) +
                      (request.transposed ? u", transposed"_s : QString());
    if (request.grid.isEmpty() && !cartesian && members.size() > 1) {
        whole.placement = u"in the order of the ranks"_s;
        if (whole.dimensions > 1) {
            whole.doubts = {
                u"These ranks have no Cartesian communicator. Give a grid or offsets if they are not stacked."_s};
        }
    }
    return Unit{};
}

/// The first one that has all the ranks.
std::optional<ProcessGrid> cartesianGrid(const Timeline& timeline, const CommunicatorLog& log, RankId rank,
                                         const QVector<RankId>& ranks) {
    for (const CommunicatorLog::Grid& grid : log.grids()) {
        const auto call = timeline.callAt(rank, grid.made);
        if (!call || timeline.call(*call).end.value() == 0) {
            continue;
        }
        const CommIndex comm = timeline.details(rank, timeline.call(*call).endDetails).newComm;
        const QVector<RankId> members =
            comm == kNoComm ? QVector<RankId>() : communicatorRanks(timeline, rank, comm);
        if (std::ranges::all_of(ranks, [&members](RankId one) { return members.contains(one); })) {
            return ProcessGrid{
                {grid.extents.begin(), grid.extents.end()}, members, u"communicator %1"_s.arg(comm.value())};
        }
    }
    return std::nullopt;
}

Status takeOffsets(PlacementFacts& facts, std::size_t subscript, const QString& expression,
                   const QVector<AnswerGroup>& groups) {
    for (const AnswerGroup& group : groups) {
        if (!group.number || *group.number != std::trunc(*group.number) ||
            std::abs(*group.number) > kLargestSubscript) {
            return badPlacement(u"The offset %1 is no subscript on %2: %3"_s.arg(
                expression, rankListText(group.ranks), group.text));
        }
        for (const RankId rank : group.ranks) {
            std::vector<qint64>& offsets = facts.offsets[rank];
            offsets.resize(std::max(offsets.size(), subscript + 1));
            offsets[subscript] = qint64(*group.number);
        }
    }
    return Unit{};
}

} // namespace

QString gridText(const std::vector<qint64>& extents) {
    QStringList words;
    for (const qint64 extent : extents) {
        words << QString::number(extent);
    }
    return words.join(u'x');
}

QVector<ArrayLayout::Axis> rangesOf(const ArrayData& array) {
    QVector<ArrayLayout::Axis> axes = array.layout().axes;
    axes.removeIf([](const ArrayLayout::Axis& axis) { return axis.fixed; });
    return axes;
}

PlacementRequest PlacementRequest::take(QString& text) {
    // A variable may have the name of a clause, so an operator beside the word rules it out.
    static const QRegularExpression last(
        uR"(^(.*[\w)\]])\s+(?:(grid|ghost)\s+(-?\d.*)|(offset)\s+([\w(*-].*)|transposed)$)"_s);
    PlacementRequest request;
    for (auto match = last.match(text); match.hasMatch(); match = last.match(text)) {
        if (match.hasCaptured(2)) {
            (match.captured(2) == u"grid" ? request.grid : request.ghosts) = match.captured(3);
        } else if (match.hasCaptured(4)) {
            request.offsets = match.captured(5);
        } else {
            request.transposed = true;
        }
        text = match.captured(1);
    }
    return request;
}

Result<WholeArrayPtr> placeArrays(const Arrays& arrays, const PlacementRequest& request,
                                  const PlacementFacts& facts) {
    if (arrays.isEmpty()) {
        return badPlacement(u"No rank has the array."_s);
    }
    if (!request.grid.isEmpty() && !request.offsets.isEmpty()) {
        return badPlacement(u"Give a grid or offsets, not both."_s);
    }
    WholeArray whole;
    whole.fortran = arrays.first()->layout().fortran;
    whole.dimensions = std::size_t(rangesOf(*arrays.first()).size());
    if (whole.dimensions < 1 || whole.dimensions > whole.extent.size()) {
        return badPlacement(
            u"The slice has %1 ranges. Take one with one, two or three."_s.arg(whole.dimensions));
    }
    Status status = cutBlocks(whole, arrays, request.ghosts);
    if (status) {
        status =
            request.offsets.isEmpty() ? placeByGrid(whole, request, facts) : placeByOffsets(whole, facts);
    }
    if (!status) {
        return status.error();
    }
    for (std::size_t axis = 0; axis < whole.dimensions; ++axis) {
        qint64 end = -kLargestSubscript;
        whole.origin[axis] = kLargestSubscript;
        for (const ArrayBlock& block : whole.blocks) {
            whole.origin[axis] = std::min(whole.origin[axis], block.origin[axis]);
            end = std::max(end, block.origin[axis] + block.extent[axis]);
        }
        whole.extent[axis] = end - whole.origin[axis];
    }
    return WholeArrayPtr(std::make_shared<WholeArray>(std::move(whole)));
}

Task<WholeArrayPtr> assembleArray(Uses<RankApi, InspectorApi, RecordingApi> session, Arrays arrays,
                                  QVector<RankId> ranks, QString function, PlacementRequest request) {
    PlacementFacts facts{ranks};
    QVector<RankId> present;
    for (const auto& array : arrays) {
        present << array->rank();
    }
    if (!present.isEmpty() && !session.ranks().isExternal()) {
        facts.cartesian =
            cartesianGrid(session.recording().timeline(), session.recording().communicators(present.first()),
                          present.first(), ranks);
    }
    const QStringList offsets =
        request.offsets.isEmpty() || present.isEmpty() ? QStringList() : splitExpressions(request.offsets);
    std::vector<Task<QVector<AnswerGroup>>> evaluations;
    for (const QString& offset : offsets) {
        const QString expression = offset.trimmed();
        if (languageOf(currentFrame(session.inspector(), session.ranks().rank(present.first())))
                .assigns(expression)) {
            co_return badPlacement(u"The offset %1 would change the program."_s.arg(expression));
        }
        evaluations.push_back(evaluateAcross(session.inspector(), present, function, expression));
    }
    const auto values = co_await allOf(evaluations);
    for (std::size_t subscript = 0; subscript < values.size(); ++subscript) {
        const QVector<AnswerGroup> groups = co_await values[subscript];
        const Status taken = takeOffsets(facts, subscript, offsets[qsizetype(subscript)].trimmed(), groups);
        co_await taken;
    }
    co_return fitArrays(arrays, request, facts);
}

} // namespace stopline::replay
