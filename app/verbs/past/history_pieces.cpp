#include "app/verbs/past/history_pieces.h"

#include "app/dispatch/front_end_state.h"
#include "app/dispatch/invocation.h"
#include "app/verbs/operations.h"
#include "app/verbs/past/origin_report.h"
#include "gdbmi/base/native/native_text.h"
#include "replay/debugger/launcher/launcher.h"
#include "replay/debugger/session/api/saved_rank_api.h"
#include "replay/debugger/session/steps/time_steps.h"
#include "replay/model/describe/words.h"
#include "replay/model/timeline/background_tasks.h"
#include "replay/protocol/history/history_error.h"

#include <QCoreApplication>
#include <QFileInfo>
#include <QJsonArray>
#include <QProcess>
#include <QScopeGuard>

#include <future>

namespace stopline::app {

using namespace Qt::StringLiterals;
using namespace replay;

namespace {

PieceOffer& offerOf(const Context& c) {
    return c.dispatcher.frontEnd().pieceOffer();
}

using PieceSearch = std::function<std::optional<HistoryPiece>(const PieceFinder&)>;

std::optional<HistorySource> historyBehind(const Context& c) {
    const SavedRankApi* saved = c.session.savedRanks();
    return saved != nullptr ? saved->history() : std::nullopt;
}

/// Makes the piece that of `extract`, and returns the notes for the user.
Task<QStringList> findPiece(Context& c, HistorySource source, PieceSearch search, PieceSequel sequel) {
    const auto task = std::make_shared<std::packaged_task<std::optional<HistoryPiece>()>>(
        [source, search] { return search(PieceFinder(source)); });
    std::future<std::optional<HistoryPiece>> found = task->get_future();
    c.progress(u"Reading the older images"_s);
    Task<> searching = fromCallback<Unit>([task](const ResultHandler<Unit>& done) {
        BackgroundTasks::ofProgram().start([task, done] {
            (*task)();
            if (QObject* application = QCoreApplication::instance()) {
                QMetaObject::invokeMethod(application, std::bind_front(done, Unit()), Qt::QueuedConnection);
            }
        });
    });
    co_await c.complete(std::move(searching));
    c.progress({});
    PieceOffer& offer = offerOf(c);
    offer.withdraw();
    QStringList notes;
    std::optional<HistoryPiece> piece;
    try {
        piece = found.get();
    } catch (const history::HistoryError& error) {
        notes << u"the history cannot be read, because "_s + fromNative(error.what());
    }
    if (!piece) {
        co_return notes;
    }
    offer.set(*piece, std::move(sequel));
    if (!piece->finding.isEmpty()) {
        notes << piece->finding;
    }
    notes << (piece->fitsHost
                  ? u"to go on in the history, use `extract`, which runs: %1"_s
                  : u"to go on in the history, run this with --launcher, or on a host with more memory: %1"_s)
                 .arg(agent::joinWords(offer.command()));
    c.reply.set(u"nextPart", QJsonObject{{u"command"_s, QJsonArray::fromStringList(offer.command())},
                                         {u"hint"_s, piece->finding},
                                         {u"fitsHost"_s, piece->fitsHost}});
    co_return notes;
}

Task<> offerPiece(Context& c, HistorySource source, PieceSearch search, PieceSequel sequel) {
    Task<QStringList> finding = findPiece(c, std::move(source), std::move(search), std::move(sequel));
    const QStringList notes = co_await finding;
    for (const QString& note : notes) {
        c.print(u"note: "_s + note);
    }
    co_return Unit{};
}

Task<> chooseStep(Context& c, std::uint32_t number) {
    const std::optional<HistorySource> source = historyBehind(c);
    if (!source) {
        co_return failure(u"no recording with a history is open; record the job with --history"_s);
    }
    const RankId rank = c.session.ranks().shownRank();
    const LoopChoice choice = c.session.timeSteps().choice();
    QStringList words{QString::number(number), choice.place, choice.counter};
    words.removeAll(QString());
    const PieceSearch search = [rank, step = words.join(u':')](const PieceFinder& finder) {
        return finder.upToStep(rank.value(), step);
    };
    PieceSequel sequel;
    sequel.line = c.dispatcher.line(u"goto-time-step"_s, QString::number(number));
    Task<QStringList> finding = findPiece(c, *source, search, sequel);
    const QStringList notes = co_await finding;
    if (!offerOf(c).piece()) {
        co_return failure(notes.value(0, u"the history cannot be read"_s));
    }
    co_return Unit{};
}

/// Another Stopline does it, so the window stays responsive.
Task<> extractPiece(Context& c, HistoryPiece piece) {
    constexpr int kCancelPatienceMs = 10'000;
    if (QFileInfo::exists(piece.output)) {
        co_return failure(u"%1 exists already; open it, or repeat the search"_s.arg(piece.output));
    }
    QProcess replay;
    replay.setProcessChannelMode(QProcess::MergedChannels);
    replay.setStandardInputFile(QProcess::nullDevice());
    const auto ending = qScopeGuard([&replay] {
        if (replay.state() != QProcess::NotRunning) {
            replay.terminate();
            replay.waitForFinished(kCancelPatienceMs);
        }
    });
    c.wakeOn(&replay, &QProcess::readyRead);
    c.wakeOn(&replay, &QProcess::stateChanged);
    replay.start(QCoreApplication::applicationDirPath() + u"/stopline"_s, piece.arguments());
    co_await c.until([&] {
        while (replay.canReadLine()) {
            const QString line = QString::fromLocal8Bit(replay.readLine()).trimmed();
            c.print(line);
            c.progress(line);
        }
        c.publish();
        return replay.state() == QProcess::NotRunning;
    });
    c.progress({});
    if (!QFileInfo::exists(piece.output)) {
        co_return failure(u"the part was not extracted"_s);
    }
    co_return Unit{};
}

Task<> performInPiece(Context& c, ScriptLine line) {
    const Reply reply = co_await performNested(c, line);
    c.reply.text << reply.text;
    c.publish();
    if (reply.error) {
        co_return *reply.error;
    }
    co_return Unit{};
}

Task<> resumeChain(Context& c, QVector<OriginLink> links, OriginChoice choice) {
    OriginApi& origin = c.session.origin();
    const Status begun = origin.resume(links, choice);
    co_await awaitSearch(c, begun);
    printOriginChain(c, origin.chain().newest);
    c.showPanel(u"origin"_s);
    co_return co_await offerPieceForChain(c);
}

Task<> extractVerb(Context& c) {
    if (!c.line.words.isEmpty()) {
        co_await chooseStep(c, c.line.words.value(1).toUInt());
    }
    const std::optional<HistoryPiece> offered = offerOf(c).piece();
    if (!offered || !historyBehind(c)) {
        co_return failure(
            u"no search has asked for another part of a history; `extract step N` takes a time step"_s);
    }
    const HistoryPiece& piece = *offered;
    const PieceSequel sequel = offerOf(c).sequel();
    co_await extractPiece(c, piece);
    c.reply.set(u"file", piece.output);
    if (c.session.ranks().anyoneLives()) { // only restored ranks have a history behind them
        const ScriptLine ending = c.dispatcher.line(u"kill"_s);
        co_await performInPiece(c, ending);
    }
    const ScriptLine opening = c.dispatcher.line(u"open"_s, piece.output);
    co_await performInPiece(c, opening);
    if (sequel.line) {
        co_await performInPiece(c, *sequel.line);
    } else if (sequel.choice) {
        co_await resumeChain(c, sequel.links, *sequel.choice);
    }
    co_return Unit{};
}

} // namespace

Task<> requireReplayOf(Context& c, RankId rank) {
    const std::optional<HistorySource> source = historyBehind(c);
    const bool isSaved = source && source->ranks.contains(rank.value());
    if (!source || (isSaved && source->hasTime())) {
        co_return Unit{};
    }
    const PieceSearch search = [rank](const PieceFinder& finder) { return finder.withRank(rank.value()); };
    PieceSequel sequel;
    sequel.line = c.line;
    co_await offerPiece(c, *source, search, sequel);
    co_return failure((isSaved ? u"this recording has only one moment of rank %1"_s
                               : u"rank %1 is not saved in this recording"_s)
                          .arg(rankText(rank)));
}

Task<> offerPieceForChain(Context& c) {
    using Kind = seek::OriginRequest::Kind;
    const std::optional<HistorySource> source = historyBehind(c);
    const OriginChain& chain = c.session.origin().chain();
    offerOf(c).withdraw(); // it belongs to an earlier search
    if (!source || chain.links.isEmpty() || chain.links.last().kind != seek::Link::Kind::Unknown) {
        co_return Unit{};
    }
    const int rank = chain.links.last().rank.value();
    PieceSequel sequel;
    sequel.links = chain.links.first(chain.links.size() - 1);
    PieceSearch search;
    const std::optional<LoneRank> saved = c.session.savedRanks()->savedEvents(RankId(rank));
    const bool isSent = chain.unanswered && chain.unanswered->query.kind == Kind::SentOrigin;
    // Before its first saved call, a rank has nothing to search.
    const bool isAtStart = chain.unanswered && !isSent && saved && !sequel.links.isEmpty() &&
                           sequel.links.last().event <= saved->first;
    if (chain.answer.nextSegment != 0 || isAtStart) {
        const seek::Cell cell = isAtStart ? chain.unanswered->scalar.cell : chain.links.last().cell;
        OriginChoice& choice = sequel.choice.emplace(OriginChoice{RankId(rank), {}, {}});
        choice.scalar.kind = chain.kind;
        choice.scalar.cell = choice.query.cell = cell;
        choice.query.kind = Kind::Operand;
        choice.query.mark.calls = isAtStart ? chain.unanswered->query.mark.calls : chain.answer.nextSegment;
        search = [rank, cell](const PieceFinder& finder) { return finder.withChangeOf(rank, cell); };
    } else if (isSent) {
        const std::uint64_t send = chain.unanswered->query.sent.event;
        if (saved && saved->first.value() < send && send < saved->last.value()) {
            co_return Unit{};
        }
        sequel.choice = chain.unanswered;
        search = [rank, send](const PieceFinder& finder) { return finder.upToEvent(rank, send); };
    } else {
        co_return Unit{};
    }
    co_return co_await offerPiece(c, *source, search, sequel);
}

Task<> offerPieceForWrites(Context& c, RankId rank, std::optional<seek::Cell> unwritten) {
    const std::optional<HistorySource> source = historyBehind(c);
    if (!source) {
        co_return Unit{};
    }
    const PieceSearch search = [rank, unwritten](const PieceFinder& finder) {
        return unwritten ? finder.withChangeOf(rank.value(), *unwritten) : finder.before(rank.value());
    };
    PieceSequel sequel;
    sequel.line = c.line;
    co_return co_await offerPiece(c, *source, search, sequel);
}

Task<QStringList> offerPieceForNan(Context& c) {
    const std::optional<HistorySource> source = historyBehind(c);
    if (!source) {
        co_return QStringList();
    }
    PieceSequel sequel;
    sequel.line = c.line;
    const PieceSearch search = &PieceFinder::withFirstException;
    co_return co_await findPiece(c, *source, search, sequel);
}

void addExtractVerb(Registry& registry) {
    registry.add({.usage = u"extract [step N]",
                  .help =
                      u"replay the part of a long history that the last search needs, or a time step; open "
                      u"it and go on; waits",
                  .example = u"extract step 1200",
                  .arguments = {arg::clause(u"step", arg::Integer)},
                  .waits = true,
                  .handler = extractVerb});
}

} // namespace stopline::app
