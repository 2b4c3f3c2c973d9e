// The questions about a rank's past that verbs and analyses share. Each has one type of result.
#pragma once

#include "replay/debugger/queries/past_query.h"
#include "replay/protocol/question_protocol.h"
#include "replay/protocol/search_requests.h"

namespace stopline::replay::questions {

// The scans behind the verbs of the same names. A range without a border at its end ends at the mark.
[[nodiscard]] PastQuery<std::vector<seek::FileCounts>> counts(const seek::CountRequest& request);
[[nodiscard]] PastQuery<seek::LineReasons> why(const seek::WhyRequest& request, const seek::Mark& mark = {});
[[nodiscard]] PastQuery<seek::WriteList> writes(const seek::WriteRequest& request, const seek::Mark& mark);
[[nodiscard]] PastQuery<seek::WalkedCall> walk(const seek::WalkRequest& request);

[[nodiscard]] PastQuery<seek::ProgramFiles> programFiles();
/// The latest calls that start a communication, up to the one that begins with this event.
[[nodiscard]] PastQuery<seek::CallList> callsUpTo(std::uint64_t event);
/// Like callsUpTo(), with the stacks of Python. The list is empty for other programs.
[[nodiscard]] PastQuery<seek::CallList> pythonCalls(const seek::ScanRange& range);

[[nodiscard]] PastQuery<seek::ExecutedPlace> placeAt(const seek::Mark& moment);
[[nodiscard]] PastQuery<seek::ExecutedPlace> placeOfCall(std::uint64_t event);
/// The live rank has failed or is paused at the mark.
[[nodiscard]] PastQuery<seek::ExecutedPlace> placeOfStop(const seek::Mark& stop);
/// The branches on the way to a statement.
[[nodiscard]] PastQuery<seek::Path> path(const seek::PathRequest& request);
/// The moment of the decision with the request's index. It has no pc if the replay has gone another way.
[[nodiscard]] PastQuery<seek::Spot> branchOfPath(const seek::PathRequest& request);

[[nodiscard]] PastQuery<seek::Spot> printingStatement(const seek::OutputRequest& line);
/// It applies to a rank that has exited.
[[nodiscard]] PastQuery<seek::Spot> lastLine();

/// The return addresses, innermost first, of the call that begins with this event.
[[nodiscard]] PastQuery<std::vector<seek::Address>> callStack(std::uint64_t event);
/// The packed data of the call that sends the element.
[[nodiscard]] PastQuery<std::vector<seek::PayloadPart>> callData(const seek::SentElement& sent);
/// The first link has the bytes of one element of that data.
[[nodiscard]] PastQuery<seek::Provenance> sentValue(const seek::SentElement& sent, std::size_t bytes);

} // namespace stopline::replay::questions
