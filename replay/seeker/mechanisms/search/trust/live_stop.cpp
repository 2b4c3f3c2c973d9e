#include "replay/seeker/mechanisms/search/trust/live_stop.h"

#include "gdbmi/base/process/process_memory.h"
#include "replay/seeker/mechanisms/probe/probe.h"

#include <mutex>

namespace stopline::seek {
namespace {

/// The innermost frame that the live rank must have too. That stops on entry to exit(), but a probe runs on
/// into the handlers.
std::size_t firstSharedFrame(const Stack& stack, ProgramImage& image) {
    for (std::size_t i = stack.size(); i-- > 0;) {
        if (stack[i].function == nullptr && image.files().symbolAt(stack[i].code) == "exit") {
            return i + 1;
        }
    }
    const StackFrame* own = programFrame(stack);
    return own != nullptr ? std::max<std::size_t>(std::size_t(own - stack.data()), 1) : stack.size();
}

/// Equal stacks have their return addresses in the same words, so the live one need not be unwound.
void compareWithLiveStack(Probe& probe, ProgramImage& image) {
    const process::ProcessMemory live(probe.inquiry().context.live);
    const Stack stack = image.unwind(probe.tracee());
    for (std::size_t i = stack.size(), first = firstSharedFrame(stack, image); i-- > first;) {
        const Address slot = stack[i - 1].cfa - sizeof(Address);
        if (probe.memory().word(slot) != stack[i].pc || live.read(slot, 1).empty() ||
            live.word(slot) == stack[i].pc) {
            continue;
        }
        const std::string other = lineOfSite(image, stack[i].pc);
        missLiveStop(probe,
                     "does not reach the place of its live stop in a replay" +
                         (other.empty() ? "" : ", which goes to " + other + " instead") +
                         (probe.tracee().hasThreads()
                              ? "; look for a data race with `check-threads`"
                              : "; a race, an unset value or a signal has led it there"),
                     live.word(slot));
    }
}

} // namespace

std::string lineOfSite(ProgramImage& image, Address site) {
    const auto line =
        site != 0 && image.functionAt(site - 1) != nullptr ? image.files().lineAt(site - 1) : std::nullopt;
    return line && line->line != 0
               ? line->file.substr(line->file.rfind('/') + 1) + ":" + std::to_string(line->line)
               : "";
}

void missLiveStop(Probe& probe, const std::string& reason, Address site) {
    probe.inquiry().trust.raise({trust::Sign::MissedStop, reason, probe.event(), site});
    throw Divergence(reason);
}

void expectLiveStack(Inquiry& inquiry, ProgramImage& image) {
    inquiry.checkEnd = [&image](Probe& probe) {
        static std::mutex imageLock; // the search for visits has several threads
        const trace::ReplayControl& replay = probe.replay();
        const bool isChanged = replay.nearAssignment.load() != 0 || replay.verify.order.fill != 0;
        if (!isChanged && !probe.tracee().followsWorker()) {
            const std::scoped_lock lock(imageLock);
            compareWithLiveStack(probe, image);
        }
    };
}

} // namespace stopline::seek
