#include "gdbmi/base/tasks/task_group.h"

#include "gdbmi/base/diagnostics/assertion.h"

#include <QCoreApplication>
#include <QTimer>

#include <algorithm>

namespace stopline {

void TaskRun::start() {
    step([this] { m_task->start(m_failure, this); });
}

void TaskRun::resume(std::coroutine_handle<> waiting) {
    step([waiting] { waiting.resume(); });
}

void TaskRun::fail(const Error& error) {
    m_failure = error;
    if (!m_executing) {
        step([] {});
    }
}

void TaskRun::cancel() {
    m_done = nullptr;
    if (!m_executing) {
        m_task.reset();
    }
}

void TaskRun::step(const std::function<void()>& action) {
    STOPLINE_ASSERT(!m_executing && !isOver(), "only a waiting task is resumed");
    const auto self = shared_from_this(); // the task may cancel its own group
    m_executing = true;
    action();
    m_executing = false;
    if (isOver() || m_failure || m_task->done()) {
        const auto done = std::exchange(m_done, nullptr);
        m_task.reset();
        if (done) {
            done(m_failure ? Status(*m_failure) : Status(Unit{}));
        }
    }
}

void TaskGroup::add(Task<> task, std::function<void(const Status&)> done) {
    if (m_runs.size() == m_runs.capacity()) { // rarely, because a group can have a task for each rank
        std::erase_if(m_runs, [](const auto& run) { return run->isOver(); });
        m_runs.reserve(2 * m_runs.size());
    }
    m_runs.emplace_back(std::make_shared<TaskRun>(std::move(task), std::move(done)))->start();
}

void TaskGroup::cancel() {
    for (const auto& run : std::exchange(m_runs, {})) {
        run->cancel();
    }
}

bool TaskGroup::active() const {
    return !std::ranges::all_of(m_runs, &TaskRun::isOver);
}

bool FutureState::suspend(TaskRun* run, std::coroutine_handle<> task) {
    STOPLINE_ASSERT(run != nullptr && !m_task, "a future is awaited once, by a task of a group");
    m_run = run->weak_from_this();
    m_task = task;
    if (m_abandoned) {
        abandon();
    }
    return !m_complete || run->isOver();
}

bool FutureState::isAwaited() const {
    const auto run = m_run.lock();
    return !m_complete && run && !run->isOver();
}

void FutureState::complete() {
    const bool resumes = isAwaited();
    m_complete = true;
    if (resumes) {
        m_run.lock()->resume(m_task);
    }
}

void FutureState::abandon() {
    m_abandoned = true;
    if (isAwaited()) {
        m_run.lock()->fail(failure(QObject::tr("the process has ended before its answer")));
    }
}

/// The last handler can be destroyed by a destructor or on a worker thread, so the event loop does the rest.
std::shared_ptr<void> FutureState::guard(const std::shared_ptr<FutureState>& state) {
    return {nullptr, [state](void*) {
                if (QObject* application = QCoreApplication::instance();
                    application != nullptr && !state->m_complete) {
                    QMetaObject::invokeMethod(
                        application, [state] { state->abandon(); }, Qt::QueuedConnection);
                }
            }};
}

Future<> nextTurn() {
    Future<> turn;
    QTimer::singleShot(0, [done = turn.handler()] { done(); });
    return turn;
}

Task<> runAll(std::vector<Task<>>& tasks) {
    const std::vector<Status> results = co_await allOf(tasks);
    const auto failed = std::ranges::find(results, false, &Status::ok);
    co_return failed != results.end() ? *failed : Status(Unit{});
}

} // namespace stopline
