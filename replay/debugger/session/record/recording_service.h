#pragma once

#include "replay/debugger/session/api/recording_api.h"
#include "replay/debugger/session/record/current_recording.h"
#include "replay/debugger/session/record/partial_loader.h"
#include "replay/debugger/session/record/recording_opener.h"
#include "replay/debugger/session/record/replay_order.h"
#include "replay/debugger/session/record/source_locator.h"
#include "replay/debugger/session/record/trace_follower.h"
#include "replay/debugger/session/record/value_logs.h"

namespace stopline::replay {

/// Implements RecordingApi by forwarding to the parts that hold and fill the recording. RecordSystem owns it.
class RecordingService final : public RecordingApi {
  public:
    RecordingService(const CurrentRecording& recording, const RecordingOpener& opener,
                     const SourceLocator& sources, ValueLogs& valueLogs, const ReplayOrder& order,
                     TraceFollower& follower, PartialLoader& loader)
        : m_recording(recording), m_opener(opener), m_sources(sources), m_valueLogs(valueLogs),
          m_order(order), m_follower(follower), m_loader(loader) {}

    const Timeline& timeline() const override { return m_recording.timeline(); }
    bool hasEvents() const override { return m_recording.hasEvents(); }
    bool hasChecks() const override {
        const LoadedRecording* file = m_opener.opened();
        return ((file != nullptr ? file->file.noted : m_recording.execution().spec.alsoNoted) &
                trace::kNoteChecks) != 0;
    }
    QString openedRecording() const override { return m_opener.openedPath(); }
    const OrderMarks* orderMarks() const override { return m_order.marks(); }
    SourceLocation sourceOf(CallRef call) const override { return m_sources.sourceOf(call); }
    QString callText(CallRef call) const override { return m_recording.callText(call); }
    const CommunicatorLog& communicators(RankId rank) const override {
        return m_valueLogs.communicators(rank);
    }
    Task<> refreshTimeline() override {
        Future<> read;
        m_follower.refresh(read.handler());
        co_await read;
        co_return Unit{};
    }
    void setFollowing(bool on) override { m_follower.setOn(on); }
    bool following() const override { return m_follower.on(); }
    PartialLoadApi* partialLoad() const override { return &m_loader; }

  private:
    const CurrentRecording& m_recording;
    const RecordingOpener& m_opener;
    const SourceLocator& m_sources;
    ValueLogs& m_valueLogs;
    const ReplayOrder& m_order;
    TraceFollower& m_follower;
    PartialLoader& m_loader;
};

} // namespace stopline::replay
