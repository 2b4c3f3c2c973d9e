#pragma once

#include "replay/reverse/origin_chain.h"

#include <QCoreApplication>

namespace stopline::replay {

class CurrentRecording;
class RecordSystem;
class SearchOperation;
class TraceFollower;

/// Extends a copy of a chain from rank to rank, until its value was computed. It works inside a search
/// operation, which it ends with the move to the last link.
class ChainSearch {
    Q_DECLARE_TR_FUNCTIONS(ChainSearch)

  public:
    struct Outcome {
        OriginChain chain;
        std::optional<qsizetype> destination; ///< the link that a rank has gone to
        seek::Answer answer;                  ///< the last one, whose operands have no names yet
    };

    ChainSearch(RecordSystem& record, SearchOperation& search);

    [[nodiscard]] static OriginChoice choiceOf(const Sender& sender, const Scalar& scalar);
    void extend(const OriginChain& chain, const OriginChoice& choice);
    /// Asks the last query again, for one term of its sum.
    void repeatLast(const OriginChain& chain, quint64 term);
    /// Makes the contributions to a reduction the chain's choices.
    void offer(const OriginChain& chain, const Scalar& scalar, const std::vector<Sender>& senders,
               const GoodRun& good);
    /// When an operation has ended. Nothing if it was not one of these.
    [[nodiscard]] std::optional<Outcome> take();

  private:
    void search(OriginChoice choice);
    void onAnswer(RankId rank, const seek::Answer& answer);
    void followWindow(RankId rank, const seek::Link& link, const seek::WindowElement& element);
    void trySources(QVector<OriginChoice> sources);
    void listContributions(const std::vector<Sender>& senders, const GoodRun& good = {});
    void addNote(const QString& note);
    void addDoubts(RankId rank, const seek::Answer& answer);
    void conclude();

    const CurrentRecording& m_recording;
    TraceFollower& m_follower;
    SearchOperation& m_search;
    std::optional<OriginChain> m_draft;
    std::optional<qsizetype> m_destination;
    Scalar m_scalar;
    bool m_startsAtResult =
        false; ///< the value can be that of a reduction, which its contribution need not have
    std::pair<OriginChoice, qsizetype> m_lastSearch; ///< the last query, and the number of links before it
    seek::Answer m_lastAnswer;
};

} // namespace stopline::replay
