#pragma once

#include "replay/debugger/session/api/scan_api.h"
#include "replay/debugger/session/search/operation/search_operation.h"
#include "replay/debugger/session/search/values/value_locator.h"

namespace stopline::replay {

class CurrentRecording;

/// Implements ScanApi. PastValueSearch owns it.
class Scans final : public ScanApi {
  public:
    using ReaderFactory = std::function<std::shared_ptr<RunReader>()>;

    Scans(Core& core, const CurrentRecording& recording, StopSystem& stops, const SearchOperation& search);

    [[nodiscard]] seek::ScanRange wholePast(RankId rank, const QVector<RankId>& ranks) const override;
    [[nodiscard]] Coverage coverage(const std::map<RankId, seek::ScanRange>& ranges) const override;
    Task<seek::Mark> markAt(RankId rank, End end) override;
    Task<std::vector<seek::Answer>> run(std::vector<Job> jobs) override;
    Task<OriginChoice> locate(RankId rank, QString expression) override;
    [[nodiscard]] QString progress() const override { return m_progress; }
    [[nodiscard]] std::shared_ptr<RunReader> newReader() const override { return m_readers(); }

    /// Replaces the readers, which by default know no good run.
    void setReaders(ReaderFactory readers) { m_readers = std::move(readers); }
    /// Runs work that asks the seekers, as the one scan that is under way.
    Task<> supervise(Task<> work);

  private:
    Task<seek::Mark> knownMarkAt(RankId rank, End end) const;
    Task<> ask(Job job, seek::Answer& answer) const;
    void setProgress(const QString& text);
    void cancelQueries() const;

    SessionEvents& m_events;
    const RankTable& m_ranks;
    const CurrentRecording& m_recording;
    RankTargets& m_targets;
    const SearchOperation& m_search;
    ValueLocator m_locator;
    ReaderFactory m_readers;
    QString m_progress;
};

/// As ScanApi::wholePast(), for any part of the past.
[[nodiscard]] seek::ScanRange rangeOnHost(seek::ScanRange range, const RankTable& table, RankId rank,
                                          const QVector<RankId>& ranks);

} // namespace stopline::replay
