#pragma once

#include "replay/debugger/job/rank_process.h"

#include <QObject>

#include <functional>
#include <memory>
#include <vector>

namespace stopline::replay {

struct JobStart {
    bool replay = false;         ///< The job follows the recording instead of making a new one.
    std::vector<Target> targets; ///< If a rewind starts the job, these are its targets.
    std::function<void()> ready; ///< If it is set, it is called when the order logs of a replay are built.
};

/// Owns all state that belongs to one job; see PerJob. That state outlasts the job's processes, so that a job
/// that has ended can be looked at. It is destroyed when another job starts or another execution is shown.
/// Core owns it.
class JobScope : public QObject {
    Q_OBJECT

  public:
    /// Call it when the previous job has been told to end, and the new one has no process yet.
    void begin(const JobStart& how);
    /// Call it when an execution without a job is shown.
    void clear();

    [[nodiscard]] const JobStart& start() const { return m_start; }
    /// Changes with each begin() and clear(), and is never 0.
    [[nodiscard]] int serial() const { return m_serial; }
    /// Keeps `state` until the serial changes.
    void adopt(std::shared_ptr<void> state) { m_states.push_back(std::move(state)); }

  signals:
    /// The state of the previous job still exists.
    void beginning(const stopline::replay::JobStart& how);
    /// Follows both begin() and clear().
    void renewed();
    void begun(const stopline::replay::JobStart& how);

  private:
    void renew(const JobStart& how);

    JobStart m_start;
    int m_serial = 1;
    std::vector<std::shared_ptr<void>> m_states;
};

/// A member whose value belongs to the present job. Each job constructs its own at the first use, so there is
/// nothing to reset. Do not keep references into it across a return to the event loop.
template <typename State>
class PerJob {
  public:
    using Factory = std::function<std::shared_ptr<State>(const JobStart&)>;

    /// Without a factory, the state is default-constructed.
    explicit PerJob(JobScope& scope, Factory factory = {}) : m_scope(&scope), m_factory(std::move(factory)) {}
    PerJob(PerJob&&) noexcept = default;
    PerJob& operator=(PerJob&&) noexcept = default;

    State* operator->() { return get(); }
    const State* operator->() const { return get(); }
    State& operator*() { return *get(); }
    const State& operator*() const { return *get(); }

  private:
    State* get() const {
        if (m_serial != m_scope->serial()) {
            std::shared_ptr<State> state;
            if constexpr (std::is_default_constructible_v<State>) {
                state = m_factory ? m_factory(m_scope->start()) : std::make_shared<State>();
            } else {
                state = m_factory(m_scope->start());
            }
            m_state = state.get();
            m_serial = m_scope->serial();
            m_scope->adopt(std::move(state));
        }
        return m_state;
    }

    JobScope* m_scope;
    Factory m_factory;
    mutable State* m_state = nullptr;
    mutable int m_serial = 0;
};

} // namespace stopline::replay
