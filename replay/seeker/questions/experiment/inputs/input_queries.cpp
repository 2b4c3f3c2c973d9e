#include "replay/seeker/questions/experiment/inputs/input_queries.h"

#include "replay/seeker/questions/experiment/inputs/rank_inputs.h"

#include <filesystem>

namespace stopline::inputs {

namespace {

/// A replay of a paused rank can be in an endless loop.
constexpr std::chrono::seconds kLongestSearch(30);

void addAllFiles(const experiment::Setup& setup, RankInputs& inputs) {
    experiment::runWithin(setup.inquiry, kLongestSearch,
                          [&] { inputs.addFiles(setup.inquiry.context.end.calls); });
}

} // namespace

Source findSourceInTime(const experiment::Setup& setup, const Request& request) {
    Source found;
    experiment::runWithin(setup.inquiry, kLongestSearch, [&] { found = findSource(setup, request); });
    return found;
}

Source locateLine(const experiment::Setup& setup, const std::string& line) {
    const FileHooks hooks = fileHooksOf(setup.search.image());
    RankInputs inputs(setup, hooks);
    addAllFiles(setup, inputs);
    return inputs.locate(line);
}

std::string readContents(const experiment::Setup& setup, const std::string& path) {
    const FileHooks hooks = fileHooksOf(setup.search.image());
    RankInputs inputs(setup, hooks);
    addAllFiles(setup, inputs);
    for (const Passage& one : inputs.passages()) {
        std::error_code ignored;
        if (std::filesystem::weakly_canonical(std::filesystem::absolute(one.source.file, ignored), ignored) ==
            path) {
            return inputs.contentsOf(one.source.file);
        }
    }
    throw seek::SearchError("has not read that file");
}

} // namespace stopline::inputs
