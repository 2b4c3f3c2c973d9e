// stopline-files: answers one request of data_file_protocol.h.
#include "replay/analyses/comparison/data_files/queries.h"
#include "replay/protocol/wire.h"

#include <csignal>
#include <cstdlib>
#include <iostream>
#include <iterator>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <unistd.h>

namespace stopline::data_files {

namespace {

Answer answerRequest(const Request& request) {
    try {
        const std::optional<Variables> all = openVariables(request.path);
        switch (request.kind) {
        case Request::Kind::Compare:
            return all ? compareVariables(request, *all) : compareRaw(request);
        case Request::Kind::FindNan:
            return all ? findNanInVariables(*all) : findRawNan(request);
        case Request::Kind::Read:
            return all && !(isNpy(request.path) && request.variable != kNpyVariable)
                       ? readVariable(request, *all)
                       : readRaw(request);
        case Request::Kind::Measure:
            return all ? measureVariables(*all) : Answer();
        }
        return {.gap = "stopline-files belongs to another version of Stopline"};
    } catch (const std::exception& error) {
        return {.gap = error.what()};
    }
}

} // namespace

} // namespace stopline::data_files

int main() try {
    using namespace stopline;
    const rlimit noCore{};
    setrlimit(RLIMIT_CORE, &noCore);
    prctl(PR_SET_PDEATHSIG, SIGKILL);
    const std::string input =
        isatty(STDIN_FILENO) != 0 ? std::string() : std::string(std::istreambuf_iterator<char>(std::cin), {});
    const auto request = wire::decode<data_files::Request>(input);
    if (!request) {
        std::cerr << "stopline-files is started by stopline.\n";
        return 2;
    }
    std::cout << wire::encode(data_files::answerRequest(*request)) << std::flush;
    std::_Exit(0); // the libraries need not close damaged files
} catch (const std::exception&) {
    return 1;
}
