#pragma once

#include "replay/seeker/mechanisms/probe/replays.h"

namespace stopline::seek {

/// The latest answers about the origins of values. Several rules follow the same ones. The Seeker owns it.
class AnswerCache {
  public:
    /// The key is empty if the answer depends on more than the query and the rank's history.
    [[nodiscard]] static std::string keyOf(const Query& query, const Inquiry& inquiry,
                                           const Replays& replays);

    /// Null if there is none.
    [[nodiscard]] const Answer* find(const std::string& key) const;
    /// It leaves out an answer that a lack of resources may have cut short.
    void add(const std::string& key, const Answer& answer);

  private:
    std::deque<std::pair<std::string, Answer>> m_answers;
};

} // namespace stopline::seek
