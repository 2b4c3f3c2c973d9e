#include "app/views/array_baseline.h"

#include "gdbmi/base/tasks/task_group.h"
#include "replay/debugger/session/api/past_values_api.h"
#include "replay/debugger/session/api/run_reader.h"
#include "replay/debugger/session/api/scan_api.h"
#include "replay/debugger/session/inspect/array_reader.h"

namespace stopline::app {

using namespace replay;

void ArrayBaseline::note(const Arrays& arrays, const QString& expression, const QString& function) {
    if (std::exchange(m_expression, expression) != expression) {
        m_previous.clear();
    } else if (m_hasMoved) {
        m_previous = m_current;
    }
    m_hasMoved = false;
    m_current = arrays;
    m_function = function;
}

Task<Arrays> ArrayBaseline::readGoodRun() {
    const std::shared_ptr<RunReader> run = m_session.pastValues().scans().newReader();
    Arrays arrays;
    for (const auto& own : std::as_const(m_current)) {
        const auto good = co_await run->visitGoodRun(own->rank());
        const QVector<RankId> ranks(1, own->rank());
        const ArrayReader reader(good->inspector, ranks, m_function, m_expression);
        Future<> finished;
        QObject::connect(&reader, &ArrayReader::finished, &reader, [done = finished.handler()] { done(); });
        co_await finished;
        co_await nextTurn(); // the reader and its session must not end within their own calls
        if (reader.arrays().isEmpty()) {
            co_return failure(reader.problems().value(0));
        }
        arrays << reader.arrays();
    }
    co_return arrays;
}

Task<WholeArrayPtr> ArrayBaseline::subtractFrom(WholeArrayPtr whole, Kind kind) {
    if (kind == Kind::None) {
        co_return whole;
    }
    Arrays baseline = m_previous;
    if (kind == Kind::GoodRun) {
        baseline = co_await readGoodRun();
    } else if (baseline.isEmpty()) {
        co_return failure(QObject::tr("this is the array's first picture; go to the next time step"));
    }
    co_return co_await subtractArrays(whole, baseline);
}

} // namespace stopline::app
