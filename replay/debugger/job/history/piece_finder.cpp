#include "replay/debugger/job/history/piece_finder.h"

#include "gdbmi/base/native/native_text.h"
#include "gdbmi/base/process/host_limits.h"
#include "replay/debugger/job/history/history_options.h"
#include "replay/model/describe/words.h"
#include "replay/protocol/history/history_error.h"
#include "replay/protocol/history/history_lookup.h"
#include "replay/protocol/history/joint_protocol.h"
#include "replay/protocol/history/stored_state.h"

#include <QDir>
#include <QFileInfo>

#include <algorithm>

namespace stopline::replay {

using namespace Qt::StringLiterals;

namespace {

constexpr qsizetype kMostPieceRanks = 4;

std::int64_t usualPieceNs() {
    return std::chrono::nanoseconds(ExtractionOptions().last).count();
}

/// "3h10m5.25s"
QString exactTimeText(std::chrono::milliseconds time) {
    const std::chrono::hh_mm_ss parts(time);
    const auto part = [](double count, QChar unit) {
        return count > 0 ? QString::number(count) + unit : QString();
    };
    const double seconds = double(parts.seconds().count()) + double(parts.subseconds().count()) / 1000;
    return part(double(parts.hours().count()), u'h') + part(double(parts.minutes().count()), u'm') +
           part(seconds, u's');
}

QString unusedPartName(const QString& recording) {
    const QFileInfo job(recording);
    for (int number = 1;; ++number) {
        const QString path =
            job.dir().filePath(u"%1-part%2.stopline"_s.arg(job.completeBaseName(), QString::number(number)));
        if (!QFileInfo::exists(path)) {
            return path;
        }
    }
}

} // namespace

QStringList HistoryPiece::arguments() const {
    QStringList words{u"replay"_s, recording};
    if (!step.isEmpty()) {
        words << u"--at"_s << u"step:"_s + step;
    } else if (at) {
        words << u"--at"_s << exactTimeText(*at);
    }
    QStringList numbers;
    for (const int rank : ranks) {
        numbers << QString::number(rank);
    }
    return words << u"--last"_s << exactTimeText(last) << u"--save"_s << numbers.join(u',') << u"-o"_s
                 << output;
}

PieceFinder::PieceFinder(HistorySource source) : m_source(std::move(source)) {
    // A new run may have moved the recording since it was opened.
    m_source.recording =
        findRunWithHistory(m_source.recording, m_source.started).value_or(m_source.recording);
    const Result<StoredHistory> stored = StoredHistory::open(m_source.recording, m_source.started);
    if (!stored) {
        throw history::HistoryError(toNative(stored.error().text));
    }
    m_history = stored.value();
    if (m_history.index.completeSets().empty()) {
        throw history::HistoryError("it has no complete set of images");
    }
}

HistoryPiece PieceFinder::piece(std::int64_t fromNs, std::int64_t toNs, QVector<int> ranks) const {
    const history::HistoryIndex& index = m_history.index;
    for (const int open : m_source.ranks) {
        if (!ranks.contains(open)) {
            ranks << open;
        }
    }
    HistoryPiece piece;
    piece.recording = m_source.recording;
    piece.ranks = ranks.mid(0, kMostPieceRanks);
    piece.output = unusedPartName(m_source.recording);
    std::chrono::nanoseconds end(m_history.endNs());
    if (std::chrono::nanoseconds(toNs) < end) {
        piece.at = std::chrono::ceil<std::chrono::milliseconds>(std::chrono::nanoseconds(toNs));
        end = *piece.at;
    }
    // A start before the set would make the replay begin with the set before that.
    piece.last =
        std::max(std::chrono::floor<std::chrono::milliseconds>(end - std::chrono::nanoseconds(fromNs)),
                 std::chrono::milliseconds(1));
    const history::ImageSet start = index.setBefore(fromNs).value_or(index.completeSets().front());
    const std::size_t count = index.hostOfRank.size();
    piece.fitsHost = history::replayBytes(start.imageBytes / count, count, std::size_t(piece.ranks.size())) <=
                     process::HostMemory::read().available;
    return piece;
}

std::vector<history::ImageSet> PieceFinder::olderSets() const {
    std::vector<history::ImageSet> sets = m_history.index.completeSets();
    std::erase_if(sets, [this](const history::ImageSet& set) { return set.timeNs >= m_source.fromNs; });
    std::ranges::reverse(sets);
    return sets;
}

HistoryPiece PieceFinder::withRank(int rank) const {
    const std::int64_t toNs = std::min(m_source.toNs, m_history.endNs());
    return piece(m_source.hasTime() ? m_source.fromNs : toNs - usualPieceNs(), toNs, {rank});
}

HistoryPiece PieceFinder::upToStep(int rank, const QString& step) const {
    HistoryPiece found = piece(m_history.endNs() - usualPieceNs(), m_history.endNs(), {rank});
    found.step = step;
    return found;
}

std::optional<HistoryPiece> PieceFinder::upToEvent(int rank, std::uint64_t event) const {
    constexpr std::uint64_t kLaterEvents = 4; // the call must have ended
    const history::HistoryIndex& index = m_history.index;
    const auto timeNs = history::timeOfEvent(m_history.folder, index, rank, event + kLaterEvents);
    const history::ImageSet first = index.completeSets().front();
    const std::uint64_t host = index.hostOfRank.at(std::size_t(rank));
    if (event <=
        history::StoredState::read(m_history.folder, first.number, host, rank).image.checkpoint.event) {
        return std::nullopt;
    }
    const std::int64_t toNs = timeNs.value_or(m_history.endNs());
    return piece(toNs - usualPieceNs(), toNs, {rank});
}

std::optional<HistoryPiece> PieceFinder::before(int rank) const {
    const std::vector<history::ImageSet> older = olderSets();
    return older.empty() ? std::nullopt : std::optional(piece(older.front().timeNs, m_source.fromNs, {rank}));
}

std::optional<HistoryPiece> PieceFinder::withChangeOf(int rank, const seek::Cell& cell) const {
    const std::vector<history::ImageSet> older = olderSets();
    const auto differing = std::ranges::find_if(older, [&](const history::ImageSet& set) {
        return history::memoryInSet(m_history.folder, m_history.index, set.number, rank, cell.address,
                                    cell.bytes.size()) != cell.bytes;
    });
    if (older.empty()) {
        return std::nullopt;
    }
    if (differing == older.end()) {
        HistoryPiece next = piece(older.front().timeNs, m_source.fromNs, {rank});
        next.finding = u"all older images of rank %1, back to %2, have this value at that address; it may "
                       u"have been written before, or again in between"_s.arg(
                           QString::number(rank), jobTimeText(older.back().timeNs));
        return next;
    }
    if (differing == older.begin()) {
        HistoryPiece next = piece(differing->timeNs, m_source.fromNs, {rank});
        next.finding = u"the image of rank %1 at %2 does not have this value at that address"_s.arg(
            QString::number(rank), jobTimeText(differing->timeNs));
        return next;
    }
    const history::ImageSet& oldestEqual = *std::prev(differing);
    HistoryPiece next = piece(differing->timeNs, oldestEqual.timeNs, {rank});
    next.finding =
        u"the images of rank %1 have this value at that address since %2, but not at %3; that is a "
        u"hint, because it may have been written again later"_s.arg(
            QString::number(rank), jobTimeText(oldestEqual.timeNs), jobTimeText(differing->timeNs));
    return next;
}

std::optional<HistoryPiece> PieceFinder::withFirstException() const {
    const std::vector<history::ImageSet> sets = m_history.index.completeSets();
    QVector<int> raised;
    auto set = sets.begin();
    for (; set != sets.end(); ++set) {
        const std::map<std::int32_t, bool> flags =
            history::floatFlagsInSet(m_history.folder, m_history.index, set->number);
        for (const auto& [rank, hasRaised] : flags) {
            if (hasRaised) {
                raised << rank;
            }
        }
        if (flags.size() < m_history.index.hostOfRank.size() || (set == sets.begin() && !raised.isEmpty())) {
            return before(m_source.ranks.front()); // the images do not tell
        }
        if (!raised.isEmpty()) {
            break;
        }
    }
    const std::int64_t fromNs = std::prev(set)->timeNs;
    const std::int64_t toNs = set != sets.end() ? set->timeNs : INT64_MAX;
    const bool hasRanks = std::ranges::all_of(raised.mid(0, kMostPieceRanks),
                                              [this](int rank) { return m_source.ranks.contains(rank); });
    if (m_source.fromNs <= fromNs && m_source.toNs >= toNs && hasRanks) {
        return std::nullopt;
    }
    HistoryPiece next = piece(fromNs, toNs, raised);
    next.finding = u"no image up to %1 has the flag of a floating-point exception"_s.arg(jobTimeText(fromNs));
    if (!raised.isEmpty()) {
        next.finding += u", and at %1 those of %2 %3 have one"_s.arg(
            jobTimeText(toNs), raised.size() == 1 ? u"rank"_s : u"ranks"_s, rankSetText(raised));
    }
    next.finding += u"; that is a hint, because it is the flag of one thread, and programs can clear it"_s;
    return next;
}

} // namespace stopline::replay
