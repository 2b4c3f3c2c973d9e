#pragma once

#include "app/dispatch/run_tracker.h"
#include "app/dispatch/script_line.h"
#include "replay/debugger/session/api/uses.h"

#include <typeindex>

namespace stopline::app {

class FrontEndState;
class WindowLink;

/// The settings that differ between front ends.
struct DispatchOptions {
    bool verbose = false;
    bool interactive = false; ///< It shows addresses and notes, and uses the settings.
    bool longLists = false;   ///< It also fills lists that grow with the recording into the data.
    bool actsAtStops = false; ///< It performs `display` and `commands` when ranks stop.
    /// `run`, `replay` and `take` leave the user's "Stop before main" as it is.
    bool keepsStopAtStart = false;
    /// The limit of each wait in a line without "within". Nothing means no limit.
    std::optional<std::chrono::milliseconds> wait{};
    std::function<void(const QString&)> warn{};
    WindowLink* window = nullptr;
    /// The state of the window. If it is null, the dispatcher creates its own.
    std::shared_ptr<FrontEndState> frontEnd{};
};

/// Joins a registry to a session for one front end, and keeps the state that lasts from command to command.
/// The session must outlive it, and it must outlive its invocations. The front end owns it.
class Dispatcher {
  public:
    Dispatcher(replay::UsesAll session, Registry registry, DispatchOptions options = {});

    [[nodiscard]] replay::UsesAll session() const { return m_session; }
    [[nodiscard]] const Registry& registry() const { return m_registry; }
    [[nodiscard]] const DispatchOptions& options() const { return m_options; }
    [[nodiscard]] FrontEndState& frontEnd() const { return *m_options.frontEnd; }
    [[nodiscard]] RunTracker& tracker() { return m_tracker; }

    [[nodiscard]] Result<ScriptLine> parse(const QString& text, VerbHelp help = VerbHelp::BatchOption) const;
    /// Returns a line for a verb that the caller knows to exist.
    [[nodiscard]] ScriptLine line(const QString& verb, const QString& rest = {}) const;
    /// Returns why the line cannot run now. The result is empty if it can.
    [[nodiscard]] QString whyNot(const ScriptLine& line);

    /// Returns a feature's own state, constructed from this dispatcher at its first use.
    template <typename State>
    State& state() {
        std::shared_ptr<void>& slot = m_states[typeid(State)];
        if (!slot) {
            slot = std::make_shared<State>(*this);
        }
        return *static_cast<State*>(slot.get());
    }

  private:
    replay::UsesAll m_session;
    Registry m_registry;
    DispatchOptions m_options;
    RunTracker m_tracker;
    std::map<std::type_index, std::shared_ptr<void>> m_states;
};

} // namespace stopline::app
