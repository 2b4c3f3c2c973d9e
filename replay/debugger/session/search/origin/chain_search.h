#pragma once

#include "gdbmi/base/tasks/task.h"
#include "replay/debugger/chains/sent_choice.h"

#include <QCoreApplication>

namespace stopline::replay {

class CurrentRecording;
class SearchOperation;

/// Extends copies of a chain from rank to rank, until their value was computed. OriginCommands owns it.
class ChainSearch {
    Q_DECLARE_TR_FUNCTIONS(ChainSearch)

  public:
    struct LastQuery {
        OriginChoice choice;
        qsizetype linksBefore;
    };
    struct Outcome {
        OriginChain chain; ///< The operands of its answer have no names yet.
        std::optional<LastQuery> lastQuery = {};

        /// The last of the new links that has an exact place.
        [[nodiscard]] std::optional<qsizetype> destination() const;
    };

    ChainSearch(const CurrentRecording& recording, const SearchOperation& search)
        : m_recording(recording), m_search(search) {}

    Task<Outcome> extend(const OriginChain& chain, const OriginChoice& choice) const;
    /// Asks the last query again, for one term of its sum.
    Task<Outcome> repeat(OriginChain chain, LastQuery last, quint64 term) const;
    /// Makes the contributions to a reduction the chain's choices.
    Task<Outcome> offer(OriginChain chain, Scalar scalar, std::vector<Sender> senders, GoodRun good) const;

  private:
    struct Draft;

    Task<Outcome> follow(Draft draft, OriginChoice choice) const;
    /// Adds the links in one rank.
    Task<> search(Draft& draft, const OriginChoice& choice) const;
    /// Replaces the last link, at which the search has reached the start of its span of a long history.
    Task<> searchEarlierSpan(Draft& draft) const;
    void addLinks(Draft& draft, const OriginAnswer& answer) const;
    /// These two add the links in the rank that the last link's value came from. False if the chain ends.
    Task<bool> followMessage(Draft& draft) const;
    Task<bool> followWindow(Draft& draft) const;
    Task<> listContributions(Draft& draft, const std::vector<Sender>& senders) const;

    const CurrentRecording& m_recording;
    const SearchOperation& m_search;
};

} // namespace stopline::replay
