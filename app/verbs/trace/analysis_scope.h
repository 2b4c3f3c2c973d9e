#pragma once

#include "app/dispatch/context.h"
#include "app/dispatch/window_link.h"

namespace stopline::app {

/// The range and the filter of the analysis verbs. In a window they follow the diagram. The dispatcher owns
/// it; see Dispatcher::state().
class AnalysisScope : public QObject {
  public:
    explicit AnalysisScope(const Dispatcher& dispatcher);

    replay::RunRange range;
    replay::CallFilter filter;
    ScriptedDiagram* const diagram; ///< It is null without a window.
};

[[nodiscard]] QString whyNoHistory(const Context& c);
/// Gives the scope once the diagram has caught up.
Task<AnalysisScope*> awaitScope(Context& c);
/// Calls `slice` from the event loop until it returns true. It fails if the timeline is replaced meanwhile.
Task<> runSlices(Context& c, std::function<bool(replay::Deadline)> slice);

template <class Analysis>
Task<> runAnalysis(Context& c, Analysis& analysis) {
    return runSlices(c, [&c, &analysis](replay::Deadline deadline) {
        if constexpr (requires { double(analysis.progress()); }) {
            c.progress(QStringLiteral("Analysing: %1%").arg(int(100 * analysis.progress())));
        }
        return analysis.advance(deadline);
    });
}

} // namespace stopline::app
