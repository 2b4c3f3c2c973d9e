// The reasons why a seeker's answer may not be exact. See resources/docs/internals/trust.md.
#pragma once

#include <cstdint>
#include <string>
#include <tuple>
#include <vector>

namespace stopline::seek {

struct Doubt {
    /// Code decides by the kind, and never by the text.
    enum class Kind : std::uint8_t {
        Remark, ///< only for the user
        /// The rank has several threads. That is no evidence of a difference, so it has no text. The search
        /// for data races reports a race, or the part that it has left out, as trust.
        Threads,
        OtherData,        ///< a replay has done something else than the live rank, and the text says what
        OtherValue,       ///< the followed value differs in a replay, for an unknown reason
        UnknownIteration, ///< of the stop at which the search has begun
        RestlessThread,   ///< the probes of the query then wait for no thread
        LacksAssignment,  ///< A replay lacks an assignment that the user has made.
    };
    Kind kind = Kind::Remark;
    std::string text = {}; ///< completes "rank N ..."

    auto fields() { return std::tie(kind, text); }
};

/// Each text occurs once, and they are sorted. A set of doubts, which is a plain value.
class Doubts {
  public:
    /// Adds a remark.
    void insert(std::string text);
    void insert(Doubt::Kind kind, std::string text = {});
    void merge(const Doubts& other);
    void erase(Doubt::Kind kind);
    /// Replaces the text of a doubt. One that is missing is added as a remark.
    void reword(const std::string& text, std::string replacement);
    /// Takes one doubt back.
    void withdraw(const std::string& text);
    void clear() { m_doubts.clear(); }

    [[nodiscard]] bool contains(Doubt::Kind kind) const;
    [[nodiscard]] bool hasThreads() const { return contains(Doubt::Kind::Threads); }
    [[nodiscard]] const std::vector<Doubt>& all() const { return m_doubts; }
    /// Returns the texts that the user is told.
    [[nodiscard]] std::vector<std::string> texts() const;

  private:
    std::vector<Doubt> m_doubts;

  public:
    auto fields() { return std::tie(m_doubts); }
};

} // namespace stopline::seek
