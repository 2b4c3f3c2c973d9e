// A rank's log from a history, unpacked into the agent's files and prepared for a joint replay.
#pragma once

#include "replay/agent/logs/data_log_files.h"
#include "replay/protocol/history/history_protocol.h"
#include "tracelib/format/control/exchange.h"

namespace stopline::agent {

/// All members throw HistoryError. The replay of that rank owns it. The plan, the control block and the files
/// must outlive it.
class UnpackedLog {
  public:
    /// Unpacks the log from the set's checkpoint to a little after the plan's end, or as far as it is intact.
    UnpackedLog(const history::ReplayPlan& plan, const trace::CheckpointInfo& start,
                trace::DataControl& control, DataLogFiles& files);

    [[nodiscard]] const history::LogMark& end() const { return m_marks.back(); }
    /// Why the log ends before the wanted time although it went on; follows "because". Empty otherwise.
    [[nodiscard]] const std::string& damage() const { return m_damage; }
    /// These fall back on the first and the last mark.
    [[nodiscard]] history::LogMark markBefore(std::int64_t timeNs) const;
    [[nodiscard]] history::LogMark endOfPart() const;
    /// Returns the end of the call that passes this event, without a time and a position of contents. Returns
    /// nothing if the log ends before.
    [[nodiscard]] std::optional<history::LogMark> endOfCallAfter(std::uint64_t event) const;
    /// Says why the log ends before the plan's last set. The text follows "because".
    [[nodiscard]] std::string whyShortOfEndSet() const;
    /// No later event of this rank can reach a saved one in time.
    [[nodiscard]] std::uint64_t lastRelevantEvent() const;

    /// The part of the log that is to stand by itself afterwards.
    struct Window {
        std::uint64_t firstEvent = UINT64_MAX;
        std::uint64_t endPosition = 0; ///< in the call stream
    };
    /// Gives each label its ordinal, and each message of the window a place in the content stream. It refuses
    /// the messages that are sent after their sender's cut, and were received before this rank's.
    void nameMessages(const history::ReceiveState& received, const Window& window,
                      const trace::Exchange& exchange);
    /// Returns the end of the content stream, including the places that nameMessages() has added.
    [[nodiscard]] std::uint64_t contentsEnd() const { return m_contentsEnd; }
    /// After the replay, it puts the positions and hashes of the window's messages into their records.
    void completeWindow(std::span<const trace::SentHash> sent);

  private:
    void unpack();
    [[nodiscard]] bool take(const history::LogBlock& block, const std::string& path);
    void write(std::size_t stream, std::string_view bytes);
    [[nodiscard]] std::span<std::byte> callsIn(std::span<std::byte> file, std::uint64_t end) const;

    const history::ReplayPlan& m_plan;
    trace::DataControl& m_control;
    DataLogFiles& m_files;
    std::vector<history::LogMark> m_marks; ///< the checkpoint is the first
    trace::LogPosition m_written;
    std::string m_damage;
    std::string m_lastFile; ///< Of the files before the plan's last set, this one lacks what follows the log.
    Window m_window;
    std::uint64_t m_contentsEnd = 0;
};

} // namespace stopline::agent
