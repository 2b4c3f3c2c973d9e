#include "replay/analyses/session/good_run/good_run_reader.h"

#include "replay/analyses/comparison/differences/run_pair.h"
#include "replay/protocol/background_protocol.h"
#include "replay/protocol/experiment_protocol.h"

#include <QDir>
#include <QFileInfo>
#include <QScopeGuard>

namespace stopline::replay {

namespace {

/// Lines of one file, with those of the good run's version; 0 where that has none.
struct MatchedLines {
    std::string file;
    std::map<int, int> lines = {};
    std::string goodFile = {};

    void match(parting::RunPair& runs) try {
        for (auto& [own, good] : lines) {
            const parting::Statement found = runs.sources().at(parting::Run::Bad, file, own);
            if (found.state != parting::Statement::State::Alone) {
                good = std::min(found.other().first + own - found.own().first, found.other().last);
                goodFile = found.other().file;
            }
        }
    } catch (const compare::CompareError&) {
        goodFile.clear();
    }
};

} // namespace

bool GoodRunReader::hasGoodRun() const {
    return QFileInfo(m_comparison.options().reference).isFile();
}

Task<seek::Spot> GoodRunReader::findGoodPlace(RankId rank, bool inBackground) {
    if (!hasGoodRun()) {
        co_return noGoodRun();
    }
    const QString recording = m_comparison.options().reference;
    const std::tuple wanted(recording, QFileInfo(recording).lastModified(), rank);
    if (std::exchange(m_replayed, wanted) != wanted) {
        m_good.emplace(m_ranks, m_search, m_comparison, m_sessions);
        if (inBackground) {
            m_good->paths().stayInBackground();
        }
        m_good->chain().prepare(recording, rank);
    }
    co_await m_good->awaitReplay();
    const auto endWorker = qScopeGuard([this] { m_good->paths().cancel(); });
    const seek::Spot own = co_await m_good->ownPlace(rank);
    co_return co_await m_good->counterpartOf(rank, own);
}

Task<CallNotes> GoodRunReader::compareCall() {
    ReadCall call = lastCall();
    const RankId rank = call.question.rank;
    const seek::Spot place = co_await findGoodPlace(rank, true);
    const auto endWorker = qScopeGuard([this] { m_good->paths().cancel(); });
    const QString recording = m_comparison.options().reference;
    seek::Mark moment = place.moment;
    if (place.pc == 0) { // in an MPI call
        const Mark own = co_await m_search.currentMark(rank);
        moment = own.hops.empty() ? Mark{own.calls} : Mark::endOf(own.calls);
        const seek::Query spot = experiment::SpotRequest{.moment = moment};
        const seek::Query goodSpot = seek::inBackground(spot);
        const seek::Answer here = co_await ask(rank, spot);
        const seek::Answer there = co_await m_good->chain().require(recording, rank, goodSpot);
        if (here.resultOf<experiment::SpotRequest>().event !=
            there.resultOf<experiment::SpotRequest>().event) {
            co_return failure(
                QObject::tr("it has made other library calls up to this MPI call; step to a line"));
        }
    }
    seek::ReadingRequest request = requestFor(call.question);
    request.frame = call.reading.frame;
    request.onlyRecent = false;
    request.loops = call.reading.loops;
    std::erase_if(request.loops, [](const seek::ReadLoop& loop) { return loop.count == 0; });
    call.reading.loops = request.loops;

    const auto matched = std::make_shared<MatchedLines>();
    matched->file = QDir::cleanPath(call.question.frames.last().fullName).toStdString();
    std::map<int, int>& lines = matched->lines;
    lines[request.line] = 0;
    for (const auto& [line, note] : call.notes.lines) {
        lines[line] = 0;
    }
    for (const seek::ReadLoop& loop : request.loops) {
        lines[loop.last] = 0;
    }
    const std::function<void(parting::RunPair&)> work = std::bind_front(&MatchedLines::match, matched);
    co_await m_good->paths().examine(work);
    request.fileName = QFileInfo(QString::fromStdString(matched->goodFile)).fileName().toStdString();
    request.line = lines.at(request.line);
    for (seek::ReadLoop& loop : request.loops) {
        loop = {lines.at(loop.head), lines.at(loop.head) + loop.body - loop.head, lines.at(loop.last),
                loop.shown};
    }
    const seek::Query query = seek::inBackground({request, moment});
    const seek::Answer answer = co_await m_good->chain().require(recording, rank, query);
    const auto reading = dataOfAnswer<seek::CallReading>(answer);
    const seek::CallReading good = co_await reading;
    if (matched->goodFile.empty() || good.loops.size() != request.loops.size() ||
        good.isBlurred != call.reading.isBlurred) {
        co_return failure(
            QObject::tr("its version of this function has other loops or another optimisation"));
    }
    CallNotes notes = call.notes;
    addGoodValues(notes, call.reading, good, lines);
    co_return notes;
}

Task<std::shared_ptr<const Implementations>> GoodRunReader::visitGoodRun(RankId rank) {
    const seek::Spot place = co_await findGoodPlace(rank, false); // the user has asked for it
    m_good->chain().goTo(place);
    co_await m_good->awaitReplay();
    co_return m_good->session();
}

} // namespace stopline::replay
