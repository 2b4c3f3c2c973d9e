#pragma once

#include "replay/seeker/questions/dependences/folded_graph.h"

namespace stopline::dependences {

/// Goes backwards through one thread's instructions. Wanted results make their operands, addresses and
/// deciding branches wanted. The query has one for each thread, and gives it the runs latest first.
class Sweep {
  public:
    /// All threads share `memory`.
    Sweep(SiteTable& sites, FoldedGraph& graph, WantedBytes& memory, Address threadPointer)
        : m_sites(sites), m_graph(graph), m_memory(memory), m_threadPointer(threadPointer) {}

    void want(flow::Location at, std::uint64_t size, Want want) { bytesAt(at).add(at, size, want); }
    void pass(const Record::Run& run);
    /// The registers that are still wanted become sources.
    void end();

  private:
    struct Decision {
        const std::vector<Address>* jumps; ///< the last one of them to run has made it
        Want want;
    };
    /// A function whose call is still to be met.
    struct Frame {
        Address slot = 0; ///< The place of its return address. It is zero if the function has not returned.
        std::uint64_t result = 0;
        bool isInRuntime = false;
        bool allocates = false;
        Address lowest = UINT64_MAX; ///< as far as its stack is known
        Want best = {};              ///< of its call
        std::vector<Decision> decisions = {};
    };
    struct Taken {
        const flow::Flow* flow;
        std::uint64_t offset;
        std::uint64_t size;
        Want want;
    };

    [[nodiscard]] WantedBytes& bytesAt(flow::Location at) {
        return flow::isRegister(at) ? m_registers : m_memory;
    }
    [[nodiscard]] User& userOf(flow::Location at) {
        return m_users[(at - flow::kRegisters) / flow::kRegisterBytes];
    }
    void passInstruction(Sample sample);
    /// Returns the want of the call.
    Want leaveFrame(Sample sample);
    void passJump();
    void passChoice(Want want);
    void passFlows(Sample sample);
    void passFlow(const Taken& taken, Sample sample);
    /// The present instruction has a part in a wanted value. Returns the want of its inputs.
    Want include(Want want, bool isStatement);
    void wantAddressOf(const flow::Part& part, Want want);
    void endAt(Source::Why why, Address at, std::uint64_t size);
    void forget(const std::vector<flow::Part>& registers);

    SiteTable& m_sites;
    FoldedGraph& m_graph;
    WantedBytes& m_memory;
    Address m_threadPointer;
    WantedBytes m_registers;
    std::array<User, 128> m_users; ///< by register
    std::vector<Frame> m_frames{1};
    std::vector<Taken> m_taken;
    Execution m_now;
    std::optional<Execution> m_earliest; ///< outside the runtimes
    SiteTable::Entry* m_entry = nullptr;
    Owner m_later = Owner::Author; ///< of the instruction after the present one; Runtime also for its callees
};

} // namespace stopline::dependences
