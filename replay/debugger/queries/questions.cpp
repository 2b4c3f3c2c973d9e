#include "replay/debugger/queries/questions.h"

namespace stopline::replay::questions {

namespace {

using PathKind = seek::PathRequest::Kind;

template <auto kPart>
auto readPart(const seek::Answer& answer) {
    return std::optional(answer.*kPart);
}

std::optional<std::string> readFirstValue(const seek::Answer& answer) {
    return answer.links.empty() ? std::nullopt : std::optional(answer.links.front().value);
}

PastQuery<seek::ExecutedPlace> place(PathKind kind, const seek::Mark& mark, std::uint64_t call) {
    return PastQuery<seek::ExecutedPlace>({seek::PathRequest{.kind = kind, .call = call}, mark});
}

} // namespace

PastQuery<std::vector<seek::FileCounts>> counts(const seek::CountRequest& request) {
    return PastQuery<std::vector<seek::FileCounts>>(request);
}

PastQuery<seek::LineReasons> why(const seek::WhyRequest& request, const seek::Mark& mark) {
    return PastQuery<seek::LineReasons>({request, mark});
}

PastQuery<seek::WriteList> writes(const seek::WriteRequest& request, const seek::Mark& mark) {
    return PastQuery<seek::WriteList>({request, mark});
}

PastQuery<seek::WalkedCall> walk(const seek::WalkRequest& request) {
    return PastQuery<seek::WalkedCall>(request);
}

PastQuery<seek::ProgramFiles> programFiles() {
    return PastQuery<seek::ProgramFiles>(seek::PathRequest{.kind = PathKind::Files});
}

PastQuery<seek::CallList> callsUpTo(std::uint64_t event) {
    return PastQuery<seek::CallList>(seek::PathRequest{.kind = PathKind::Calls, .call = event});
}

PastQuery<seek::CallList> pythonCalls(const seek::ScanRange& range) {
    return PastQuery<seek::CallList>(seek::PythonStacksRequest{.range = range});
}

PastQuery<seek::ExecutedPlace> placeAt(const seek::Mark& moment) {
    return place(PathKind::Place, moment, 0);
}

PastQuery<seek::ExecutedPlace> placeOfCall(std::uint64_t event) {
    return place(PathKind::Place, {}, event);
}

PastQuery<seek::ExecutedPlace> placeOfStop(const seek::Mark& stop) {
    return place(PathKind::Stop, stop, 0);
}

PastQuery<seek::ExecutedPlace> placeOfThrow(const seek::Mark& moment) {
    return place(PathKind::Throw, moment, 0);
}

PastQuery<seek::Path> path(seek::PathRequest request) {
    request.kind = PathKind::Path;
    return PastQuery<seek::Path>(request);
}

PastQuery<seek::Spot> branchOfPath(seek::PathRequest request) {
    request.kind = PathKind::Branch;
    return PastQuery<seek::Spot>(request, readPart<&seek::Answer::spot>);
}

PastQuery<seek::Spot> printingStatement(const seek::OutputRequest& line) {
    return PastQuery<seek::Spot>(line, readPart<&seek::Answer::spot>);
}

PastQuery<seek::Spot> lastLine() {
    return PastQuery<seek::Spot>(seek::LastLineRequest(), readPart<&seek::Answer::spot>);
}

PastQuery<std::vector<seek::Address>> callStack(std::uint64_t event) {
    return PastQuery<std::vector<seek::Address>>(seek::CallStackRequest{.event = event},
                                                 readPart<&seek::Answer::stack>);
}

PastQuery<std::vector<seek::PayloadPart>> callData(const seek::SentElement& sent) {
    return PastQuery<std::vector<seek::PayloadPart>>(seek::CallDataRequest{.sent = sent},
                                                     readPart<&seek::Answer::parts>);
}

PastQuery<std::string> sentValue(const seek::SentElement& sent, std::size_t bytes) {
    const seek::OriginRequest request{.kind = seek::OriginRequest::Kind::SentValue,
                                      .cell = {.address = 0, .bytes = std::string(bytes, '\0')},
                                      .sent = sent};
    return PastQuery<std::string>(request, readFirstValue);
}

} // namespace stopline::replay::questions
