#pragma once

#ifndef Q_MOC_RUN // moc cannot parse <concepts>
#include "replay/reverse/origin_chain.h"
#include "replay/session/search_operation.h"
#endif

namespace stopline::replay {

class RankTargets;
class StopTrails;
class TraceFollower;
class VariableInspector;

/// Follows a value from rank to rank to the statement that computed it, and keeps the chain. The commands
/// fail at once, or begin a search operation.
class OriginCommands : public QObject {
    Q_OBJECT
  public:
    OriginCommands(const RankTable& ranks, const CurrentRecording& recording, const RankTargets& targets,
                   StopTrails& trails, TraceFollower& follower, VariableInspector& inspector,
                   SearchOperation& search);

    /// Evaluates in the rank's selected frame. It extends the chain if the rank stands at its last link.
    Status start(RankId rank, const QString& expression);
    /// Without an index, the likely choice. `repeats`: goes on for as long as there is a likely one.
    Status follow(std::optional<qsizetype> choice, bool repeats = false);
    Status visit(qsizetype link);
    void clear();

    [[nodiscard]] const OriginChain& chain() const { return m_chain; }
    /// The link that a rank was last taken to.
    [[nodiscard]] std::optional<qsizetype> current() const { return m_current; }
    /// The operands of the last link are still being read, or the next search is about to begin.
    [[nodiscard]] bool reading() const { return !m_reading.expired(); }
    /// Finds a source file that has moved, or returns an empty path.
    void setSourceFinder(std::function<QString(const QString&)> finder) { m_findSource = std::move(finder); }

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
