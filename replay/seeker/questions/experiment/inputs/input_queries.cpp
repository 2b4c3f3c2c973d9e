#include "replay/seeker/questions/experiment/inputs/input_queries.h"

#include "replay/seeker/questions/experiment/inputs/rank_inputs.h"

#include <filesystem>

namespace stopline::inputs {

namespace {

/// A replay of a paused rank can be in an endless loop.
constexpr std::chrono::seconds kLongestSearch(30);

wire::Box answerAboutFiles(const experiment::Setup& setup, const Request& request) {
    const FileHooks hooks = fileHooksOf(setup.search.image());
    RankInputs inputs(setup, hooks);
    experiment::runWithin(setup.inquiry, kLongestSearch,
                          [&] { inputs.addFiles(setup.inquiry.context.end.calls); });
    if (request.kind == Request::Kind::Locate) {
        return wire::Box::of(inputs.locate(request.text));
    }
    for (const Passage& one : inputs.passages()) {
        std::error_code ignored;
        if (std::filesystem::weakly_canonical(std::filesystem::absolute(one.source.file, ignored), ignored) ==
            request.text) {
            return wire::Box::of(inputs.contentsOf(one.source.file));
        }
    }
    throw seek::SearchError("has not read that file");
}

} // namespace

wire::Box answerRequest(const experiment::Setup& setup, const Request& request) {

    switch (request.kind) {
    case Request::Kind::Stored:
    case Request::Kind::Held: {
        Source found;
        experiment::runWithin(setup.inquiry, kLongestSearch, [&] { found = findSource(setup, request); });
        return wire::Box::of(found);
    }
    case Request::Kind::Locate:
    case Request::Kind::Contents:
        return answerAboutFiles(setup, request);
    case Request::Kind::LastRead:
        return wire::Box::of(findLastRead(setup));
    case Request::Kind::Allocation:
        return wire::Box::of(findFailedAllocation(setup));
    case Request::Kind::Footprints:
        return wire::Box::of(measureFootprints(setup));
    case Request::Kind::KeptBlocks:
        return wire::Box::of(findKeptBlocks(setup));
    }
    return {};
}

} // namespace stopline::inputs
