// Takes a chain from a read to the write that has put the number into the file.
#pragma once

#include "replay/debugger/session/search/origin/chain_search.h"
#include "replay/protocol/input_protocol.h"
#include "replay/protocol/written_line.h"

namespace stopline::replay {

class RankTable;

/// OriginCommands owns it. The objects that its constructor gets must outlive it.
class FilePassage {
    Q_DECLARE_TR_FUNCTIONS(FilePassage)

  public:
    using Outcome = ChainSearch::Outcome;
    /// Extends a chain that ends at a file which this run has not written.
    using Continuation = std::function<Task<Outcome>(Outcome, inputs::Source)>;
    struct Writer {
        RankId rank;
        seek::Doubts doubts;
        experiment::LineWrites writes;
    };

    FilePassage(const RankTable& ranks, const SearchOperation& search, const ChainSearch& extension)
        : m_ranks(ranks), m_search(search), m_extension(extension) {}

    void setContinuation(Continuation continuation) { m_continuation = std::move(continuation); }
    /// Goes on for as long as the chain ends at a file that this run has written, and then once through the
    /// continuation.
    Task<Outcome> extend(Task<Outcome> search);

    [[nodiscard]] static std::optional<Writer> writerIn(RankId rank, const seek::Answer& answer);
    /// Adds the link of the write. Returns the written number, if it is known.
    static std::optional<OriginChoice> addWrite(OriginChain& chain, const inputs::Source& source,
                                                const Writer& writer);

  private:
    Task<std::optional<Writer>> findInThisRun(OriginLink read, inputs::ReadNumber number) const;

    const RankTable& m_ranks;
    const SearchOperation& m_search;
    const ChainSearch& m_extension;
    Continuation m_continuation;
};

} // namespace stopline::replay
