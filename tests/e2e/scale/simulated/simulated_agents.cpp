#include "tests/e2e/scale/simulated/simulated_agents.h"

#include "gdbmi/base/process/process_maps.h"
#include "gdbmi/debuginfo/build_identity.h"
#include "gdbmi/debuginfo/elf_file.h"
#include "replay/protocol/messages.h"
#include "replay/protocol/wire.h"

#include <csignal>
#include <format>
#include <unistd.h>

namespace stopline::simulated {

namespace {

volatile std::sig_atomic_t jobIsEnded = 0;

} // namespace

const std::string& modulesOfRank() {
    static const std::string body = [] {
        agent::messages::Modules message;
        for (const process::Mapping& code : process::mapsOf(::getpid())) {
            if (code.isCode()) {
                const std::string build = debuginfo::buildOf(debuginfo::ElfFile(code.path));
                message.modules += std::format("{:08x} {:08x} {:08x} {} {}\n", code.begin, code.end,
                                               code.offset, build.empty() ? "-" : build, code.path);
            }
        }
        return wire::encode(message);
    }();
    return body;
}

void catchEndOfJob() {
    std::signal(SIGTERM, [](int) { jobIsEnded = 1; });
}

bool isJobEnded() {
    return jobIsEnded != 0;
}

} // namespace stopline::simulated
