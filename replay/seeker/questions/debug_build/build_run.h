#pragma once

#include "replay/protocol/debug_build_protocol.h"
#include "replay/protocol/host/check_messages.h"
#include "replay/seeker/mechanisms/probe/program_image.h"
#include "replay/seeker/mechanisms/probe/replays.h"
#include "replay/seeker/questions/debug_build/compiled_checks.h"

namespace stopline::debug_build {

/// The first replay of a debug build. It takes that build's checkpoints, and collects the reports of its
/// checks. The table of questions owns it, so its results last from query to query.
class BuildRun {
  public:
    BuildRun(seek::Inquiry& inquiry, seek::Replays& replays, seek::ProgramImage& image)
        : m_inquiry(inquiry), m_replays(replays), m_image(image) {}

    /// A further replay goes on where the last one has ended.
    [[nodiscard]] seek::Answer replay(const Request& request);
    [[nodiscard]] seek::Answer compareBuilds();

  private:
    /// Turns the exceptions of `work` into an error, and adds the doubts.
    [[nodiscard]] seek::Answer answer(const char* activity, const std::function<wire::Box()>& work);
    void describeCode(int pid);
    void advance(std::uint64_t lastEvent, int samples);
    void follow(seek::Probe& probe);
    [[nodiscard]] Report reportAt(seek::Probe& probe, const seek::Registers& registers,
                                  const seek::Mark& moment);
    void readOutput(int pid);
    void noteEnd(seek::Probe& probe, const seek::Trap& trap);
    [[nodiscard]] Deviation compare(int samples);

    seek::Inquiry& m_inquiry;
    seek::Replays& m_replays;
    seek::ProgramImage& m_image;
    Run m_run;
    CompiledChecks m_checks;
    std::uint64_t m_calls = 0;      ///< m_run is complete up to this call.
    seek::Address m_reportHook = 0; ///< UBSan calls it before it prints a report
    // These belong to the replay in progress.
    agent::ErrorOutput m_output;
    std::vector<Report> m_reports;
};

} // namespace stopline::debug_build
