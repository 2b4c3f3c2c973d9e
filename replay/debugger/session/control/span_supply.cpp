#include "replay/debugger/session/control/span_supply.h"

#include "gdbmi/base/native/native_text.h"
#include "gdbmi/base/native/temporary_folder.h"
#include "gdbmi/base/quantities/quantities.h"
#include "replay/debugger/job/launch/run_consent.h"
#include "replay/debugger/job/recorder/recording_seal.h"
#include "replay/debugger/launcher/launcher.h"
#include "replay/debugger/session/core/core.h"
#include "replay/model/describe/words.h"
#include "replay/protocol/positional.h"

#include <QScopeGuard>
#include <QStorageInfo>

namespace stopline::replay {

using namespace Qt::StringLiterals;

namespace {

/// The user is asked before a longer wait.
std::int64_t patienceNs() {
    constexpr std::chrono::seconds kUsual(60);
    return std::chrono::nanoseconds(quantity::secondsInVariable("STOPLINE_HISTORY_PATIENCE").value_or(kUsual))
        .count();
}

/// A new run may have moved the recording since it was opened. It throws HistoryError.
SpanOrder readSourceOfSpans(const HistorySource& source) {
    SpanOrder order{.recording =
                        findRunWithHistory(source.recording, source.started).value_or(source.recording)};
    const Result<StoredHistory> stored = StoredHistory::open(order.recording, source.started);
    if (!stored) {
        throw history::HistoryError(toNative(stored.error().text));
    }
    order.history = stored.value();
    const auto file = std::make_shared<RecordingFile>();
    if (const std::string why = readRecordingFile(toNative(order.recording), *file, BlocksIn::File);
        !why.empty()) {
        throw history::HistoryError(toNative(order.recording) + " cannot be opened: " + why);
    }
    if (order.history.index.completeSets().empty() ||
        order.history.index.hostOfRank.size() > file->ranks.size()) {
        throw history::HistoryError("the history has no complete set of images");
    }
    order.file = file;
    if (QStringList ignored; wasSavedAtEnd(*file) && isOwnRecording(order.recording, *file)) {
        order.recorded = savedRanksOf(*file, ignored);
    }
    return order;
}

/// An agent reads all images of a rank from one file. Returns the place of the copy.
agent::ImageRange appendImageData(const ExtractedFile::Image& image, const QString& path) {
    constexpr std::uint64_t kChunkBytes = std::uint64_t{1} << 20;
    QFile source(image.source);
    QFile copy(path);
    bool works = source.open(QIODevice::ReadOnly) && copy.open(QIODevice::Append);
    const auto begin = std::uint64_t(copy.size());
    for (const agent::ImageRange& piece : image.pieces) {
        works = works && source.seek(qint64(piece.begin));
        for (std::uint64_t left = piece.bytes(); works && left > 0;) {
            const QByteArray bytes = source.read(qint64(std::min(left, kChunkBytes)));
            works = !bytes.isEmpty() && copy.write(bytes) == bytes.size();
            left -= std::uint64_t(bytes.size());
        }
    }
    if (!works || !copy.flush()) {
        throw history::HistoryError::ofSystem("a final state cannot be copied to " + toNative(path));
    }
    return {.begin = begin, .end = begin + image.description.dataBytes()};
}

SpanPointer spanOfImages(const SpanChoice& choice, const std::vector<ExtractedFile::Image>& images,
                         const std::shared_ptr<const QTemporaryDir>& folder) {
    std::map<RankId, RankImages> ranks;
    const auto span = std::make_shared<Span>(Span{.choice = choice});
    for (const ExtractedFile::Image& image : images) {
        const QString path = folder->filePath(QString::number(image.rank));
        RankImages& own = ranks[RankId(image.rank)];
        own.dataFile = toNative(path);
        own.keeper = folder;
        own.saved.images.push_back(image.description);
        own.saved.stored.push_back(
            {.description = positional::encode(image.description),
             .pieces = image.source == path ? image.pieces : std::vector{appendImageData(image, path)},
             .key = imageKeyOf(image.description.keyName)});
        span->bytes += image.description.dataBytes();
    }
    for (auto& [rank, own] : ranks) {
        own.saved.events = eventsOfImages(rank, own.saved.images);
        span->ranks[rank] = std::make_shared<RankImages>(std::move(own));
    }
    return span;
}

/// "from set 3, at 4.0s, to 5.2s"
QString wayText(const SpanExtent& extent, const StoredHistory& history) {
    return u"from set %1, at %2, to %3"_s.arg(QString::number(extent.set.number),
                                              jobTimeText(extent.set.timeNs),
                                              jobTimeText(std::min(extent.toNs, history.endNs())));
}

} // namespace

SpanSupply::SpanSupply(Core& core, Setup setup) : m_core(core), m_setup(std::move(setup)) {}

std::shared_ptr<const void> SpanSupply::allowReplays() {
    auto allowance = std::make_shared<const bool>(true);
    m_allowance = allowance;
    return allowance;
}

QString SpanSupply::localFolder() const {
    if (const QString& chosen = m_core.pasts.settings().logDirectory; !chosen.isEmpty()) {
        return chosen;
    }
    const QString temporary = qEnvironmentVariable("TMPDIR");
    return temporary.isEmpty() ? u"/var/tmp"_s : temporary; // /tmp is often in memory
}

Task<SpanPointer> SpanSupply::replay(SpanWish wish, std::optional<SpanChoice> known) {
    emit progressed(tr("reading the history"));
    std::uint64_t cachedBytes = 0;
    for (const SpanPointer& span : m_cache.spans()) {
        cachedBytes += span->bytes;
    }
    const std::function<Draft()> choose = [setup = m_setup, wish, known, cachedBytes, folder = localFolder(),
                                           budget = std::uint64_t(m_core.pasts.settings().logBytes)] {
        constexpr std::uint64_t kPartOfDisk = 4;
        const auto freeBytes = std::uint64_t(std::max<qint64>(QStorageInfo(folder).bytesAvailable(), 0));
        SpanOrder order = readSourceOfSpans(setup.source);
        const SpanLimits limits{.cacheBytes = budget != 0 ? budget : (freeBytes + cachedBytes) / kPartOfDisk,
                                .memoryBytes = std::min(setup.memoryBytes, RestoreBudget().roomBytes())};
        const SpanChoice choice = known ? *known : chooseSpan(order.history, *order.file, wish, limits);
        order.extent = choice.extent;
        return Draft{.order = std::move(order), .choice = choice, .cacheBytes = limits.cacheBytes};
    };
    Draft draft = co_await readInBackground(choose);
    if (isQueued(draft.choice)) {
        co_return co_await awaitQueued(false);
    }
    co_await agree(draft);
    Task<SpanPointer> work = draft.order.launcher.isEmpty() ? perform(draft) : performQueued(draft);
    co_return co_await work;
}

QStringList SpanSupply::launcherFor(const Draft& draft) const {
    constexpr std::uint64_t kRanksOfGroup = 16;
    const history::HistoryIndex& index = draft.order.history.index;
    const LauncherChoice& given = m_setup.launcher;
    QStringList command{given.launcher.isEmpty() ? recordedCommand(*draft.order.file).value(0)
                                                 : given.launcher};
    if (!given.arguments.isEmpty()) {
        return command + given.arguments;
    }
    const std::uint64_t groups = (index.hostOfRank.size() + kRanksOfGroup - 1) / kRanksOfGroup;
    return command << u"-n"_s << QString::number(std::max(groups, index.hosts));
}

Task<> SpanSupply::agree(Draft& draft) {
    const SpanChoice& choice = draft.choice;
    const bool isLong = choice.waitNs > patienceNs();
    const bool namesLauncher = !m_setup.launcher.launcher.isEmpty();
    if (choice.fitsHost && !isLong) {
        co_return Unit{};
    }
    const QString way = wayText(choice.extent, draft.order.history);
    QString fact =
        tr("all ranks must be replayed %1, which takes about %2").arg(way, jobTimeText(choice.waitNs));
    if (!choice.fitsHost) {
        fact = tr("all ranks must be replayed %1, which needs %2 of memory, more than this host has free")
                   .arg(way, bytesText(choice.memoryBytes));
    }
    if (!choice.fitsHost || namesLauncher) {
        if (!namesLauncher && !isOwnRecording(draft.order.recording, *draft.order.file)) {
            co_return failure(fact + tr("; open the recording with --launcher"));
        }
        draft.order.launcher = launcherFor(draft);
        fact += tr("; the launcher would be `%1`").arg(printable(agent::joinWords(draft.order.launcher)));
    }
    bool isAgreed = !m_allowance.expired();
    if (!isAgreed && m_core.notices.canAsk()) {
        emit progressed(tr("waiting for your answer"));
        Future<bool> answer;
        m_core.notices.ask(
            {.title = tr("Replay the history?"),
             .text = tr("To get there, %1.\n\nThe job's command is not run.").arg(fact),
             .acceptLabel = draft.order.launcher.isEmpty() ? tr("Replay") : tr("Use the Launcher")},
            answer.handler());
        isAgreed = co_await answer;
    } else if (!isAgreed) {
        isAgreed = namesLauncher || RunConsent::wasGivenInAdvance();
    }
    if (!isAgreed) {
        ++m_postponed;
        co_return Error{ErrorCode::NotNow, fact + tr("; `extract` starts that replay, and goes on")};
    }
    co_return Unit{};
}

Task<SpanPointer> SpanSupply::perform(Draft draft) {
    SpanOrder& order = draft.order;
    const bool isLocal = order.launcher.isEmpty();
    // All hosts see the folder of the recording, because they have written the history there.
    order.folder = std::make_shared<TemporaryFolder>(isLocal ? localFolder() + u"/stopline-span-XXXXXX"_s
                                                             : order.recording + u".span-XXXXXX"_s);
    if (!order.folder->isValid()) {
        co_return failure(
            tr("no folder for the replay can be created (%1)").arg(order.folder->errorString()));
    }
    order.kept = m_setup.kept;
    order.installation = m_core.launch.installation();
    order.logDirectory = m_core.pasts.settings().logDirectory;
    const QString way = wayText(order.extent, order.history);
    m_isReplaying = false;
    m_core.notices.say(Severity::Info, tr("Replaying all ranks %1.").arg(way));
    emit progressed(tr("replaying all ranks %1").arg(way));
    const std::function<PlannedSpan()> plan = [order, isLocal]() mutable {
        if (QStringList notes; order.kept && !isLocal) {
            order.kept =
                KeptProgram::unpack(order.recording, *order.file, notes, nullptr, order.folder->path());
        }
        return PlannedSpan::of(order);
    };
    PlannedSpan planned = co_await readInBackground(plan);

    auto* run = new SpanReplay(std::move(planned));
    run->setParent(this);
    const auto ending = qScopeGuard([run] {
        run->disconnect();
        run->discard();
    });
    Future<> finished;
    connect(
        run, &SpanReplay::finished, run, [done = finished.handler()] { done(Unit{}); }, Qt::QueuedConnection);
    connect(run, &SpanReplay::progressed, this, [this, run, way](const QString& text) {
        m_isReplaying = run->isReplaying();
        emit progressed(tr("replaying all ranks %1. %2").arg(way, text));
    });
    co_await failureIfAny(run->start());
    co_await finished;
    if (const auto& verdict = run->verdict(); verdict && verdict->kind != ReplayVerdict::Kind::Exact) {
        m_core.notices.say(Severity::Warning, verdict->text);
    }
    if (const auto& failed = run->failure()) {
        co_return failure(failed->text);
    }
    for (const QString& note : run->notes()) {
        m_core.notices.say(Severity::Warning, note);
    }
    const std::function<SpanPointer()> collect =
        std::bind_front(spanOfImages, draft.choice, run->images(), order.folder);
    const SpanPointer span = co_await readInBackground(collect);
    m_cache.add(span, draft.cacheBytes);
    emit added();
    co_return span;
}

bool SpanSupply::isQueued(const SpanChoice& choice) const {
    const SpanExtent& queued = m_queuedChoice.extent;
    const SpanExtent& wanted = choice.extent;
    return m_queued.active() && queued.set.number == wanted.set.number && queued.fromNs <= wanted.fromNs &&
           queued.toNs >= wanted.toNs && m_queuedChoice.isWide >= choice.isWide &&
           std::ranges::count(queued.ranks, wanted.ranks.front()) != 0;
}

Task<SpanPointer> SpanSupply::performQueued(Draft draft) {
    m_queued.cancel();
    m_queuedChoice = draft.choice;
    const QString way = wayText(draft.order.extent, draft.order.history);
    const auto early = std::make_shared<std::optional<Result<SpanPointer>>>();
    m_onQueuedEnd = [early](const Result<SpanPointer>& span) { early->emplace(span); };
    m_queued.start(perform(draft), [this, way](const Result<SpanPointer>& span) {
        if (const auto awaiting = std::exchange(m_onQueuedEnd, nullptr)) {
            awaiting(span);
        } else if (span) {
            m_core.notices.say(Severity::Info, tr("The replay %1 is ready.").arg(way),
                               tr("Repeat the command."));
        } else {
            m_core.notices.say(Severity::Warning,
                               tr("The replay %1 has failed: %2.").arg(way, span.error().text));
        }
    });
    if (*early) {
        co_return **early;
    }
    co_return co_await awaitQueued(m_core.notices.canAsk() && m_allowance.expired());
}

Task<SpanPointer> SpanSupply::awaitQueued(bool mayLeave) {
    constexpr std::chrono::seconds kQueuePatience(10);
    Future<std::optional<Result<SpanPointer>>> ended;
    const auto end = ended.handler();
    m_onQueuedEnd = [end](const Result<SpanPointer>& span) { end(span); };
    QTimer queue;
    queue.callOnTimeout(
        &queue,
        [this, end] {
            if (!m_isReplaying) {
                end(std::nullopt);
            }
        },
        Qt::QueuedConnection);
    queue.setSingleShot(true);
    if (mayLeave) {
        queue.start(kQueuePatience);
    }
    auto cancelling = qScopeGuard([this] { m_queued.cancel(); });
    const std::optional<Result<SpanPointer>> span = co_await ended;
    cancelling.dismiss();
    m_onQueuedEnd = nullptr;
    if (!span) {
        ++m_postponed;
        co_return Error{ErrorCode::NotNow,
                        tr("the replay waits for the launcher, and you can work on meanwhile; a message says "
                           "when it is ready, and `extract` waits for it")};
    }
    co_return *span;
}

} // namespace stopline::replay
