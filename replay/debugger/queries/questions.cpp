#include "replay/debugger/queries/questions.h"

namespace stopline::replay::questions {

PastQuery<std::vector<seek::FileCounts>> counts(const seek::CountRequest& request) {
    return PastQuery<std::vector<seek::FileCounts>>(request);
}

PastQuery<seek::LineReasons> why(const seek::WhyRequest& request, const seek::Mark& mark) {
    return PastQuery<seek::LineReasons>(request, mark);
}

PastQuery<seek::WriteList> writes(const seek::WriteRequest& request, const seek::Mark& mark) {
    return PastQuery<seek::WriteList>(request, mark);
}

PastQuery<seek::WalkedCall> walk(const seek::WalkRequest& request) {
    return PastQuery<seek::WalkedCall>(request);
}

PastQuery<seek::ProgramFiles> programFiles() {
    return PastQuery<seek::ProgramFiles>(seek::FilesRequest());
}

PastQuery<seek::CallList> callsUpTo(std::uint64_t event) {
    return PastQuery<seek::CallList>(seek::CallsRequest{.call = event});
}

PastQuery<seek::CallList> pythonCalls(const seek::ScanRange& range) {
    return PastQuery<seek::CallList>(seek::PythonStacksRequest{.range = range});
}

PastQuery<seek::ExecutedPlace> placeAt(const seek::Mark& moment) {
    return PastQuery<seek::ExecutedPlace>(seek::PlaceRequest(), moment);
}

PastQuery<seek::ExecutedPlace> placeOfCall(std::uint64_t event) {
    return PastQuery<seek::ExecutedPlace>(seek::PlaceRequest{.call = event});
}

PastQuery<seek::ExecutedPlace> placeOfStop(const seek::Mark& stop) {
    return PastQuery<seek::ExecutedPlace>(seek::StopPlaceRequest(), stop);
}

PastQuery<seek::Path> path(const seek::PathRequest& request) {
    return PastQuery<seek::Path>(request);
}

PastQuery<seek::Spot> branchOfPath(const seek::PathRequest& request) {
    return PastQuery<seek::Spot>(seek::BranchRequest{.path = request});
}

PastQuery<seek::Spot> printingStatement(const seek::OutputRequest& line) {
    return PastQuery<seek::Spot>(line);
}

PastQuery<seek::Spot> lastLine() {
    return PastQuery<seek::Spot>(seek::LastLineRequest());
}

PastQuery<std::vector<seek::Address>> callStack(std::uint64_t event) {
    return PastQuery<std::vector<seek::Address>>(seek::CallStackRequest{.event = event});
}

PastQuery<std::vector<seek::PayloadPart>> callData(const seek::SentElement& sent) {
    return PastQuery<std::vector<seek::PayloadPart>>(seek::CallDataRequest{.sent = sent});
}

PastQuery<seek::Provenance> sentValue(const seek::SentElement& sent, std::size_t bytes) {
    const seek::OriginRequest request{.kind = seek::OriginRequest::Kind::SentValue,
                                      .cell = {.address = 0, .bytes = std::string(bytes, '\0')},
                                      .sent = sent};
    return PastQuery<seek::Provenance>(request);
}

} // namespace stopline::replay::questions
