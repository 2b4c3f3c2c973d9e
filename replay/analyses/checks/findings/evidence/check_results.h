#pragma once

#include "replay/analyses/checks/findings/evidence/evidence.h"
#include "tracelib/format/logs/access_log.h"
#include "tracelib/format/logs/check_log.h"

#include <set>

namespace stopline::replay {

/// The check records of one rank, tied to the calls of the timeline. The evidence must outlive it.
class CheckResults {
  public:
    CheckResults(const Evidence& evidence, RankId rank);

    struct Types {
        trace::TypeSignature sent;
        trace::TypeSignature received;
        std::uint8_t operation = 0;
        std::string_view pieces = {}; ///< See trace::PieceField.
        friend bool operator==(const Types&, const Types&) = default;
    };
    /// All types are unknown if the rank ran without checks.
    [[nodiscard]] const Types& typesOf(CallRef call) const;
    /// Returns true if the call has an invalid argument.
    [[nodiscard]] bool rejected(CallRef call) const { return m_rejected.contains(call.call); }
    [[nodiscard]] const std::vector<trace::CheckRecord>& problems() const { return m_problems; }
    /// Returns the Buffer and Place records.
    [[nodiscard]] const std::vector<trace::CheckRecord>& buffers() const { return m_buffers; }
    /// The contents of a record of Kind::End or a later kind.
    struct Note {
        trace::CallMark call;
        std::uint64_t count;
        std::string_view text;
    };
    [[nodiscard]] std::span<const Note> notes(trace::CheckRecord::Kind kind) const {
        return m_notes.at(std::size_t(kind));
    }
    [[nodiscard]] MaybeCall callOf(const trace::CallMark& mark) const;
    /// Calls `visit(mark, record, text)` for the records of access_log.h, in their order.
    template <typename Visit>
    void forEachAccess(Visit visit) const {
        trace::AccessRecord access;
        for (const Note& note : notes(trace::CheckRecord::Kind::Access)) {
            if (const std::size_t used =
                    trace::decodeAccessRecord(std::as_bytes(std::span(note.text)), access)) {
                visit(note.call, access, note.text.substr(used));
            }
        }
    }
    [[nodiscard]] RankId rank() const { return m_rank; }
    /// Returns true if the rank ran with checks.
    [[nodiscard]] bool checked() const { return m_checked; }
    [[nodiscard]] FindingSide side(const trace::CallMark& mark) const;
    /// Returns the last event that was checked, if the log filled up.
    [[nodiscard]] std::optional<EventIndex> cutOff() const { return m_cutOff; }

  private:
    void add(const trace::CheckRecord& record);

    struct TypeChange {
        CallIndex from;
        std::uint32_t types; ///< The index in `m_types`.
    };
    const Evidence& m_evidence;
    RankId m_rank;
    std::vector<Types> m_types{Types()};
    /// It is indexed by site and thread.
    std::map<std::pair<CodeAddress, std::uint16_t>, std::vector<TypeChange>> m_changes;
    std::set<CallIndex> m_rejected;
    std::vector<trace::CheckRecord> m_problems;
    std::vector<trace::CheckRecord> m_buffers;
    std::optional<EventIndex> m_cutOff;
    std::array<std::vector<Note>, std::size_t(trace::CheckRecord::Kind::Count)> m_notes;
    bool m_checked = false;
};

/// Returns true if the rank may have a thread that has not called MPI yet and is allowed to.
[[nodiscard]] bool mayGetHelpFromThread(const Evidence& evidence, RankId rank);
/// Returns the state of the rank's polls since its last event, according to its checks.
[[nodiscard]] trace::PollState pollStateOf(const Evidence& evidence, RankId rank);
[[nodiscard]] QString basicTypeName(const trace::TypeSignature::Run& run);

} // namespace stopline::replay
