#pragma once

#include "replay/analyses/comparison/log_cursor.h"

#include <QStringList>

#include <deque>
#include <optional>
#include <tuple>
#include <unordered_map>

namespace stopline::compare {

/// Turns the events and the data log of a rank into operations. It keeps only the open requests. Operations
/// point into their reader, so it must outlive them, and the run must outlive it.
class OperationReader {
  public:
    /// `ignored` is Options::ignored, and `skipped` is that of a RankAlignment.
    OperationReader(RunSource& run, RankId rank, QStringList ignored, std::vector<bool> skipped = {});

    /// Returns null at the end.
    [[nodiscard]] const Operation* peek();
    /// Removes the next operation. There must be one; see peek().
    Operation take();

    [[nodiscard]] RankSource& source() const { return *m_source; }
    [[nodiscard]] std::uint64_t eventsRead() const { return m_events; }
    /// Returns the last call that was read; its site is null if there is none.
    [[nodiscard]] const SiteCall& lastCall() const { return m_lastCall; }
    /// Returns true if the rank has used a wildcard, a poll or MPI_Waitany, so the order of its calls can
    /// depend on timing.
    [[nodiscard]] bool dependsOnTiming() const { return m_dependsOnTiming; }
    /// Returns true if reading has ended early, at the first call of another thread.
    [[nodiscard]] bool hasThreads() const { return m_hasThreads; }
    /// Returns whether an entry of Options::ignored has named a site so far.
    [[nodiscard]] bool hasSiteNamed(const QString& rule) const;

  private:
    struct Begun {
        trace::EventDetails details;
        SiteCall call;
        TimeNs time = 0;
    };
    /// The operations that a call starts. For a request, MPI_Start and the completion use it later.
    struct Request {
        std::vector<Operation> operations;
        std::vector<std::uint32_t> bases = {};
        bool persistent = false;
        bool active = false;
    };

    void readEvent();
    void begin(const SourceEvent& event);
    /// `end` is null for a call that has not returned.
    void finish(const Begun& begun, const SourceEvent* end);
    [[nodiscard]] std::vector<Operation> operationsOf(const Begun& begun);
    void start(Request& request, const Begun& begun, CallData& data, int& edge);
    void complete(const Request& request, const trace::Status& status, const SourceEvent& end,
                  CallData& data);
    [[nodiscard]] bool isSkipped(std::uint64_t serial) const {
        return serial < m_skipped.size() && m_skipped[serial];
    }
    [[nodiscard]] CallSite& siteOf(CodeAddress address);
    [[nodiscard]] const trace::CommInfo& commOf(CommIndex index);

    std::unique_ptr<RankSource> m_source;
    LogCursor m_log{*m_source};
    QStringList m_ignored;
    std::vector<bool> m_skipped;
    std::uint64_t m_started = 0; ///< The number of operations so far.
    std::deque<Operation> m_ready;
    std::vector<Begun> m_begun;                            ///< Calls can nest through callbacks.
    std::unordered_map<std::uint64_t, Request> m_requests; ///< It is indexed by serial.
    std::uint64_t m_serial = 0;
    std::map<std::tuple<std::string, int, std::string>, CallSite> m_sites;
    std::unordered_map<std::uint64_t, CallSite*> m_siteAt;
    std::map<CommIndex, trace::CommInfo> m_comms;
    /// The number of collectives so far, by communicator.
    std::unordered_map<std::uint64_t, std::uint64_t> m_collectives;
    SiteCall m_lastCall;
    std::uint64_t m_events = 0;
    bool m_ended = false;
    bool m_dependsOnTiming = false;
    bool m_hasThreads = false;
};

} // namespace stopline::compare
