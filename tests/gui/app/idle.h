// Lets a test assert that something does not happen, without waiting for a fixed time.
#pragma once

#include <QAbstractAnimation>
#include <QAbstractEventDispatcher>
#include <QTest>
#include <QTimer>

#include <algorithm>

namespace stopline::test {

/// Waits until no event is pending, and no single-shot timer or animation below `root` is running.
[[nodiscard]] inline bool becomesIdle(const QObject& root) {
    return QTest::qWaitFor(
        [&root] {
            const auto isDue = [](const QTimer* timer) { return timer->isSingleShot() && timer->isActive(); };
            const auto runs = [](const QAbstractAnimation* animation) {
                return animation->state() == QAbstractAnimation::Running && animation->duration() >= 0;
            };
            return !QAbstractEventDispatcher::instance()->processEvents(QEventLoop::AllEvents) &&
                   std::ranges::none_of(root.findChildren<QTimer*>(), isDue) &&
                   std::ranges::none_of(root.findChildren<QAbstractAnimation*>(), runs);
        },
        30'000);
}

} // namespace stopline::test
