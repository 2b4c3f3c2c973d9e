#pragma once

#include "replay/protocol/experiment_protocol.h"
#include "replay/protocol/read_number.h"
#include "replay/protocol/written_line.h"
#include "replay/seeker/mechanisms/search/history_search.h"

namespace stopline::experiment {

/// Answers the queries of experiment_protocol.h.
void answerQuery(seek::Inquiry& inquiry, const seek::HistorySearch& search, const Request& request,
                 seek::Answer& answer);

/// What the searches of this folder work with.
struct Setup {
    seek::Inquiry& inquiry;
    const seek::HistorySearch& search;
    Request request;
};

[[nodiscard]] Trial runTrial(const Setup& setup);
[[nodiscard]] std::vector<seek::Link> findSkippedStores(const Setup& setup);
[[nodiscard]] std::vector<seek::Link> findNextStore(const Setup& setup);
[[nodiscard]] seek::Link findFirstBadStore(const Setup& setup);
[[nodiscard]] Loop examineLoop(const Setup& setup);
[[nodiscard]] seek::Operand findPrintedValue(const Setup& setup);
/// A default `until` means the end of the history.
void findWrittenLine(const Setup& setup, const WrittenLine& line, const seek::Mark& until,
                     seek::Answer& answer);
void findWriterOfNumber(const Setup& setup, const inputs::ReadNumber& read, seek::Answer& answer);
void findWrittenElement(const Setup& setup, seek::Answer& answer);
void findFormattedNumber(const Setup& setup, seek::Answer& answer);

} // namespace stopline::experiment
