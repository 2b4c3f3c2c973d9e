#include "replay/analyses/explain/inquest/analysis_questions.h"

namespace stopline::replay::questions {

namespace {

using ExperimentKind = experiment::Request::Kind;

template <typename T, typename Request>
PastQuery<T> ofKind(typename Request::Kind kind, Request request) {
    request.kind = kind;
    return PastQuery<T>(request);
}

std::optional<std::vector<SkippedStore>> readSkippedStores(const seek::Answer& answer) {
    std::vector<SkippedStore> skipped;
    for (std::size_t i = 0; i + 1 < answer.links.size(); i += 2) {
        skipped.push_back({.branch = answer.links[i].spot, .store = answer.links[i + 1].spot});
    }
    return skipped;
}

std::optional<seek::Link> readFirstLink(const seek::Answer& answer) {
    return answer.links.empty() ? std::nullopt : std::optional(answer.links.front());
}

std::optional<std::optional<seek::Link>> readAnyLink(const seek::Answer& answer) {
    return std::make_optional<std::optional<seek::Link>>(readFirstLink(answer));
}

std::optional<seek::Operand> readFirstOperand(const seek::Answer& answer) {
    const std::vector<seek::Operand>& operands = answer.computation.operands;
    return operands.empty() ? std::nullopt : std::optional(operands.front());
}

std::optional<std::optional<NumberWrite>> readAnyWrite(const seek::Answer& answer) {
    std::optional<NumberWrite> write;
    if (const std::optional<seek::Operand> argument = readFirstOperand(answer)) {
        write = {.argument = *argument,
                 .statement = answer.spot,
                 .call = answer.address,
                 .fit = answer.result.as<experiment::WriteFit>().value_or(experiment::WriteFit())};
    }
    return std::make_optional<std::optional<NumberWrite>>(write);
}

} // namespace

PastQuery<numbers::Summary> numberSummary(numbers::Request request) {
    return ofKind<numbers::Summary>(numbers::Request::Kind::Summary, std::move(request));
}

PastQuery<numbers::Root> numberRoot(numbers::Request request) {
    return ofKind<numbers::Root>(numbers::Request::Kind::Root, std::move(request));
}

PastQuery<std::vector<numbers::Counterpart>> numberCounterparts(numbers::Request request) {
    return ofKind<std::vector<numbers::Counterpart>>(numbers::Request::Kind::Counterpart, std::move(request));
}

PastQuery<std::vector<numbers::Stores>> numberStores(numbers::Request request) {
    return ofKind<std::vector<numbers::Stores>>(numbers::Request::Kind::Stores, std::move(request));
}

PastQuery<std::vector<growth::Array>> arraysHolding(const std::vector<seek::Cell>& cells,
                                                    const seek::Mark& moment) {
    return PastQuery<std::vector<growth::Array>>(
        growth::Request{.kind = growth::Request::Kind::Arrays, .moment = moment, .cells = cells});
}

PastQuery<growth::Survey> survey(const std::vector<growth::Array>& arrays,
                                 const std::vector<std::uint64_t>& events) {
    const auto kind = arrays.empty() ? growth::Request::Kind::Messages : growth::Request::Kind::Survey;
    return PastQuery<growth::Survey>(growth::Request{.kind = kind, .arrays = arrays, .events = events});
}

PastQuery<growth::Element> elementOf(const growth::Array& array, const growth::Sample& sample) {
    return PastQuery<growth::Element>(
        growth::Request{.kind = growth::Request::Kind::Element, .arrays = {array}, .sample = sample});
}

PastQuery<inputs::LastRead> lastRead() {
    return ofKind<inputs::LastRead>(inputs::Request::Kind::LastRead, inputs::Request());
}

PastQuery<inputs::FailedAllocation> failedAllocation() {
    return ofKind<inputs::FailedAllocation>(inputs::Request::Kind::Allocation, inputs::Request());
}

PastQuery<std::vector<inputs::Footprint>> footprints() {
    return ofKind<std::vector<inputs::Footprint>>(inputs::Request::Kind::Footprints, inputs::Request());
}

PastQuery<inputs::KeptBlocks> keptBlocks() {
    return ofKind<inputs::KeptBlocks>(inputs::Request::Kind::KeptBlocks, inputs::Request());
}

PastQuery<std::string> readContents(const std::string& path) {
    return ofKind<std::string>(inputs::Request::Kind::Contents, inputs::Request{.text = path});
}

PastQuery<dependences::Graph> dependenceGraph(const std::vector<dependences::Seed>& seeds) {
    return PastQuery<dependences::Graph>(dependences::Request{.seeds = seeds});
}

PastQuery<std::string> bytesAt(const dependences::Place& read) {
    return PastQuery<std::string>(dependences::Request{.read = read});
}

PastQuery<bool> multipliesByZero(const seek::Mark& moment, const std::string& number) {
    return PastQuery<bool>(dependences::Request{.read = {.moment = moment}, .factor = number});
}

PastQuery<experiment::Loop> loop(experiment::Request request) {
    return ofKind<experiment::Loop>(ExperimentKind::Loop, std::move(request));
}

PastQuery<std::vector<SkippedStore>> skippedStores(const experiment::Change& change,
                                                   const seek::Mark& until) {
    const experiment::Request request{
        .kind = ExperimentKind::SkippedStores, .change = change, .witness = {.moment = until}};
    return PastQuery<std::vector<SkippedStore>>(request, readSkippedStores);
}

PastQuery<std::optional<seek::Link>> nextStore(const experiment::Change& change, seek::Address until) {
    const experiment::Request request{.kind = ExperimentKind::NextStore, .change = change, .until = until};
    return PastQuery<std::optional<seek::Link>>(request, readAnyLink);
}

PastQuery<seek::Link> firstBadStore(const experiment::Change& change, seek::Address function) {
    const experiment::Request request{
        .kind = ExperimentKind::FirstBadStore, .change = change, .until = function};
    return PastQuery<seek::Link>(request, readFirstLink);
}

PastQuery<seek::Operand> printedOperand(const seek::Mark& statement, const std::string& number, int stream) {
    const experiment::Request request{.kind = ExperimentKind::Printed,
                                      .change = {.value = number},
                                      .witness = {.moment = statement},
                                      .until = seek::Address(stream)};
    return PastQuery<seek::Operand>(request, readFirstOperand);
}

PastQuery<std::optional<NumberWrite>> formattedNumber(const std::string& number, const seek::Mark& begin,
                                                      std::uint64_t endEvent) {
    const experiment::Request request{.kind = ExperimentKind::Formatted,
                                      .change = {.value = number, .event = endEvent},
                                      .witness = {.moment = begin}};
    return PastQuery<std::optional<NumberWrite>>(request, readAnyWrite);
}

PastQuery<std::optional<NumberWrite>> writtenElement(const experiment::WrittenElement& element,
                                                     const std::optional<NumberWrite>& sameAs,
                                                     std::uint64_t endEvent) {
    experiment::Request request{.kind = ExperimentKind::Written,
                                .change = {.value = wire::encode(element), .event = endEvent}};
    if (sameAs) {
        request.until = sameAs->call;
        request.witness.cell.address = sameAs->fit.offset;
    }
    return PastQuery<std::optional<NumberWrite>>(request, readAnyWrite);
}

PastQuery<experiment::WrittenType> writtenType(const data_files::RawSpot& spot, std::uint64_t endEvent) {
    return PastQuery<experiment::WrittenType>(experiment::WrittenBytes{.spot = spot, .endEvent = endEvent});
}

} // namespace stopline::replay::questions
