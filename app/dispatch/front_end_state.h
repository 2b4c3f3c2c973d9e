#pragma once

#include "app/dispatch/history_sequel.h"
#include "app/dispatch/stopline_choice.h"
#include "app/script/build_sources.h"

#include <optional>

namespace stopline::app {

/// The state that the panels and the dispatchers of one front end share. In a window, the Look creates it and
/// each dispatcher is given it. Any other dispatcher creates its own. The session must outlive it.
class FrontEndState {
  public:
    explicit FrontEndState(replay::SessionEvents& events) : m_sequel(events) {}

    [[nodiscard]] PendingSequel& historySequel() { return m_sequel; }
    [[nodiscard]] StoplineChoice& stoplineChoice() { return m_stopline; }
    /// The sources of the running program are remembered from the first call on.
    BuildSources& rememberSources(BuildSources::Access session) {
        if (!m_sources) {
            m_sources.emplace(session);
        }
        return *m_sources;
    }
    /// Does nothing before rememberSources().
    void refreshSources() {
        if (m_sources) {
            m_sources->refresh();
        }
    }

  private:
    PendingSequel m_sequel;
    StoplineChoice m_stopline;
    std::optional<BuildSources> m_sources;
};

} // namespace stopline::app
