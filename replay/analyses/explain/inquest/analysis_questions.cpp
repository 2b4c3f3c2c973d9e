#include "replay/analyses/explain/inquest/analysis_questions.h"

namespace stopline::replay::questions {

PastQuery<numbers::Summary> numberSummary(const numbers::Parameters& parameters) {
    return PastQuery<numbers::Summary>(numbers::SummaryRequest{parameters});
}

PastQuery<numbers::Root> numberRoot(const numbers::Parameters& parameters) {
    return PastQuery<numbers::Root>(numbers::RootRequest{parameters});
}

PastQuery<std::vector<numbers::Counterpart>> numberCounterparts(const numbers::Parameters& parameters) {
    return PastQuery<std::vector<numbers::Counterpart>>(numbers::CounterpartsRequest{parameters});
}

PastQuery<std::vector<numbers::Stores>> numberStores(const numbers::Parameters& parameters) {
    return PastQuery<std::vector<numbers::Stores>>(numbers::StoresRequest{parameters});
}

PastQuery<std::vector<growth::Array>> arraysHolding(const std::vector<seek::Cell>& cells,
                                                    const seek::Mark& moment) {
    return PastQuery<std::vector<growth::Array>>(growth::ArraysRequest{.moment = moment, .cells = cells});
}

PastQuery<growth::Survey> survey(const std::vector<growth::Array>& arrays,
                                 const std::vector<std::uint64_t>& events) {
    return PastQuery<growth::Survey>(growth::SurveyRequest{.arrays = arrays, .events = events});
}

PastQuery<growth::Element> elementOf(const growth::Array& array, const growth::Sample& sample) {
    return PastQuery<growth::Element>(growth::ElementRequest{.array = array, .sample = sample});
}

PastQuery<std::optional<seek::Thrown>> lastThrow(const seek::Mark& moment) {
    return PastQuery<std::optional<seek::Thrown>>(seek::LastThrowRequest(), moment);
}

PastQuery<std::optional<seek::Thrown>> openThrow(std::uint64_t event) {
    return PastQuery<std::optional<seek::Thrown>>(seek::OpenThrowRequest{.call = event});
}

PastQuery<inputs::LastRead> lastRead() {
    return PastQuery<inputs::LastRead>(inputs::LastReadRequest());
}

PastQuery<inputs::FailedAllocation> failedAllocation() {
    return PastQuery<inputs::FailedAllocation>(inputs::AllocationRequest());
}

PastQuery<std::vector<inputs::Footprint>> footprints() {
    return PastQuery<std::vector<inputs::Footprint>>(inputs::FootprintsRequest());
}

PastQuery<inputs::KeptBlocks> keptBlocks() {
    return PastQuery<inputs::KeptBlocks>(inputs::KeptBlocksRequest());
}

PastQuery<std::string> readContents(const std::string& path) {
    return PastQuery<std::string>(inputs::ContentsRequest{.path = path});
}

PastQuery<dependences::Graph> dependenceGraph(const std::vector<dependences::Seed>& seeds) {
    return PastQuery<dependences::Graph>(dependences::Request{.seeds = seeds});
}

PastQuery<std::string> bytesAt(const dependences::Place& read) {
    return PastQuery<std::string>(dependences::BytesRequest{.read = read});
}

PastQuery<bool> multipliesByZero(const seek::Mark& moment, const std::string& number) {
    return PastQuery<bool>(dependences::ZeroFactorRequest{.moment = moment, .number = number});
}

PastQuery<experiment::Loop> loop(const experiment::LoopRequest& request) {
    return PastQuery<experiment::Loop>(request);
}

PastQuery<std::vector<SkippedStore>> skippedStores(const experiment::Change& change,
                                                   const seek::Mark& until) {
    return PastQuery<std::vector<SkippedStore>>(
        experiment::SkippedStoresRequest{.change = change, .until = until});
}

PastQuery<std::optional<seek::Link>> nextStore(const experiment::Change& change, seek::Address until) {
    return PastQuery<std::optional<seek::Link>>(
        experiment::NextStoreRequest{.change = change, .until = until});
}

PastQuery<seek::Link> firstBadStore(const experiment::Change& change, seek::Address function) {
    return PastQuery<seek::Link>(experiment::BadStoreRequest{.change = change, .function = function});
}

PastQuery<seek::Operand> printedOperand(const seek::Mark& statement, const std::string& number, int stream) {
    return PastQuery<seek::Operand>(
        experiment::PrintedRequest{.statement = statement, .number = number, .stream = stream});
}

PastQuery<std::optional<NumberWrite>> formattedNumber(const std::string& number, const seek::Mark& begin,
                                                      std::uint64_t endEvent) {
    return PastQuery<std::optional<NumberWrite>>(
        experiment::FormattedRequest{.number = number, .begin = begin, .endEvent = endEvent});
}

PastQuery<std::optional<NumberWrite>> writtenElement(const experiment::WrittenElement& element,
                                                     const std::optional<NumberWrite>& sameAs,
                                                     std::uint64_t endEvent) {
    experiment::WrittenRequest request{.element = element, .endEvent = endEvent};
    if (sameAs) {
        request.onlyCall = sameAs->call;
        request.onlyOffset = sameAs->fit.offset;
    }
    return PastQuery<std::optional<NumberWrite>>(request);
}

PastQuery<experiment::WrittenType> writtenType(const data_files::RawSpot& spot, std::uint64_t endEvent) {
    return PastQuery<experiment::WrittenType>(experiment::WrittenBytes{.spot = spot, .endEvent = endEvent});
}

} // namespace stopline::replay::questions
