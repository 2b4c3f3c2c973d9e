// The questions about a rank's past that have no verb. Each has one type of result.
#pragma once

#include "replay/debugger/queries/questions.h"
#include "replay/protocol/dependence_protocol.h"
#include "replay/protocol/exception_protocol.h"
#include "replay/protocol/experiment_protocol.h"
#include "replay/protocol/growth_protocol.h"
#include "replay/protocol/input_protocol.h"
#include "replay/protocol/number_protocol.h"
#include "replay/protocol/written_bytes.h"

namespace stopline::replay {

using experiment::NumberWrite;
using experiment::SkippedStore;

namespace questions {

[[nodiscard]] PastQuery<numbers::Summary> numberSummary(const numbers::Parameters& parameters);
[[nodiscard]] PastQuery<numbers::Root> numberRoot(const numbers::Parameters& parameters);
[[nodiscard]] PastQuery<std::vector<numbers::Counterpart>>
numberCounterparts(const numbers::Parameters& parameters);
[[nodiscard]] PastQuery<std::vector<numbers::Stores>> numberStores(const numbers::Parameters& parameters);

[[nodiscard]] PastQuery<std::vector<growth::Array>> arraysHolding(const std::vector<seek::Cell>& cells,
                                                                  const seek::Mark& moment);
/// Without arrays, it surveys the data that was received between the events.
[[nodiscard]] PastQuery<growth::Survey> survey(const std::vector<growth::Array>& arrays,
                                               const std::vector<std::uint64_t>& events);
[[nodiscard]] PastQuery<growth::Element> elementOf(const growth::Array& array, const growth::Sample& sample);

/// Returns the last exception shortly before the moment.
[[nodiscard]] PastQuery<std::optional<seek::Thrown>> lastThrow(const seek::Mark& moment);
/// Returns the exception for which the rank unwinds or runs a handler at the call that begins with this
/// event.
[[nodiscard]] PastQuery<std::optional<seek::Thrown>> openThrow(std::uint64_t event);

// These two are for a rank that has failed.
[[nodiscard]] PastQuery<inputs::LastRead> lastRead();
[[nodiscard]] PastQuery<inputs::FailedAllocation> failedAllocation();
[[nodiscard]] PastQuery<std::vector<inputs::Footprint>> footprints();
[[nodiscard]] PastQuery<inputs::KeptBlocks> keptBlocks();
/// Returns the bytes that the rank has read from the file with this absolute path.
[[nodiscard]] PastQuery<std::string> readContents(const std::string& path);

[[nodiscard]] PastQuery<dependences::Graph> dependenceGraph(const std::vector<dependences::Seed>& seeds);
[[nodiscard]] PastQuery<std::string> bytesAt(const dependences::Place& read);
/// Returns true if the instruction at the moment only multiplies the number by zero.
[[nodiscard]] PastQuery<bool> multipliesByZero(const seek::Mark& moment, const std::string& number);

[[nodiscard]] PastQuery<experiment::Loop> loop(const experiment::LoopRequest& request);
/// Returns the branches between the change's moment and `until` that have skipped a store to its cell.
[[nodiscard]] PastQuery<std::vector<SkippedStore>> skippedStores(const experiment::Change& change,
                                                                 const seek::Mark& until);
/// Returns the next store that changes the cell, before the first visit of `until` from the change's event
/// on.
[[nodiscard]] PastQuery<std::optional<seek::Link>> nextStore(const experiment::Change& change,
                                                             seek::Address until);
/// Returns the first store of a NaN or an infinity to the cell by the function that has this address.
[[nodiscard]] PastQuery<seek::Link> firstBadStore(const experiment::Change& change, seek::Address function);

/// Returns the operand that a statement prints as `number`.
[[nodiscard]] PastQuery<seek::Operand> printedOperand(const seek::Mark& statement, const std::string& number,
                                                      int stream);
/// Returns the first number from `begin` on that is formatted as this text, before the call with `endEvent`.
[[nodiscard]] PastQuery<std::optional<NumberWrite>>
formattedNumber(const std::string& number, const seek::Mark& begin, std::uint64_t endEvent);
/// Returns the write that fits the element best. With `sameAs`, only that call and offset count.
[[nodiscard]] PastQuery<std::optional<NumberWrite>> writtenElement(const experiment::WrittenElement& element,
                                                                   const std::optional<NumberWrite>& sameAs,
                                                                   std::uint64_t endEvent);
[[nodiscard]] PastQuery<experiment::WrittenType> writtenType(const data_files::RawSpot& spot,
                                                             std::uint64_t endEvent);

} // namespace questions

} // namespace stopline::replay
