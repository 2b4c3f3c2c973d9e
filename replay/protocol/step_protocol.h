// Attaching to a Slurm step. A second step runs one agent on each of its nodes, and srun's standard input and
// output connect them with the debugger.
#pragma once

#include <string>
#include <string_view>
#include <tuple>
#include <vector>

namespace stopline::agent {

/// `stopline-agent --step JOB.STEP` lists the step's ranks on its host. With a gdb as further argument, it
/// serves them.
inline constexpr const char* kStepOption = "--step";

struct StepRank {
    int pid = 0;
    int size = 0; ///< The size of the world, or zero if it is unknown.
    std::string host = {};
    std::string program = {};

    auto fields() { return std::tie(pid, size, host, program); }
};

struct StepMessage {
    enum class Kind : char {
        Found = 'f',  ///< agent: part of a StepRank
        Start = 'g',  ///< debugger: the host on which the rank is to get a gdb
        Mi = 'm',     ///< both ways
        Stop = 's',   ///< debugger: SIGSTOP for the rank
        Detach = 'd', ///< debugger: gdb's input ends
        Ended = 'e',  ///< agent: how gdb has ended
    };
    int rank = 0;
    Kind kind = Kind::Mi;
    std::string bytes = {};

    friend bool operator==(const StepMessage&, const StepMessage&) = default;
};

/// srun keeps only short lines of different tasks apart, so a long message becomes several.
[[nodiscard]] std::string encodeStepMessage(const StepMessage& message);

/// Reassembles the messages of one stream, and skips other lines, such as those of a task prolog. Each end of
/// the stream owns one.
class StepReader {
  public:
    [[nodiscard]] std::vector<StepMessage> take(std::string_view bytes);

  private:
    std::string m_line;
};

} // namespace stopline::agent
