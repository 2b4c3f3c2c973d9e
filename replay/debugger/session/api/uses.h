#pragma once

#include "gdbmi/base/diagnostics/assertion.h"
#include "replay/debugger/session/api/breakpoint_api.h"
#include "replay/debugger/session/api/checkpoint_api.h"
#include "replay/debugger/session/api/control_api.h"
#include "replay/debugger/session/api/execution_api.h"
#include "replay/debugger/session/api/inspector_api.h"
#include "replay/debugger/session/api/job_api.h"
#include "replay/debugger/session/api/message_api.h"
#include "replay/debugger/session/api/notice_api.h"
#include "replay/debugger/session/api/origin_api.h"
#include "replay/debugger/session/api/race_api.h"
#include "replay/debugger/session/api/rank_api.h"
#include "replay/debugger/session/api/rank_groups.h"
#include "replay/debugger/session/api/recording_api.h"
#include "replay/debugger/session/api/search_api.h"
#include "replay/debugger/session/api/session_events.h"
#include "replay/debugger/session/api/stopline_api.h"
#include "replay/debugger/session/api/thread_api.h"
#include "replay/debugger/session/api/travel_api.h"
#include "replay/debugger/session/api/undo_api.h"

#include <functional>
#include <type_traits>

namespace stopline::replay {

// These belong to the analyses.
class ComparisonApi;
class Explainer;
class FindingApi;
class MemoryApi;

// Few files need these interfaces, so those files include the headers themselves.
class PastValuesApi;
class QueryApi;
class RunApi;
class SavedRankApi;
class SavingApi;
class TimeSteps;
class TrustLedger;

/// One implementation of each interface. A session has one, and so has a test that plays a session. Debugger
/// owns it.
struct Implementations {
    SessionEvents& events;
    NoticeApi& notices;
    RankApi& ranks;
    RankGroups& groups;
    JobApi& job;
    ControlApi& control;
    TravelApi& travel;
    UndoApi& history;
    BreakpointApi& breakpoints;
    InspectorApi& inspector;
    ThreadApi& threads;
    RecordingApi& recording;
    StoplineApi& stoplines;
    MessageApi& messages;
    ExecutionApi& executions;
    CheckpointApi& checkpoints;
    SearchApi& searches;
    OriginApi& origin;
    RaceApi& races;
    PastValuesApi& pastValues;
    QueryApi& queries;
    RunApi& run;
    SavingApi& saving;

    // These are null in a debugger without the analyses.
    FindingApi* findings = nullptr;
    ComparisonApi* comparison = nullptr;
    MemoryApi* memory = nullptr;

    // These are null in a session that cannot replay.
    SavedRankApi* savedRanks = nullptr;
    TrustLedger* trust = nullptr;

    // The owner creates these two at their first use, so that they get the session's events after the views
    // that were built before. The explainer is empty in a debugger without the analyses.
    std::function<TimeSteps&()> timeSteps = {};
    std::function<Explainer&()> explainer = {};
};

/// Access to the named interfaces of a session, and to its events. It converts to any subset, so a class can
/// hand on only what it has declared itself. It is as cheap to copy as a pointer, and the session must
/// outlive it.
template <typename... Granted>
class Uses {
  public:
    template <typename Api>
    static constexpr bool kGrants = (std::is_same_v<Api, Granted> || ...);

    explicit Uses(const Implementations& all) : m_all(&all) {}
    template <typename... More, std::enable_if_t<(Uses<More...>::template kGrants<Granted> && ...), int> = 0>
    Uses(const Uses<More...>& more) : m_all(more.m_all) {}

    [[nodiscard]] SessionEvents* events() const { return &m_all->events; }
    [[nodiscard]] NoticeApi& notices() const { return granted(m_all->notices); }
    [[nodiscard]] RankApi& ranks() const { return granted(m_all->ranks); }
    [[nodiscard]] RankGroups& groups() const { return granted(m_all->groups); }
    [[nodiscard]] JobApi& job() const { return granted(m_all->job); }
    [[nodiscard]] ControlApi& control() const { return granted(m_all->control); }
    [[nodiscard]] TravelApi& travel() const { return granted(m_all->travel); }
    [[nodiscard]] UndoApi& history() const { return granted(m_all->history); }
    [[nodiscard]] BreakpointApi& breakpoints() const { return granted(m_all->breakpoints); }
    [[nodiscard]] InspectorApi& inspector() const { return granted(m_all->inspector); }
    [[nodiscard]] ThreadApi& threads() const { return granted(m_all->threads); }
    [[nodiscard]] RecordingApi& recording() const { return granted(m_all->recording); }
    [[nodiscard]] StoplineApi& stoplines() const { return granted(m_all->stoplines); }
    [[nodiscard]] MessageApi& messages() const { return granted(m_all->messages); }
    [[nodiscard]] ExecutionApi& executions() const { return granted(m_all->executions); }
    [[nodiscard]] CheckpointApi& checkpoints() const { return granted(m_all->checkpoints); }
    [[nodiscard]] SearchApi& searches() const { return granted(m_all->searches); }
    [[nodiscard]] OriginApi& origin() const { return granted(m_all->origin); }
    [[nodiscard]] RaceApi& races() const { return granted(m_all->races); }
    [[nodiscard]] FindingApi& findings() const { return granted(m_all->findings); }
    [[nodiscard]] ComparisonApi& comparison() const { return granted(m_all->comparison); }
    [[nodiscard]] PastValuesApi& pastValues() const { return granted(m_all->pastValues); }
    [[nodiscard]] MemoryApi& memory() const { return granted(m_all->memory); }
    [[nodiscard]] SavingApi& saving() const { return granted(m_all->saving); }

    // Every user of a session may have these, like its events.
    [[nodiscard]] SavedRankApi* savedRanks() const { return m_all->savedRanks; }
    [[nodiscard]] TrustLedger* trust() const { return m_all->trust; }
    [[nodiscard]] TimeSteps& timeSteps() const { return m_all->timeSteps(); }
    [[nodiscard]] Explainer& explainer() const { return m_all->explainer(); }

  private:
    template <typename...>
    friend class Uses;

    template <typename Api>
    static Api& granted(Api& api) {
        static_assert(kGrants<Api>, "add the interface to this Uses<> list");
        return api;
    }
    template <typename Api>
    static Api& granted(Api* analysis) {
        STOPLINE_ASSERT(analysis != nullptr, "the session has its analyses");
        return granted(*analysis);
    }

    const Implementations* m_all;
};

/// Only the classes that assemble a front end use it.
using UsesAll =
    Uses<NoticeApi, RankApi, RankGroups, JobApi, ControlApi, TravelApi, UndoApi, BreakpointApi, InspectorApi,
         ThreadApi, RecordingApi, StoplineApi, MessageApi, ExecutionApi, CheckpointApi, SearchApi, OriginApi,
         RaceApi, FindingApi, ComparisonApi, PastValuesApi, MemoryApi, SavingApi>;

} // namespace stopline::replay
