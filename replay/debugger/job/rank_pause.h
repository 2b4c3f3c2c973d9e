#pragma once

#include <QObject>

#include <functional>
#include <vector>

namespace stopline::replay {

class RankProcess;

/// The reasons for which one running process is to be stopped, and the stop signals that are on their way to
/// it. The user sees a pause of their own. A pause for work, such as setting a breakpoint, stays hidden. The
/// process owns this object, and decides who may send the signal.
class RankPause : public QObject {
  public:
    /// Work must call its argument when it is done.
    using Work = std::function<void(std::function<void()>)>;

    /// `onSilence` is called if a stop has not come in time. Its argument says whether the agent still
    /// answers. If it does not, `onLateAnswer` is called when it does again.
    RankPause(RankProcess& process, std::function<void(bool agentAnswers)> onSilence,
              std::function<void()> onLateAnswer)
        : m_process(process), m_onSilence(std::move(onSilence)), m_onLateAnswer(std::move(onLateAnswer)) {}

    [[nodiscard]] bool isForUser() const { return m_isForUser; }
    [[nodiscard]] bool isForWork() const { return !m_work.empty(); }
    [[nodiscard]] bool isWanted() const { return isForUser() || isForWork(); }
    [[nodiscard]] bool isHidden() const { return isForWork() && !isForUser(); }
    /// True while work runs at a stop.
    [[nodiscard]] bool isWorking() const { return m_isWorking; }

    void wantForUser() { m_isForUser = true; }
    /// The user sees a stop now.
    void endForUser() { m_isForUser = false; }
    void addWork(Work work) { m_work.push_back(std::move(work)); }
    void dropWork() { m_work.clear(); }
    /// The process has stopped. Runs all the work, of which there must be some, and then calls `done`.
    void doWork(const std::function<void()>& done);

    /// Has the agent stop the process, and watches whether gdb reports that.
    void sendSignal();
    /// True if a signal has been sent that gdb has not reported yet.
    [[nodiscard]] bool hasSignal() const { return m_signals > 0; }
    /// Counts a stop that will be reported as our signal.
    void expectSignal() { ++m_signals; }
    /// gdb has reported SIGSTOP. Returns false if that was none of ours.
    bool takeSignal();
    /// The signals were discarded, as they are when the tracer changes.
    void forgetSignals() { m_signals = 0; }

  private:
    /// True if the stop of this request is still awaited from a process that lives.
    [[nodiscard]] bool awaits(int request) const;
    void stopAtCondition();
    void watchForSilence(int request);
    void askAgent(int request);

    RankProcess& m_process;
    std::function<void(bool)> m_onSilence;
    std::function<void()> m_onLateAnswer;
    bool m_isForUser = false;
    std::vector<Work> m_work;
    bool m_isWorking = false;
    int m_signals = 0;
    int m_lastRequest = 0;
};

} // namespace stopline::replay
