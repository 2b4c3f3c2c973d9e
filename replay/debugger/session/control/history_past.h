#pragma once

#include "replay/debugger/job/history/image_hints.h"
#include "replay/debugger/session/api/history_api.h"
#include "replay/debugger/session/control/span_exchange.h"
#include "replay/debugger/session/control/span_supply.h"

namespace stopline::replay {

class VerbRules;

/// Makes a long history the past of the session. It turns the targets of moves and the needs of searches into
/// spans, and has the ranks restored from them. See resources/docs/internals/open-history.md. ControlSystem
/// owns it.
///
/// A rank is *parked* in the CutPlanner if no process stands at its place. If it has a process elsewhere, it
/// is on a *detour*, which the operation ends before it is over.
class HistoryPast final : public QObject, public HistoryApi {
    Q_OBJECT
  public:
    HistoryPast(Core& core, RecordSystem& record, StopSystem& stops, JobSystem& jobs, const VerbRules& rules,
                RewindOperation& operation);

    /// All other members need that.
    [[nodiscard]] bool isOpen() const { return m_supply != nullptr; }

    [[nodiscard]] const StoredHistory& stored() const override;
    [[nodiscard]] QString recording() const override;
    [[nodiscard]] bool isPart() const override;
    [[nodiscard]] std::shared_ptr<const KeptProgram> keptProgram() const override;
    [[nodiscard]] const std::vector<SetPlace>& sets() const override { return m_sets; }
    [[nodiscard]] std::vector<ReadySpan> readySpans(RankId rank) const override;
    [[nodiscard]] std::optional<ReadySpan> spanOf(RankId rank) const override;
    [[nodiscard]] bool isReady(RankId rank) const override;
    Task<> provide(SpanRequest request) override;
    Task<> providePast(QVector<RankId> ranks, PastNeed::Extent extent) override;
    Task<> probe(RankId rank, EventIndex first, EventIndex last) override;
    Task<> endProbes(bool returns) override;
    void dropProbes() override;
    Task<SpanRequest> earlierTime(RankId rank, std::optional<seek::Cell> cell) override;
    Task<history::ImageSet> setBefore(RankId rank) override;
    void joinSpanMoves(qsizetype first) override;
    [[nodiscard]] bool endsWithSpanMove() const override;
    [[nodiscard]] std::shared_ptr<const void> allowReplays() override { return m_supply->allowReplays(); }
    [[nodiscard]] int postponedReplays() const override { return m_supply->postponedReplays(); }

    [[nodiscard]] PastNeed needAtPlace(RankId rank, PastNeed::Extent extent) const;
    /// There is no result unless the rank has stopped at the end of a span, and the run goes on.
    [[nodiscard]] std::optional<PastNeed> needToRunOn(RankId rank) const;
    /// Returns true if the rank's process serves the need as it is.
    [[nodiscard]] bool serves(const PastNeed& need) const;
    [[nodiscard]] SpanPointer currentSpan(RankId rank) const { return m_exchange.current(rank); }
    [[nodiscard]] bool isOnDetour(RankId rank) const;
    [[nodiscard]] bool hasDetours() const;
    /// The processes of the ranks stand where they are, for want of better.
    void giveUpDetours();
    /// The ranks that a command for all ranks restores. The shown one is first.
    [[nodiscard]] QVector<RankId> usualRanks() const;

    // These are steps for RewindOperation::runSteps().
    /// Restores the ranks so that they can reach the targets, which it changes into those of their processes.
    Task<> prepareMove(std::shared_ptr<std::vector<Target>> targets);
    Task<> serve(std::vector<PastNeed> needs);
    Task<> serveTime(SpanRequest request);
    Task<> endDetours();

  signals:
    void spanReplaced(stopline::RankId rank);
    void changed();

  private:
    void open();
    void close();
    [[nodiscard]] SpanPointer spanOfFile() const;
    [[nodiscard]] std::vector<Target> placesAtOpening(const SpanPointer& ofFile) const;
    /// Runs the steps as an operation of their own.
    Task<> operate(Task<> steps);

    [[nodiscard]] Target endOfProcess(RankId rank) const;
    [[nodiscard]] bool isEndOfRun(RankId rank, const Target& target) const;
    [[nodiscard]] PastNeed needOf(RankId rank, const Target& target) const;
    /// The target as the rank's present span has it.
    [[nodiscard]] Target withinSpan(RankId rank, const Target& target);
    /// Gives a span for each need, in their order.
    Task<std::vector<SpanExchange::Assignment>> obtain(std::vector<PastNeed> needs);
    Task<SpanPointer> replayFor(std::vector<PastNeed> needs, SpanPointer evicted);
    /// The other restored ranks keep their spans, unless they are to leave.
    Task<> exchange(std::vector<SpanExchange::Assignment> spans, QVector<RankId> leaving);
    /// Ends the detours of those of these ranks whose spans have their places.
    Task<> returnToPlaces(QVector<RankId> ranks);
    /// Ends all detours. A rank whose span lacks its place stays where it is, as a step for undo.
    Task<> adoptSpans();
    void stayOnDetours();
    Task<> provideTime(SpanRequest request);
    Task<> serveProbe(PastNeed need);

    Core& m_core;
    RecordSystem& m_record;
    StopSystem& m_stops;
    JobSystem& m_jobs;
    const VerbRules& m_rules;
    RewindOperation& m_operation;
    SpanExchange m_exchange;
    std::unique_ptr<SpanSupply> m_supply;
    std::vector<SetPlace> m_sets;
    /// Processes have had these stops at the end of the run. Each restoration gives that place a new number.
    std::set<quint64> m_endStops;
    TaskGroup m_reading;
};

} // namespace stopline::replay
