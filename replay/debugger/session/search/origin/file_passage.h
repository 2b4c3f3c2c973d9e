// Takes a chain from a read to the write that has put the number into the file.
#pragma once

#include "replay/debugger/session/search/origin/chain_search.h"
#include "replay/protocol/input_protocol.h"
#include "replay/protocol/written_line.h"

namespace stopline::replay {

class ComparisonApi;
class GoodChain;
class RankTable;

class FilePassage {
    Q_DECLARE_TR_FUNCTIONS(FilePassage)

  public:
    using Outcome = ChainSearch::Outcome;

    FilePassage(const RankTable& ranks, const SearchOperation& search, const ChainSearch& extension)
        : m_ranks(ranks), m_search(search), m_extension(extension) {}

    /// `good` is the replay in which `good operand` goes on.
    void useGoodRun(const ComparisonApi& comparison, GoodChain& good);
    /// Goes on for as long as the chain ends at a file that this run has written, and once into the good run.
    Task<Outcome> extend(Task<Outcome> search);

  private:
    struct Writer {
        RankId rank;
        seek::Answer answer;
        experiment::LineWrites writes;
    };

    [[nodiscard]] static std::optional<Writer> writerIn(RankId rank, const seek::Answer& answer);
    Task<std::optional<Writer>> findInThisRun(OriginLink read, inputs::ReadNumber number) const;
    Task<std::optional<Writer>> findInGoodRun(inputs::ReadNumber number);
    /// Returns the written number, if it is known.
    static std::optional<OriginChoice> addWrite(OriginChain& chain, const inputs::Source& source,
                                                const Writer& writer);
    Task<Outcome> passIntoGoodRun(Outcome outcome, inputs::Source source);

    const RankTable& m_ranks;
    const SearchOperation& m_search;
    const ChainSearch& m_extension;
    const ComparisonApi* m_comparison = nullptr;
    GoodChain* m_good = nullptr;
};

} // namespace stopline::replay
