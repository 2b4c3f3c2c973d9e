#include "replay/agent/seekers/verify_service.h"

#include "gdbmi/base/process/process_tree.h"
#include "replay/protocol/rewind_protocol.h"
#include "replay/protocol/verify_protocol.h"
#include "replay/protocol/wire.h"

#include <csignal>
#include <sched.h>
#include <sys/wait.h>
#include <utility>

namespace stopline::agent {

VerifyService::~VerifyService() {
    m_verifier.reset();
    limitCheckpoints(0);
    for (const pid_t pid : m_dying) {
        ::waitpid(pid, nullptr, 0);
    }
}

void VerifyService::refuse(std::uint64_t number, const std::string& why, seek::Answer::Dropped dropped) {
    seek::Answer answer;
    answer.dropped = dropped;
    answer.error = why;
    m_refusals.push_back(encodeData({DataHeader::Kind::Answer, number}, wire::encode(answer)));
}

void VerifyService::ask(const seek::QueryContext& context, const seek::Query& query,
                        const RewindBudget& budget, std::uint64_t spareBytes) {
    cancel();
    const auto request = query.as<verify::Request>();
    // One replay runs at a time, and the bytes that differ take up to an eighth of its size.
    const std::uint64_t bytes = budget.rankBytes() + budget.rankBytes() / 8;
    std::string problem;
    if (!request) {
        problem = "cancelled";
    } else if (!request->awaited && (bytes > spareBytes || !budget.hasAmpleProcesses())) {
        problem = "has no room for that in the background (raise --checkpoint-memory, or use `verify`)";
    } else {
        problem = budget.shortage(bytes, verify::kMostRanksAtOnce);
    }
    if (!problem.empty()) {
        refuse(context.number, problem, request ? seek::Answer::Dropped::No : seek::Answer::Dropped::GaveWay);
        return;
    }
    m_number = context.number;
    m_verifier = std::make_unique<SeekerProcess>(m_control.verifier, m_controlDescriptor, std::string());
    m_verifier->ask(context, wire::encode(query));
    if (const sched_param none{}; !request->awaited && pid() > 0) {
        ::sched_setscheduler(pid(), SCHED_IDLE, &none);
    }
}

bool VerifyService::cancel() {
    if (!m_verifier) {
        return false;
    }
    refuse(m_number, "cancelled", seek::Answer::Dropped::GaveWay);
    m_verifier->abandon(); // it may wait long for a processor, even to die
    m_verifier.reset();
    return true;
}

std::vector<std::string> VerifyService::receive() {
    std::vector<std::string> bodies = std::exchange(m_refusals, {});
    if (m_verifier) {
        std::ranges::move(m_verifier->receive(), std::back_inserter(bodies));
        if (!m_verifier->busy()) {
            m_verifier->abandon();
            m_verifier.reset();
        }
    }
    return bodies;
}

void VerifyService::reaped(pid_t pid) {
    std::erase(m_dying, pid);
    if (m_verifier) {
        m_verifier->reaped(pid);
    }
    for (trace::CheckpointSlot& slot : m_control.ends) {
        if (slot.pid.load() == pid) {
            slot.pid = 0;
            slot.state = trace::CheckpointSlot::State::Free;
        }
    }
}

std::uint64_t VerifyService::limitCheckpoints(std::uint64_t bytes) {
    std::uint64_t kept = 0;
    for (trace::CheckpointSlot& slot : m_control.ends) {
        if (slot.state.load() != trace::CheckpointSlot::State::Ready) {
            continue;
        }
        if (kept + slot.info.bytes <= bytes && bytes != 0) {
            kept += slot.info.bytes;
            continue;
        }
        slot.state = trace::CheckpointSlot::State::Free;
        if (const pid_t pid = slot.pid.exchange(0);
            pid > 0 && process::isDescendant(pid)) { // the program can overwrite it
            ::kill(pid, SIGKILL);
            m_dying.push_back(pid);
        }
    }
    return kept;
}

std::vector<pid_t> VerifyService::checkpoints() const {
    std::vector<pid_t> all = m_dying;
    for (const trace::CheckpointSlot& slot : m_control.ends) {
        all.push_back(slot.pid.load());
    }
    return all;
}

} // namespace stopline::agent
