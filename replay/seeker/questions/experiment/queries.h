#pragma once

#include "replay/protocol/experiment_protocol.h"
#include "replay/protocol/read_number.h"
#include "replay/protocol/written_line.h"
#include "replay/seeker/mechanisms/search/history_search.h"

namespace stopline::experiment {

/// What the searches of this folder work with.
struct Setup {
    seek::Inquiry& inquiry;
    const seek::HistorySearch& search;
    Request request;
};

[[nodiscard]] Trial runTrial(const Setup& setup);
[[nodiscard]] std::vector<SkippedStore> findSkippedStores(const Setup& setup);
[[nodiscard]] std::vector<seek::Link> findNextStore(const Setup& setup);
[[nodiscard]] seek::Link findFirstBadStore(const Setup& setup);
[[nodiscard]] Loop examineLoop(const Setup& setup);
[[nodiscard]] seek::Operand findPrintedValue(const Setup& setup);
/// A default `until` means the end of the history.
[[nodiscard]] LineWrites findWrittenLine(const Setup& setup, const WrittenLine& line,
                                         const seek::Mark& until);
[[nodiscard]] LineWrites findWriterOfNumber(const Setup& setup, const inputs::ReadNumber& read);
[[nodiscard]] std::optional<NumberWrite> findWrittenElement(const Setup& setup,
                                                            const WrittenRequest& request);
[[nodiscard]] std::optional<NumberWrite> findFormattedNumber(const Setup& setup,
                                                             const FormattedRequest& request);
/// A stop in a library stands for the line that has called it.
[[nodiscard]] seek::Spot spotAt(const Setup& setup, const seek::Mark& stop);
[[nodiscard]] std::vector<seek::Cell> readMemory(const Setup& setup, const Witness& at);

} // namespace stopline::experiment
