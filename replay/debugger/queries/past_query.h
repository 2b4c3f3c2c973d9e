// A question about one rank's past, together with the type of its result.
#pragma once

#include "gdbmi/base/tasks/task.h"
#include "replay/debugger/queries/rank_sentence.h"
#include "replay/protocol/seek_protocol.h"

namespace stopline::replay {

/// The result of a question on one rank, with the reasons why it may not be exact.
template <typename T>
struct Answered {
    T value;
    seek::Doubts doubts = {};
};

/// A plain value that holds a request whose Result is T. The functions in the namespace `questions` make it.
template <typename T>
class PastQuery {
  public:
    template <typename Request>
    explicit PastQuery(const Request& request) : m_query(request) {
        static_assert(std::is_same_v<typename Request::Result, T>);
    }
    template <typename Request>
    PastQuery(const Request& request, const seek::Mark& mark) : PastQuery(request) {
        m_query.mark = mark;
    }

    [[nodiscard]] const seek::Query& query() const { return m_query; }
    /// The answer must be one without an error.
    [[nodiscard]] Result<Answered<T>> read(RankId rank, const seek::Answer& answer) const {
        std::optional<T> value = answer.result.as<T>();
        if (!value) {
            return failure(rankSentence(rank, "sent an answer that cannot be read"));
        }
        return Answered<T>{.value = *std::move(value), .doubts = answer.doubts};
    }

  private:
    seek::Query m_query;
};

} // namespace stopline::replay
