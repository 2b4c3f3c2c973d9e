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

/// A plain value that pairs a request with the one reader of its answer. The functions in the namespace
/// `questions` make it, so that verbs and analyses never see which part of a seek::Answer has their result.
template <typename T>
class PastQuery {
  public:
    /// Returns nothing if the answer lacks the result.
    using Reader = std::optional<T> (*)(const seek::Answer&);

    /// By default, the answer's `result` has the value.
    explicit PastQuery(seek::Query query, Reader reader = readResult)
        : m_query(std::move(query)), m_reader(reader) {}

    [[nodiscard]] const seek::Query& query() const { return m_query; }
    /// The answer must be one without an error.
    [[nodiscard]] Result<Answered<T>> read(RankId rank, const seek::Answer& answer) const {
        std::optional<T> value = m_reader(answer);
        if (!value) {
            return failure(rankSentence(rank, "sent an answer that cannot be read"));
        }
        return Answered<T>{.value = *std::move(value), .doubts = answer.doubts};
    }

  private:
    static std::optional<T> readResult(const seek::Answer& answer) { return answer.result.as<T>(); }

    seek::Query m_query;
    Reader m_reader;
};

} // namespace stopline::replay
