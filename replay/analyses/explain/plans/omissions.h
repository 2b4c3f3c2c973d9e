// The calls that a blocked job lacks, as far as its timeline tells.
#pragma once

#include "replay/model/timeline/timeline.h"

#include <string>

namespace stopline::replay {

struct Omission {
    enum class Kind : std::uint8_t { Send, Receive, Collective };
    Kind kind = Kind::Send;
    RankId rank{0};                      ///< The rank that has not made the call.
    CallRef waiter;                      ///< Its counterpart on another rank.
    CallRef instead;                     ///< The call at which `rank` has arrived.
    std::optional<CallRef> example = {}; ///< The last such call of this rank, or else one of another rank.
    /// It is true if the counterpart of the example came from the waiter's rank and line.
    bool repeatsExample = false;
    /// It is true if the waiter's previous call was the counterpart of the example.
    bool continuesSeries = false;

    /// Returns true if an MPI function with these arguments is the missing call.
    [[nodiscard]] bool isMadeBy(const Timeline& timeline, const std::string& function,
                                const std::vector<std::uint64_t>& arguments) const;
    /// Returns the constructor of the communicator of the waiter's collective, or nothing for a predefined
    /// communicator.
    [[nodiscard]] std::optional<CallRef> constructorOfCommunicator(const Timeline& timeline) const;
    /// Returns false if the rank may only be held up, and would make the call later.
    [[nodiscard]] bool isFinal(const Timeline& timeline) const;
};

/// Returns the most telling omissions first.
[[nodiscard]] std::vector<Omission> findOmissions(const Timeline& timeline);
/// Returns the omissions that explain two calls which do not fit each other. Only collectives have any.
[[nodiscard]] std::vector<Omission> omissionsBetween(const Timeline& timeline, CallRef one, CallRef other);
[[nodiscard]] std::optional<CallRef> lastCallOf(const Timeline& timeline, RankId rank);
[[nodiscard]] const trace::EventDetails& detailsOf(const Timeline& timeline, CallRef call);

} // namespace stopline::replay
