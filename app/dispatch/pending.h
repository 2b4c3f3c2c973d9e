#pragma once

#include "app/dispatch/waiter.h"

#include <QPointer>

#include <memory>

namespace stopline::app {

/// A callback that keeps its answer for a handler. Copies share the answer, and may outlive the command.
template <typename T = Unit>
class Pending {
  public:
    explicit Pending(Waiter& waiter) : m_waiter(&waiter) {}

    void operator()(Result<T> result = T()) const {
        m_answer->emplace(std::move(result));
        if (m_waiter) {
            m_waiter->wake();
        }
    }
    [[nodiscard]] bool ready() const { return m_answer->has_value(); }
    [[nodiscard]] const Result<T>& result() const { return **m_answer; }

  private:
    QPointer<Waiter> m_waiter;
    std::shared_ptr<std::optional<Result<T>>> m_answer = std::make_shared<std::optional<Result<T>>>();
};

} // namespace stopline::app
