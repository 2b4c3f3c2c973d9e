#include "replay/debugger/session/control/history_past.h"

#include "replay/debugger/job/stored/saved_places.h"
#include "replay/debugger/session/control/rewind_operation.h"
#include "replay/debugger/session/control/verb_rules.h"
#include "replay/debugger/session/core/core.h"
#include "replay/debugger/session/jobs/job_system.h"
#include "replay/debugger/session/record/record_system.h"
#include "replay/debugger/session/stops/stop_system.h"
#include "replay/model/describe/words.h"
#include "replay/protocol/history/history_lookup.h"

#include <ranges>

namespace stopline::replay {

namespace {

bool isSamePlace(const Target& one, const Target& other) {
    return one.place == other.place && one.stop == other.stop && one.mark.kind == other.mark.kind;
}

ReadySpan readySpanOf(const Span& span, RankId rank) {
    const LoneRank& events = span.ranks.at(rank)->saved.events;
    return {.first = events.first,
            .last = events.last,
            .startsRun = span.choice.startsRun,
            .reachesEnd = span.choice.reachesEnd};
}

void addOnce(QVector<RankId>& ranks, RankId rank) {
    if (!ranks.contains(rank)) {
        ranks << rank;
    }
}

} // namespace

HistoryPast::HistoryPast(Core& core, RecordSystem& record, StopSystem& stops, JobSystem& jobs,
                         const VerbRules& rules, RewindOperation& operation)
    : m_core(core), m_record(record), m_stops(stops), m_jobs(jobs), m_rules(rules), m_operation(operation),
      m_exchange(core, record, stops, jobs, operation) {
    operation.setHistory(*this);
    connect(&jobs.importer(), &RecordingImporter::historyChanged, this, [this] {
        close();
        if (m_jobs.importer().history()) {
            open();
        }
        emit changed();
    });
    connect(&m_exchange, &SpanExchange::replaced, this, &HistoryPast::spanReplaced);
}

void HistoryPast::close() {
    if (isOpen()) {
        m_operation.abandonSteps();
    }
    m_reading.cancel();
    m_supply.reset();
    m_exchange.reset(nullptr, RestoreBudget());
    m_stops.planner.setOpeningPlaces({});
    m_sets.clear();
    m_endStops.clear();
}

void HistoryPast::open() {
    const RestoreBudget budget;
    m_supply = std::make_unique<SpanSupply>(
        m_core, SpanSupply::Setup{.source = m_jobs.importer().history().value().source,
                                  .kept = keptProgram(),
                                  .launcher = m_jobs.importer().launcher(),
                                  .memoryBytes = budget.roomBytes()});
    connect(m_supply.get(), &SpanSupply::progressed, &m_operation, &RewindOperation::setStepProgress);
    connect(m_supply.get(), &SpanSupply::added, this, &HistoryPast::changed);
    const SpanPointer ofFile = spanOfFile();
    if (ofFile) {
        m_supply->cache().add(ofFile, UINT64_MAX);
    }
    m_exchange.reset(ofFile, budget);
    m_stops.planner.setOpeningPlaces(placesAtOpening(ofFile));
    const std::function<std::vector<SetPlace>()> readSets = [history = stored()] {
        std::vector<SetPlace> places;
        for (const history::ImageSet& set : history.index.completeSets()) {
            const trace::CheckpointInfo cut = history::cutOf(history.folder, history.index, set.number, 0);
            places.push_back({.number = set.number, .event = EventIndex(cut.event)});
        }
        return places;
    };
    m_reading.start(readInBackground(readSets), [this](const Result<std::vector<SetPlace>>& places) {
        if (places) { // a replay from a damaged set reports the damage
            m_sets = places.value();
            emit changed();
        }
    });
}

SpanPointer HistoryPast::spanOfFile() const {
    const auto* saved = dynamic_cast<const RestoredRanks*>(m_jobs.importer().storedRanks());
    if (saved == nullptr) {
        return nullptr;
    }
    const HistorySource& source = m_jobs.importer().history().value().source;
    SpanChoice choice{.extent = {.fromNs = INT64_MAX, .toNs = INT64_MIN, .isSnapshot = true},
                      .isWide = true,
                      .reachesEnd = wasSavedAtEnd(m_record.opener.file()->file)};
    if (source.isPart) {
        choice.extent = {
            .fromNs = source.fromNs, .toNs = source.toNs, .isSnapshot = source.fromNs == source.toNs};
        choice.startsRun =
            !choice.extent.isSnapshot && source.fromNs <= stored().index.completeSets().front().timeNs;
        choice.reachesEnd = source.toNs == HistoryPart::kEnd;
    }
    return std::make_shared<Span>(Span{.choice = choice, .ranks = saved->images(), .isOfFile = true});
}

/// A rank that the file lacks is at the same time as the first saved one.
std::vector<Target> HistoryPast::placesAtOpening(const SpanPointer& ofFile) const {
    const Timeline& timeline = m_record.recording.timeline();
    std::vector<Target> places;
    for (int number = 0; number < m_core.ranks.count(); ++number) {
        const RankId rank(number);
        Target& place = places.emplace_back(Target{.place = {timeline.lastEvent(rank), false}, .mark = {}});
        if (!ofFile || ofFile->choice.reachesEnd) {
            place.mark.kind = Mark::Kind::Exit;
        } else if (ofFile->ranks.contains(rank)) {
            place.place.event = ofFile->ranks.at(rank)->saved.events.last;
        } else if (const LoneRank& first = m_core.ranks.loneRanks().front();
                   first.last <= timeline.lastEvent(first.rank)) {
            const TimeNs time = timeline.axisTime(first.rank, first.last);
            place.place.event = std::min(place.place.event, timeline.eventAtTime(rank, time));
        }
    }
    return places;
}

const StoredHistory& HistoryPast::stored() const {
    return m_jobs.importer().history().value().stored;
}

QString HistoryPast::recording() const {
    return m_jobs.importer().history().value().source.recording;
}

bool HistoryPast::isPart() const {
    return m_jobs.importer().history().value().source.isPart;
}

std::shared_ptr<const KeptProgram> HistoryPast::keptProgram() const {
    return m_record.opener.kept();
}

std::vector<ReadySpan> HistoryPast::readySpans(RankId rank) const {
    std::vector<ReadySpan> ready;
    for (const SpanPointer& span : m_supply->cache().spans()) {
        if (!span->isEvicted && span->ranks.contains(rank)) {
            ready.push_back(readySpanOf(*span, rank));
        }
    }
    return ready;
}

std::optional<ReadySpan> HistoryPast::spanOf(RankId rank) const {
    const SpanPointer span = currentSpan(rank);
    return span ? std::optional(readySpanOf(*span, rank)) : std::nullopt;
}

bool HistoryPast::isReady(RankId rank) const {
    const SpanPointer span =
        m_supply->cache().find(needAtPlace(rank, PastNeed::Extent::Moment), currentSpan(rank));
    return span && !span->isEvicted;
}

QVector<RankId> HistoryPast::usualRanks() const {
    QVector<RankId> ranks{m_core.focus.shown()};
    for (const LoneRank& one : m_core.ranks.loneRanks()) {
        addOnce(ranks, one.rank);
    }
    const bool isSmall = std::size_t(m_core.ranks.count()) <= RestoredRanks::kMostAtOnce;
    for (int rank = 0; isSmall && rank < m_core.ranks.count(); ++rank) {
        addOnce(ranks, RankId(rank));
    }
    return ranks;
}

bool HistoryPast::isOnDetour(RankId rank) const {
    return m_stops.planner.isParked(rank) && m_core.ranks.isLone(rank) && m_core.ranks.live(rank) != nullptr;
}

bool HistoryPast::hasDetours() const {
    return std::ranges::any_of(m_core.ranks.loneRanks(),
                               [this](const LoneRank& one) { return isOnDetour(one.rank); });
}

void HistoryPast::giveUpDetours() {
    for (const LoneRank& one : m_core.ranks.loneRanks()) {
        if (isOnDetour(one.rank)) {
            m_stops.planner.unpark(one.rank);
        }
    }
}

Target HistoryPast::endOfProcess(RankId rank) const {
    const RankArrival* waiting = m_core.pasts.present(rank);
    return waiting != nullptr ? waiting->target : m_stops.planner.standing().at(std::size_t(rank.value()));
}

bool HistoryPast::isEndOfRun(RankId rank, const Target& target) const {
    const Mark::Kind kind = target.mark.kind;
    if (kind == Mark::Kind::Exit || kind == Mark::Kind::Signal || kind == Mark::Kind::Abort) {
        return true;
    }
    const SpanPointer span = currentSpan(rank);
    const bool isPresentEnd =
        span && span->choice.reachesEnd && target.stop != 0 && endOfProcess(rank).stop == target.stop;
    return isPresentEnd || m_endStops.contains(target.stop) ||
           (kind == Mark::Kind::Inside &&
            target.place.event >= m_record.recording.timeline().lastEvent(rank));
}

PastNeed HistoryPast::needOf(RankId rank, const Target& target) const {
    if (isEndOfRun(rank, target)) {
        return {.rank = rank, .place = PastNeed::Place::End};
    }
    const std::uint64_t event = std::max<std::uint64_t>(target.place.event.value(), 1);
    return {.rank = rank,
            .place = PastNeed::Place::Events,
            .firstEvent = event,
            .lastEvent = event,
            .mark = {.calls = target.mark.calls, .hops = target.mark.hops, .kind = target.mark.kind}};
}

PastNeed HistoryPast::needAtPlace(RankId rank, PastNeed::Extent extent) const {
    PastNeed need = needOf(rank, m_stops.planner.present().at(std::size_t(rank.value())));
    need.extent = extent;
    need.showsPlace = true;
    // A place that was found by a watch on the heap exists only in its own span.
    const SpanPointer span = currentSpan(rank);
    if (span && !isOnDetour(rank) && !hopsHoldIn(need.mark, {})) {
        need.extent = PastNeed::Extent::Moment;
    }
    return need;
}

std::optional<PastNeed> HistoryPast::needToRunOn(RankId rank) const {
    const std::optional<ReadySpan> span = spanOf(rank);
    const RankProcess* process = m_core.ranks.current(rank);
    if (!span || span->reachesEnd || !process->stopped() || process->view().past ||
        process->view().place.event < span->last) {
        return std::nullopt;
    }
    return PastNeed{.rank = rank,
                    .place = PastNeed::Place::Events,
                    .firstEvent = span->last.value(),
                    .lastEvent = span->last.value() + 1,
                    .extent = PastNeed::Extent::Onward,
                    .showsPlace = true};
}

bool HistoryPast::serves(const PastNeed& need) const {
    const SpanPointer span = currentSpan(need.rank);
    if (!span || m_supply->cache().find(need, span) != span) {
        const bool standsAtEnd = span && !isOnDetour(need.rank) && need.showsPlace &&
                                 need.beforeSegment == 0 && need.extent != PastNeed::Extent::Onward &&
                                 need.place == PastNeed::Place::Events && span->hasPastOf(need.rank) &&
                                 (need.extent != PastNeed::Extent::Wide || span->choice.isWide);
        return standsAtEnd; // the place is the last event of the span, which no target of a move would be
    }
    return !need.showsPlace || !isOnDetour(need.rank);
}

Target HistoryPast::withinSpan(RankId rank, const Target& target) {
    const ReadySpan span = spanOf(rank).value();
    if (span.reachesEnd && (isEndOfRun(rank, target) || target.place.event > span.last)) {
        return endOfProcess(rank);
    }
    if (target.place.event >= span.first) {
        return target;
    }
    m_core.notices.say(Severity::Warning,
                       tr("Rank %1 goes to event %2 in place of %3, because its history begins there.")
                           .arg(rankText(rank))
                           .arg(span.first.value())
                           .arg(target.place.event.value()));
    return {.place = {span.first, false}, .mark = {}, .why = target.why};
}

Task<SpanPointer> HistoryPast::replayFor(std::vector<PastNeed> needs, SpanPointer evicted) {
    const SpanWish wish{.needs = needs, .ranks = usualRanks()};
    const std::optional<SpanChoice> known = evicted ? std::optional(evicted->choice) : std::nullopt;
    const SpanPointer span = co_await m_supply->replay(wish, known);
    if (span->covers(needs.front())) {
        co_return span;
    }
    // Threads can put off the first checkpoint of a span. The set needs none.
    SpanChoice fromSet = span->choice;
    fromSet.extent.fromNs = INT64_MIN;
    if (span->choice.extent.fromNs != INT64_MIN) {
        const SpanPointer longer = co_await m_supply->replay(wish, fromSet);
        if (longer->covers(needs.front())) {
            co_return longer;
        }
    }
    const ReadySpan got = readySpanOf(*span, needs.front().rank);
    co_return failure(tr("the replay of rank %1 has only its events %2 to %3")
                          .arg(rankText(needs.front().rank))
                          .arg(got.first.value())
                          .arg(got.last.value()));
}

Task<std::vector<SpanExchange::Assignment>> HistoryPast::obtain(std::vector<PastNeed> needs) {
    std::vector<SpanExchange::Assignment> spans;
    const auto cachedFor = [this](const PastNeed& need) {
        return m_supply->cache().find(need, currentSpan(need.rank));
    };
    for (auto need = needs.begin(); need != needs.end(); ++need) {
        SpanPointer span = cachedFor(*need);
        if (!span || span->isEvicted) {
            std::vector<PastNeed> missing;
            std::copy_if(need, needs.end(), std::back_inserter(missing),
                         [&](const PastNeed& one) { return &one == &*need || !cachedFor(one); });
            Task<SpanPointer> replaying = replayFor(missing, span);
            span = co_await replaying;
        }
        m_supply->cache().noteUse(span);
        spans.emplace_back(need->rank, span);
    }
    co_return spans;
}

Task<> HistoryPast::exchange(std::vector<SpanExchange::Assignment> spans, QVector<RankId> leaving) {
    for (const LoneRank& one : m_core.ranks.loneRanks()) {
        const SpanPointer span = currentSpan(one.rank);
        if (span && span->choice.reachesEnd && endOfProcess(one.rank).stop != 0) {
            m_endStops.insert(endOfProcess(one.rank).stop);
        }
        const bool isAssigned = std::ranges::count(spans, one.rank, &SpanExchange::Assignment::first) != 0;
        if (span && !isAssigned && !leaving.contains(one.rank)) {
            spans.emplace_back(one.rank, span);
        }
    }
    m_operation.setStepProgress(tr("restoring the ranks"));
    co_return co_await m_exchange.apply(spans);
}

Task<> HistoryPast::prepareMove(std::shared_ptr<std::vector<Target>> targets) {
    std::vector<Target>& to = *targets;
    const std::vector<Target> now = m_stops.planner.present();
    QVector<RankId> moving;
    for (std::size_t i = 0; i < to.size(); ++i) {
        const bool isUnknown = to[i].place.event.value() == 0 && to[i].why == StopWhy::Paused;
        if (isUnknown) { // the rank had no process when a saved session took this place
            to[i] = now[i];
        }
        if (!isSamePlace(to[i], now[i])) {
            moving << RankId(int(i));
        }
    }
    QVector<RankId> ranks = usualRanks();
    if (std::size_t(moving.size()) <= RestoredRanks::kMostAtOnce) {
        std::ranges::for_each(moving, std::bind_front(addOnce, std::ref(ranks)));
    }
    std::vector<PastNeed> needs;
    QVector<RankId> leaving;
    for (const RankId rank : std::as_const(ranks)) {
        const PastNeed need = needOf(rank, to[std::size_t(rank.value())]);
        const bool isLookedAt = rank == m_core.focus.shown() && isOnDetour(rank);
        if (currentSpan(rank) && !isOnDetour(rank) && !moving.contains(rank)) {
            continue;
        }
        if (moving.contains(rank) || isLookedAt || (m_core.ranks.isLone(rank) && isReady(rank))) {
            needs.push_back(need);
        } else {
            leaving << rank; // its place is not worth a joint replay until somebody looks at it
        }
    }
    if (needs.empty() && leaving.size() == ranks.size()) { // a job needs some rank
        needs.push_back(needOf(ranks.front(), to[std::size_t(ranks.front().value())]));
    }
    const std::vector<SpanExchange::Assignment> spans = co_await obtain(needs);
    co_await exchange(spans, leaving);
    for (std::size_t i = 0; i < to.size(); ++i) {
        const RankId rank{int(i)};
        if (!currentSpan(rank)) {
            m_stops.planner.park(rank, to[i]);
            continue;
        }
        if (isOnDetour(rank) || moving.contains(rank)) {
            to[i] = withinSpan(rank, to[i]);
        }
        m_stops.planner.unpark(rank);
    }
    co_return Unit{};
}

Task<> HistoryPast::returnToPlaces(QVector<RankId> ranks) {
    const std::vector<Target> places = m_stops.planner.present();
    const std::vector<Target> standing = m_stops.planner.standing();
    std::vector<Target> to = standing;
    ranks.removeIf([&](RankId rank) {
        const SpanPointer span = currentSpan(rank);
        return !isOnDetour(rank) || !span || !span->covers(needOf(rank, places[std::size_t(rank.value())]));
    });
    for (const RankId rank : std::as_const(ranks)) {
        to[std::size_t(rank.value())] = withinSpan(rank, places[std::size_t(rank.value())]);
    }
    if (!std::ranges::equal(to, standing, isSamePlace)) {
        Future<Status> arrival = m_operation.moveAsStep(nullptr, to);
        const Status arrived = co_await arrival;
        co_await arrived;
    }
    for (const RankId rank : std::as_const(ranks)) {
        m_stops.planner.unpark(rank);
    }
    co_return Unit{};
}

Task<> HistoryPast::serve(std::vector<PastNeed> needs) {
    std::erase_if(needs, [this](const PastNeed& need) { return serves(need); });
    needs.resize(std::min(needs.size(), RestoredRanks::kMostOnDemand));
    if (needs.empty()) {
        co_return Unit{};
    }
    const std::vector<SpanExchange::Assignment> spans = co_await obtain(needs);
    const QVector<RankId> nobody;
    co_await exchange(spans, nobody);
    QVector<RankId> shown;
    for (const PastNeed& need : needs) {
        if (need.showsPlace) {
            shown << need.rank;
        }
    }
    co_return co_await returnToPlaces(shown);
}

Task<> HistoryPast::serveTime(SpanRequest request) {
    QVector<RankId> ranks = request.ranks;
    if (ranks.isEmpty()) {
        ranks = usualRanks();
        for (int rank = 0;
             rank < m_core.ranks.count() && std::size_t(ranks.size()) < RestoredRanks::kMostOnDemand;
             ++rank) {
            addOnce(ranks, RankId(rank));
        }
    }
    ranks = ranks.mid(0, RestoredRanks::kMostOnDemand);
    const SpanWish wish{
        .time = TimeRange{.fromNs = request.fromNs, .toNs = request.toNs, .endSet = request.endSet},
        .ranks = ranks};
    SpanPointer span = m_supply->cache().find(*wish.time, ranks);
    if (!span) {
        span = co_await m_supply->replay(wish, std::nullopt);
    }
    m_supply->cache().noteUse(span);
    std::vector<SpanExchange::Assignment> spans;
    for (const RankId rank : std::as_const(ranks)) {
        const SpanPointer own = currentSpan(rank);
        spans.emplace_back(rank, own && own->covers(*wish.time, {rank}) ? own : span);
    }
    const QVector<RankId> nobody;
    co_return co_await exchange(spans, nobody);
}

Task<> HistoryPast::serveProbe(PastNeed need) {
    const std::vector<PastNeed> needs(1, need);
    std::vector<SpanExchange::Assignment> spans = co_await obtain(needs);
    const SpanPointer span = spans.front().second;
    for (const RankId rank : usualRanks()) {
        if (rank != need.rank && span->ranks.contains(rank)) {
            spans.emplace_back(rank, span);
        }
    }
    const QVector<RankId> nobody;
    co_return co_await exchange(spans, nobody);
}

Task<> HistoryPast::endDetours() {
    const auto targets = std::make_shared<std::vector<Target>>(m_stops.planner.present());
    co_await prepareMove(targets);
    Future<Status> arrival = m_operation.moveAsStep(nullptr, *targets);
    const Status arrived = co_await arrival;
    co_return arrived;
}

Task<> HistoryPast::adoptSpans() {
    QVector<RankId> ranks;
    std::ranges::transform(m_core.ranks.loneRanks(), std::back_inserter(ranks), &LoneRank::rank);
    co_await returnToPlaces(ranks);
    stayOnDetours();
    co_return Unit{};
}

void HistoryPast::stayOnDetours() {
    if (hasDetours()) {
        m_stops.tracker.begin(Verb::Go);
        m_record.history.close();
        m_record.history.markForSpan();
        giveUpDetours();
        m_record.history.setLastResult(m_stops.views.places());
        m_stops.tracker.listStop();
    }
}

Task<history::ImageSet> HistoryPast::setBefore(RankId rank) {
    const PastNeed need = needAtPlace(rank, PastNeed::Extent::Moment);
    const history::LogPoint point{.event = need.place == PastNeed::Place::End ? UINT64_MAX : need.firstEvent};
    return readInBackground<history::ImageSet>([history = stored(), rank, point] {
        return history::bracketOf(history.folder, history.index, rank.value(), point).set;
    });
}

void HistoryPast::joinSpanMoves(qsizetype first) {
    m_record.history.joinSpanMoves(std::size_t(first));
}

bool HistoryPast::endsWithSpanMove() const {
    return !m_record.history.done().empty() && m_record.history.done().back().isForSpan;
}

void HistoryPast::dropProbes() {
    if (!m_rules.busy()) { // otherwise the operation that is being cancelled does it
        stayOnDetours();
    }
}

Task<> HistoryPast::provideTime(SpanRequest request) {
    co_await serveTime(request);
    co_return co_await adoptSpans();
}

Task<> HistoryPast::operate(Task<> steps) {
    if (m_rules.blocked(Verb::Go)) {
        co_return Error{ErrorCode::NotNow, m_rules.whyNot(Verb::Go)};
    }
    Future<Status> ended;
    m_operation.survey([this, waiting = std::make_shared<Task<>>(std::move(steps)), done = ended.handler()] {
        m_operation.runSteps(Verb::Go, std::move(*waiting), [this, done](const Status& status) {
            if (!status && status.error().code != ErrorCode::NotNow) {
                stayOnDetours();
            }
            if (!status && status.error().code != ErrorCode::Cancelled) {
                m_core.notices.say(Severity::Warning, status.error().text);
            }
            emit m_core.events.operationChanged();
            emit m_core.events.verbsChanged();
            emit m_core.events.historyChanged();
            emit m_core.events.stopped();
            done(status);
        });
    });
    const Status status = co_await ended;
    co_return status;
}

Task<> HistoryPast::provide(SpanRequest request) {
    return operate(provideTime(std::move(request)));
}

Task<> HistoryPast::providePast(QVector<RankId> ranks, PastNeed::Extent extent) {
    std::vector<PastNeed> needs;
    for (const RankId rank : ranks.isEmpty() ? usualRanks() : ranks.mid(0, RestoredRanks::kMostOnDemand)) {
        needs.push_back(needAtPlace(rank, extent));
    }
    if (std::ranges::all_of(needs, [this](const PastNeed& need) { return serves(need); })) {
        co_return Unit{};
    }
    co_return co_await operate(serve(needs));
}

Task<> HistoryPast::probe(RankId rank, EventIndex first, EventIndex last) {
    return operate(serveProbe({.rank = rank,
                               .place = PastNeed::Place::Events,
                               .firstEvent = std::max<std::uint64_t>(first.value(), 1),
                               .lastEvent = std::max<std::uint64_t>(last.value(), 1),
                               .extent = PastNeed::Extent::Past}));
}

Task<> HistoryPast::endProbes(bool returns) {
    if (!hasDetours()) {
        co_return Unit{};
    }
    Task<> ending = operate(returns ? endDetours() : adoptSpans());
    co_return co_await ending;
}

Task<SpanRequest> HistoryPast::earlierTime(RankId rank, std::optional<seek::Cell> cell) {
    const SpanPointer span = currentSpan(rank);
    if (!span || span->choice.startsRun) {
        co_return failure(tr("the history of rank %1 has no earlier time").arg(rankText(rank)));
    }
    const std::function<ImageHint()> read =
        std::bind_front(findChangeOfCell, stored(), rank, cell, span->firstSegmentOf(rank));
    const ImageHint hint = co_await readInBackground(read);
    const std::int64_t endNs = span->choice.reachesEnd ? stored().endNs() : span->choice.extent.toNs;
    const bool keepsSpan = endNs - hint.time.fromNs <= lookBackNs(stored());
    co_return SpanRequest{.fromNs = hint.time.fromNs,
                          .toNs = keepsSpan ? std::max(endNs, span->choice.extent.toNs) : hint.time.toNs,
                          .ranks = {rank}};
}

} // namespace stopline::replay
