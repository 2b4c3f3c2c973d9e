#pragma once

#include "gdbmi/base/process/shared_block.h"
#include "gdbmi/debuginfo/elf_file.h"
#include "replay/agent/past/checkpoint_set.h"
#include "replay/agent/seekers/seeker_process.h"
#include "replay/protocol/host/agent_mapping.h"
#include "tracelib/format/control/other_build.h"

namespace stopline::agent {

class BuildLaunch;

/// A second build of the program on the rank's data log, with checkpoints and a seeker of its own.
/// DebugBuildSlot owns it.
class DebugBuild {
  public:
    /// The job's program, whose blocks outlive this object.
    struct Original {
        const trace::DataControl& control;
        const trace::MappingHeader& header;
        pid_t process;
        trace::LogPosition end;
    };

    /// Starts the file, which takes a checkpoint before its main program and exits. A failure becomes the
    /// answer to each query. Null without memory.
    static std::unique_ptr<DebugBuild> create(int number, const std::string& path, const Original& original,
                                              const std::string& gdb, const sigset_t& signalMask);
    ~DebugBuild();
    DebugBuild(const DebugBuild&) = delete;
    DebugBuild& operator=(const DebugBuild&) = delete;

    [[nodiscard]] int number() const { return m_number; }
    [[nodiscard]] bool hasFailed() const { return !m_failure.empty(); }
    [[nodiscard]] CheckpointSet& checkpoints() { return m_checkpoints; }
    [[nodiscard]] const SeekerProcess& seeker() const { return m_seeker; }
    [[nodiscard]] int samplesDescriptor() const { return m_samples.descriptor(); }

    void ask(const seek::QueryContext& context, const seek::Query& query);
    [[nodiscard]] std::unique_ptr<ReplayProcess> prepareReplay(const trace::LogPosition& end);
    /// Keeps the checkpoints within the limits. Returns bodies for Channel::Data.
    [[nodiscard]] std::vector<std::string> update(RetentionLimits limits);
    /// Ends its checkpoints and queries. The reason completes "rank N ...".
    void fail(const std::string& reason);
    void reaped(pid_t pid, int status);

  private:
    using Control = process::SharedBlock<trace::DataControl>;
    DebugBuild(int number, std::unique_ptr<Control> control, const Original& original,
               const std::string& gdb);

    void start(const std::string& path, const Original& original, const sigset_t& signalMask);
    void protectFiles(BuildLaunch& launch);
    void checkStart();
    void refuseFile(const std::string& reason) { fail("cannot use " + m_name + ": " + reason); }

    int m_number;
    std::string m_name;
    const trace::DataControl& m_original;
    std::unique_ptr<Control> m_block;
    trace::DataControl& m_control;
    process::SharedBlock<trace::SendSamples> m_samples{"stopline-samples"};
    Mapping m_mapping;
    CheckpointSet m_checkpoints{m_control};
    SeekerProcess m_seeker;
    std::string m_layer; ///< its directory in the file store

    FileDescriptor m_errors; ///< This and the next three members describe the first process.
    pid_t m_first = 0;
    int m_firstStatus = 0;
    std::int64_t m_deadline = 0;
    /// These queries wait for the first checkpoint.
    std::vector<std::pair<seek::QueryContext, seek::Query>> m_waiting;
    std::string m_failure;
};

} // namespace stopline::agent
