#pragma once

#ifndef Q_MOC_RUN // moc cannot parse <concepts>
#include "replay/reverse/origin_chain.h"
#include "replay/session/api/origin_api.h"
#include "replay/session/search/search_operation.h"
#endif

namespace stopline::replay {

struct Core;
class RankTargets;
class RecordSystem;
class StopSystem;
class StopTrails;
class TraceFollower;
class VariableInspector;

/// Follows a value from rank to rank to the statement that computed it, and keeps the chain. The commands
/// fail at once, or begin a search operation.
class OriginCommands final : public QObject, public OriginApi {
    Q_OBJECT
  public:
    OriginCommands(Core& core, RecordSystem& record, StopSystem& stops, StopTrails& trails,
                   SearchOperation& search);

    Status start(RankId rank, const QString& expression) override;
    Status follow(std::optional<qsizetype> choice, bool repeats = false) override;
    Status visit(qsizetype link) override;
    void clear() override;

    [[nodiscard]] const OriginChain& chain() const override { return m_chain; }
    [[nodiscard]] std::optional<qsizetype> current() const override { return m_current; }
    [[nodiscard]] bool reading() const override { return !m_reading.expired(); }
    void setSourceFinder(std::function<QString(const QString&)> finder) override {
        m_findSource = std::move(finder);
    }

  signals:
    void changed();

  private:
    void onLocated(RankId rank, const Scalar& scalar);
    void search(const OriginChoice& choice);
    void onAnswer(RankId rank, const seek::Answer& answer);
    void followWindow(RankId rank, const seek::Link& link, const seek::WindowElement& element);
    void trySources(QVector<OriginChoice> sources);
    void listContributions(const std::vector<Sender>& senders);
    void addNote(const QString& note);
    void conclude();
    void onFinished(bool ok);
    void onCancelling();
    void setRepeats(bool repeats);
    void showChoices();
    void readOperands(const seek::Link& last, seek::Address address);

    const RankTable& m_ranks;
    const CurrentRecording& m_recording;
    const RankTargets& m_targets;
    StopTrails& m_trails;
    TraceFollower& m_follower;
    VariableInspector& m_inspector;
    SearchOperation& m_search;
    std::function<QString(const QString&)> m_findSource;
    OriginChain m_chain;
    std::optional<qsizetype> m_current;
    std::weak_ptr<bool> m_reading;
    bool m_repeats = false; ///< a series of searches is under way
    // Of the operation under way. They replace the above if it succeeds.
    std::optional<OriginChain> m_draft;
    std::optional<qsizetype> m_destination;
    Scalar m_scalar;
    seek::Answer m_lastAnswer;
};

} // namespace stopline::replay
