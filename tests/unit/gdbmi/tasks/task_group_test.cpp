#include "gdbmi/base/tasks/task_group.h"

#include <QCoreApplication>
#include <QScopeGuard>

#include <gtest/gtest.h>

namespace stopline {
namespace {

class Tasks : public testing::Test {
  protected:
    /// Waits for a call of its entry in `m_replies`.
    Task<int> ask() {
        const auto cleanup = qScopeGuard([this] { ++m_destroyed; });
        Future<Result<int>> future;
        m_replies.emplace_back(future.handler());
        const Result<int> reply = co_await future;
        co_return reply;
    }
    Task<int> addTwo() {
        const int first = co_await ask();
        m_between();
        const int second = co_await ask();
        co_return first + second;
    }
    /// One digit for each reply, and 9 for an error.
    Task<int> askThree() {
        std::vector<Task<int>> tasks;
        while (tasks.size() < 3) {
            tasks.push_back(ask());
        }
        const auto results = co_await allOf(tasks);
        int digits = 0;
        for (const Result<int>& result : results) {
            digits = 10 * digits + (result ? result.value() : 9);
        }
        co_return digits;
    }
    void start(Task<int> task) {
        m_group.start(std::move(task), [this](const Result<int>& result) {
            EXPECT_FALSE(m_group.active());
            m_outcome += result ? std::to_string(result.value()) : result.error().text.toStdString();
        });
    }
    void reply(std::size_t number, const Result<int>& value) {
        std::exchange(m_replies.at(number), {})(value);
    }

    std::vector<std::function<void(Result<int>)>> m_replies;
    std::function<void()> m_between = [] {};
    std::string m_outcome;
    int m_destroyed = 0;
    TaskGroup m_group;
};

TEST_F(Tasks, ReturnTheirResult) {
    start(addTwo());
    reply(0, 3);
    EXPECT_TRUE(m_group.active());
    reply(1, 4);
    EXPECT_EQ(m_outcome, "7");
}

TEST_F(Tasks, EndAtTheFirstError) {
    start(addTwo());
    reply(0, failure(QStringLiteral("lost")));
    EXPECT_EQ(m_outcome, "lost");
    EXPECT_EQ(m_replies.size(), 1U);
}

TEST_F(Tasks, KeepTheirOrderSideBySide) {
    start(askThree());
    reply(2, 3);
    reply(0, 1);
    reply(1, failure(QStringLiteral("lost")));
    EXPECT_EQ(m_outcome, "193");
}

TEST_F(Tasks, AreDestroyedByACancellationAndIgnoreLateReplies) {
    start(askThree());
    m_group.cancel();
    EXPECT_EQ(m_destroyed, 3);
    for (std::size_t i = 0; i < 3; ++i) {
        reply(i, 1);
    }
    EXPECT_EQ(m_outcome, "");
}

TEST_F(Tasks, MayCancelThemselves) {
    m_between = [this] { m_group.cancel(); };
    start(addTwo());
    reply(0, 3);
    EXPECT_EQ(m_destroyed, 2);
    reply(1, 4);
    EXPECT_EQ(m_outcome, "");
}

TEST_F(Tasks, FailIfTheirHandlerIsDropped) {
    start(addTwo());
    m_replies.clear();
    QCoreApplication::sendPostedEvents();
    EXPECT_EQ(m_outcome, "the process has ended before its answer");
}

} // namespace
} // namespace stopline
