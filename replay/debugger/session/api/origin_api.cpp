#include "replay/debugger/session/api/origin_api.h"

namespace stopline::replay {

Task<QString> withCalls(OriginApi& origin, RankId rank, QString expression, Task<QString> plain) {
    const Result<QString> value = co_await attempt(std::move(plain));
    if (value) {
        co_return value;
    }
    Task<QString> inCopy = origin.evaluateCalls(rank, expression, value.error());
    co_return co_await inCopy;
}

} // namespace stopline::replay
