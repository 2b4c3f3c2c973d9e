// Finds loops in the sequence of one rank's MPI calls.
//
// A call site is a function with its return address. Each site gives two ways to cut the sequence: at every
// call from it, and only at calls that follow a longer pause than usual, where an inner loop is entered anew.
// A cut describes a loop well if most calls lie in pieces with one and the same sequence of sites.
#pragma once

#include "replay/model/summaries/call_reader.h"
#include "replay/model/summaries/deadline.h"

#include <array>
#include <cstdint>
#include <map>
#include <optional>

namespace stopline::replay {

/// Identifies the call site.
[[nodiscard]] std::uint64_t siteKey(const trace::EventDetails& begin);
[[nodiscard]] std::uint64_t mixHash(std::uint64_t hash, std::uint64_t value);

/// Boyer and Moore's streaming vote: a value that has the majority ends as the leader.
struct MajorityVote {
    std::uint64_t leader = 0;
    std::uint32_t lead = 0;

    /// Returns true if the value has just taken the lead.
    bool add(std::uint64_t value) {
        const bool vacant = lead == 0;
        leader = vacant ? value : leader;
        lead = value == leader ? lead + 1 : lead - 1;
        return vacant;
    }
};

/// Each iteration has one marker: a call from `site` that comes more than `pause` calls after the previous
/// one.
struct Loop {
    std::uint64_t site = 0;
    std::uint32_t pause = 0;
    std::uint32_t firstCall = 0; ///< This is the first call of the first iteration.
    std::uint32_t lastCall = 0;  ///< This is the first call of the last iteration.
    std::uint32_t iterations = 0;
    std::uint32_t typicalCall = 0; ///< This is the first call of an iteration with the most common sequence.
    std::uint32_t length = 0;      ///< This is the number of calls in that iteration.
    double coverage = 0;           ///< This is the share of the rank's calls that lie in such iterations.
    std::uint32_t lastPiece = 0;   ///< This counts the calls between the last two markers.
    /// This is the number of calls from a marker to the next iteration. It is 0 if iterations begin with
    /// their markers.
    std::uint32_t tail = 0;
    bool varies = false; ///< No sequence is typical, as around a solver; `length` is then the mean.
};

/// Finds the loops of one rank in two passes over its calls. A search owns it, and reads loops() after
/// advance() has returned true. The timeline must outlive it.
class LoopFinder {
  public:
    LoopFinder(const Timeline& timeline, RankId rank);

    bool advance(Deadline deadline);
    /// Returns the main loop first, and then the inner, outer and separate ones.
    [[nodiscard]] std::vector<Loop> loops() const;

  private:
    /// Pieces with one sequence of sites.
    struct Shape {
        std::uint64_t hash = 0;
        std::uint32_t count = 0;
        std::uint32_t length = 0;
        std::uint32_t firstCall = 0;
        std::uint32_t firstPiece = 0;
    };
    struct Cutting {
        std::uint32_t cuts = 0;
        std::uint32_t firstCall = 0;
        std::uint32_t lastCall = 0;
        std::uint32_t lastPiece = 0;
        std::uint64_t lastHash = 0;
        std::array<Shape, 12> shapes{}; ///< These are the most frequent shapes.

        void cut(std::uint32_t call, std::uint64_t prefixHash);
    };
    struct Site {
        std::uint64_t key = 0;
        std::uint32_t lastCall = 0;
        MajorityVote pause;
        Cutting everyCall;
        Cutting afterPause;
    };

    [[nodiscard]] Site& siteOf(std::uint32_t call);
    void measurePause(std::uint32_t call);
    void cutAt(std::uint32_t call);
    /// Returns a loop whose iterations go through `inner` a varying number of times.
    [[nodiscard]] std::optional<Loop> varyingLoopAround(const Loop& inner) const;
    [[nodiscard]] std::optional<Loop> loopOf(const Cutting& cutting, std::uint64_t site,
                                             std::uint32_t pause) const;

    CallReader m_reader;
    std::uint32_t m_calls;
    std::uint64_t m_position = 0; ///< It runs over the calls twice.
    std::map<std::uint64_t, Site> m_sites;
    std::vector<Site*> m_siteOfDetails;
    std::uint64_t m_previousSite = 0;
    /// This is a sum over neighbouring sites, so a difference hashes a piece.
    std::uint64_t m_prefixHash = 0;
};

} // namespace stopline::replay
