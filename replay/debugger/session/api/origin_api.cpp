#include "replay/debugger/session/api/origin_api.h"

namespace stopline::replay {

Task<EvaluatedValue> withCalls(OriginApi& origin, RankId rank, QString expression,
                               Task<EvaluatedValue> plain) {
    const Result<EvaluatedValue> value = co_await attempt(std::move(plain));
    if (value) {
        co_return value;
    }
    Task<QString> inCopy = origin.evaluateCalls(rank, expression, value.error());
    const QString text = co_await inCopy;
    co_return EvaluatedValue{.text = text};
}

} // namespace stopline::replay
