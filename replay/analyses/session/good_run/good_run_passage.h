#pragma once

#include "replay/analyses/session/api/comparison_api.h"
#include "replay/analyses/session/good_run/good_chain.h"
#include "replay/debugger/session/search/origin/file_passage.h"

namespace stopline::replay {

/// Takes a chain from the read of a file into the good run, if that run has written the file, as with a
/// restart file. ReferenceComparison owns it.
class GoodRunPassage {
    Q_DECLARE_TR_FUNCTIONS(GoodRunPassage)

  public:
    using Outcome = FilePassage::Outcome;

    /// `good` is the replay in which `good operand` goes on.
    GoodRunPassage(const ComparisonApi& comparison, GoodChain& good)
        : m_comparison(comparison), m_good(good) {}

    /// The outcome stays as it is without a good run, or if that has not written the number.
    Task<Outcome> extend(Outcome outcome, inputs::Source source);

  private:
    using Writer = FilePassage::Writer;

    Task<std::optional<Writer>> findWriter(inputs::ReadNumber number);

    const ComparisonApi& m_comparison;
    GoodChain& m_good;
};

} // namespace stopline::replay
