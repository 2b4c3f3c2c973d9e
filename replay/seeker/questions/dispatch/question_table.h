#pragma once

#include "replay/protocol/seek_protocol.h"
#include "replay/seeker/mechanisms/search/history_search.h"

#include <functional>
#include <map>

namespace stopline::seek {

/// What every handler gets besides its request. It is valid until the handler returns.
struct Asked {
    Inquiry& inquiry;
    const HistorySearch& search;
    const Query& query;

    /// The moment of the query's mark. It takes a replay if gdb has stopped the rank there.
    [[nodiscard]] Mark stop() const;
};

/// What the Seeker does around a handler.
enum class Preparation : std::uint8_t {
    /// It reads the program's lines first, turns exceptions into the answer's error, and judges the replays.
    Lines,
    WithoutLines, ///< It does the same, but the handler needs no source lines.
    None,         ///< The handler prepares its own replays, and reports its own errors and doubts.
};

/// A row of the table.
struct Question {
    Preparation preparation = Preparation::Lines;
    std::function<void(const Asked&, Answer&)> handler = {};
};

/// Maps the name of each request to its handler. The seeker's main loop owns it, and it is complete before
/// the first query. Each type of request has one row.
class QuestionTable {
  public:
    /// The handler takes an Asked and the request, and returns the Request::Result.
    template <typename Request, typename Handler>
    void add(Handler handler, Preparation preparation = Preparation::Lines) {
        const auto call = [handler = std::move(handler)](const Asked& asked, const Request& request,
                                                         Answer& answer) {
            answer.result = boxResult<Request>(handler(asked, request));
        };
        addAnswering<Request>(call, preparation);
    }

    /// The handler fills a Request::Result, which is its third argument. If it throws, the answer has the
    /// part that it has found, as well as the error.
    template <typename Request, typename Handler>
    void addFilling(Handler handler) {
        addAnswering<Request>(
            [handler = std::move(handler)](const Asked& asked, const Request& request, Answer& answer) {
                typename Request::Result result;
                try {
                    handler(asked, request, result);
                } catch (...) {
                    answer.result = boxResult<Request>(result);
                    throw;
                }
                answer.result = boxResult<Request>(result);
            });
    }

    /// The handler fills the Answer, which is its third argument.
    template <typename Request, typename Handler>
    void addAnswering(Handler handler, Preparation preparation = Preparation::Lines) {
        const auto call = [handler = std::move(handler)](const Asked& asked, Answer& answer) {
            if (const std::optional<Request> request = asked.query.as<Request>()) {
                handler(asked, *request, answer);
            } else {
                refuse(asked, answer);
            }
        };
        insert(Request::kName, {.preparation = preparation, .handler = call});
    }

    /// A query of an unknown type gets a row that answers with an error.
    [[nodiscard]] const Question& find(const Query& query) const;

  private:
    static void refuse(const Asked& asked, Answer& answer);
    void insert(std::string_view name, Question question);

    std::map<std::string_view, Question> m_questions;
    Question m_unknown{.handler = refuse};
};

} // namespace stopline::seek
