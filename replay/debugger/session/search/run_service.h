#pragma once

#include "gdbmi/base/tasks/task_group.h"
#include "replay/debugger/job/rank_table.h"
#include "replay/debugger/session/api/run_api.h"
#include "replay/debugger/session/jobs/job_files.h"
#include "replay/debugger/session/record/record_system.h"

namespace stopline::replay {

/// Implements RunApi from the rank table, the recording and the job's files. Debugger owns it.
class RunService final : public RunApi {
  public:
    RunService(const RankTable& ranks, const RecordSystem& record, JobFiles& files)
        : m_ranks(ranks), m_record(record), m_files(files) {}

    [[nodiscard]] std::optional<RankView> liveRank(RankId rank) const override {
        const RankProcess* live = m_ranks.live(rank);
        return live != nullptr ? std::optional(live->view()) : std::nullopt;
    }
    [[nodiscard]] std::vector<RankView> liveRanks() const override {
        std::vector<RankView> views;
        std::ranges::transform(m_ranks.liveProcesses(), std::back_inserter(views), &RankProcess::view);
        return views;
    }
    [[nodiscard]] const agent::Hello* helloOf(RankId rank) const override {
        const RankProcess* live = m_ranks.live(rank);
        return live != nullptr && live->link() != nullptr ? &live->link()->hello() : nullptr;
    }
    [[nodiscard]] bool hasAgent(RankId rank) const override {
        return helloOf(rank) != nullptr && m_ranks.live(rank)->link()->connected();
    }
    [[nodiscard]] bool isRestored() const override { return m_ranks.restored(); }

    [[nodiscard]] const LaunchSpec& launch() const override { return m_record.recording.execution().spec; }
    [[nodiscard]] const QByteArray& typedInput() const override {
        return m_record.recording.execution().io.input;
    }
    [[nodiscard]] const RecordingFile* recordingFile() const override {
        const LoadedRecording* loaded = m_record.opener.file();
        return loaded != nullptr ? &loaded->file : nullptr;
    }
    [[nodiscard]] const QByteArray& fileSettings() const override { return m_files.settings(); }
    Task<FileFindings> listOutputs() override {
        Future<FileFindings> listed;
        m_files.listOutputs(listed.handler());
        co_return co_await listed;
    }

  private:
    const RankTable& m_ranks;
    const RecordSystem& m_record;
    JobFiles& m_files;
};

} // namespace stopline::replay
